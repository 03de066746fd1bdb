package crds

import (
	"encoding/json"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"
)

// Guarantee 2: example YAML that sets every API field is unchanged after strict decoding and encoding.
func TestEveryFieldRoundTrips(t *testing.T) {
	examples := map[string]any{
		"everything.yaml":                   &TaskRun{},
		"everything-pipelinerun.yaml":       &PipelineRun{},
		"everything-customrun.yaml":         &CustomRun{},
		"everything-resolutionrequest.yaml": &ResolutionRequest{},
	}
	seen := map[reflect.Type]map[string]bool{}
	for file, into := range examples {
		text := read(t, filepath.Join("testdata", file))
		if err := yaml.UnmarshalStrict(text, into); err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		written, err := json.Marshal(into)
		must(t, err)
		if diff := cmp.Diff(generic(t, text), generic(t, written)); diff != "" {
			t.Errorf("%s came back changed (-in +out):\n%s", file, diff)
		}
		recordSetFields(reflect.ValueOf(into), seen)
	}
	wantAllUsed(t, seen)
}

// wantAllUsed fails for each API field that no example sets. Add new fields to testdata/everything*.yaml.
func wantAllUsed(t *testing.T, seen map[reflect.Type]map[string]bool) {
	t.Helper()
	for goType, fields := range seen {
		for name, set := range fields {
			if !set {
				t.Errorf("nothing in the examples sets %v.%s", goType, name)
			}
		}
	}
}

// recordSetFields records which fields are non-zero in v, for each struct type of this package.
func recordSetFields(v reflect.Value, seen map[reflect.Type]map[string]bool) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			recordSetFields(v.Elem(), seen)
		}
	case reflect.Slice:
		for i := range v.Len() {
			recordSetFields(v.Index(i), seen)
		}
	case reflect.Map:
		for _, key := range v.MapKeys() {
			recordSetFields(v.MapIndex(key), seen)
		}
	case reflect.Struct:
		recordStructFields(v, seen)
	}
}

func recordStructFields(v reflect.Value, seen map[reflect.Type]map[string]bool) {
	if !isLocalType(v.Type()) {
		return
	}
	fields := seen[v.Type()]
	if fields == nil {
		fields = map[string]bool{}
		seen[v.Type()] = fields
	}
	for i := range v.NumField() {
		name := v.Type().Field(i).Name
		fields[name] = fields[name] || !v.Field(i).IsZero()
		recordSetFields(v.Field(i), seen)
	}
}

func generic(t *testing.T, text []byte) any {
	t.Helper()
	var value any
	must(t, yaml.Unmarshal(text, &value))
	return value
}
