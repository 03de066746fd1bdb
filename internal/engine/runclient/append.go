package runclient

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"millrace/internal/base/collect"
)

type patchOperation struct {
	Op    string `json:"op"`
	Path  string `json:"path"`
	Value any    `json:"value,omitempty"`
}

// StatusAppend returns a JSON patch (RFC 6902) that sends only the elements appended to a status
// list, so its size does not grow with the list. A list counts as appended to only if it shares its
// backing array with the old list. The patch is nil if no list grew, or if another change needs a
// merge patch.
//
// If resourceVersion is stale, the API server rejects the patch as Invalid, not as a Conflict.
// After an Invalid error, retry with [StatusPatch] to find the real cause.
func StatusAppend[T any](before, after T, resourceVersion string) ([]byte, error) {
	oldStatus, newStatus := reflect.ValueOf(before), reflect.ValueOf(after)
	appended := false
	for i := range oldStatus.NumField() {
		appended = appended || wasAppendedTo(oldStatus.Field(i), newStatus.Field(i))
	}
	if !appended {
		return nil, nil
	}
	operations := []patchOperation{{"test", "/metadata/resourceVersion", resourceVersion}}
	for i := range oldStatus.NumField() {
		old, updated := oldStatus.Field(i), newStatus.Field(i)
		if equalFields(old, updated) {
			continue
		}
		path := "/status/" + jsonName(oldStatus.Type().Field(i))
		switch {
		case wasAppendedTo(old, updated):
			for j := old.Len(); j < updated.Len(); j++ {
				operations = append(operations, patchOperation{Op: "add", Path: path + "/-", Value: updated.Index(j).Interface()})
			}
		case isZeroOrEmpty(updated):
			operations = append(operations, patchOperation{Op: "remove", Path: path})
		case updated.Kind() == reflect.Slice || isZeroOrEmpty(old):
			operations = append(operations, patchOperation{Op: "add", Path: path, Value: updated.Interface()})
		case updated.Type() == reflect.TypeFor[map[string]string]():
			oldEntries, _ := reflect.TypeAssert[map[string]string](old)
			newEntries, _ := reflect.TypeAssert[map[string]string](updated)
			operations = append(operations, entryOperations(path, oldEntries, newEntries)...)
		default:
			return nil, nil // a nested object changed; replacing it whole could drop its unknown fields
		}
	}
	patch, err := json.Marshal(operations)
	if err != nil {
		return nil, fmt.Errorf("encode the JSON patch: %w", err)
	}
	return patch, nil
}

// entryOperations returns the operations that change the map at path.
func entryOperations(path string, before, after map[string]string) (operations []patchOperation) {
	escape := strings.NewReplacer("~", "~0", "/", "~1").Replace
	for _, key := range slices.Sorted(maps.Keys(collect.Merged(before, after))) {
		old, existed := before[key]
		if value, exists := after[key]; !exists {
			operations = append(operations, patchOperation{Op: "remove", Path: path + "/" + escape(key)})
		} else if !existed || value != old {
			operations = append(operations, patchOperation{Op: "add", Path: path + "/" + escape(key), Value: value})
		}
	}
	return operations
}

func wasAppendedTo(before, after reflect.Value) bool {
	if before.Kind() != reflect.Slice || before.Len() == 0 {
		return false
	}
	return after.Len() > before.Len() && before.Pointer() == after.Pointer()
}
