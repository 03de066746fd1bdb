package jsontree

import (
	"encoding"
	"encoding/json"
	"reflect"
	"sync"

	"millrace/internal/base/jsonfields"
)

// A layout describes how a type maps to JSON.
type layout struct {
	kind   reflect.Kind       // reflect.Invalid if the type must be converted by encoding/json
	fields []jsonfields.Field // includes the fields of embedded structs
	byName map[string][]int
}

var layouts sync.Map //nolint:gochecknoglobals // memoizes layoutOf, a pure function

func layoutOf(t reflect.Type) *layout {
	cached, _ := layouts.Load(t)
	if l, ok := cached.(*layout); ok {
		return l
	}
	l := &layout{kind: t.Kind(), byName: map[string][]int{}}
	if hasOwnEncoding(t) || l.kind == reflect.Struct && !l.addFields(t) {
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

// addFields adds the fields of the struct type t to l. It returns false if one of them needs encoding/json.
func (l *layout) addFields(t reflect.Type) (ok bool) {
	l.fields, ok = jsonfields.Of(t, hasOwnEncoding)
	for _, f := range l.fields {
		if f.OmitZero && definesZero(f.Type) {
			return false
		}
		l.byName[f.Name] = f.Index
	}
	return ok
}

func definesZero(t reflect.Type) bool {
	zeroer := reflect.TypeFor[interface{ IsZero() bool }]()
	return t.Implements(zeroer) || reflect.PointerTo(t).Implements(zeroer)
}

func omits(f *jsonfields.Field, v reflect.Value) bool {
	switch v.Kind() {
	case reflect.String, reflect.Slice, reflect.Map, reflect.Array:
		return f.OmitEmpty && v.Len() == 0 || f.OmitZero && v.IsZero()
	case reflect.Struct:
		return f.OmitZero && v.IsZero()
	default:
		return (f.OmitEmpty || f.OmitZero) && v.IsZero()
	}
}
