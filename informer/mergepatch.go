package informer

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"reflect"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"millrace/reconcile/call"
	"millrace/wire"
)

// patchFor returns the JSON merge patch for a change to object, which had the fields before.
// It calls readStored only if the change has edited a list of objects, or emptied a struct or a map.
func patchFor(object any, before map[string]any, readStored func() (map[string]any, error)) (map[string]any, error) {
	after, err := fieldsOf(object)
	if err != nil {
		return nil, err
	}
	// Remove annotations one by one. Removing the whole map would also erase those that the transform stripped.
	before, after = withAnnotations(before), withAnnotations(after)

	var r editor
	changed, err := r.applyToObject(edit{before, before, after, "", reflect.ValueOf(object)}, after)
	if err != nil || !r.needsStored {
		return mergePatch(before, changed), err
	}
	stored, err := readStored()
	if err != nil {
		return nil, err
	}
	stored = withAnnotations(stored)
	changed, err = r.applyToObject(edit{stored, before, after, "", reflect.ValueOf(object)}, after)
	return mergePatch(stored, changed), err
}

// withAnnotations returns a copy of object in which metadata.annotations exists.
func withAnnotations(object map[string]any) map[string]any {
	object = maps.Clone(object)
	metadata := maps.Clone(child(object, "metadata"))
	child(metadata, "annotations")
	object["metadata"] = metadata
	return object
}

// storedFields returns the fields of one version of an object as the server stores them. It returns a conflict error if that version is gone.
func (s *stages) storedFields(ctx context.Context, key types.NamespacedName, version string) (map[string]any, error) {
	if o, ok := s.cache.Object(key); ok && s.hasDefaultTransform && o.Format() == wire.JSON && o.ResourceVersion() == version {
		return decodeFields(o.Bytes())
	}
	// A list needs no permission that the informer lacks, unlike a get.
	request := s.request(http.MethodGet, key.Namespace).Param("fieldSelector", fields.OneTermEqualSelector("metadata.name", key.Name).String())
	raw, err := call.Body(request.MaxRetries(0).SetHeader("Accept", runtime.ContentTypeJSON).Do(ctx))
	if err != nil {
		return nil, fmt.Errorf("read the stored fields: %w", err)
	}
	list, err := decodeFields(raw)
	if err != nil {
		return nil, fmt.Errorf("read the stored fields: %w", err)
	}
	items, _ := list["items"].([]any)
	for _, item := range items {
		if metadata := asObject(asObject(item)["metadata"]); metadata["name"] == key.Name && metadata["resourceVersion"] == version {
			return asObject(item), nil
		}
	}
	resource := schema.GroupResource{Group: s.kind.Group, Resource: s.cache.Name()}
	return nil, apierrors.NewConflict(resource, key.Name, errors.New("the object has been modified or deleted since it was read"))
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

// mergePatch returns the JSON merge patch (RFC 7386) between two objects.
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
