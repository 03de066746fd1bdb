package parity

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"
)

// updatedRecording returns an input's recorded values, updated from two new runs. A value changes only if both runs agree.
//
// A key that the recording lacks was left out on purpose, for example because its value depends on timing. So a key is added only
// if the input is new, if another value with the same path has changed, or if a value has changed and the key's path is new.
func updatedRecording(recorded, first, second map[string]any) map[string]any {
	agree := func(key string) bool { return reflect.DeepEqual(first[key], second[key]) }
	updated, changedPaths := map[string]any{}, map[string]bool{}
	for key, value := range recorded {
		changedPaths[pathOf(key)] = changedPaths[pathOf(key)] || agree(key) && !reflect.DeepEqual(first[key], value)
	}
	anyChanged := len(recorded) == 0 || slices.Contains(slices.Collect(maps.Values(changedPaths)), true)
	for key, value := range first {
		if changed, known := changedPaths[pathOf(key)]; agree(key) && (changed || !known && anyChanged) {
			updated[key] = value
		}
	}
	for key, value := range recorded {
		switch {
		case !agree(key), reflect.DeepEqual(first[key], value):
			updated[key] = value
		case first[key] != nil:
			updated[key] = first[key]
		}
	}
	return updated
}

// pathOf returns the path of a key in expected.json, such as "run0/build#1" for "run0/build#1 reason".
func pathOf(key string) string {
	path, _, _ := strings.Cut(key, " ")
	return path
}

// changedValues describes each recorded value that an outcome does not have.
func changedValues(recorded, outcome map[string]any) (changes []string) {
	for _, key := range slices.Sorted(maps.Keys(recorded)) {
		if !reflect.DeepEqual(recorded[key], outcome[key]) {
			changes = append(changes, fmt.Sprintf("%s (-before +after):\n%s", key, cmp.Diff(recorded[key], outcome[key])))
		}
	}
	return changes
}
