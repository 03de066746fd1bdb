package plan

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/pure"
	"millrace/reconcile/taskrun/internal/failure"
	"millrace/reconcile/taskrun/internal/status"
	"millrace/reconcile/taskrun/internal/taskspec"
)

func (pl planner) updateStatusFromPod() Plan {
	pod := pl.Pod
	cause := status.ImageVolumeFailure(pod, pl.Events.WarningFor(pod.UID), pl.config.Pod.EntrypointImage)
	if cause != "" && pl.MayFallBack && pod.DeletionTimestamp == nil {
		return replaceImageVolumePod(pod, pl.PodFromServer, cause)
	}
	runStatus := pl.statusForPod()
	notStarted := !status.PodStarted(pod) && !status.StepsStarted(runStatus.Steps)
	if withoutCaches, ok := status.WithRestoreOOM(pl.Run.Status, pod); ok && notStarted && pod.DeletionTimestamp == nil {
		p := pl.patchStatus("the pod cannot restore its caches", withoutCaches)
		p.Actions, p.Requeue = append(p.Actions, deleteIfUnchanged(pod)), time.Second
		return p
	}
	switch {
	case pod.DeletionTimestamp != nil && notStarted:
		p := Plan{Why: "the pod is being deleted"}
		if pl.nodeProblem() != "" {
			p = pl.patchStatus(p.Why, pl.withCondition(runStatus, pl.withNodeProblem(status.InProgress(crds.TaskRunReasonPending, ""))))
		}
		p.Requeue = pl.capDelayIfPodUncached(pl.clock.untilTimeout(runStatus))
		return p
	case status.IsComplete(pod):
		if wait := status.EvictionWait(pod, pl.clock.now); wait > 0 {
			return Plan{Why: "a step received a signal, and the pod may yet report an eviction", Requeue: pl.capDelayIfPodUncached(wait)}
		}
		if wait := retryPolicyOf(&pl.Observation).decisionWait(pl.clock.now); wait > 0 {
			return Plan{Why: "a step was killed, and the retry depends on whether the pod reports an eviction", Requeue: pl.capDelayIfPodUncached(wait)}
		}
		if wait := pl.cacheSaveWait(runStatus); wait > 0 {
			return Plan{Why: "the pod saves its caches", Requeue: pl.capDelayIfPodUncached(wait)}
		}
		return pl.reportCompleted(runStatus)
	case pod.DeletionTimestamp != nil:
		// Write the step states. If the status shows no started step, the deleted pod is recreated.
		return pl.reportRunning("the pod is being deleted", runStatus)
	}
	if sidecarErr := status.CrashLoopingSidecar(pod); sidecarErr != nil {
		return pl.failUnstartablePod(runStatus, sidecarErr)
	}
	startErr, failAt := status.StartFailure(pod, pl.Run, pl.clock.now, pl.config.GracePeriods)
	if startErr != nil {
		return pl.failUnstartablePod(runStatus, startErr)
	}
	retried, nextRead := checkTransfer(&pl.Observation, pl.clock.now)
	var p Plan
	switch {
	case nextRead < 0:
		return Plan{Why: "moving the files takes long", ReadTransferLog: unfinishedTransfer(&pl.Observation).Container}
	case retried != nil:
		p = pl.patchStatus("a transfer is being retried", pl.withCondition(withStepsOnceStarted(runStatus, pod), *retried))
		p.Requeue = pl.capDelayIfPodUncached(pl.clock.untilTimeout(runStatus))
	case status.IsPending(pod) && !status.PodStarted(pod):
		p = pl.checkPendingPodClaims(runStatus, pl.withUnblockPodAction(pl.awaitPodStart(runStatus, failAt)))
	default:
		if p = pl.reportRunning("steps are running", runStatus); !failAt.IsZero() {
			p.Requeue = pure.Soonest(p.Requeue, failAt.Sub(pl.clock.now))
		}
	}
	p.Requeue = pure.Soonest(p.Requeue, nextRead)
	if status.NeedsReadyAnnotation(pod) && !NeedsRead(p) {
		p.Actions = append(p.Actions, MarkPodReady{pod.Name, pod.UID, pl.clock.now.UTC().Format(time.RFC3339) + oneRefreshLeft})
	}
	return pl.withRefresh(p)
}

