package taskrun

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/status"
)

// Tekton's CRD rejects a container state without times, such as that of a step that is stopped before it starts.
func TestContainerThatNeverStartedBesideTektonIsStoredWithTheEpoch(t *testing.T) {
	w := newWorldWithRun(t, "metadata: {name: run, labels: {millrace.dev/engine: millrace}}\nspec: {taskRef: {name: task}}")
	lost := crds.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: "ContainerStatusUnknown"}}
	o := passFor(w.reconciler(), w.run())
	next := crds.TaskRunStatus{Steps: []crds.StepState{{ContainerState: lost}}, Sidecars: []crds.SidecarState{{ContainerState: lost}}}
	if err := o.patchStatus(t.Context(), planner.PatchStatus{Status: next}); err != nil {
		t.Fatal(err)
	}
	stored := w.run().Status
	for _, state := range []*corev1.ContainerStateTerminated{stored.Steps[0].Terminated, stored.Sidecars[0].Terminated} {
		if state.StartedAt.Unix() != 0 || state.FinishedAt.Unix() != 0 {
			t.Errorf("stored %+v, want the epoch for both times", state)
		}
	}
	if status.StepsStarted(stored.Steps) || !lost.Terminated.StartedAt.IsZero() {
		t.Errorf("the step counts as started, or the pod's state was changed to %+v", lost.Terminated)
	}
}
