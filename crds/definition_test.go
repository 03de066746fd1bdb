package crds

import (
	"bytes"
	"cmp"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// kinds maps each CRD file to the Go type that it is generated from.
var kinds = map[string]reflect.Type{
	"tekton.dev_stepactions.yaml":                   reflect.TypeFor[StepAction](),
	"tekton.dev_tasks.yaml":                         reflect.TypeFor[Task](),
	"tekton.dev_taskruns.yaml":                      reflect.TypeFor[TaskRun](),
	"tekton.dev_pipelines.yaml":                     reflect.TypeFor[Pipeline](),
	"tekton.dev_pipelineruns.yaml":                  reflect.TypeFor[PipelineRun](),
	"tekton.dev_customruns.yaml":                    reflect.TypeFor[CustomRun](),
	"resolution.tekton.dev_resolutionrequests.yaml": reflect.TypeFor[ResolutionRequest](),
	"tekton.dev_verificationpolicies.yaml":          reflect.TypeFor[VerificationPolicy](),
}

// definition is the subset of a CustomResourceDefinition that these tests read.
type definition struct {
	Spec struct {
		Group    string `json:"group"`
		Versions []struct {
			Name             string `json:"name"`
			SelectableFields []struct {
				JSONPath string `json:"jsonPath"`
			} `json:"selectableFields"`
			Schema struct {
				OpenAPIV3Schema schema `json:"openAPIV3Schema"`
			} `json:"schema"`
		} `json:"versions"`
	} `json:"spec"`
}

type schema struct {
	Type                 string            `json:"type"`
	Description          string            `json:"description"`
	Properties           map[string]schema `json:"properties"`
	Items                *schema           `json:"items"`
	AdditionalProperties *schema           `json:"additionalProperties"`
	Preserve             bool              `json:"x-kubernetes-preserve-unknown-fields"`
	IntOrString          bool              `json:"x-kubernetes-int-or-string"`
	Default              any               `json:"default"`
}

// Guarantee 5: each CRD fits in the last-applied-configuration annotation that `kubectl apply` writes.
func TestCRDsStayUnderSizeLimit(t *testing.T) {
	const most = 240_000
	for file := range kinds {
		raw, err := yaml.YAMLToJSON(read(t, file))
		must(t, err)
		t.Logf("%s: %d bytes of JSON", file, len(raw))
		if len(raw) >= most {
			t.Errorf("%s has %d bytes of JSON, %d at most", file, len(raw), most)
		}
	}
}

// Defaults must come from the controller's configuration. The API server would apply a CRD schema default first, hiding the configured one.
func TestSchemaHasNoDefaults(t *testing.T) {
	for file := range kinds {
		walk(schemaOf(t, file), "", func(path string, s schema) {
			if s.Default != nil {
				t.Errorf("%s: %s has the default %v", file, path, s.Default)
			}
		})
	}
}

// The API server rejects a CRD with a selectable field that is not a scalar.
func TestSelectableFieldsAreScalars(t *testing.T) {
	for _, file := range []string{"tekton.dev_taskruns.yaml", "tekton.dev_pipelineruns.yaml"} {
		d := decodeDefinition(t, file)
		fields := d.Spec.Versions[0].SelectableFields
		if len(fields) == 0 {
			t.Fatalf("%s has no selectable fields", file)
		}
		for _, field := range fields {
			s := d.Spec.Versions[0].Schema.OpenAPIV3Schema
			for name := range strings.SplitSeq(strings.TrimPrefix(field.JSONPath, "."), ".") {
				s = s.Properties[name]
			}
			if !scalar(s.Type) {
				t.Errorf("%s: %s is %q", file, field.JSONPath, s.Type)
			}
		}
	}
}

func TestGroupAndVersionConstantsMatchCRDs(t *testing.T) {
	others := map[string]string{
		"tekton.dev_customruns.yaml":                    APIVersionCustomRuns,
		"resolution.tekton.dev_resolutionrequests.yaml": APIVersionResolution,
		"tekton.dev_verificationpolicies.yaml":          Group + "/" + VersionVerificationPolicies,
	}
	for file := range kinds {
		d := decodeDefinition(t, file)
		want := cmp.Or(others[file], APIVersion)
		if got := d.Spec.Group + "/" + d.Spec.Versions[0].Name; got != want {
			t.Errorf("%s is of %s, the constants say %s", file, got, want)
		}
	}
}

func walk(s schema, path string, visit func(string, schema)) {
	visit(path, s)
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		walk(s.Properties[name], path+"."+name, visit)
	}
	if s.Items != nil {
		walk(*s.Items, path+"[]", visit)
	}
	if s.AdditionalProperties != nil {
		walk(*s.AdditionalProperties, path+"{}", visit)
	}
}

func scalar(schemaType string) bool {
	return schemaType == "string" || schemaType == "integer" || schemaType == "boolean"
}

func schemaOf(t *testing.T, file string) schema {
	t.Helper()
	return decodeDefinition(t, file).Spec.Versions[0].Schema.OpenAPIV3Schema
}

func decodeDefinition(t *testing.T, file string) definition {
	t.Helper()
	var d definition
	must(t, yaml.Unmarshal(read(t, file), &d))
	return d
}

func read(t *testing.T, file string) []byte {
	t.Helper()
	text, err := os.ReadFile(file)
	must(t, err)
	return bytes.TrimSpace(text)
}

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}
