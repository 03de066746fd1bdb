package conversion

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/yaml"
)

var update = flag.Bool("update", false, "rewrite the golden files")

// read decodes YAML into the same Go types that the API server's JSON decoder produces.
func read(tb testing.TB, text string) map[string]any {
	tb.Helper()
	raw, err := yaml.YAMLToJSON([]byte(text))
	must(tb, err)
	var object map[string]any
	must(tb, json.Unmarshal(raw, &object))
	return object
}

func convert(tb testing.TB, object map[string]any, to string) map[string]any {
	tb.Helper()
	converted, err := Convert(object, to)
	must(tb, err)
	return jsonRoundTrip(tb, converted)
}

// jsonRoundTrip encodes and decodes the object, as storing it in the API server would.
func jsonRoundTrip(tb testing.TB, object map[string]any) map[string]any {
	tb.Helper()
	raw, err := json.Marshal(object)
	must(tb, err)
	var again map[string]any
	must(tb, json.Unmarshal(raw, &again))
	return again
}

func otherVersion(version string) string {
	if version == V1 {
		return V1Beta1
	}
	return V1
}

// Each testdata file holds two YAML documents: a v1beta1 object and its expected v1 form.
func TestConvertMatchesTestdata(t *testing.T) {
	files, err := filepath.Glob(filepath.Join("testdata", "*.yaml"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no examples: %v", err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			text, err := os.ReadFile(file)
			must(t, err)
			beta, want, _ := strings.Cut(string(text), "\n---\n")
			object := read(t, beta)
			got := convert(t, object, V1)
			if *update {
				writeExample(t, file, beta, got)
				return
			}
			if diff := cmp.Diff(read(t, want), got); diff != "" {
				t.Errorf("v1 object differs (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(object, convert(t, got, V1Beta1)); diff != "" {
				t.Errorf("round trip to v1beta1 differs (-want +got):\n%s", diff)
			}
		})
	}
}

func writeExample(t *testing.T, file, beta string, got map[string]any) {
	t.Helper()
	text, err := yaml.Marshal(got)
	must(t, err)
	must(t, os.WriteFile(file, []byte(beta+"\n---\n"+string(text)), 0o644))
}

// Guarantee 2: random objects survive conversion to the other API version and back.
func TestRoundTripIsLossless(t *testing.T) {
	for _, version := range []string{V1Beta1, V1} {
		there := 0
		for seed := range uint64(700) {
			object, name := randomObject(seed, version)
			object = jsonRoundTrip(t, object)
			dropEmptyAnnotations(object)
			converted := convert(t, object, otherVersion(version))
			back := convert(t, converted, version)
			if diff := cmp.Diff(object, back); diff != "" {
				t.Fatalf("%s of %s, by way of\n%v\n(-was +is):\n%s", name, version, converted, diff)
			}
			if _, ok := getAnnotation(converted, (converter{toV1: version == V1Beta1}).outputPreservedAnnotation()); ok {
				there++
			}
		}
		t.Logf("of 700 objects of %s, %d had something that %s has no field for", version, there, otherVersion(version))
		if there == 0 {
			t.Errorf("no object of %s had a field to preserve, so the test checked nothing", version)
		}
	}
}

func TestTypicalV1ObjectConvertsToV1beta1WithoutExtraAnnotations(t *testing.T) {
	object := read(t, `
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: x}
spec:
  timeouts: {pipeline: 1h, tasks: 30m}
  taskRunTemplate: {serviceAccountName: builder, podTemplate: {nodeSelector: {disk: fast}}}
  taskRunSpecs: [{pipelineTaskName: a, serviceAccountName: other, stepSpecs: [{name: s, computeResources: {limits: {cpu: "1"}}}]}]
  pipelineSpec:
    tasks: [{name: a, taskSpec: {steps: [{image: busybox, computeResources: {}}], sidecars: [{image: s, tty: true}]}}]
status: {results: [{name: r, value: v}], childReferences: [{name: x-a}]}
`)
	beta := convert(t, object, V1Beta1)
	want := read(t, `
apiVersion: tekton.dev/v1beta1
kind: PipelineRun
metadata: {name: x}
spec:
  timeouts: {pipeline: 1h, tasks: 30m}
  serviceAccountName: builder
  podTemplate: {nodeSelector: {disk: fast}}
  taskRunSpecs: [{pipelineTaskName: a, taskServiceAccountName: other, stepOverrides: [{name: s, resources: {limits: {cpu: "1"}}}]}]
  pipelineSpec:
    tasks: [{name: a, taskSpec: {steps: [{image: busybox, resources: {}}], sidecars: [{image: s, tty: true}]}}]
status: {pipelineResults: [{name: r, value: v}], childReferences: [{name: x-a}]}
`)
	if diff := cmp.Diff(want, beta); diff != "" {
		t.Error(diff)
	}
}

