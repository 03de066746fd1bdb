package taskrun

import (
	"testing"
	"testing/synctest"
	"time"

	"millrace/crds"
)

func TestRunWithAnUnfinishedUploadFailsWithoutAPod(t *testing.T) {
	for _, pending := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, oneStep)
			c.server.run.Labels = map[string]string{crds.LabelUploading: "true"}
			c.server.store(c.server.run)
			if pending {
				c.server.run.Spec.Status = crds.TaskRunSpecStatusPending
				c.server.store(c.server.run)
				c.settle(nil)
				c.wantCondition(crds.TaskRunReasonSpecPending, "")
				if got := c.reconcile().RequeueAfter; got != 65*time.Minute {
					t.Errorf("the run is requeued after %s, want 65m", got)
				}
				time.Sleep(65 * time.Minute)
			}
			c.settle(nil)
			c.wantCondition(crds.TaskRunReasonFailed, "the upload of this run's files did not complete")
			if got := c.countCalls("create pod"); got != 0 {
				t.Errorf("%d pods were created", got)
			}
		})
	}
}
