package planner

import (
	"errors"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/placement"
	"millrace/internal/engine/rejection"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/engine/taskrun/taskspec"
	"millrace/internal/engine/timing"
	"millrace/internal/formats/frozen"
	"millrace/internal/formats/runwarning"
)

// resolveAndStart validates the run's task and substitutes its variables.
func (pl *Planner) resolveAndStart() Plan {
	if pl.TaskLookup.Pending {
		return pl.AwaitResolver(crds.TaskRunReasonResolvingTaskRef, "task", pl.TaskLookup)
	}
	if failed := pl.TaskLookupFailure(); failed != nil {
		return pl.failAttempt(failed)
	}
	written := taskspec.Written(pl.Run, pl.Task)
	if failed := pl.StepActions.Check(written); failed != nil {
		return pl.FailWithTaskMetadata(failed)
	}
	if pending := pl.StepActions.Pending(written); len(pending) > 0 {
		return pl.AwaitResolver(crds.TaskRunReasonResolvingStepActionRef, "StepActions", pending...)
	}
	spec, failed := taskspec.Resolve(pl.Run, pl.Task, pl.StepActions, pl.Config.Task)
	if failed != nil {
		return pl.FailWithTaskMetadata(failed)
	}
	return pl.startRun(spec)
}

// TaskLookupFailure returns why the run's Task could not be resolved, verified or validated. It returns nil if nothing failed.
func (pl *Planner) TaskLookupFailure() *failure.Error {
	_, failed := taskspec.Source(pl.Run, pl.Config.Task)
	switch {
	case pl.TaskLookup.Rejected != nil:
		failed = &failure.Error{Reason: crds.TaskRunReasonResourceVerificationFailed, Message: pl.TaskLookup.Rejected.Error()}
	case errors.Is(pl.TaskLookup.Err, resolution.ErrInvalid):
		failed = &failure.Error{Reason: crds.TaskRunReasonTaskFailedValidation, Message: pl.TaskLookup.Err.Error()}
	case pl.TaskLookup.Err != nil:
		failed = failure.Unresolved("error when listing tasks for taskRun %s: %v", pl.Run.Name, pl.TaskLookup.Err)
	}
	return failed
}

// startRun stores the resolved task and the start time before it creates the pod. After a crash,
// the run therefore gets the same pod, even if the Task was edited.
func (pl *Planner) startRun(spec *crds.TaskSpec) Plan {
	metadata := inheritedMetadata(&pl.Observation, pl.Config.Pod)
	if metadata != nil {
		run := *pl.Run
		run.Labels = collect.Merged(run.Labels, metadata.Labels)
		run.Annotations = collect.Merged(run.Annotations, metadata.Annotations)
		pl.Run = &run
	}
	runStatus := withTaskAndTimeout(pl.Run, pl.Config, pl.Run.Status, spec)
	runStatus.Provenance, runStatus.Steps = runProvenance(&pl.Observation, pl.Config), pl.StepActions.Provenance(taskspec.Written(pl.Run, pl.Task), spec)
	runStatus.ResolvedTaskNamespace = taskspec.ActionNamespace(pl.Run, pl.Task)
	runStatus.Annotations = runwarning.Add(runStatus.Annotations, taskspec.StaleReferences(pl.Run, pl.Task, pl.StepActions)...)
	runStatus.Annotations = runwarning.Add(runStatus.Annotations, taskspec.IgnoredValues(pl.Run, taskspec.Written(pl.Run, pl.Task))...)
	return withMetadataFirst(metadata, pl.createPod("the run has not begun", pl.startedStatus(runStatus)))
}

// withTaskAndTimeout copies the task and the default timeout into the status, so that later edits
// to the Task or to config-defaults do not affect the run.
func withTaskAndTimeout(run *crds.TaskRun, c Config, runStatus crds.TaskRunStatus, spec *crds.TaskSpec) crds.TaskRunStatus {
	runStatus.TaskSpec = spec
	if run.Spec.Timeout == nil {
		runStatus.Annotations = frozen.Record(runStatus.Annotations, c.DefaultTimeout)
	}
	return runStatus
}

