package crds

import (
	"encoding/json"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestSucceededConditionDeterminesWhetherAPipelineRunIsDoneOrFailed(t *testing.T) {
	for status, want := range map[corev1.ConditionStatus]struct{ done, successful, failed bool }{
		"":                      {},
		corev1.ConditionUnknown: {},
		corev1.ConditionTrue:    {done: true, successful: true},
		corev1.ConditionFalse:   {done: true, failed: true},
	} {
		var pr PipelineRun
		if status != "" {
			pr.Status.Conditions.Set(Condition{Type: ConditionSucceeded, Status: status}, noon)
		}
		if pr.IsDone() != want.done || pr.IsSuccessful() != want.successful || pr.IsFailed() != want.failed {
			t.Errorf("%q: done %t, successful %t, failed %t", status, pr.IsDone(), pr.IsSuccessful(), pr.IsFailed())
		}
	}
}

func TestPipelineRunCancelledStoppedAndPendingStateFollowsSpecStatus(t *testing.T) {
	for status, want := range map[PipelineRunSpecStatus][4]bool{
		"":                                       {},
		PipelineRunSpecStatusCancelled:           {0: true},
		PipelineRunSpecStatusCancelledRunFinally: {1: true},
		PipelineRunSpecStatusStoppedRunFinally:   {2: true},
		PipelineRunSpecStatusPending:             {3: true},
	} {
		pr := PipelineRun{Spec: PipelineRunSpec{Status: status}}
		got := [4]bool{pr.IsCancelled(), pr.IsGracefullyCancelled(), pr.IsGracefullyStopped(), pr.IsPending()}
		if got != want {
			t.Errorf("%q reads as %v, want %v", status, got, want)
		}
	}
}

func TestEmbeddedCustomTaskKeepsItsSpec(t *testing.T) {
	const text = `{"apiVersion":"example.com/v1","kind":"Wait","spec":{"b":[1,{"deep":null}],"a":"x"}}`
	var task EmbeddedTask
	must(t, json.Unmarshal([]byte(text), &task))
	written, err := json.Marshal(task)
	must(t, err)
	if !task.IsCustom() || string(written) != text {
		t.Errorf("custom %t, written %s", task.IsCustom(), written)
	}
	if (&EmbeddedTask{Steps: []Step{{Image: "busybox"}}}).IsCustom() {
		t.Error("steps are taken for a custom task")
	}
}
