package informer

import (
	"bytes"
	"encoding/json"
	"maps"
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// A patch is the body of a request. A nil body means that nothing has changed.
type patch struct {
	format types.PatchType
	body   any
}

// A storedReader returns the fields of the object on the server, and those that the Go type sees of them. See edit.
type storedReader func(storedNeed) (stored, seen map[string]any, err error)

// A storedNeed says how complete the stored fields must be.
type storedNeed int

const (
	declaredFields storedNeed = iota // those that the Go type declares
	contentFields                    // all but the metadata that the default transform strips
	allFields
)

// patchFor returns the patch for a change to object, which had the fields before. The server rejects the patch if the object's
// resourceVersion has changed. patchFor calls readStored only if the result depends on it, as for a list or after a custom transform.
func patchFor(object any, before map[string]any, hasDefaultTransform bool, readStored storedReader) (patch, error) {
	after, err := fieldsOf(object)
	if err != nil {
		return patch{}, err
	}
	// Remove annotations one by one. Removing the whole map would also erase those that the transform stripped.
	before, after = withAnnotations(before), withAnnotations(after)
	version := asObject(before["metadata"])["resourceVersion"]

	var r editor
	e := edit{stored: before, seen: before, before: before, after: after, value: reflect.ValueOf(object)}
	changed, err := r.applyToObject(e, after)
	if err != nil {
		return patch{}, err
	}
	fields, losesNull := mergePatch(before, changed)
	r.checksCopy = len(fields) > 0 && (!hasDefaultTransform || changesWhatDefaultStrips(fields))
	need := declaredFields
	switch {
	case r.checksCopy:
		need = allFields
	case !r.needsStored && !losesNull && !r.needsSeen:
		return patchBetween(before, changed, version), nil
	case !r.needsStored && !losesNull:
	case reflect.DeepEqual(before["metadata"], after["metadata"]):
		need = contentFields
	default:
		need = allFields // a JSON patch would replace the whole metadata
	}
	stored, seen, err := readStored(need)
	if err != nil {
		return patch{}, err
	}
	stored = withAnnotations(stored)
	e.stored, e.seen = stored, seen
	if changed, err = r.applyToObject(e, after); err != nil {
		return patch{}, err
	}
	return patchBetween(stored, changed, version), nil
}

// changesWhatDefaultStrips reports whether a merge patch has a field that transform.Default strips.
func changesWhatDefaultStrips(fields map[string]any) bool {
	metadata := asObject(fields["metadata"])
	_, managedFields := metadata["managedFields"]
	_, lastApplied := asObject(metadata["annotations"])[corev1.LastAppliedConfigAnnotation]
	return managedFields || lastApplied
}

// patchBetween returns a merge patch, unless a null has to be stored. A merge patch would take that for a removal.
func patchBetween(stored, changed map[string]any, version any) patch {
	fields, losesNull := mergePatch(stored, changed)
	if len(fields) == 0 {
		return patch{}
	}
	if !losesNull {
		child(fields, "metadata")["resourceVersion"] = version
		return patch{types.MergePatchType, fields}
	}
	// Set whole top-level fields. That works on any version of the object, so a stale one fails with a conflict.
	operations := make([]map[string]any, 0, len(fields)+1)
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		operations = append(operations, map[string]any{"op": "add", "path": "/" + name, "value": changed[name]})
	}
	return patch{types.JSONPatchType, append(operations, map[string]any{"op": "add", "path": "/metadata/resourceVersion", "value": version})}
}

// mergePatch returns the JSON merge patch (RFC 7386) between two objects, and whether it fails to store a null of after.
func mergePatch(before, after map[string]any) (fields map[string]any, losesNull bool) {
	fields = map[string]any{}
	for name := range before {
		if _, remains := after[name]; !remains {
			fields[name] = nil
		}
	}
	for name, value := range after {
		old, existed := before[name]
		var loses bool
		switch {
		case existed && reflect.DeepEqual(old, value):
		case asObject(old) != nil && asObject(value) != nil:
			fields[name], loses = mergePatch(asObject(old), asObject(value))
		default:
			fields[name], loses = value, containsNull(value)
		}
		losesNull = losesNull || loses
	}
	return fields, losesNull
}

func containsNull(value any) bool {
	items, _ := value.([]any)
	return value == nil || slices.ContainsFunc(items, containsNull) || slices.ContainsFunc(slices.Collect(maps.Values(asObject(value))), containsNull)
}

// withAnnotations returns a copy of object in which metadata.annotations exists.
func withAnnotations(object map[string]any) map[string]any {
	object = maps.Clone(object)
	metadata := maps.Clone(child(object, "metadata"))
	child(metadata, "annotations")
	object["metadata"] = metadata
	return object
}

// fieldsOf returns the JSON fields of an object.
func fieldsOf(object any) (map[string]any, error) {
	raw, err := json.Marshal(object)
	if err != nil {
		return nil, err
	}
	return decodeFields(raw)
}

// restore gives object the fields that fieldsOf returned for it earlier.
func restore[T any](object *T, earlier map[string]any) {
	var restored T
	if raw, err := json.Marshal(earlier); err == nil && json.Unmarshal(raw, &restored) == nil { // both have worked for this object
		*object = restored
	}
}

// decodeFields keeps numbers as text, because a float64 would round large integers.
func decodeFields(raw []byte) (object map[string]any, err error) {
	decoder := json.NewDecoder(bytes.NewReader(raw))
	decoder.UseNumber()
	err = decoder.Decode(&object)
	return object, err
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