func (pl *Planner) startedStatus(runStatus crds.TaskRunStatus) crds.TaskRunStatus {
	runStatus.StartTime = pl.Clock.startTime()
	return pl.WithCondition(runStatus, status.InProgress(crds.TaskRunReasonStarted, ""))
}

// createNextPod starts a retry, or recreates a pod that was deleted or rejected before any step ran.
func (pl *Planner) createNextPod() Plan {
	if failed := taskspec.CheckStored(pl.Run); failed != nil {
		return pl.failAttempt(failed)
	}
	runStatus := pl.Run.Status
	if !pl.Run.HasStarted() && pl.Run.Succeeded().Reason == string(crds.TaskRunReasonToBeRetried) {
		runStatus = pl.startedStatus(runStatus) // start the new attempt's timeout; the reason check excludes a run that waits for quota
	}
	return pl.createPod("the run has no pod", runStatus)
}

// createPod plans the status write, the PVCs and the pod, in that order.
func (pl *Planner) createPod(why string, runStatus crds.TaskRunStatus) Plan {
	runStatus = withoutSubmission(runStatus)
	for _, f := range pl.Config.Features {
		if f.Start != nil {
			if p, ok := f.Start(pl, &runStatus); ok {
				return p
			}
		}
	}
	if p, blocked := pl.creationIsBlocked(why, runStatus); blocked {
		return p
	}
	built, err := pod.Build(pl.PodInput(runStatus))
	if err != nil {
		return pl.requeueOrFailAttempt(why, runStatus, err)
	}
	try := pl.mustTryPod()
	if !try {
		runStatus = pl.withSubmission(runStatus)
	}
	p := pl.PatchStatus(why, runStatus)
	if len(built.MissingImages) > 0 { // write the status before the image lookups, because a registry may be slow
		p.Images = built.MissingImages
		return p
	}
	if runStatus.StartTime == nil {
		metav1.SetMetaDataAnnotation(&built.Pod.ObjectMeta, crds.AnnotationCreatedAt, pl.Clock.Now.UTC().Format(time.RFC3339))
	}
	pl.Built = &built
	var create Action = CreatePod{built.Pod}
	if try {
		create = TryPod{built.Pod}
	}
	p.Actions = slices.Concat(p.Actions, ensureClaims(pl.Run, built.Claims), []Action{create})
	p.Requeue = timing.Soonest(pl.Clock.UntilTimeout(runStatus), firstPodEventTimeout)
	return p
}

// creationIsBlocked returns a plan if an earlier request or pod keeps the pod from being created now.
func (pl *Planner) creationIsBlocked(why string, runStatus crds.TaskRunStatus) (Plan, bool) {
	switch {
	case pl.CreateErr != nil:
		return pl.handlePodRejection(runStatus), true
	case pl.LostClaim != "":
		return pl.FailWithoutRetry(claimLostError(pl.Run, pl.LostClaim)), true
	case !pl.NotBefore.IsZero(): // even if the backoff has just ended, because the observation lacks the pod's inputs
		wait := max(pl.NotBefore.Sub(pl.Clock.Now), time.Millisecond)
		return Plan{Why: "pod creation is in backoff after a rejection", Requeue: timing.Soonest(pl.Clock.UntilTimeout(runStatus), wait)}, true
	case pl.SecretErr != nil:
		return pl.requeueOrFailAttempt(why, runStatus, pl.SecretErr), true
	case pl.PodIsLeaving():
		p := pl.PatchStatus("the previous pod is being deleted", runStatus)
		p.Requeue = pl.Clock.retryDelay() // poll, because a waiting pod's events do not enqueue the run
		return p, true
	default:
		return Plan{}, false
	}
}

