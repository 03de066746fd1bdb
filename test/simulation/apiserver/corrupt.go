package apiserver

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// A Corruption damages an object in a response. The stored object is unchanged.
type Corruption int

// The kinds of corruption. Truncated, Malformed, Nameless and WrongKind make the object unusable. The others leave it valid.
const (
	Intact        Corruption = iota
	Truncated                // the second half of the encoded object is missing
	Malformed                // one field is invalid, but the name is readable
	Nameless                 // metadata is a number instead of an object
	WrongKind                // a ConfigMap that has the object's metadata
	UnknownFields            // extra fields that no client knows
	NullMaps                 // absent labels, annotations, owners and status are sent as null or empty
	Huge                     // an unknown field of 1.5 MB
	ManyManagers             // 10,000 entries of managedFields
)

// These constants set the size of the oversized objects that the server can inject into responses.
const (
	hugeBytes    = 1_500_000
	manyManagers = 10_000
)

// corrupted encodes an object in this watch's format, JSON or protobuf, and corrupts it in the given way.
func (f *watcher) corrupted(o *Object, how Corruption) []byte {
	switch {
	case how == Intact:
		return f.encoded(o)
	case f.binary():
		return corruptProtobuf(o, how)
	default:
		return corruptJSON(o, how)
	}
}

// dropIneffectiveFault clears an injected fault that would not change the list response, so that the fault statistics omit it.
func (s *Server) dropIneffectiveFault(a call, p page) call {
	v := &a.verdict
	switch {
	case v.Corrupt != Intact && len(p.objects) == 0:
		v.Corrupt, v.Fault = Intact, ""
	case v.Lag > 0 && p.ResourceVersion == fmt.Sprint(s.Version()):
		v.Fault = ""
	}
	return a
}

// corruptList encodes a list with one corrupted item.
func corruptList(a call, p page) []byte {
	item := a.verdict.Item % len(p.objects)
	if !a.binary() {
		items := make([][]byte, len(p.objects))
		for i, o := range p.objects {
			items[i] = bytes.TrimSpace(o.JSON())
		}
		items[item] = corruptJSON(p.objects[item], a.verdict.Corrupt)
		head := fmt.Sprintf(`{"kind":"%sList","apiVersion":%q,"metadata":%s,"items":[`, a.resource.Kind,
			a.resource.apiVersion(), must(json.Marshal(p.ListMeta)))
		return fmt.Appendf(nil, "%s%s]}\n", head, bytes.Join(items, []byte(",")))
	}
	list := appendField(nil, 1, must(p.Marshal()))
	for i, o := range p.objects {
		body := bodyOf(o)
		if i == item {
			_, body = corruptBody(o, a.verdict.Corrupt)
		}
		list = appendField(list, 2, body)
	}
	return envelope(metav1.TypeMeta{APIVersion: a.resource.apiVersion(), Kind: a.resource.Kind + "List"}, list)
}

func corruptJSON(o *Object, how Corruption) []byte {
	raw := bytes.TrimSpace(o.JSON())
	switch how {
	case Truncated:
		return raw[:len(raw)/2]
	case Malformed:
		return appendToMetadata(raw, `"labels":["none"]`)
	case Nameless:
		return bytes.Replace(raw, []byte(`"metadata":{`), []byte(`"metadata":7,"was":{`), 1)
	case WrongKind:
		return must(json.Marshal(map[string]any{"kind": "ConfigMap", "apiVersion": "v1", "metadata": o.Object["metadata"], "data": map[string]string{}}))
	case UnknownFields:
		raw = bytes.Replace(raw, []byte(`"metadata":{`), []byte(`"surprise":{"a":[1,{"b":null}]},"metadata":{"shadow":[[]],`), 1)
		return bytes.Replace(raw, []byte(`"spec":{`), []byte(`"spec":{"from the future":{"x":1e400},`), 1)
	case NullMaps:
		return nulls(o, raw)
	case Huge:
		return fmt.Appendf(nil, `%s,"huge":%q}`, raw[:len(raw)-1], strings.Repeat("x", hugeBytes))
	case ManyManagers:
		entry := `{"manager":"m","operation":"Update","apiVersion":"v1","time":"2000-01-01T00:00:00Z",` +
			`"fieldsType":"FieldsV1","fieldsV1":{"f:metadata":{"f:labels":{".":{}}}}}`
		return appendToMetadata(raw, `"managedFields":[`+strings.Repeat(entry+",", manyManagers-1)+entry+`]`)
	default:
		return raw
	}
}

