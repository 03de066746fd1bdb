package pipelinerun

import (
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/pipelinerun/internal/planner"
)

func TestConvertingAPlanForTracingPreservesItsActions(t *testing.T) {
	p := planner.Plan{
		Why: "test", Tasks: []string{"a"}, Results: []string{"b"}, Missing: []string{"c"}, Kinds: []string{"d"}, Confirm: true, Requeue: time.Second,
		Pipelines: []types.NamespacedName{{Name: "e"}}, Remote: []planner.RemoteRef{{Task: "f"}},
		Actions: []planner.Action{
			planner.PatchMetadata{}, planner.PatchStatus{}, planner.CreateTaskRun{Run: &crds.TaskRun{}}, planner.CreateCustomRun{Run: &crds.CustomRun{}},
			planner.CreatePipelineRun{Run: &crds.PipelineRun{}}, planner.CreateClaim{Claim: &corev1.PersistentVolumeClaim{}},
			planner.CreateRequest{Request: &crds.ResolutionRequest{}}, planner.CancelChild{Name: "g"}, planner.DeleteObject{Name: "h"},
		},
	}
	traced := toTracePlan(p)
	if traced.String() != p.String() {
		t.Errorf("got\n%s\nwant\n%s", traced, p)
	}
	for i, want := range []Action{PatchMetadata{}, PatchStatus{}, CreateTaskRun{}, CreateCustomRun{},
		CreatePipelineRun{}, CreateClaim{}, CreateRequest{}, CancelChild{}} {
		if got, want := fmt.Sprintf("%T", traced.Actions[i]), fmt.Sprintf("%T", want); got != want {
			t.Errorf("action %d is a %s, want %s", i, got, want)
		}
	}
}
