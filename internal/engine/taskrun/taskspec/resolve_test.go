package taskspec

import (
	"testing"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/engine/taskrun/workspace"
	"millrace/test/util/fixture"
)

// testConfig returns a Config with these validation options and no resolvers.
func testConfig(options validation.Options) Config {
	return Config{
		Validation:      options,
		Workspaces:      workspace.Config{ClaimName: func(_ types.UID, b crds.WorkspaceBinding) string { return "pvc-" + b.Name }},
		ResolverEnabled: func(string) bool { return false },
	}
}

func errorText(r *failure.Error) string {
	if r == nil {
		return ""
	}
	return r.Error()
}

func failureMessage(failed *failure.Error) string {
	if failed == nil {
		return ""
	}
	return failed.Message
}

func TestInvalidRunFailsWithTheSameReasonAsInTekton(t *testing.T) {
	const (
		ref      = "taskSpec: {steps: [{name: s, ref: {name: a}}]}"
		refWith  = "taskSpec: {steps: [{name: s, ref: {name: a}, params: [{name: p, value: x}]}]}"
		task     = "\ntaskSpec: {steps: [{name: s, image: x, script: x}]}"
		template = "volumeClaimTemplate: {spec: {}}"
		pvc      = "persistentVolumeClaim: {claimName: c}"
	)
	config := testConfig(validation.Options{})
	for _, test := range []struct{ action, run, want string }{
		{"params: [{name: p}]", ref, "TaskRunResolutionFailed"},
		{"params: [{name: p, default: $(params.q)}]\nargs: [$(params.p)]", ref, "TaskRunResolutionFailed"},
		{"params: [{name: p, default: $(params.q)}]", ref, ""},
		{"", refWith, "TaskRunResolutionFailed"},
		{"params: [{name: p, type: array, default: [x]}]", refWith, "TaskRunResolutionFailed"},
		{"params: [{name: p, type: array}]", refWith, "PodCreationFailed"},
		{"", "taskSpec: {params: [{name: p, default: ignore}], steps: [{image: x, script: x, onError: $(params.p)}]}", "PodCreationFailed"},
		{"", "taskSpec: {params: [{name: p, default: ''}], steps: [{image: $(params.p), script: x}]}", "PodCreationFailed"},
		{"", "taskSpec: {steps: [{image: x, script: x, computeResources: {requests: {cpu: 2}, limits: {cpu: 1}}}]}", "TaskRunValidationFailed"},
		{"", "workspaces: [{name: v, " + template + "}, {name: w, " + template + "}]" + task, ""},
		{"", "workspaces: [{name: v, " + template + "}, {name: w, " + pvc + "}]" + task, ""},
		{"", "workspaces: [{name: v, " + pvc + "}, {name: w, " + pvc + "}]" + task, ""},
	} {
		var action crds.StepAction
		fixture.Check(yaml.UnmarshalStrict([]byte("image: x\ncommand: [x]\n"+test.action), &action.Spec))
		got := ""
		if _, refused := Resolve(fixture.TaskRun(t, test.run), nil, Actions{"a": {Action: &action}}, config); refused != nil {
			got = string(refused.Reason)
		}
		if got != test.want {
			t.Errorf("%s with %q: got %q, want %q", test.run, test.action, got, test.want)
		}
	}
}

func TestStatusOmitsDescriptionsUnlessConfiguredToKeepThem(t *testing.T) {
	for keep, want := range map[bool]string{false: "", true: "builds"} {
		run := fixture.TaskRun(t, "taskSpec: {description: builds, steps: [{image: x, script: x}]}")
		spec, failed := Resolve(run, nil, nil, Config{KeepDescriptions: keep})
		if failed != nil {
			t.Fatal(failed)
		}
		if spec.Description != want || run.Spec.TaskSpec.Description != "builds" {
			t.Errorf("keep %v: description %q in the status and %q in the spec", keep, spec.Description, run.Spec.TaskSpec.Description)
		}
	}
}