// appendToMetadata adds a JSON field at the end of an object's metadata. A decoder therefore reads the field after metadata.name,
// and after any existing field with the same key.
func appendToMetadata(raw []byte, member string) []byte {
	at := bytes.Index(raw, []byte(`"metadata":{`)) + len(`"metadata":`)
	d := json.NewDecoder(bytes.NewReader(raw[at:]))
	var metadata json.RawMessage
	if err := d.Decode(&metadata); err != nil {
		panic(fmt.Sprintf("the metadata of %s: %v", raw, err))
	}
	end := at + len(metadata) - 1
	return fmt.Appendf(nil, "%s,%s%s", raw[:end], member, raw[end:])
}

func nulls(o *Object, raw []byte) []byte {
	metadata, _ := o.Object["metadata"].(map[string]any)
	for _, name := range []string{"labels", "annotations", "ownerReferences", "finalizers", "managedFields"} {
		if _, ok := metadata[name]; !ok {
			raw = appendToMetadata(raw, fmt.Sprintf("%q:null", name))
		}
	}
	if _, ok := o.Object["status"]; !ok {
		raw = fmt.Appendf(nil, `%s,"status":null}`, raw[:len(raw)-1])
	}
	return raw
}

// corruptProtobuf encodes a corrupted object as protobuf.
func corruptProtobuf(o *Object, how Corruption) []byte {
	about, body := corruptBody(o, how)
	return envelope(about, body)
}

func corruptBody(o *Object, how Corruption) (about metav1.TypeMeta, body []byte) {
	about = metav1.TypeMeta{APIVersion: o.resource.apiVersion(), Kind: o.resource.Kind}
	body = bodyOf(o)
	switch how {
	case Truncated:
		return about, body[:len(body)/2]
	case Malformed:
		return about, append(bytes.Clone(body), 3<<3|2, 0xff, 0x7f) // a status field whose length exceeds the remaining bytes
	case Nameless:
		return about, append([]byte{1 << 3, 7}, body...) // metadata encoded as a varint
	case WrongKind:
		metadata := must(metadataOf(o))
		return metav1.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"}, appendField(nil, 1, metadata)
	case UnknownFields:
		return about, appendField(bytes.Clone(body), 999, []byte("from the future"))
	case NullMaps:
		return about, appendField(bytes.Clone(body), 3, nil) // a second, empty status field
	case Huge:
		return about, appendField(bytes.Clone(body), 999, bytes.Repeat([]byte("x"), hugeBytes))
	case ManyManagers:
		return about, bodyOf(managed(o))
	default:
		return about, body
	}
}

func metadataOf(o *Object) ([]byte, error) {
	var partial metav1.PartialObjectMetadata
	if err := json.Unmarshal(o.partial(), &partial); err != nil {
		return nil, err
	}
	return partial.ObjectMeta.Marshal()
}

func managed(o *Object) *Object {
	u := o.DeepCopy()
	at := metav1.NewTime(time.Unix(0, 0))
	entries := make([]metav1.ManagedFieldsEntry, manyManagers)
	for i := range entries {
		entries[i] = metav1.ManagedFieldsEntry{
			Manager: "m", Operation: metav1.ManagedFieldsOperationUpdate, APIVersion: "v1", Time: &at,
			FieldsType: "FieldsV1", FieldsV1: metav1.NewFieldsV1(`{"f:metadata":{}}`),
		}
	}
	// Set managedFields on the typed object only, because converting 10,000 entries to unstructured is slow.
	object := newObject(o.resource, u, o.version)
	typed := object.typed()
	typed.(metav1.Object).SetManagedFields(entries) //nolint:forcetypeassert // every kind implements metav1.Object
	return object
}

// bodyOf returns an object's protobuf encoding without the Kubernetes envelope.
func bodyOf(o *Object) []byte {
	m, ok := o.typed().(interface{ Marshal() ([]byte, error) })
	if !ok {
		panic(fmt.Sprintf("a %T has no protobuf", o.typed()))
	}
	return must(m.Marshal())
}

// envelope wraps a protobuf message as Kubernetes does: in a runtime.Unknown, after the prefix "k8s\x00".
func envelope(about metav1.TypeMeta, body []byte) []byte {
	u := runtime.Unknown{APIVersion: about.APIVersion, Kind: about.Kind, Raw: body}
	return append([]byte("k8s\x00"), must(u.Marshal())...)
}

// appendField appends a length-delimited protobuf field.
func appendField(to []byte, number uint64, value []byte) []byte {
	to = binary.AppendUvarint(to, number<<3|2)
	to = binary.AppendUvarint(to, uint64(len(value)))
	return append(to, value...)
}
