package validation

import (
	"bytes"
	"encoding/json"
	"maps"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"
)

// validateNestedVariables validates the $(...) variables in every string inside value. It reports each problem at the JSON path of that string.
func (r *validationReport) validateNestedVariables(fldPath *field.Path, value any, s *variableScope, rules fieldRules) {
	if reflect.ValueOf(value).IsZero() {
		return
	}
	raw, err := json.Marshal(value)
	if err != nil || !bytes.Contains(raw, []byte("$(")) {
		return // a value that was decoded from JSON always encodes
	}
	var tree any
	if json.Unmarshal(raw, &tree) == nil {
		walkJSONStrings(tree, fldPath, func(fldPath *field.Path, text string) { r.validateStringVariables(fldPath, text, s, rules) })
	}
}

func walkJSONStrings(tree any, fldPath *field.Path, found func(fldPath *field.Path, text string)) {
	switch node := tree.(type) {
	case string:
		found(fldPath, node)
	case []any:
		for i, element := range node {
			walkJSONStrings(element, fldPath.Index(i), found)
		}
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(node)) {
			walkJSONStrings(node[key], fldPath.Child(key), found)
		}
	}
}
