package jsonscan

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"strings"

	"millrace/internal/base/jsoncursor"
	"millrace/wire/internal/input"
	"millrace/wire/internal/metadata"
)

// ScanList scans one page of a list from in, and leaves any error in in.Err. For each item it fills m and calls onItem, which
// may set in.Err to stop the scan.
func (s *Scanner) ScanList(in *input.Buffer, list *metadata.List, m *metadata.Fields, onItem func(object input.Range, t TypeMeta)) {
	d := jsontext.NewDecoder(in, jsoncursor.Lenient())
	err := readList(d, list, func(item []byte, t TypeMeta) error {
		in.Release()
		s.begin(item)
		onItem(s.scanObjectRange(m), t)
		return in.Err
	})
	if err != nil && in.Err == nil {
		in.Err = syntaxError(err, d.UnreadBuffer(), d.InputOffset())
	}
}

func readList(d *jsontext.Decoder, list *metadata.List, onItem func([]byte, TypeMeta) error) error {
	if token, err := d.ReadToken(); err != nil || token.Kind() != '{' {
		return cmp.Or(err, errors.New("want a list"))
	}
	for {
		name, err := d.ReadToken()
		if err != nil || name.Kind() == '}' {
			return err
		}
		switch name.String() {
		case "kind":
			err = jsonv2.UnmarshalDecode(d, &list.Kind)
		case "apiVersion":
			err = jsonv2.UnmarshalDecode(d, &list.APIVersion)
		case "metadata":
			err = readListMeta(d, list)
		case "items":
			list.HasItems = true
			err = readItems(d, itemTypeMeta(list.Kind, list.APIVersion), onItem)
		default:
			err = d.SkipValue()
		}
		if err != nil {
			return err
		}
	}
}

func readListMeta(d *jsontext.Decoder, list *metadata.List) error {
	var meta struct {
		ResourceVersion    string `json:"resourceVersion"`
		Continue           string `json:"continue"`
		RemainingItemCount int64  `json:"remainingItemCount"`
	}
	err := jsonv2.UnmarshalDecode(d, &meta)
	list.ResourceVersion, list.Continue, list.RemainingItemCount = meta.ResourceVersion, meta.Continue, meta.RemainingItemCount
	return err
}

func readItems(d *jsontext.Decoder, t TypeMeta, onItem func([]byte, TypeMeta) error) error {
	token, err := d.ReadToken()
	if err != nil || token.Kind() == 'n' {
		return err
	}
	if token.Kind() != '[' {
		return errors.New("want a list for items")
	}
	for d.PeekKind() != ']' {
		item, err := d.ReadValue()
		if err == nil {
			err = onItem(item, t)
		}
		if err != nil {
			return err
		}
	}
	_, err = d.ReadToken()
	return err
}

// TypeMeta holds the JSON-encoded kind and apiVersion to add to list items. The server omits them
// from list items of built-in kinds, but includes them in watch events. Adding them gives an object
// the same bytes from either source.
type TypeMeta struct{ kind, apiVersion string }

// itemTypeMeta returns the TypeMeta of a list's items, such as Pod for a PodList. It returns the
// zero value for a generic List.
func itemTypeMeta(listKind, apiVersion string) TypeMeta {
	kind, ok := strings.CutSuffix(listKind, "List")
	if !ok || kind == "" || apiVersion == "" {
		return TypeMeta{}
	}
	return TypeMeta{kind: encodeMember("kind", kind), apiVersion: encodeMember("apiVersion", apiVersion)}
}

func encodeMember(name, value string) string {
	b := []byte(`"` + name + `":"`)
	for _, c := range []byte(value) {
		switch {
		case c == '"', c == '\\':
			b = append(b, '\\', c)
		case c < ' ':
			b = fmt.Appendf(b, `\u%04x`, c)
		default:
			b = append(b, c)
		}
	}
	return string(append(b, `",`...))
}

// AppendPrefix appends an opening brace, followed by the kind and apiVersion if the object lacks
// them. The result replaces the object's own opening brace. If the object has both fields,
// AppendPrefix appends nothing.
func (t TypeMeta) AppendPrefix(dst []byte, m *metadata.Fields, object []byte) []byte {
	lacksKind := m.Kind.To == 0 && t.kind != ""
	lacksVersion := m.APIVersion.To == 0 && t.apiVersion != ""
	if !lacksKind && !lacksVersion {
		return dst
	}
	dst = append(dst, '{')
	if lacksKind {
		dst = append(dst, t.kind...)
	}
	if lacksVersion {
		dst = append(dst, t.apiVersion...)
	}
	if len(bytes.TrimLeft(object[1:len(object)-1], whitespace)) == 0 {
		dst = dst[:len(dst)-1] // Drop the trailing comma in an empty object.
	}
	return dst
}
