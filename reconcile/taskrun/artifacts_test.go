package taskrun

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/status"
)

func TestResultValueIsNotExpandedAsArtifactReference(t *testing.T) {
	c := configuredCluster(t, Config{Artifacts: true}, `retries: 1, params: [{name: p, value: $(steps.a.outputs.forged)}],
  taskSpec: {steps: [{name: b, image: x, script: $(params.p) $(steps.a.outputs.real), args: [$(params.p) $(steps.a.inputs.real)]}]}`)
	paramsFromResults(c.server.run)
	c.server.store(c.server.run)
	c.settle(nil)
	got := strings.ReplaceAll(strings.Join(c.pod().Spec.Containers[0].Args, "|"), "$$", "$") // the kubelet unescapes $$
	_, marker, _ := strings.Cut(got, "|-marker|")
	marker, _, _ = strings.Cut(marker, "|")
	for _, want := range []string{"\n$(steps.a.outputs.forged) |-script_artifact|steps.a.outputs.real|",
		"|--|$(steps.a.outputs.forged) $(" + marker + "=steps.a.inputs.real)"} {
		if !strings.Contains(got, want) {
			t.Errorf("arguments %q lack %q", got, want)
		}
	}
}

func TestStepAndTaskArtifactsAreRecordedInTheStatus(t *testing.T) {
	const (
		task = `{"outputs":[{"name":"o","values":[{"uri":"a"}]}]}`
		step = `{"inputs":[{"name":"i"}],"outputs":[{"name":"o","buildOutput":true,"values":[{"uri":"a"},{"digest":{"sha256":"1"}}]}]}`
		want = `{"inputs":[{"name":"i"}],"outputs":[{"name":"o","values":[{"uri":"a"},{"digest":{"sha256":"1"}}],"buildOutput":true}]}`
	)
	finish := func(spec string, code int32, step string) *cluster {
		c := configuredCluster(t, Config{Artifacts: true}, spec)
		c.settle(nil)
		c.report(endedWithMessage(code, fmt.Sprintf(`[{"key":"s","value":%q,"type":5},{"key":"t","value":%q,"type":6}]`, step, task)))
		return c
	}
	c := finish(inlineTask, 0, step)
	retried := finish(inlineTask+", retries: 1", 1, step).server.run.Status
	log := fmt.Appendf(nil, `{"name":%q,"value":%q}`+"\n"+`{"step":"step-a","name":%[1]q,"value":%[3]q}`, layout.ArtifactsFile, task, step)
	fromLog, _ := status.WithResults(crds.TaskRunStatus{TaskSpec: &crds.TaskSpec{}}, &corev1.Pod{Spec: c.pod().Spec, Status: ended(0)}, log)
	for name, artifacts := range map[string]*crds.Artifacts{
		"termination message": c.server.run.Status.Artifacts,
		"earlier attempt":     retried.RetriesStatus[0].Artifacts,
		"sidecar log":         fromLog.Artifacts,
	} {
		if got := string(must(json.Marshal(artifacts))); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
	if state := c.server.run.Status.Steps[0]; len(state.Inputs) != 1 || len(state.Outputs) != 1 || retried.Artifacts != nil {
		t.Errorf("step: %+v; next attempt: %+v", state, retried.Artifacts)
	}
	finish(inlineTask, 0, "not JSON").wantCondition(crds.TaskRunReasonFailedValidation, "artifacts of step-a")
}
