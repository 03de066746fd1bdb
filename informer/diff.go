package informer

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"strings"
)

// An edit is what a change function did to one JSON value.
type edit struct {
	stored any // the value on the server
	seen   any // stored, decoded into the Go type and encoded again; it lacks the fields that the type does not declare
	// before and after encode the Go value. before equals seen, unless the transform has stripped fields, the server has
	// changed what an earlier patch sent, or the caller has modified its copy.
	before, after any

	path  string        // such as ".spec.ports", for errors
	value reflect.Value // the Go value that after encodes; invalid if it is unknown
}

// An editor applies edits to stored values. It also records whether the result depends on more than the caller's copy.
type editor struct {
	checksCopy bool // the transform may have hidden a changed value from the caller

	needsSeen   bool // it depends on fields that the Go type declares
	needsStored bool // it also depends on fields that the Go type lacks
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
		if wasSet == isSet && reflect.DeepEqual(before[name], after[name]) {
			continue
		}
		field := edit{
			stored: stored[name], seen: asObject(e.seen)[name], before: before[name], after: after[name],
			path: e.path + "." + name, value: goField(e.value, name),
		}
		if !wasSet && isZeroField(e.value, field.value) { // the field only appears in the encoding because its struct does
			r.needsSeen = true
			if _, isStored := stored[name]; isStored {
				continue
			}
		}
		value, exists, err := r.applyToField(field, isSet)
		if err != nil {
			return nil, err
		}
		if r.checksCopy && field.losesHiddenValue(value) {
			return nil, fmt.Errorf("%s has a value on the server that the object lacks, and a patch would erase it; "+
				"patch an object from Fetch, which no transform strips, or use Apply or ApplyStatus to replace that value", field.path)
		}
		if result[name] = value; !exists {
			delete(result, name)
		}
	}
	return result, nil
}

// losesHiddenValue reports whether result replaces or removes a stored value that the caller's copy did not have.
func (e edit) losesHiddenValue(result any) bool {
	isMerged := asObject(e.stored) != nil && asObject(result) != nil                        // applyToObject has checked each field
	isCompared := isList(e.stored) && (isList(result) || result == nil && isList(e.before)) // by applyToList
	return !isMerged && !isCompared && e.stored != nil && e.seen != nil && !reflect.DeepEqual(e.seen, e.before) && !reflect.DeepEqual(e.seen, result)
}

func isList(value any) bool {
	_, ok := value.([]any)
	return ok
}

// applyToField returns a field's new value, and whether the field exists. A nil pointer, map or slice removes the field.
// In free-form JSON, such as a RawExtension, null is a value.
func (r *editor) applyToField(e edit, isSet bool) (value any, exists bool, err error) {
	isFreeForm := !e.value.IsValid() || e.value.Kind() == reflect.Interface
	if e.after != nil || isSet && isFreeForm {
		value, err = r.apply(e)
		return value, true, err
	}
	if isList(e.before) {
		_, err = r.applyToList(e, nil)
		return nil, false, err
	}
	value, err = r.applyOmission(e)
	return value, value != nil, err
}

// isZeroField reports whether parent is a struct, and its field has the zero value.
func isZeroField(parent, field reflect.Value) bool {
	return indirect(parent).Kind() == reflect.Struct && field.IsValid() && field.IsZero()
}

// applyOmission handles a field that the encoding no longer has. It returns nil if the field is removed. The tags omitzero and
// omitempty also leave out a struct or a map that has only become empty. Such a field keeps what the change did not touch,
// and the zero values that it has set, such as false.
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
	if len(result) > 0 {
		remaining = result
	}
	return remaining, err
}

// goField returns the field or map element of parent that has this JSON name, or an invalid value.
func goField(parent reflect.Value, name string) reflect.Value {
	parent = indirect(parent)
	if parent.Kind() == reflect.Map {
		if keyType := parent.Type().Key(); keyType.Kind() == reflect.String {
			return parent.MapIndex(reflect.ValueOf(name).Convert(keyType))
		}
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
