package validation

import (
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"millrace/crds"
)

const (
	declaringTask = `artifacts: {inputs: [{name: src}], outputs: [{name: a.b, type: reference, subject: true, value: $(steps.s.artifacts.x)}]},
  steps: [{name: s, image: i, artifacts: {outputs: [{name: x, mediaType: text/plain}]}}]`
	declaringPipeline = `artifacts: {inputs: [{name: src}], outputs: [{name: o, from: tasks.a.outputs.x}, {name: p, from: finally.f.outputs.x}]},
  tasks: [{name: a, taskRef: {name: t}, artifacts: {inputs: [{name: src, from: artifacts.inputs.src}]}}],
  finally: [{name: f, taskRef: {name: t}, artifacts: {inputs: [{name: x, from: tasks.a.outputs.x}]}}]`
	supplyingRun    = `pipelineRef: {name: p}, artifacts: {inputs: [{name: src, values: [{uri: u, digest: {sha256: "1"}}]}]}`
	declaringAction = "image: i, artifacts: {outputs: [{name: x}]}"
)

func TestDeclaredArtifactsNeedTheFeatureFlag(t *testing.T) {
	on := Options{Artifacts: true}
	wantRejected(t, Task, on, declaringTask, "")
	wantRejected(t, Pipeline, on, declaringPipeline, "")
	wantRejected(t, PipelineRun, on, supplyingRun, "")
	wantRejected(t, StepAction, on, declaringAction, "")

	wantRejected(t, Task, Options{}, declaringTask, "steps[0].artifacts artifacts")
	wantRejected(t, Pipeline, Options{}, declaringPipeline, "tasks[0].artifacts finally[0].artifacts artifacts")
	wantRejected(t, PipelineRun, Options{}, supplyingRun, "artifacts")
	wantRejected(t, StepAction, Options{}, declaringAction, "artifacts")
}

func TestInvalidArtifactDeclarationsAreRejected(t *testing.T) {
	o := Options{Artifacts: true}
	for artifacts, want := range map[string]string{
		"inputs: [{name: a/b}, {name: a..b}, {name: -a}]":   "artifacts.inputs[0].name artifacts.inputs[1].name artifacts.inputs[2].name",
		"outputs: [{name: a}, {name: a}]":                   "artifacts.outputs[1].name",
		"inputs: [{name: a}], outputs: [{name: a}]":         "",
		"outputs: [{name: a, type: image}]":                 "artifacts.outputs[0].type",
		"inputs: [{name: a, subject: true, value: x}]":      "artifacts.inputs[0].subject artifacts.inputs[0].value",
		"outputs: [{name: a, value: $(steps.s.outputs.a)}]": "artifacts.outputs[0].value",
	} {
		wantRejected(t, Task, o, "steps: [{name: s, image: i}], artifacts: {"+artifacts+"}", want)
	}
	wantRejected(t, Task, o, "steps: [{ref: {name: a}, artifacts: {}}]", "steps[0].artifacts")
	wantRejected(t, StepAction, o, "image: i, artifacts: {outputs: [{name: a, subject: true}]}", "artifacts.outputs[0].subject")
	wantRejected(t, PipelineRun, o, "pipelineRef: {name: p}, artifacts: {outputs: [{name: a}], inputs: [{name: a}, {name: b, values: [{}]}]}",
		"artifacts.outputs artifacts.inputs[0].values artifacts.inputs[1].values[0].uri artifacts.inputs[1].values[0].digest")
}

func TestArtifactSourcesMustExist(t *testing.T) {
	o := Options{Artifacts: true}
	const binding = "tasks[1].artifacts.inputs[0].from"
	for from, want := range map[string]string{
		"tasks.a.outputs.x": "", "artifacts.inputs.src": "", "artifacts.inputs.other": binding, "$(tasks.a.outputs.x)": binding,
		"tasks.c.outputs.x": binding, "tasks.b.outputs.x": binding, "tasks.f.outputs.x": binding, "finally.f.outputs.x": binding,
	} {
		wantRejected(t, Pipeline, o, "artifacts: {inputs: [{name: src}]}, finally: [{name: f, taskRef: {name: t}}], tasks: [{name: a, taskRef: {name: t}}, "+
			"{name: b, taskRef: {name: t}, artifacts: {inputs: [{name: x, from: '"+from+"'}]}}]", want)
	}
	wantRejected(t, Pipeline, o, "tasks: [{name: a, taskRef: {name: t}, runAfter: [b]}, "+
		"{name: b, taskRef: {name: t}, artifacts: {inputs: [{name: x, from: tasks.a.outputs.x}]}}]", "tasks")
	wantRejected(t, Pipeline, o, "tasks: [{name: a, taskRef: {name: t}}], "+
		"artifacts: {outputs: [{name: x, from: finally.a.outputs.x}, {name: z, from: a.x}]}", "artifacts.outputs[0].from artifacts.outputs[1].from")
}

func TestArtifactMistakesThatTektonAcceptsCauseWarnings(t *testing.T) {
	var pipeline crds.Pipeline
	must(t, yaml.UnmarshalStrict([]byte(`
metadata: {name: p, annotations: {tekton.dev/artifact-storage-oci-repository: registry.example.com/a}}
spec:
  tasks:
  - name: a
    artifacts: {inputs: [{name: x, from: artifacts.inputs.x}]}
    taskSpec: {steps: [{name: s, image: i}], artifacts: {outputs: [{name: x, value: $(steps.z.artifacts.x)}]}}
  finally:
  - name: f
    taskRef: {name: t}
    artifacts: {inputs: [{name: x, from: tasks.z.outputs.x}]}
    params: [{name: p, value: $(tasks.a.outputs.x.uri)}, {name: q, value: $(tasks.a.outputs.uri)}]`), &pipeline))
	errs, warnings := Pipeline(&pipeline, Options{Artifacts: true})
	var fields []string
	for _, warning := range warnings.Strings() {
		name, _, _ := strings.Cut(warning, ":")
		fields = append(fields, name)
	}
	const want = "metadata.annotations[tekton.dev/artifact-storage-oci-repository] spec.tasks[0].taskSpec.artifacts.outputs[0].value " +
		"spec.finally[0].params[0].value spec.tasks[0].artifacts.inputs[0].from spec.finally[0].artifacts.inputs[0].from"
	if got := strings.Join(fields, " "); got != want || len(errs) > 0 {
		t.Errorf("got the errors %v and the warnings %q, want only warnings for %s", errs, warnings, want)
	}
}
