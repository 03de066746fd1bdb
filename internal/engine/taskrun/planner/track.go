package planner

import (
	"cmp"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/placement"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/engine/taskrun/taskspec"
	"millrace/internal/engine/timing"
	"millrace/internal/formats/runmessage"
)

// updateStatusFromPod reports the progress of the attempt's pod, and ends the attempt when the pod is complete or cannot start.
func (pl *Planner) updateStatusFromPod() Plan {
	if p, waits := awaitTaskOfPod(pl); waits {
		return p
	}
	pod := pl.Pod
	cause := status.ImageVolumeFailure(pod, pl.Events.WarningFor(pod.UID), pl.Config.Pod.EntrypointImage)
	if cause != "" && pl.MayFallBack && pod.DeletionTimestamp == nil {
		return replaceImageVolumePod(pod, pl.PodFromServer, cause)
	}
	runStatus := pl.StatusForPod()
	notStarted := !status.PodStarted(pod) && !status.StepsStarted(runStatus.Steps)
	switch {
	case pod.DeletionTimestamp != nil && notStarted:
		p := Plan{Why: "the pod is being deleted"}
		if pl.NodeProblem() != "" {
			p = pl.PatchStatus(p.Why, pl.WithCondition(runStatus, pl.withNodeProblem(status.InProgress(crds.TaskRunReasonPending, ""))))
		}
		p.Requeue = pl.CapDelayIfPodUncached(pl.Clock.UntilTimeout(runStatus))
		return p
	case pod.DeletionTimestamp != nil && !status.PodStarted(pod) && !pl.PodFromServer: // a stale cache may show the pod that the running one replaced
		return Plan{Why: "the steps have started, but the cache has a deleted pod that has not", FindPod: true}
	case status.IsComplete(pod) && (status.SignalMayBeEviction(pod) || retryPolicyOf(&pl.Observation).dependsOnEviction()):
		return pl.awaitEvictionReport(runStatus)
	case status.IsComplete(pod):
		return pl.reportOrReplace(runStatus)
	case pod.DeletionTimestamp != nil:
		return pl.reportRunning("the pod is being deleted", runStatus)
	}
	startErr, failAt := status.StartFailure(pod, pl.Run, pl.Clock.Now, pl.Config.GracePeriods)
	if failed := cmp.Or(status.CrashLoopingSidecar(pod), status.SandboxFailure(pod, pl.Run, pl.Events.WarningFor(pod.UID)), startErr); failed != nil {
		return pl.failUnstartablePod(runStatus, failed, startErr != nil && !failAt.IsZero())
	}
	var p Plan
	if status.IsPending(pod) && !status.PodStarted(pod) {
		p = pl.checkPendingPodClaims(runStatus, pl.withUnblockPodAction(pl.awaitPodStart(runStatus, failAt)))
	} else {
		p = pl.reportRunning("steps are running", runStatus)
		if !failAt.IsZero() {
			p.Requeue = timing.Soonest(p.Requeue, failAt.Sub(pl.Clock.Now))
		}
	}
	for _, f := range pl.Config.Features {
		if f.Running != nil {
			p = f.Running(pl, runStatus, p)
		}
	}
	if status.NeedsReadyAnnotation(pod) && !HasLookups(p) {
		p.Actions = append(p.Actions, MarkPodReady{Name: pod.Name, UID: pod.UID})
	}
	return pl.withRefresh(p)
}

// evictionReportWait is how long the kubelet usually needs to report an eviction: the grace period plus 10 s.
const evictionReportWait = (corev1.DefaultTerminationGracePeriodSeconds + 10) * time.Second

// awaitEvictionReport waits for the pod's final phase after a step received a signal. The kubelet reports an eviction only then.
// A sidecar may keep the pod from ending, so it later stops the pod.
func (pl *Planner) awaitEvictionReport(runStatus crds.TaskRunStatus) Plan {
	if wait := status.FinishedAt(pl.Pod).Add(evictionReportWait).Sub(pl.Clock.Now); wait > 0 {
		return Plan{Why: "a step received a signal, and the pod may yet report an eviction", Requeue: pl.CapDelayIfPodUncached(wait)}
	}
	runStatus, _ = status.WithResults(runStatus, pl.Pod, nil)
	signalled := status.Failed(crds.TaskRunReasonFailed, "a step received a signal, which may have been an eviction")
	return pl.StopAndAwaitReport(Outcome{Status: runStatus, Condition: signalled}, StoppedAttempt{Signalled: true, CommandsRan: true})
}