// PodInput returns the input of pod.Build for a run that will have this status.
func (pl *Planner) PodInput(runStatus crds.TaskRunStatus) pod.Input {
	return pod.Input{
		Run: pl.Run, Spec: runStatus.TaskSpec, Status: runStatus, Timeout: pl.Clock.Timeout, ImageVolume: pl.ImageVolume,
		Images: pl.Images, Credentials: pl.Credentials, LimitRanges: pl.LimitRanges, Notes: pl.Notes, Config: pl.Config.Pod,
	}
}

// withPlacement gives a new pod the affinity that the parent PipelineRun requested. A run without a parent is a user's
// copy of a child run, and its affinity assistant no longer exists.
func (pl *Planner) withPlacement(p Plan) Plan {
	for _, action := range p.Actions {
		if create, ok := action.(CreatePod); ok {
			if metav1.GetControllerOf(pl.Run) == nil {
				delete(create.Pod.Annotations, placement.AnnotationAssistant)
			}
			placement.Apply(create.Pod, pl.PreviousNode)
		}
	}
	return p
}

// firstPodEventTimeout is the requeue delay after a pod is created. The requeue is needed because a
// pod that is created and deleted while the watch is disconnected produces no event.
const firstPodEventTimeout = 10 * time.Second

// requeueOrFailAttempt fails the attempt if err is a *failure.Error, and otherwise requeues the run.
func (pl *Planner) requeueOrFailAttempt(why string, runStatus crds.TaskRunStatus, err error) Plan {
	if failed := new(failure.Error); errors.As(err, &failed) {
		return pl.failWithStatus(runStatus, failed)
	}
	p := pl.PatchStatus(why, pl.WithCondition(runStatus, status.InProgress(crds.TaskRunReasonPending, err.Error())))
	p.Requeue = pl.Clock.retryDelay()
	return p
}

// AwaitResolver waits for pending Task or StepAction lookups, and creates their ResolutionRequests.
func (pl *Planner) AwaitResolver(reason crds.TaskRunReason, subject string, pending ...resolution.Outcome) Plan {
	if pl.CreateErr != nil {
		if rejection.MayBeLifted(pl.CreateErr) {
			return pl.retryRejectedCreate(kindResolutionRequest, pl.Run.Status, pl.Clock.retryDelay())
		}
		return pl.failAttempt(failure.Unresolved("error requesting remote resource: %v", pl.CreateErr))
	}
	if resolution.Overdue(pending, pl.Clock.Timeout, pl.Clock.Now) {
		return pl.StopAttempt(crds.TaskRunReasonTimedOut, pl.timeoutMessage()+previousStatusSuffix(pl.Run.Succeeded()))
	}
	p := Plan{Why: "a resolver fetches the " + subject, Requeue: resolution.QuietAll(pending, pl.Clock.Now)}
	requests := resolution.Requests(pending)
	// Keep the message of a rejected create until a create succeeds. Otherwise each reconcile would
	// write both messages, and its own writes would enqueue the run again without a delay.
	if p.Requeue == 0 && (len(requests) == 0 || !pl.reportsRejectedRequest()) {
		runStatus := pl.WithCondition(pl.Run.Status, status.InProgress(reason, resolution.Awaiting(crds.KindTaskRun, pl.Run, pending)))
		if len(pl.WhileResolving) > 0 {
			runStatus.Annotations = collect.Merged(runStatus.Annotations, pl.WhileResolving)
		}
		p = pl.PatchStatus(p.Why, runStatus)
		p.Requeue = pl.Clock.retryDelay()
	}
	for _, request := range requests {
		p.Actions, p.Requeue = append(p.Actions, CreateRequest{request}), time.Second
	}
	return p
}

// StayPending reports that spec.status keeps the run from starting.
func (pl *Planner) StayPending(runStatus crds.TaskRunStatus) Plan {
	pending := status.InProgress(crds.TaskRunReasonSpecPending, fmt.Sprintf("TaskRun %q is pending", pl.Run.Name))
	return pl.PatchStatus("spec.status keeps the run from starting", pl.WithCondition(runStatus, pending))
}
