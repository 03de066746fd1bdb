package plan

import (
	"errors"
	"fmt"
	"time"

	"millrace/crds"
	"millrace/internal/base/pure"
	"millrace/internal/retrymemory"
	"millrace/reconcile/frozen"
	"millrace/reconcile/resolution"
	"millrace/reconcile/taskrun/internal/failure"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/pod"
	"millrace/reconcile/taskrun/internal/status"
	"millrace/reconcile/taskrun/internal/taskspec"
	"millrace/reconcile/variables"
)

// planWithoutPod starts the attempt, or recreates a pod that was deleted before any step ran.
func (pl planner) planWithoutPod() Plan {
	if pl.attemptStarted() {
		runStatus := pl.Run.Status
		runStatus.PodName = layout.PodName(pl.Run)
		return pl.completeAttempt(runStatus,
			status.Failed(crds.TaskRunReasonPodDeleted, fmt.Sprintf("pod %q was deleted before its steps completed", runStatus.PodName)), nil)
	}
	if pl.Run.Status.TaskSpec != nil {
		if failed := taskspec.CheckStored(pl.Run); failed != nil {
			return pl.failAttempt(failed)
		}
		runStatus := pl.Run.Status
		if !pl.Run.HasStarted() && pl.Run.Succeeded().Reason == string(crds.TaskRunReasonToBeRetried) {
			runStatus = pl.startedStatus(runStatus) // start the new attempt's timeout; the reason check excludes a run that waits for quota
		}
		return pl.createPod("the run has no pod", nil, runStatus)
	}
	if pl.TaskLookup.Pending {
		return pl.awaitResolver(crds.TaskRunReasonResolvingTaskRef, "task", pl.TaskLookup)
	}
	if failed := pl.taskLookupFailure(); failed != nil {
		return pl.failAttempt(failed)
	}
	written := taskspec.Written(pl.Run, pl.Task)
	if failed := pl.StepActions.Check(written); failed != nil {
		return pl.failWithTaskMetadata(failed)
	}
	if pending := pl.StepActions.Pending(written); len(pending) > 0 {
		return pl.awaitResolver(crds.TaskRunReasonResolvingStepActionRef, "StepActions", pending...)
	}
	spec, failed := taskspec.Resolve(pl.Run, pl.Task, pl.StepActions, pl.config.Task)
	if failed != nil {
		return pl.failWithTaskMetadata(failed)
	}
	return pl.joinConcurrencyGroupOrStart(spec)
}