// Guarantee 3: an edit made through v1 takes precedence over a v1beta1 field preserved in an annotation.
func TestV1EditOverridesV1beta1FieldSavedInAnnotation(t *testing.T) {
	beta := read(t, `
apiVersion: tekton.dev/v1beta1
kind: TaskRun
metadata: {name: x}
spec:
  taskRef: {name: build, bundle: registry/tasks:1}
  taskSpec: {steps: [{name: a, image: i, tty: true}, {name: b, image: i, ports: [{containerPort: 80}]}]}
`)
	cases := []struct {
		name string
		edit func(spec map[string]any)
		want string // spec in v1beta1
	}{
		{"defaults are filled in", func(spec map[string]any) {
			spec["timeout"] = "1h0m0s"
			spec["taskRef"].(map[string]any)["kind"] = "Task"
		}, `
timeout: 1h0m0s
taskRef: {name: build, bundle: registry/tasks:1, kind: Task}
taskSpec: {steps: [{name: a, image: i, tty: true}, {name: b, image: i, ports: [{containerPort: 80}]}]}`},
		{"bundle changed", func(spec map[string]any) {
			spec["taskRef"].(map[string]any)["params"].([]any)[0].(map[string]any)["value"] = "registry/tasks:2"
		}, `
taskRef: {resolver: bundles, params: [{name: bundle, value: "registry/tasks:2"}, {name: name, value: build}, {name: kind, value: Task}]}
taskSpec: {steps: [{name: a, image: i, tty: true}, {name: b, image: i, ports: [{containerPort: 80}]}]}`},
		{"step removed", func(spec map[string]any) {
			task := spec["taskSpec"].(map[string]any)
			task["steps"] = task["steps"].([]any)[1:]
		}, `
taskRef: {name: build, bundle: registry/tasks:1}
taskSpec: {steps: [{name: b, image: i, ports: [{containerPort: 80}]}]}`},
		{"step renamed", func(spec map[string]any) {
			spec["taskSpec"].(map[string]any)["steps"].([]any)[0].(map[string]any)["name"] = "z"
		}, `
taskRef: {name: build, bundle: registry/tasks:1}
taskSpec: {steps: [{name: z, image: i}, {name: b, image: i, ports: [{containerPort: 80}]}]}`},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			object := convert(t, beta, V1)
			c.edit(object["spec"].(map[string]any))
			back := convert(t, object, V1Beta1)
			if diff := cmp.Diff(read(t, c.want), back["spec"]); diff != "" {
				t.Error(diff)
			}
		})
	}
}

// The expected annotation in this test is the one that upstream Tekton wrote for the same object.
func TestConversionAnnotationUsesUpstreamTektonJSONFormat(t *testing.T) {
	v1 := `{apiVersion: tekton.dev/v1, kind: TaskRun, spec: {}, status: {podName: p}, metadata: {name: x, annotations: {
		tekton.dev/v1beta1ResourcesResult: '[{"key":"k","value":"v"}]'}}}`
	beta := "{apiVersion: tekton.dev/v1beta1, kind: TaskRun, metadata: {name: x}, spec: {}, status: {podName: p, resourcesResult: [{key: k, value: v}]}}"
	if diff := cmp.Diff(read(t, beta), convert(t, read(t, v1), V1Beta1)); diff != "" {
		t.Errorf("to v1beta1: %s", diff)
	}
	if diff := cmp.Diff(read(t, v1), convert(t, read(t, beta), V1)); diff != "" {
		t.Errorf("to v1: %s", diff)
	}
}

// Earlier releases compressed every conversion annotation, so stored objects may still use that format.
func TestConvertRestoresFieldsFromACompressedAnnotation(t *testing.T) {
	events := []any{map[string]any{"target": "http://sink", "status": map[string]any{"retryCount": int64(1)}}}
	text, err := compressField(events)
	must(t, err)
	object := read(t, "{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: x}, spec: {}, status: {podName: p}}")
	setAnnotation(object, "tekton.dev/v1beta1CloudEvents", text)
	back := convert(t, object, V1Beta1)
	want := read(t, "{apiVersion: tekton.dev/v1beta1, kind: TaskRun, metadata: {name: x}, spec: {}, status: {podName: p}}")
	want["status"].(map[string]any)["cloudEvents"] = events
	if diff := cmp.Diff(want["status"], back["status"]); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff(want["status"], convert(t, convert(t, back, V1), V1Beta1)["status"]); diff != "" {
		t.Errorf("after an update through v1beta1: %s", diff)
	}
}

