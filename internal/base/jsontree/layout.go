package jsontree

import (
	"encoding"
	"encoding/json"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// A layout describes how a type maps to JSON.
type layout struct {
	kind   reflect.Kind // reflect.Invalid if the type must be converted by encoding/json
	fields []field      // includes the fields of embedded structs
	byName map[string][]int
}

type field struct {
	name                string
	index               []int
	omitEmpty, omitZero bool
}

var layouts sync.Map //nolint:gochecknoglobals // memoizes layoutOf, a pure function

func layoutOf(t reflect.Type) *layout {
	cached, _ := layouts.Load(t)
	if l, ok := cached.(*layout); ok {
		return l
	}
	l := &layout{kind: t.Kind(), byName: map[string][]int{}}
	if hasOwnEncoding(t) || l.kind == reflect.Struct && !l.addFields(t, nil) {
		l = &layout{}
	}
	layouts.Store(t, l)
	return l
}

func hasOwnEncoding(t reflect.Type) bool {
	switch reflect.New(t).Interface().(type) {
	case json.Marshaler, json.Unmarshaler, encoding.TextMarshaler, encoding.TextUnmarshaler, *json.Number:
		return true
	default:
		return t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Uint8
	}
}

var ordinaryTag = regexp.MustCompile(`^[a-zA-Z][\w-]*(,omitempty|,omitzero)*$`)

// addFields adds the fields of the struct type t to l. If t is embedded, the argument parent is its index path in the outermost struct.
// addFields returns false if a field needs one of encoding/json's less common rules, such as those for duplicate names.
func (l *layout) addFields(t reflect.Type, parent []int) bool {
	for f := range t.Fields() {
		tag, index := f.Tag.Get("json"), slices.Concat(parent, f.Index)
		name, options, _ := strings.Cut(tag, ",")
		omitZero := strings.Contains(options, "omitzero")
		switch {
		case tag == "-":
		case !f.IsExported():
			return false
		case f.Anonymous && name == "" && f.Type.Kind() == reflect.Struct:
			if !l.addFields(f.Type, index) {
				return false
			}
		case !ordinaryTag.MatchString(tag), l.byName[name] != nil, omitZero && definesZero(f.Type):
			return false
		default:
			l.fields, l.byName[name] = append(l.fields, field{name, index, strings.Contains(options, "omitempty"), omitZero}), index
		}
	}
	return true
}

func definesZero(t reflect.Type) bool {
	zeroer := reflect.TypeFor[interface{ IsZero() bool }]()
	return t.Implements(zeroer) || reflect.PointerTo(t).Implements(zeroer)
}

func (f *field) omits(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.String, reflect.Slice, reflect.Map, reflect.Array:
		return f.omitEmpty && v.Len() == 0 || f.omitZero && v.IsZero()
	case reflect.Struct:
		return f.omitZero && v.IsZero()
	default:
		return (f.omitEmpty || f.omitZero) && v.IsZero()
	}
}
