// Package local is the controller's part of the command "millrace run". It holds a run while the command uploads
// local files, gives each task the uploaded repository, and lets the command copy files from a pod and debug a step.
package local

import (
	"cmp"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/base/notes"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/taskrun"
	taskfailure "millrace/internal/engine/taskrun/failure"
	taskplanner "millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/timing"
	"millrace/internal/formats/externalqueue"
)

// TaskRuns holds a TaskRun until its upload is complete, and then gives its pod the uploaded repository and the means to debug a step.
func TaskRuns() taskrun.Feature {
	return taskrun.Feature{
		Plan: taskplanner.Feature{Hold: holdTaskRun, Start: failReplacedUpload}, Pod: pod.Feature{Add: addToPod},
		Observe: observeTaskRun, BeforePodStarts: checkUpload,
	}
}

// PipelineRuns holds a PipelineRun until its upload is complete, so that no task starts without the files.
func PipelineRuns() pipelinerun.Feature {
	return pipelinerun.Feature{Plan: planner.Feature{Hold: holdPipelineRun, Written: passRepository}, Observe: observePipelineRun}
}

// withRepository tells the command where to upload: it adds the OCI repository that the run will inherit to the status annotations.
func withRepository(annotations map[string]string, definition, run metav1.Object) map[string]string {
	_, inherited := resolution.Inherited(definition, run)
	return collect.Merged(annotations, map[string]string{crds.StatusDefinitionRepository: inherited[crds.AnnotationWorkspaceRepository]})
}

// holdTaskRun keeps a run pending during the upload. It fails the run if the upload can no longer complete.
func holdTaskRun(pl *taskplanner.Planner) (taskplanner.Plan, bool) {
	if pl.Run.Labels[crds.LabelUploading] == "" || pl.Run.HasStarted() {
		return taskplanner.Plan{}, false
	}
	left, runStatus := uploadTimeLeft(pl.Run.CreationTimestamp.Time, pl.Clock.Now), pl.Run.Status
	if left <= 0 || !pl.Run.IsPending() {
		return pl.FailWithoutRetry(taskfailure.Newf(crds.TaskRunReasonFailed, uploadUnfinished)), true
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
	left := uploadTimeLeft(p.Run.CreationTimestamp.Time, p.Now)
	switch {
	case left <= 0 || !p.Run.IsPending():
		return p.FailEarly(failure.New(crds.PipelineRunReasonFailed, uploadUnfinished)), true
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
	next := p.WithMetadataPatch(p.PatchStatus("millrace run waits for the Pipeline's repository", pending))
	next.Requeue = left
	return next
}

// A replacedUpload names a PVC of the run that holds a later upload.
type replacedUpload string

func failReplacedUpload(pl *taskplanner.Planner, _ *crds.TaskRunStatus) (taskplanner.Plan, bool) {
	claim := notes.Get[replacedUpload](pl.Notes)
	if claim == "" {
		return taskplanner.Plan{}, false
	}
	return pl.FailWithoutRetry(taskfailure.Newf(crds.TaskRunReasonClaimLost,
		"the PersistentVolumeClaim %q no longer holds this run's uploaded files, because a later run has reused it; "+
			"upload them again with millrace run", claim)), true
}

// uploadUnfinished is the message of a run that fails because its files never arrived.
const uploadUnfinished = "the upload of this run's files did not complete; use millrace run to upload them again"

// uploadTimeLeft returns how much longer a run waits for its files to be uploaded. It allows five extra minutes for the transfer to start.
func uploadTimeLeft(created, now time.Time) time.Duration {
	return created.Add(timing.TransferTimeout + 5*time.Minute).Sub(now)
}