// Users can forge conversion annotations, so conversion restores only spec and status fields and ignores malformed values.
func TestForgedConversionAnnotationCannotChangeKindOrMetadata(t *testing.T) {
	var packed bytes.Buffer
	zip := gzip.NewWriter(&packed)
	_, _ = fmt.Fprintf(zip, "%q", strings.Repeat("0", maxDecodedBytes))
	must(t, zip.Close())
	bomb := base64.StdEncoding.EncodeToString(packed.Bytes())
	for name, annotations := range map[string]map[string]string{
		"no record":               {AnnotationKept: "x", "tekton.dev/v1beta1Resources": "x"},
		"a record of another":     {AnnotationKept: `{"kind":"Pipeline","fields":[{"at":["spec"],"is":{"a":1}}]}`},
		"another name":            {AnnotationKept: `{"kind":"Task","fields":[{"at":["metadata"],"was":{"name":"x"},"is":{"name":"y"}}]}`},
		"another kind":            {AnnotationKept: `{"kind":"Task","fields":[{"at":[],"was":{"kind":"Task"},"is":{"kind":"Pod"}}]}`},
		"a spec that is a number": {AnnotationKept: `{"kind":"Task","fields":[{"at":[],"was":{"spec":{}},"is":{"spec":1}}]}`},
		"a signature":             {AnnotationKept: `{"kind":"Task","fields":[{"at":["metadata","annotations"],"is":{"chains.tekton.dev/signed":"true"}}]}`},
		"a signature, all alone":  {AnnotationKept: `{"kind":"Task","fields":[{"at":["metadata"],"is":{"annotations":{"chains.tekton.dev/signed":"true"}}}]}`},
		"annotations of numbers":  {AnnotationKept: `{"kind":"Task","fields":[{"at":["metadata","annotations"],"is":{"a":1}}]}`},
		"places that are not": {
			AnnotationKept: `{"kind":"Task","fields":[{"at":["spec","steps",{"index":9,"of":9}]},{"at":[1,null,{}]},{"at":["spec",{"name":"x"}]}]}`},
		"a bomb": {"tekton.dev/v1beta1Resources": bomb},
	} {
		t.Run(name, func(t *testing.T) {
			object := read(t, "{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: x}, spec: {}}")
			for key, text := range annotations {
				setAnnotation(object, key, text)
			}
			beta := convert(t, object, V1Beta1)
			if beta["kind"] != "Task" || beta["metadata"].(map[string]any)["name"] != "x" {
				t.Errorf("the kind or name changed: %v", beta)
			}
			if err := validateTopLevelFields(beta); err != nil {
				t.Errorf("the result could not be converted again: %v", err)
			}
			if _, signed := getAnnotation(beta, "chains.tekton.dev/signed"); signed {
				t.Error("conversion added a signature annotation, bypassing admission")
			}
			if spec := beta["spec"].(map[string]any); len(spec) > 0 {
				t.Errorf("the spec is now %v", spec)
			}
		})
	}
}

// compressField must reject a value that would exceed the size limit of decodeField.
func TestCompressFieldRejectsValueTooLargeToDecode(t *testing.T) {
	for size, fits := range map[int]bool{maxDecodedBytes - 2: true, maxDecodedBytes - 1: false} {
		text, err := compressField(strings.Repeat("0", size))
		if (err == nil) != fits {
			t.Errorf("%d: packed, %v", size, err)
		}
		if _, err := decodeField(text); (err == nil) != fits {
			t.Errorf("%d: unpacked, %v", size, err)
		}
	}
}

// Guarantee 5: conversion saves version-specific fields in an annotation. A TaskRun that inherits its Task's annotation must not get those fields.
func TestConversionAnnotationInheritedFromAnotherKindIsIgnored(t *testing.T) {
	const ofTask = `{"kind":"Task","fields":[{"at":["spec"],"is":{"resources":{}}}]}`
	for name, spec := range map[string]string{"nothing of its own": "{taskRef: {name: a}}", "something of its own": "{taskRef: {name: a, bundle: b}}"} {
		for _, version := range []string{V1Beta1, V1} {
			object := read(t, "{apiVersion: "+version+", kind: TaskRun, metadata: {name: x}, spec: "+spec+"}")
			setAnnotation(object, AnnotationKept, ofTask)
			setAnnotation(object, AnnotationKeptV1, ofTask)
			converted := convert(t, object, otherVersion(version))
			if _, ok := converted["spec"].(map[string]any)["resources"]; ok {
				t.Errorf("%s, %s: shows a field of the Task: %v", name, version, converted)
			}
			if diff := cmp.Diff(object, convert(t, converted, version)); diff != "" {
				t.Errorf("%s, %s: came back (-was +is):\n%s", name, version, diff)
			}
		}
	}
}

