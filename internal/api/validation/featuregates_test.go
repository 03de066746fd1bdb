package validation

import (
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
)

func wantRejected[T any](t *testing.T, validate func(*T, Options) (finding.List, finding.List), o Options, spec, fields string) {
	t.Helper()
	object := new(T)
	must(t, yaml.UnmarshalStrict([]byte("metadata: {name: x}\nspec: {"+spec+"}"), object))
	errs, _ := validate(object, o)
	var got []string
	for _, err := range errs {
		got = append(got, strings.TrimPrefix(err.Field, "spec."))
	}
	if strings.Join(got, " ") != fields {
		t.Errorf("%s: got %v, want errors for %q", spec, errs, fields)
	}
}

func TestDisableInlineSpecRejectsEmbeddedSpecs(t *testing.T) {
	const task = "taskSpec: {steps: [{image: i}]}"
	for kind, want := range map[string][2]string{
		"taskrun":     {"taskSpec", ""},
		"pipelinerun": {"", "pipelineSpec"},
		"pipeline":    {"", "pipelineSpec.tasks[0].pipelineSpec pipelineSpec.finally[0].taskSpec"},
	} {
		o := Options{Alpha: true, DisableInlineSpec: []string{kind}}
		wantRejected(t, TaskRun, o, task, want[0])
		wantRejected(t, PipelineRun, o,
			"pipelineSpec: {tasks: [{name: a, pipelineSpec: {tasks: [{name: c, taskRef: {name: t}}]}}], finally: [{name: b, "+task+"}]}", want[1])
	}
}

func TestBetaFieldsAreRejectedWhenOnlyStableAPIIsEnabled(t *testing.T) {
	o := Options{Stable: true}
	wantRejected(t, TaskRun, o, "taskRef: {resolver: git}, stepSpecs: [{name: a}], sidecarSpecs: [{name: a}]", "taskRef.resolver stepSpecs sidecarSpecs")
	wantRejected(t, Task, o, "workspaces: [{name: w}], steps: [{image: i, workspaces: [{name: w}]}]", "steps[0].workspaces")
	wantRejected(t, Pipeline, o, "tasks: [{name: a, taskRef: {name: t}, onError: continue, matrix: {params: [{name: p, value: [a]}]}}]",
		"tasks[0].onError tasks[0].matrix")
	wantRejected(t, PipelineRun, o, "pipelineRef: {name: p}, taskRunSpecs: [{pipelineTaskName: a, computeResources: {}}]", "taskRunSpecs[0].computeResources")
}

func TestInvalidBreakpointsAndArtifactReferencesAreRejected(t *testing.T) {
	o := Options{Alpha: true, Artifacts: true}
	wantRejected(t, TaskRun, o, "taskRef: {name: t}, debug: {breakpoints: {beforeSteps: [a, a]}}",
		"debug.breakpoints.onFailure debug.breakpoints.beforeSteps[1]")
	wantRejected(t, Task, o,
		"steps: [{image: $(steps.a.outputs.x), script: $(steps.a.outputs.x) $(artifacts.path), args: [$(steps.a.inputs.x)]}]", "steps[0].image")
	wantRejected(t, StepAction, o, "image: i, script: $(step.artifacts.path) $(steps.a.outputs.x)", "")
}

func TestBreakpointBeforeAnUnknownStepCausesAWarning(t *testing.T) {
	run := &crds.TaskRun{Spec: crds.TaskRunSpec{
		TaskSpec: &crds.TaskSpec{Steps: []crds.Step{{Name: "check", Image: "i"}, {Image: "i"}}},
		Debug:    &crds.TaskRunDebug{Breakpoints: &crds.TaskBreakpoints{OnFailure: "enabled", BeforeSteps: []string{"check", "unnamed-1", "chekc"}}},
	}}
	run.Name = "debug"
	errs, warnings := TaskRun(run, Options{Alpha: true})
	const want = `spec.debug.breakpoints.beforeSteps[2]: the task has no step "chekc": use the name of one of its steps`
	if len(errs) > 0 || len(warnings) != 1 || warnings[0].String() != want {
		t.Errorf("errors %v, warnings %q", errs, warnings)
	}
}
