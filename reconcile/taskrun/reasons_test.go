package taskrun

import (
	"testing"

	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/reconcile/coschedule"
)

func TestChildOfAnEarlierReleaseMayBindSeveralPVCs(t *testing.T) {
	run := parseRun(t, "workspaces: [{name: v, volumeClaimTemplate: {}}, {name: w, volumeClaimTemplate: {}}]\ntaskSpec: {}")
	run.Annotations = map[string]string{coschedule.AnnotationSeveralPVCs: "true"}
	if refused := checkSinglePVC(run, run.Spec.TaskSpec, Config{SinglePVC: true}); refused != nil {
		t.Errorf("rejected: %v", refused)
	}
}

// The wanted reasons are Tekton's.
func TestInvalidRunGetsTektonsReason(t *testing.T) {
	const (
		ref      = "taskSpec: {steps: [{name: s, ref: {name: a}}]}"
		refWith  = "taskSpec: {steps: [{name: s, ref: {name: a}, params: [{name: p, value: x}]}]}"
		task     = "\ntaskSpec: {steps: [{name: s, image: x, script: x}]}"
		template = "volumeClaimTemplate: {spec: {}}"
		pvc      = "persistentVolumeClaim: {claimName: c}"
	)
	for _, test := range []struct{ action, run, want string }{
		{"params: [{name: p}]", ref, "TaskRunResolutionFailed"},
		{"params: [{name: p, default: $(params.q)}]", ref, "TaskRunResolutionFailed"},
		{"", refWith, "TaskRunResolutionFailed"},
		{"params: [{name: p, type: array, default: [x]}]", refWith, "TaskRunResolutionFailed"},
		{"params: [{name: p, type: array}]", refWith, "PodCreationFailed"},
		{"", "taskSpec: {params: [{name: p, default: ignore}], steps: [{image: x, script: x, onError: $(params.p)}]}", "PodCreationFailed"},
		{"", "taskSpec: {params: [{name: p, default: ''}], steps: [{image: $(params.p), script: x}]}", "PodCreationFailed"},
		{"", "taskSpec: {steps: [{image: x, script: x, computeResources: {requests: {cpu: 2}, limits: {cpu: 1}}}]}", "TaskRunValidationFailed"},
		{"", "workspaces: [{name: v, " + template + "}, {name: w, " + template + "}]" + task, "TaskRunValidationFailed"},
		{"", "workspaces: [{name: v, " + template + "}, {name: w, " + pvc + "}]" + task, "TaskRunValidationFailed"},
		{"", "workspaces: [{name: v, " + pvc + "}, {name: w, " + pvc + "}]" + task, ""},
	} {
		var action crds.StepAction
		var run crds.TaskRun
		run.Name = "run"
		if err := yaml.UnmarshalStrict([]byte("image: x\ncommand: [x]\n"+test.action), &action.Spec); err != nil {
			t.Fatal(err)
		}
		if err := yaml.UnmarshalStrict([]byte(test.run), &run.Spec); err != nil {
			t.Fatal(err)
		}
		got := ""
		if _, refused := resolve(&run, nil, map[string]actionAnswer{"a": {Action: &action}}, Config{SinglePVC: true}); refused != nil {
			got = string(refused.reason)
		}
		if got != test.want {
			t.Errorf("%s with %q: got %q, want %q", test.run, test.action, got, test.want)
		}
	}
}