// Guarantee 4: a conversion error starts with the path of the invalid field.
func TestErrorsNameTheField(t *testing.T) {
	for field, text := range map[string]string{
		"apiVersion":           "{apiVersion: tekton.dev/v1alpha1, kind: Task, metadata: {}}",
		"kind":                 "{apiVersion: tekton.dev/v1, kind: StepAction, metadata: {}}",
		"metadata":             "{apiVersion: tekton.dev/v1, kind: Task}",
		"metadata.annotations": "{apiVersion: tekton.dev/v1, kind: Task, metadata: {annotations: {a: 1}}}",
		"spec":                 "{apiVersion: tekton.dev/v1, kind: Task, metadata: {}, spec: []}",
		"status":               "{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {}, status: x}",
	} {
		_, err := Convert(read(t, text), V1Beta1)
		if err == nil || !strings.HasPrefix(err.Error(), field+":") {
			t.Errorf("%s: got %v", field, err)
		}
	}
	if _, err := Convert(read(t, "{apiVersion: tekton.dev/v1, kind: Task, metadata: {}}"), "v2"); err == nil || !strings.Contains(err.Error(), `"v2"`) {
		t.Errorf("converting to v2 returned %v, want an error that names that version", err)
	}
	large := read(t, "{apiVersion: tekton.dev/v1beta1, kind: Task, metadata: {}, spec: {stepTemplate: {}}}")
	large["spec"].(map[string]any)["stepTemplate"].(map[string]any)["name"] = strings.Repeat("x", maxAnnotationsBytes)
	if _, err := Convert(large, V1); err == nil || !strings.HasPrefix(err.Error(), "metadata.annotations: ") {
		t.Errorf("too much to keep: %v", err)
	}
}

// Guarantee 1: Convert returns a deep copy and leaves its argument unchanged.
func TestConvertDoesNotModifyInput(t *testing.T) {
	for seed := range uint64(500) {
		for _, to := range []string{V1, V1Beta1} {
			object, name := randomObject(seed, V1Beta1)
			before := jsonRoundTrip(t, object)
			converted, err := Convert(object, to)
			must(t, err)
			mutateAll(converted)
			if !equalJSON(before, object) {
				t.Fatalf("%s was changed", name)
			}
		}
	}
}

// mutateAll modifies every map and slice nested in value.
func mutateAll(value any) {
	switch value := value.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(value)) {
			mutateAll(value[name])
		}
		value["scribble"] = true
	case []any:
		for i := range value {
			mutateAll(value[i])
			value[i] = "scribble"
		}
	}
}

func FuzzConversion(f *testing.F) {
	for seed := range uint64(20) {
		for _, version := range []string{V1Beta1, V1} {
			object, _ := randomObject(seed, version)
			raw, err := json.Marshal(object)
			must(f, err)
			f.Add(raw)
		}
	}
	f.Add([]byte(`{"apiVersion":"tekton.dev/v1beta1","kind":"Task","metadata":{"annotations":{"tekton.dev/v1beta1Kept":"{}","tekton.dev/v1Kept":"x"}},` +
		`"spec":{"stepTemplate":{"name":"a"}}}`))
	f.Add([]byte(`{"apiVersion":"tekton.dev/v1","kind":"Task",` +
		`"metadata":{"annotations":{"tekton.dev/v1beta1Kept":"{\"kind\":\"Task\",\"fields\":[{\"at\":[],\"is\":{\"status\":{}}}]}"}}}`))
	f.Fuzz(func(t *testing.T, raw []byte) {
		var object map[string]any
		if json.Unmarshal(raw, &object) != nil {
			return
		}
		from, _ := object["apiVersion"].(string)
		converted, err := Convert(object, otherVersion(from))
		if err != nil {
			if field, _, ok := strings.Cut(err.Error(), ": "); !ok || strings.ContainsAny(field, " \n") {
				t.Fatalf("no field is named: %v", err)
			}
			return
		}
		back := convert(t, jsonRoundTrip(t, converted), from)
		if _, ok := getAnnotation(object, (converter{toV1: from != V1}).inputPreservedAnnotation()); ok {
			return // The input has fields saved in an annotation. Convert drops outdated ones, so the round trip may differ.
		}
		dropEmptyAnnotations(object)
		if !equalJSON(object, back) {
			t.Fatalf("came back as\n%v\nwas\n%v", back, object)
		}
	})
}

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}
