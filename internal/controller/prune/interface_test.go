package prune

import (
	"reflect"
	"testing"

	"millrace/test/util/golden"
)

func TestPolicyKeysMatchGoldenList(t *testing.T) {
	golden.CompareList(t, "testdata/policy-keys.txt", policyKeys(globalConfigKey, reflect.TypeFor[globalSpec]()))
}

// policyKeys returns the JSON path of every leaf field of t. The global policy type includes all per-namespace fields.
func policyKeys(path string, t reflect.Type) (keys []string) {
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map:
		return policyKeys(path, t.Elem())
	case reflect.Struct:
		for _, field := range reflect.VisibleFields(t) {
			if !field.Anonymous {
				keys = append(keys, policyKeys(path+"."+field.Tag.Get("json"), field.Type)...)
			}
		}
		return keys
	default:
		return []string{path}
	}
}
