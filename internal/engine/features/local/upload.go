// Package local is the controller's part of the command "millrace run". It holds a run while the command uploads
// local files, and lets the command copy files from a pod and debug a step.
package local

import (
	"cmp"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/base/externalqueue"
	"millrace/internal/base/notes"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/taskrun"
	taskfailure "millrace/internal/engine/taskrun/failure"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/pod"
)

// TaskRuns attaches the feature to the TaskRun reconciler.
func TaskRuns() taskrun.Feature {
	return taskrun.Feature{
		Plan: plan.Feature{Hold: holdTaskRun, Start: failReplacedUpload}, Pod: pod.Feature{Add: addToPod},
		Observe: observeTaskRun, BeforePodStarts: checkUpload,
	}
}

// PipelineRuns attaches the feature to the PipelineRun reconciler.
func PipelineRuns() pipelinerun.Feature {
	return pipelinerun.Feature{Plan: planner.Feature{Hold: holdPipelineRun}, Observe: observePipelineRun}
}

// withRepository tells the command where to upload: it adds the OCI repository that the run will inherit to the status annotations.
func withRepository(annotations map[string]string, definition, run metav1.Object) map[string]string {
	_, inherited := resolution.Inherited(definition, run)
	return pure.Merged(annotations, map[string]string{crds.StatusDefinitionRepository: inherited[crds.AnnotationWorkspaceRepository]})
}

// holdTaskRun keeps a run pending during the upload. It fails the run if the upload can no longer complete.
func holdTaskRun(pl *plan.Planner) (plan.Plan, bool) {
	if pl.Run.Labels[crds.LabelUploading] == "" || pl.Run.HasStarted() {
		return plan.Plan{}, false
	}
	left, runStatus := pure.UploadTimeLeft(pl.Run.CreationTimestamp.Time, pl.Clock.Now), pl.Run.Status
	if left <= 0 || !pl.Run.IsPending() {
		return pl.FailWithoutRetry(taskfailure.Newf(crds.TaskRunReasonFailed, pure.UploadUnfinished)), true
	}
	if crds.AwaitsRepository(pl.Run, runStatus.Annotations) {
		if pl.TaskLookup.Pending {
			return pl.AwaitResolver(crds.TaskRunReasonResolvingTaskRef, "task", pl.TaskLookup), true
		}
		if failed := pl.TaskLookupFailure(); failed != nil {
			return pl.FailWithoutRetry(failed), true
		}
		runStatus.Annotations = withRepository(runStatus.Annotations, cmp.Or(pl.Task, &crds.Task{}), pl.Run)
	}
	p := pl.StayPending(runStatus)
	p.Requeue = left
	return p, true
}

// holdPipelineRun is like holdTaskRun. Another controller's queue may clear spec.status before the files are there.
func holdPipelineRun(p *planner.Planner) (planner.Plan, bool) {
	if p.Run.Labels[crds.LabelUploading] == "" || p.Run.HasStarted() {
		return planner.Plan{}, false
	}
	if p.Run.Spec.Status == "" && externalqueue.Controller(p.Run) != "" {
		p = p.Assuming(crds.PipelineRunSpecStatusPending)
	}
	left := pure.UploadTimeLeft(p.Run.CreationTimestamp.Time, p.Now)
	switch {
	case left <= 0 || !p.Run.IsPending():
		return p.FailEarly(failure.New(crds.PipelineRunReasonFailed, pure.UploadUnfinished)), true
	case crds.AwaitsRepository(p.Run, p.Run.Status.Annotations):
		return reportRepository(p, left), true
	default:
		next := p.StayPending()
		next.Requeue = left
		return next, true
	}
}

func reportRepository(p *planner.Planner, left time.Duration) planner.Plan {
	if p.Lookup.Pending {
		p.WhileResolving = nil // a pending run must not get a place in a queue
		return p.AwaitResolver(crds.PipelineRunReasonResolvingPipelineRef, "pipeline", p.Lookup)
	}
	if _, f := p.WrittenPipeline(); f != nil {
		return p.FailEarly(f)
	}
	pending := p.PendingStatus()
	pending.Annotations = withRepository(pending.Annotations, cmp.Or(p.Pipeline, &crds.Pipeline{}), p.Run)
	next := p.WithMetadataPatch(p.WriteStatus("millrace run waits for the Pipeline's repository", pending))
	next.Requeue = left
	return next
}

// A replacedUpload names a PVC of the run that holds a later upload.
type replacedUpload string

func failReplacedUpload(pl *plan.Planner, _ *crds.TaskRunStatus) (plan.Plan, bool) {
	claim := notes.Get[replacedUpload](pl.Notes)
	if claim == "" {
		return plan.Plan{}, false
	}
	return pl.FailWithoutRetry(taskfailure.Newf(crds.TaskRunReasonClaimLost,
		"the PersistentVolumeClaim %q no longer holds this run's uploaded files, because a later run has reused it; "+
			"upload them again with millrace run", claim)), true
}
