package informer

import (
	"bytes"
	"encoding/json"
	"reflect"
)

// fieldsOf returns the JSON fields of an object. Numbers stay text, because a float64 would round large integers.
func fieldsOf(object any) (fields map[string]any, err error) {
	raw, err := json.Marshal(object)
	if err != nil {
		return nil, err
	}
	decoder := json.NewDecoder(bytes.NewReader(raw))
	decoder.UseNumber()
	err = decoder.Decode(&fields)
	return fields, err
}

// objectPatch returns the JSON merge patch (RFC 7386) between two versions of an object, and may modify both.
func objectPatch(before, after map[string]any) map[string]any {
	// Remove annotations one by one. Removing the whole map would also erase those that the transform stripped.
	child(child(before, "metadata"), "annotations")
	child(child(after, "metadata"), "annotations")
	return mergePatch(before, after)
}

func mergePatch(before, after map[string]any) map[string]any {
	patch := map[string]any{}
	for name, old := range before {
		if old != nil && after[name] == nil {
			patch[name] = nil
		}
	}
	for name, value := range after {
		if reflect.DeepEqual(before[name], value) {
			continue
		}
		patch[name] = value
		old, wasObject := before[name].(map[string]any)
		if object, isObject := value.(map[string]any); wasObject && isObject {
			patch[name] = mergePatch(old, object)
		}
	}
	return patch
}

// child returns the JSON object under name, and adds an empty one if there is none.
func child(parent map[string]any, name string) map[string]any {
	object, ok := parent[name].(map[string]any)
	if !ok {
		object = map[string]any{}
		parent[name] = object
	}
	return object
}
