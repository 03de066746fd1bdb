package jsonscan

import (
	"errors"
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
		var s Scanner
		_, err := s.ScanDocument([]byte(c.json), &m)
		name := string(s.In.Text(m.Name))
		if syntax, ok := errors.AsType[*SyntaxError](err); ok {
			name = syntax.Identity.Name
		}
		if name != "web" || (err != nil) != c.syntax || (s.In.Invalid != nil) != c.invalid {
			t.Errorf("%s: name %q, error %v, Invalid %v", c.json, name, err, s.In.Invalid)
		}
	}
}
