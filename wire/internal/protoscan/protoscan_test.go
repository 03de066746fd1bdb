package protoscan

import (
	"bytes"
	"testing"

	"millrace/wire/internal/fieldpath"
	"millrace/wire/internal/input"
	"millrace/wire/internal/metadata"
)

func TestMessageStillParsesAfterFieldIsStripped(t *testing.T) {
	objectMeta := appendBytes(appendTag(nil, 1), []byte("web"))
	objectMeta = appendBytes(appendTag(objectMeta, 5), bytes.Repeat([]byte("u"), 200)) // a UID whose length needs a two-byte varint
	body := appendBytes(appendTag(nil, metadataFieldNumber), objectMeta)

	in := input.Buffer{Data: new(Cutter).Cut([]byte("v1"), []byte("Pod"), body, fieldpath.List{{"metadata", "uid"}})}
	var m metadata.Fields
	e := ScanEnveloped(&in, &m, input.Span{To: len(in.Data)})
	if in.Invalid != nil || string(in.Text(e.Kind)) != "Pod" || string(in.Text(m.Name)) != "web" || !m.UID.Empty() {
		t.Errorf("scanned %q with error %v", in.Data, in.Invalid)
	}
}
