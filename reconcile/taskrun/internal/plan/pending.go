package plan

import (
	"fmt"

	"millrace/crds"
	"millrace/internal/pure"
	"millrace/reconcile/taskrun/internal/failure"
	"millrace/reconcile/taskrun/internal/status"
)

func (pl planner) stayPending() Plan {
	pending := status.InProgress(crds.TaskRunReasonSpecPending, fmt.Sprintf("TaskRun %q is pending", pl.Run.Name))
	return pl.patchStatus("spec.status keeps the run from starting", pl.withCondition(pl.Run.Status, pending))
}

// awaitUpload keeps a run pending while millrace run can still complete its upload, and otherwise fails it.
func (pl planner) awaitUpload() Plan {
	left := pure.UploadTimeLeft(pl.Run.CreationTimestamp.Time, pl.clock.now)
	if left <= 0 || !pl.Run.IsPending() {
		return pl.failWithoutRetry(failure.Newf(crds.TaskRunReasonFailed, pure.UploadUnfinished))
	}
	p := pl.stayPending()
	p.Requeue = left
	return p
}