// replaceImageVolumePod deletes a pod whose image volume failed, and switches the namespace's new pods to an init
// container. It first confirms the failure with the API server, because other runs are affected.
func replaceImageVolumePod(pod *corev1.Pod, fromServer bool, cause string) Plan {
	if !fromServer {
		return Plan{Why: "the pod cannot mount the entrypoint's image, according to the cache", FindPod: true}
	}
	return Plan{
		Why:     "the pod cannot mount the entrypoint's image",
		Actions: []Action{FallBack{cause}, DeleteIfUnchanged(pod)},
		Requeue: time.Second,
	}
}

func (pl *Planner) reportRunning(why string, runStatus crds.TaskRunStatus) Plan {
	runStatus, condition := status.Running(runStatus, pl.Pod)
	runStatus = pl.WithCondition(runStatus, pl.withNodeProblem(condition))
	p := pl.PatchStatus(why, runStatus)
	p.Requeue = pl.CapDelayIfPodUncached(pl.Clock.UntilTimeout(runStatus))
	return p
}

// StatusForPod returns the run's status with podName set. It also fills in startTime and taskSpec
// if they are missing: waiting for quota clears startTime, and a user may have erased taskSpec.
func (pl *Planner) StatusForPod() crds.TaskRunStatus {
	runStatus := pl.Run.Status
	runStatus.PodName = pl.Pod.Name
	if runStatus.StartTime == nil {
		runStatus.StartTime = pl.Clock.podCreationTime(pl.Pod)
	}
	if runStatus.TaskSpec == nil && taskspec.Written(pl.Run, pl.Task) != nil {
		if spec, failed := taskspec.Resolve(pl.Run, pl.Task, pl.StepActions, pl.Config.Task); failed == nil {
			runStatus = withTaskAndTimeout(pl.Run, pl.Config, runStatus, spec)
		}
	}
	for _, f := range pl.Config.Features {
		if f.Progress != nil {
			runStatus = f.Progress(pl, runStatus)
		}
	}
	return runStatus
}

// ReportCompleted ends the attempt with the outcome of its completed pod.
func (pl *Planner) ReportCompleted(runStatus crds.TaskRunStatus) Plan {
	if pl.ResultsLog == nil && (status.HasResultsSidecar(pl.Pod) || len(status.LoggedMessages(pl.Pod)) > 0) {
		return Plan{Why: "the results are in a log", ReadLog: true}
	}
	var out Outcome
	out.Status, out.Condition = status.Completed(pl.Run, runStatus, pl.Pod, pl.ResultsLog, pl.ResultsLogErr)
	for _, f := range pl.Config.Features {
		if f.Report != nil {
			f.Report(pl, &out)
		}
	}
	if p, ok := pl.delayedEnd(out); ok {
		return p
	}
	var stop Action
	if status.NeedsStop(pl.Pod) {
		stop = StopPod{Name: pl.Pod.Name, UID: pl.Pod.UID}
	}
	p := pl.CompleteAttempt(out.Status, out.Condition, stop)
	p.Actions = append(out.Actions, p.Actions...)
	return p
}

// failUnstartablePod fails the attempt once the API server confirms that its pod cannot start.
// afterGrace is set if a grace period has ended, during which the pod may have started.
func (pl *Planner) failUnstartablePod(runStatus crds.TaskRunStatus, failed *failure.Error, afterGrace bool) Plan {
	if !pl.PodFromServer {
		return Plan{Why: "the pod will not start, according to the cache: " + string(failed.Reason), FindPod: true}
	}
	runStatus = status.WithContainers(runStatus, pl.Pod)
	out := Outcome{Status: runStatus, Condition: status.Failed(failed.Reason, failed.Message)}
	if p, ok := pl.delayedEnd(out); ok {
		return p
	}
	if afterGrace && status.MayBeAhead(pl.Pod) {
		return pl.StopAndAwaitReport(out, StoppedAttempt{})
	}
	if status.PodStarted(pl.Pod) { // stop the pod instead of deleting it, to keep its logs
		return pl.CompleteAttempt(runStatus, status.Failed(failed.Reason, failed.Message), StopPod{Name: pl.Pod.Name, UID: pl.Pod.UID})
	}
	return pl.CompleteAttempt(runStatus, status.Failed(failed.Reason, failed.Message), DeleteIfUnchanged(pl.Pod))
}

