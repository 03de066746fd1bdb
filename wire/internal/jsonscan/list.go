package jsonscan

import (
	"fmt"
	"strings"

	"millrace/wire/internal/input"
	"millrace/wire/internal/metadata"
)

// ScanList scans one page of a list. For each item it fills m and calls onItem, which
// may set l.Err to stop the scan.
func (l *Lexer) ScanList(list *metadata.List, m *metadata.Fields, onItem func(object input.Range, t TypeMeta)) {
	if !l.expectBracket('{', "a list") {
		return
	}
	for more := l.enterContainer('{'); more; more = l.nextElement('{') {
		switch string(l.Text(l.readKey())) {
		case "kind":
			l.copyStringField(&list.Kind)
		case "apiVersion":
			l.copyStringField(&list.APIVersion)
		case "metadata":
			l.scanListMeta(list)
		case "items":
			l.scanItems(list, m, onItem)
		default:
			l.skipValue()
		}
	}
}

// copyStringField reads a string into dst. It copies the bytes, because the next list item
// overwrites the read buffer.
func (l *Lexer) copyStringField(dst *string) {
	var s input.Span
	if l.readStringField(&s); l.Err == nil && s.To > 0 {
		*dst = string(l.Text(s))
	}
}

func (l *Lexer) scanListMeta(list *metadata.List) {
	if l.consumeIfNull() || !l.expectBracket('{', "an object for metadata") {
		return
	}
	for more := l.enterContainer('{'); more; more = l.nextElement('{') {
		switch string(l.Text(l.readKey())) {
		case "resourceVersion":
			l.copyStringField(&list.ResourceVersion)
		case "continue":
			l.copyStringField(&list.Continue)
		case "remainingItemCount":
			l.readIntField(&list.RemainingItemCount)
		default:
			l.skipValue()
		}
	}
}

func (l *Lexer) scanItems(list *metadata.List, m *metadata.Fields, onItem func(input.Range, TypeMeta)) {
	list.HasItems = true
	if l.consumeIfNull() || !l.expectBracket('[', "a list for items") {
		return
	}
	listInvalid := l.Invalid // Restored below, so that an invalid item does not invalidate the list.
	t := itemTypeMeta(list.Kind, list.APIVersion)
	for more := l.enterContainer('['); more; more = l.nextElement('[') {
		l.Release()
		l.Begin()
		if object := l.scanObjectRange(m); l.Err == nil {
			onItem(object, t)
		}
	}
	l.Invalid = listInvalid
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
	if isWhitespace(object[1 : len(object)-1]) {
		dst = dst[:len(dst)-1] // Drop the trailing comma in an empty object.
	}
	return dst
}
