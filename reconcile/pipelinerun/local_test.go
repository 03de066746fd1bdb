package pipelinerun

import (
	"testing"
	"time"

	"millrace/crds"
)

// Tekton Chains signs each TaskRun separately, and children bypass the webhook that marks their parent.
func TestChildrenOfARunWithUploadedSourceAreNotSigned(t *testing.T) {
	w := newWorld(t, parse(t, twoAtOnce))
	w.run.Annotations = map[string]string{crds.AnnotationLocalSource: "source"}
	w.reconcile()
	if got := text(w.taskRuns["run-a"].Annotations); got != `{"chains.tekton.dev/signed":"failed","millrace.dev/local-source":"source"}` {
		t.Errorf("the child has %s", got)
	}
}

func TestRunWithAnUnfinishedUploadFailsWithoutChildren(t *testing.T) {
	for _, pending := range []bool{true, false} {
		w := newWorld(t, parse(t, twoAtOnce))
		w.run.Labels = map[string]string{crds.LabelUploading: "true"}
		if pending {
			w.run.Spec.Status = crds.PipelineRunSpecStatusPending
			if plans := w.reconcile(); plans[len(plans)-1].Requeue != 65*time.Minute || w.run.IsDone() {
				t.Errorf("the run is %s after %s", w.run.Succeeded().Reason, text(plans))
			}
			w.now = w.now.Add(65 * time.Minute)
		}
		w.reconcile()
		const want = "False: the upload of this run's files did not complete; use millrace run to upload them again"
		if c := w.run.Succeeded(); string(c.Status)+": "+c.Message != want || len(w.taskRuns) > 0 {
			t.Errorf("pending=%t: %+v, with %d children", pending, c, len(w.taskRuns))
		}
	}
}