// awaitPodStart reports why the pod is pending, unless the pod is still starting normally.
func (pl *Planner) awaitPodStart(runStatus crds.TaskRunStatus, failAt time.Time) Plan {
	condition, abnormal := status.PendingCondition(pl.Pod)
	explainAt := pl.Clock.pendingReportTime(pl.Pod)
	if !abnormal && pl.Clock.Now.Before(explainAt) {
		// Skip the status write on the first attempt. A retry must write its podName at once, because tkn stops following a run without one.
		if pl.Run.HasStarted() && pl.Run.Succeeded().Reason == string(crds.TaskRunReasonStarted) && len(runStatus.RetriesStatus) == 0 {
			return Plan{Why: "the pod is starting", Requeue: pl.CapDelayIfPodUncached(explainAt.Sub(pl.Clock.Now))}
		}
		condition = status.InProgress(crds.TaskRunReasonPending, runmessage.PodPending)
	}
	if wait := pl.Clock.lateStartWait(pl.Pod); wait > 0 && !abnormal && failAt.IsZero() {
		return Plan{Why: "the pod has just been scheduled", Requeue: pl.CapDelayIfPodUncached(timing.Soonest(wait, pl.Clock.UntilTimeout(runStatus)))}
	}
	needsEvents := !abnormal && !pl.Clock.Now.Before(explainAt) && status.LacksWaitingReason(pl.Pod)
	switch {
	case needsEvents && !pl.Events.IsFresh(pl.Pod.UID, pl.Clock.Now):
		return Plan{Why: "the pod does not say why it has not started", Inquire: true}
	case needsEvents && pl.Events.warning != "" && pl.Config.SurfacePodEvents: // use Tekton's wording, because clients search for it
		condition = status.InProgress(crds.TaskRunReasonPending, "Last observed Pod warning: "+pl.Events.warning)
	case needsEvents && pl.Events.warning != "":
		condition = status.InProgress(crds.TaskRunReasonPending, fmt.Sprintf("pod %q has not started: %s", pl.Pod.Name, pl.Events.warning))
	}
	p := pl.PatchStatus("the pod has not started", pl.WithCondition(runStatus, pl.withNodeProblem(condition)))
	p.Requeue = pl.Clock.UntilTimeout(runStatus)
	if needsEvents { // poll, because a new warning event does not update the pod or trigger a reconcile
		p.Requeue = timing.Soonest(p.Requeue, pl.Events.UntilNextCheck(pl.Clock.Now))
	}
	if !failAt.IsZero() {
		p.Requeue = timing.Soonest(p.Requeue, failAt.Sub(pl.Clock.Now))
	}
	if pl.Clock.Now.Before(explainAt) {
		p.Requeue = timing.Soonest(p.Requeue, explainAt.Sub(pl.Clock.Now))
	}
	p.Requeue = pl.CapDelayIfPodUncached(p.Requeue)
	return p
}

// withUnblockPodAction adds UnblockPod if the pod cannot run on its coscheduling group's node.
func (pl *Planner) withUnblockPodAction(p Plan) Plan {
	if HasLookups(p) || !placement.Blocked(pl.Pod, status.UnschedulableMessage(pl.Pod)) {
		return p
	}
	if !pl.Clock.Now.Before(pl.Clock.pendingReportTime(pl.Pod)) {
		p.Actions = append(p.Actions, UnblockPod{DeleteIfUnchanged(pl.Pod)})
	}
	p.Requeue = timing.Soonest(p.Requeue, 10*time.Second)
	return p
}

// awaitTaskOfPod waits for the resolvers if a run has a pod but no stored task. Without the task, the pod's results would be dropped.
func awaitTaskOfPod(pl *Planner) (Plan, bool) {
	if pl.TaskLookup.Pending {
		return pl.AwaitResolver(crds.TaskRunReasonResolvingTaskRef, "task", pl.TaskLookup), true
	}
	if len(pl.StepActions) == 0 {
		return Plan{}, false
	}
	if pending := pl.StepActions.Pending(taskspec.Written(pl.Run, pl.Task)); len(pending) > 0 {
		return pl.AwaitResolver(crds.TaskRunReasonResolvingStepActionRef, "StepActions", pending...), true
	}
	return Plan{}, false
}
