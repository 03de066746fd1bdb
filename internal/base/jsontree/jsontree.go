// Package jsontree converts between API objects and untyped JSON trees, for code that must visit
// every string of an object. The results are the same as from marshaling and then unmarshaling with encoding/json.
//
// Strings, structs, slices and pointers are converted directly, by reflection. All other
// values do go through encoding/json.
package jsontree

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"
	"unicode/utf8"
)

// Of returns value as a tree of map[string]any, []any, string, json.Number, bool and nil. value
// must have no cycles.
func Of(value any) (any, error) { return encode(reflect.ValueOf(value)) }

func encode(v reflect.Value) (tree any, err error) {
	if !v.IsValid() {
		return tree, nil // a nil pointer
	}
	switch l := layoutOf(v.Type()); {
	case l.kind == reflect.String && utf8.ValidString(v.String()):
		return v.String(), nil
	case l.kind == reflect.Pointer:
		return encode(v.Elem())
	case l.kind == reflect.Slice && !v.IsNil():
		list := make([]any, v.Len())
		for i := 0; i < len(list) && err == nil; i++ {
			list[i], err = encode(v.Index(i))
		}
		return list, err
	case l.kind == reflect.Struct:
		object := map[string]any{}
		for i := 0; i < len(l.fields) && err == nil; i++ {
			f := &l.fields[i]
			if value := v.FieldByIndex(f.Index); !omits(f, value) {
				object[f.Name], err = encode(value)
			}
		}
		return object, err
	default:
		return encodeThroughJSON(v)
	}
}

func marshal(v reflect.Value) ([]byte, error) {
	if v.CanAddr() {
		v = v.Addr() // MarshalJSON may have a pointer receiver
	}
	return json.Marshal(v.Interface())
}

func encodeThroughJSON(v reflect.Value) (tree any, _ error) {
	raw, err := marshal(v)
	if err != nil {
		return nil, err
	}
	if raw[0] == '"' && bytes.IndexByte(raw, '\\') < 0 && utf8.Valid(raw) { // most param values
		return string(raw[1 : len(raw)-1]), nil
	}
	decoder := json.NewDecoder(bytes.NewReader(raw))
	decoder.UseNumber()
	err = decoder.Decode(&tree)
	return tree, err
}

// MayContain reports whether substr might occur in a string or map key of value. It can give false positives, but no false negatives.
// It builds no JSON tree. substr must be valid UTF-8, without quotes, slashes, backslashes, control characters or U+FFFD.
func MayContain(value any, substr string) bool { return mayContain(reflect.ValueOf(value), substr) }

func mayContain(v reflect.Value, substr string) (found bool) {
	if !v.IsValid() {
		return false
	}
	switch l := layoutOf(v.Type()); l.kind {
	case reflect.String:
		return strings.Contains(v.String(), substr)
	case reflect.Pointer:
		return mayContain(v.Elem(), substr)
	case reflect.Slice:
		for i := 0; i < v.Len() && !found; i++ {
			found = mayContain(v.Index(i), substr)
		}
	case reflect.Struct:
		for i := 0; i < len(l.fields) && !found; i++ {
			value := v.FieldByIndex(l.fields[i].Index)
			found = !omits(&l.fields[i], value) && mayContain(value, substr)
		}
	default:
		raw, err := marshal(v)
		return err != nil || bytes.Contains(raw, []byte(substr)) || bytes.Contains(raw, []byte(`\u`)) // a \u escape could hide substr
	}
	return found
}

// To decodes a tree into a T that shares no mutable memory with it.
func To[T any](tree any) (T, error) {
	if direct := new(T); decode(tree, reflect.ValueOf(direct).Elem()) {
		return *direct, nil
	}
	var out T
	err := decodeThroughJSON(tree, &out) // decode again with encoding/json, whose errors name the field's full path
	return out, err
}

// decode fills v from tree. v must hold its zero value. decode returns false for an invalid value or an unknown field.
func decode(tree any, v reflect.Value) bool {
	text, isText := tree.(string)
	list, _ := tree.([]any)
	object, _ := tree.(map[string]any)
	switch l := layoutOf(v.Type()); {
	case l.kind == reflect.String && isText && utf8.ValidString(text):
		v.SetString(text)
		return true
	case l.kind == reflect.Pointer && object != nil:
		v.Set(reflect.New(v.Type().Elem()))
		return decode(tree, v.Elem())
	case l.kind == reflect.Slice && list != nil:
		v.Set(reflect.MakeSlice(v.Type(), len(list), len(list)))
		for i, element := range list {
			if !decode(element, v.Index(i)) {
				return false
			}
		}
		return true
	case l.kind == reflect.Struct && object != nil:
		for name, value := range object {
			if index, known := l.byName[name]; !known || !decode(value, v.FieldByIndex(index)) {
				return false
			}
		}
		return true
	default:
		return decodeThroughJSON(tree, v.Addr().Interface()) == nil
	}
}

func decodeThroughJSON(tree, into any) error {
	raw, err := json.Marshal(tree)
	if err != nil {
		return err
	}
	return json.Unmarshal(raw, into)
}