// replaceImageVolumePod deletes a pod whose image volume failed, and switches new pods to an init
// container. It first confirms the failure with the API server, because all new pods are affected.
func replaceImageVolumePod(pod *corev1.Pod, fromServer bool, cause string) Plan {
	if !fromServer {
		return Plan{Why: "the pod cannot mount the entrypoint's image, according to the cache", FindPod: true}
	}
	return Plan{
		Why:     "the pod cannot mount the entrypoint's image",
		Actions: []Action{FallBack{cause}, deleteIfUnchanged(pod)},
		Requeue: time.Second,
	}
}

func (pl planner) reportRunning(why string, runStatus crds.TaskRunStatus) Plan {
	runStatus, condition := status.Running(runStatus, pl.Pod)
	runStatus = pl.withCondition(runStatus, pl.withNodeProblem(condition))
	p := pl.patchStatus(why, runStatus)
	p.Requeue = pl.capDelayIfPodUncached(pl.clock.untilTimeout(runStatus))
	return p
}

// statusForPod returns the run's status with podName set. It also fills in startTime and taskSpec
// if they are missing: waiting for quota clears startTime, and a user may have erased taskSpec.
func (pl planner) statusForPod() crds.TaskRunStatus {
	runStatus := pl.Run.Status
	runStatus.PodName = pl.Pod.Name
	if runStatus.StartTime == nil {
		runStatus.StartTime = pl.clock.podCreationTime(pl.Pod)
	}
	if runStatus.TaskSpec == nil && taskspec.Written(pl.Run, pl.Task) != nil {
		if spec, failed := taskspec.Resolve(pl.Run, pl.Task, pl.StepActions, pl.config.Task); failed == nil {
			runStatus = withTaskAndTimeout(pl.Run, pl.config, runStatus, spec)
		}
	}
	return withPullReport(pl, withPodMemory(&pl.Observation, runStatus), pl.Pod)
}

func (pl planner) reportCompleted(runStatus crds.TaskRunStatus) Plan {
	if pl.ResultsLog == nil && (status.HasResultsSidecar(pl.Pod) || len(status.LoggedMessages(pl.Pod)) > 0) {
		return Plan{Why: "the results are in a log", ReadLog: true}
	}
	runStatus, condition := status.Completed(pl.Run, runStatus, pl.Pod, pl.ResultsLog, pl.ResultsLogErr)
	runStatus, condition = withKilledSteps(&pl.Observation, runStatus, condition)
	runStatus, saved := status.WithCaches(pl.Run, runStatus, pl.Pod, pl.clock.now)
	if p, ok := saveFilesFirst(pl, runStatus, condition); ok {
		return p
	}
	var stop Action
	if status.NeedsStop(pl.Pod) {
		stop = StopPod{pl.Pod.Name, pl.Pod.UID}
	}
	p := pl.completeAttempt(runStatus, condition, stop)
	if len(saved) > 0 && (condition.Status == corev1.ConditionTrue || status.PodFailed(pl.Pod)) { // before the status write, which starts the next task
		p.Actions = append([]Action{RecordCaches{saved}}, p.Actions...)
	}
	return p
}

// failUnstartablePod fails the attempt once the API server confirms that its pod cannot start.
func (pl planner) failUnstartablePod(runStatus crds.TaskRunStatus, failed *failure.Error) Plan {
	if !pl.PodFromServer {
		return Plan{Why: "the pod will not start, according to the cache: " + string(failed.Reason), FindPod: true}
	}
	runStatus = status.WithContainers(runStatus, pl.Pod)
	if p, ok := saveFilesFirst(pl, runStatus, status.Failed(failed.Reason, failed.Message)); ok {
		return p
	}
	if status.PodStarted(pl.Pod) { // stop the pod instead of deleting it, to keep its logs
		return pl.completeAttempt(runStatus, status.Failed(failed.Reason, failed.Message), StopPod{pl.Pod.Name, pl.Pod.UID})
	}
	return pl.completeAttempt(runStatus, status.Failed(failed.Reason, failed.Message), deleteIfUnchanged(pl.Pod))
}

