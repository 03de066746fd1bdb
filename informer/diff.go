package informer

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"strings"
)

// An edit is what a change function did to one JSON value. before and after are the encodings of a Go value. They can
// lack fields of stored, which is the value on the server, because the Go type does not declare them or the transform
// stripped them.
type edit struct {
	stored, before, after any

	path  string        // such as ".spec.ports[0]", for errors
	value reflect.Value // the Go value that after encodes; invalid if it is unknown
}

// An editor applies edits to stored values.
type editor struct {
	// needsStored is set by an edit whose result depends on fields that only the stored value has.
	needsStored bool
}

// apply returns the stored value with the edit applied. It does not modify the edit's values.
func (r *editor) apply(e edit) (any, error) {
	switch after := e.after.(type) {
	case map[string]any:
		return r.applyToObject(e, after)
	case []any:
		return r.applyToList(e, after)
	default:
		return after, nil
	}
}

func (r *editor) applyToObject(e edit, after map[string]any) (map[string]any, error) {
	stored, before := asObject(e.stored), asObject(e.before)
	result, names := map[string]any{}, map[string]any{}
	maps.Copy(result, stored)
	maps.Copy(names, before)
	maps.Copy(names, after)
	for name := range names {
		_, wasSet := before[name]
		_, isSet := after[name]
		if reflect.DeepEqual(before[name], after[name]) && (wasSet || stored[name] != nil) {
			continue
		}
		field := edit{stored[name], before[name], after[name], e.path + "." + name, goField(e.value, name)}
		var err error
		if isSet {
			result[name], err = r.apply(field)
		} else if result[name], err = r.applyOmission(field); result[name] == nil {
			delete(result, name)
		}
		if err != nil {
			return nil, err
		}
	}
	return result, nil
}

// applyOmission handles a field that the encoding no longer has. It returns nil if the field is removed. The tags omitzero and
// omitempty also leave out a struct or a map that has only become empty, and such a field keeps what the change did not touch.
func (r *editor) applyOmission(e edit) (remaining any, err error) {
	var after map[string]any
	switch {
	case asObject(e.before) == nil:
		return remaining, nil
	case e.value.Kind() == reflect.Struct:
		after, err = fieldsOf(reflect.New(e.value.Type()).Interface())
	case e.value.Kind() == reflect.Map && !e.value.IsNil():
		after = map[string]any{}
	}
	if after == nil || err != nil {
		return nil, err
	}
	r.needsStored = true
	result, err := r.applyToObject(e, after)
	if keepsAField(asObject(e.stored), result) {
		remaining = result
	}
	return remaining, err
}

// keepsAField reports whether any field of stored, at any depth, is unchanged in result.
func keepsAField(stored, result map[string]any) bool {
	for name, old := range stored {
		if kept, ok := result[name]; ok && (reflect.DeepEqual(old, kept) || keepsAField(asObject(old), asObject(kept))) {
			return true
		}
	}
	return false
}

// goField returns the field or map element of parent that has this JSON name, or an invalid value.
func goField(parent reflect.Value, name string) reflect.Value {
	parent = indirect(parent)
	if parent.Kind() == reflect.Map {
		for key, element := range parent.Seq2() {
			if fmt.Sprint(key) == name {
				return element
			}
		}
	}
	if parent.Kind() != reflect.Struct {
		return reflect.Value{}
	}
	var promoted reflect.Value
	for field, value := range parent.Fields() {
		switch tag, _, _ := strings.Cut(field.Tag.Get("json"), ","); {
		case field.Anonymous && tag == "" && indirect(value).Kind() == reflect.Struct:
			if !promoted.IsValid() {
				promoted = goField(value, name)
			}
		case cmp.Or(tag, field.Name) == name && (field.IsExported() || field.Anonymous):
			return value
		}
	}
	return promoted
}

func indirect(value reflect.Value) reflect.Value {
	for value.Kind() == reflect.Pointer || value.Kind() == reflect.Interface {
		value = value.Elem()
	}
	return value
}

// asObject returns nil unless value is a JSON object.
func asObject(value any) map[string]any {
	object, _ := value.(map[string]any)
	return object
}
