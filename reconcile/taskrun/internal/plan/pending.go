package plan

import (
	"cmp"
	"fmt"

	"millrace/crds"
	"millrace/internal/base/pure"
	"millrace/reconcile/resolution"
	"millrace/reconcile/taskrun/internal/failure"
	"millrace/reconcile/taskrun/internal/status"
)

func (pl planner) stayPending(runStatus crds.TaskRunStatus) Plan {
	pending := status.InProgress(crds.TaskRunReasonSpecPending, fmt.Sprintf("TaskRun %q is pending", pl.Run.Name))
	return pl.patchStatus("spec.status keeps the run from starting", pl.withCondition(runStatus, pending))
}

// awaitUpload keeps a run pending while the command "millrace run" uploads local files. It fails the run if the upload can no longer complete.
// If the command asks where to upload, awaitUpload copies the Task's workspace repository (an OCI repository) to the run's status.
func (pl planner) awaitUpload() Plan {
	left := pure.UploadTimeLeft(pl.Run.CreationTimestamp.Time, pl.clock.now)
	if left <= 0 || !pl.Run.IsPending() {
		return pl.failWithoutRetry(failure.Newf(crds.TaskRunReasonFailed, pure.UploadUnfinished))
	}
	runStatus := pl.Run.Status
	if crds.AwaitsRepository(pl.Run, runStatus.Annotations) {
		if pl.TaskLookup.Pending {
			pl.ArrivalAnnotations = nil // a pending run must not join a concurrency group's queue
			return pl.awaitResolver(crds.TaskRunReasonResolvingTaskRef, "task", pl.TaskLookup)
		}
		if failed := pl.taskLookupFailure(); failed != nil {
			return pl.failWithoutRetry(failed)
		}
		_, inherited := resolution.Inherited(cmp.Or(pl.Task, &crds.Task{}), pl.Run)
		repository := map[string]string{crds.StatusDefinitionRepository: inherited[crds.AnnotationWorkspaceRepository]}
		runStatus.Annotations = pure.Merged(runStatus.Annotations, repository)
	}
	p := pl.stayPending(runStatus)
	p.Requeue = left
	return p
}