// awaitPodStart reports why the pod is pending, unless the pod is still starting normally.
func (pl planner) awaitPodStart(runStatus crds.TaskRunStatus, failAt time.Time) Plan {
	condition, abnormal := status.PendingCondition(pl.Pod)
	explainAt := pl.clock.pendingReportTime(pl.Pod)
	if !abnormal && pl.clock.now.Before(explainAt) {
		// Skip the status write on the first attempt. A retry must write its podName at once, because tkn stops following a run without one.
		if pl.Run.HasStarted() && pl.Run.Succeeded().Reason == string(crds.TaskRunReasonStarted) && len(runStatus.RetriesStatus) == 0 {
			return Plan{Why: "the pod is starting", Requeue: pl.capDelayIfPodUncached(explainAt.Sub(pl.clock.now))}
		}
		condition = status.InProgress(crds.TaskRunReasonPending, "Pending")
	}
	if wait := pl.clock.lateStartWait(pl.Pod); wait > 0 && !abnormal && failAt.IsZero() {
		return Plan{Why: "the pod has just been scheduled", Requeue: pl.capDelayIfPodUncached(pure.Soonest(wait, pl.clock.untilTimeout(runStatus)))}
	}
	needsEvents := !abnormal && !pl.clock.now.Before(explainAt) && status.LacksWaitingReason(pl.Pod)
	switch {
	case needsEvents && !pl.Events.isFresh(pl.Pod.UID, pl.clock.now):
		return Plan{Why: "the pod does not say why it has not started", Inquire: true}
	case needsEvents && pl.Events.warning != "" && pl.config.SurfacePodEvents: // use Tekton's wording, because clients search for it
		condition = status.InProgress(crds.TaskRunReasonPending, "Last observed Pod warning: "+pl.Events.warning)
	case needsEvents && pl.Events.warning != "":
		condition = status.InProgress(crds.TaskRunReasonPending, fmt.Sprintf("pod %q has not started: %s", pl.Pod.Name, pl.Events.warning))
	}
	p := pl.patchStatus("the pod has not started", pl.withCondition(runStatus, pl.withNodeProblem(condition)))
	p.Requeue = pl.clock.untilTimeout(runStatus)
	if needsEvents { // poll, because a new warning event does not update the pod or trigger a reconcile
		p.Requeue = pure.Soonest(p.Requeue, pl.Events.untilNextCheck(pl.clock.now))
	}
	if !failAt.IsZero() {
		p.Requeue = pure.Soonest(p.Requeue, failAt.Sub(pl.clock.now))
	}
	if pl.clock.now.Before(explainAt) {
		p.Requeue = pure.Soonest(p.Requeue, explainAt.Sub(pl.clock.now))
	}
	p.Requeue = pl.capDelayIfPodUncached(p.Requeue)
	return p
}

// withUnblockPodAction adds UnblockPod if the pod cannot run on its coscheduling group's node.
func (pl planner) withUnblockPodAction(p Plan) Plan {
	if NeedsRead(p) || !pl.PodBlocked {
		return p
	}
	if !pl.clock.now.Before(pl.clock.pendingReportTime(pl.Pod)) {
		p.Actions = append(p.Actions, UnblockPod{deleteIfUnchanged(pl.Pod)})
	}
	p.Requeue = pure.Soonest(p.Requeue, 10*time.Second)
	return p
}

func withStepsOnceStarted(runStatus crds.TaskRunStatus, pod *corev1.Pod) crds.TaskRunStatus {
	if status.PodStarted(pod) {
		runStatus, _ = status.Running(runStatus, pod)
	}
	return runStatus
}
