// Package jsonfields maps the fields of a struct to their names in JSON, for the code that encodes or decodes without encoding/json.
// It implements only the common rules, and says when a struct needs another.
package jsonfields

import (
	"cmp"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// A Field is one member of a struct's JSON object.
type Field struct {
	Name  string
	Index []int // for reflect.Value.FieldByIndex
	Type  reflect.Type

	OmitEmpty, OmitZero bool
}

var ordinaryTag = regexp.MustCompile(`^([a-zA-Z][\w-]*)?(,omitempty|,omitzero|,inline)*$`)

// Of returns the fields of the struct t in the order of their declaration, with those of each embedded struct in its place.
// It returns false if t has an unexported field, an unusual tag or two fields of one name, or if it embeds a type
// that is not a struct or for which hasOwnEncoding returns true. The caller must then use a complete implementation of JSON.
func Of(t reflect.Type, hasOwnEncoding func(reflect.Type) bool) (fields []Field, ok bool) {
	for f := range t.Fields() {
		tag := f.Tag.Get("json")
		name, options, _ := strings.Cut(tag, ",")
		switch {
		case tag == "-":
		case !f.IsExported() || !ordinaryTag.MatchString(tag):
			return nil, false
		case f.Anonymous && name == "":
			if f.Type.Kind() != reflect.Struct || hasOwnEncoding(f.Type) {
				return nil, false
			}
			embedded, ok := Of(f.Type, hasOwnEncoding)
			if !ok {
				return nil, false
			}
			for _, inner := range embedded {
				inner.Index = slices.Concat(f.Index, inner.Index)
				fields = append(fields, inner)
			}
		default:
			fields = append(fields, Field{
				Name: cmp.Or(name, f.Name), Index: f.Index, Type: f.Type,
				OmitEmpty: strings.Contains(options, "omitempty"), OmitZero: strings.Contains(options, "omitzero"),
			})
		}
	}
	if hasDuplicateName(fields) {
		return nil, false
	}
	return fields, true
}

func hasDuplicateName(fields []Field) bool {
	names := map[string]bool{}
	for _, f := range fields {
		names[f.Name] = true
	}
	return len(names) < len(fields)
}