// taskLookupFailure returns why the run's Task could not be resolved, verified or validated. It returns nil if nothing failed.
func (pl planner) taskLookupFailure() *failure.Error {
	_, failed := taskspec.Source(pl.Run, pl.config.Task)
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
func (pl planner) startRun(spec *crds.TaskSpec) Plan {
	preceding := []Action{}
	run := *pl.Run
	if metadata := inheritedMetadata(&pl.Observation, pl.config.Pod); metadata != nil {
		preceding = append(preceding, *metadata)
		run.Labels = pure.Merged(run.Labels, metadata.Labels)
		run.Annotations = pure.Merged(run.Annotations, metadata.Annotations)
		pl.Run = &run
	}
	runStatus := withTaskAndTimeout(pl.Run, pl.config, pl.withOrigin(pl.Run.Status), spec)
	runStatus.Provenance, runStatus.Steps = runProvenance(&pl.Observation, pl.config), pl.StepActions.Provenance(taskspec.Written(pl.Run, pl.Task), spec)
	if files := registryFilesOf(pl, spec); files.missing != "" && !files.AllowIncomplete { // do not retry: a retry would lack the same files
		p := pl.completeRun(runStatus, status.Failed(crds.TaskRunReasonWorkspacePullFailed, files.missing))
		p.Actions = append(preceding, p.Actions...)
		return p
	}
	return pl.createPod("the run has not begun", preceding, pl.startedStatus(runStatus))
}

// withTaskAndTimeout copies the task and the default timeout into the status, so that later edits
// to the Task or to config-defaults do not affect the run.
func withTaskAndTimeout(run *crds.TaskRun, c Config, runStatus crds.TaskRunStatus, spec *crds.TaskSpec) crds.TaskRunStatus {
	runStatus.TaskSpec = spec
	if run.Spec.Timeout == nil {
		runStatus.Annotations = frozen.Keep(runStatus.Annotations, c.DefaultTimeout)
	}
	return runStatus
}

func (pl planner) startedStatus(runStatus crds.TaskRunStatus) crds.TaskRunStatus {
	runStatus.StartTime = pl.clock.startTime()
	return pl.withCondition(runStatus, status.InProgress(crds.TaskRunReasonStarted, ""))
}

// createPod plans the preceding actions, the status write, the PVCs and the pod, in that order.
func (pl planner) createPod(why string, preceding []Action, runStatus crds.TaskRunStatus) Plan {
	runStatus = withRaisedMemory(&pl.Observation, runStatus)
	if pl.CreateErr != nil {
		return fitMemoryOrHandleRejection(pl, runStatus)
	}
	if pl.LostClaim != "" {
		return pl.failWithoutRetry(claimLostError(pl.Run, pl.LostClaim))
	}
	if !pl.NotBefore.IsZero() { // even if the backoff has just ended, because the observation lacks the pod's inputs
		wait := max(pl.NotBefore.Sub(pl.clock.now), time.Millisecond)
		return Plan{Why: "pod creation is in backoff after a rejection", Requeue: pure.Soonest(pl.clock.untilTimeout(runStatus), wait)}
	}
	if pl.SecretErr != nil {
		return pl.requeueOrFailAttempt(why, preceding, runStatus, pl.SecretErr)
	}
	if pl.podIsLeaving() {
		p := pl.patchStatus("the previous pod is being deleted", runStatus)
		p.Actions, p.Requeue = append(preceding, p.Actions...), pl.clock.retryDelay() // poll, because a waiting pod's events do not enqueue the run
		return p
	}
	in := podInput(&pl, runStatus)
	built, err := pod.Build(in)
	if err != nil {
		return pl.requeueOrFailAttempt(why, preceding, runStatus, err)
	}
	p := pl.patchStatus(why, runStatus)
	p.Actions = append(preceding, p.Actions...)
	if len(built.MissingImages) > 0 { // write the status before the image lookups, because a registry may be slow
		p.Lookups = built.MissingImages
		return p
	}
	p.Actions = append(p.Actions, podActions(&pl, in, built)...)
	p.Requeue = pure.Soonest(pl.clock.untilTimeout(runStatus), firstPodEventTimeout)
	return p
}

func podInput(pl *planner, runStatus crds.TaskRunStatus) pod.Input {
	return pod.Input{
		Run: pl.Run, Spec: runStatus.TaskSpec, Timeout: pl.clock.timeout, ImageVolume: pl.ImageVolume, Memory: retrymemory.Of(runStatus),
		Images: pl.Images, Credentials: pl.Credentials, Caches: pl.Caches, LimitRanges: pl.LimitRanges, Config: pl.config.Pod,
	}
}

// firstPodEventTimeout is the requeue delay after a pod is created. The requeue is needed because a
// pod that is created and deleted while the watch is disconnected produces no event.
const firstPodEventTimeout = 10 * time.Second

// requeueOrFailAttempt fails the attempt if err is a *failure.Error, and otherwise requeues the run.
func (pl planner) requeueOrFailAttempt(why string, preceding []Action, runStatus crds.TaskRunStatus, err error) Plan {
	if failed := new(failure.Error); errors.As(err, &failed) {
		return pl.failAfterActions(preceding, runStatus, failed)
	}
	p := pl.patchStatus(why, pl.withCondition(runStatus, status.InProgress(crds.TaskRunReasonPending, err.Error())))
	p.Actions = append(preceding, p.Actions...)
	p.Requeue = pl.clock.retryDelay()
	return p
}

func (pl planner) joinConcurrencyGroupOrStart(spec *crds.TaskSpec) Plan {
	run, patch := *pl.Run, PatchMetadata{}
	if inherited := inheritedMetadata(&pl.Observation, pl.config.Pod); inherited != nil {
		patch = *inherited
		run.Labels, run.Annotations = pure.Merged(run.Labels, patch.Labels), pure.Merged(run.Annotations, patch.Annotations)
	}
	labels, annotations, err := pl.JoinGroup(&run, func() variables.Set {
		return taskspec.WithContext(&run, taskspec.RunVariables(&run, spec))
	})
	switch {
	case err != nil:
		return pl.failWithTaskMetadata(failure.Invalid("%v", err))
	case labels == nil:
		return pl.startRun(spec)
	}
	patch = PatchMetadata{pure.Merged(patch.Labels, labels), pure.Merged(patch.Annotations, annotations)}
	return Plan{Why: "the run joins its concurrency group", Actions: []Action{patch}, Requeue: time.Millisecond}
}

func (pl planner) awaitConcurrencySlot() Plan {
	p := Plan{Why: "the run waits for its concurrency group"}
	if pl.GroupWait.Message != "" {
		p = pl.patchStatus(p.Why, pl.withCondition(pl.Run.Status, status.InProgress(crds.ReasonQueued, pl.GroupWait.Message)))
	}
	p.Requeue = pl.GroupWait.Retry
	return p
}

// awaitResolver waits for pending Task or StepAction lookups, and creates their ResolutionRequests.
func (pl planner) awaitResolver(reason crds.TaskRunReason, subject string, pending ...resolution.Outcome) Plan {
	if pl.CreateErr != nil {
		if pl.CreateErrRetriable {
			return pl.retryRejectedCreate("ResolutionRequest", pl.Run.Status, pl.clock.retryDelay())
		}
		return pl.failAttempt(failure.Unresolved("error requesting remote resource: %v", pl.CreateErr))
	}
	if limit := pl.clock.timeout; resolution.Overdue(pending, limit, pl.clock.now) {
		return pl.stopAttempt(crds.TaskRunReasonTimedOut, fmt.Sprintf("TaskRun %q failed to finish within %q", pl.Run.Name, limit))
	}
	p := Plan{Why: "a resolver fetches the " + subject, Requeue: resolution.QuietAll(pending, pl.clock.now)}
	requests := resolution.Requests(pending)
	// Keep the message of a rejected create until a create succeeds. Otherwise each reconcile would
	// write both messages, and its own writes would enqueue the run again without a delay.
	if p.Requeue == 0 && (len(requests) == 0 || !pl.reportsRejectedRequest()) {
		runStatus := pl.withCondition(pl.Run.Status, status.InProgress(reason, resolution.Awaiting(crds.KindTaskRun, pl.Run, pending)))
		if len(pl.ArrivalAnnotations) > 0 {
			runStatus.Annotations = pure.Merged(runStatus.Annotations, pl.ArrivalAnnotations)
		}
		p = pl.patchStatus(p.Why, runStatus)
		p.Requeue = pl.clock.retryDelay()
	}
	for _, request := range requests {
		p.Actions, p.Requeue = append(p.Actions, CreateRequest{request}), time.Second
	}
	return p
}
