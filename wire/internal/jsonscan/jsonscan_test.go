package jsonscan

import (
	"testing"

	"millrace/wire/internal/metadata"
)

func TestScanDocumentSeparatesSyntaxAndTypeErrors(t *testing.T) {
	for _, c := range []struct {
		json            string
		syntax, invalid bool
	}{
		{json: ` {"metadata":{"name":"web"},"spec":[1.5,{}]} `},
		{json: `{"metadata":{"uid":7,"name":"web"}}`, invalid: true},
		{json: `{"metadata":{"name":"web"},"spec":[}`, syntax: true},
	} {
		var m metadata.Fields
		l := NewLexer([]byte(c.json))
		l.ScanDocument(&m)
		if name := string(l.Text(m.Name)); name != "web" || (l.Err != nil) != c.syntax || (l.Invalid != nil) != c.invalid {
			t.Errorf("%s: name %q, Err %v, Invalid %v", c.json, name, l.Err, l.Invalid)
		}
	}
}
