package plan

import (
	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/status"
)

// stopAttempt handles cancellation and timeout; only a timeout may be retried. The pod is removed
// first, which is safe because either cause still applies after a crash.
func (pl planner) stopAttempt(reason crds.TaskRunReason, message string) Plan {
	message += previousStatus(pl.Run.Succeeded())
	finish := pl.completeRun
	if reason != crds.TaskRunReasonCancelled {
		finish = func(runStatus crds.TaskRunStatus, condition crds.Condition) Plan {
			return pl.completeAttempt(runStatus, condition, nil)
		}
	}
	if !pl.OwnsPod() {
		return finish(pl.Run.Status, status.Failed(reason, message))
	}
	if pl.needsStartCheck(reason) {
		return Plan{Why: "the pod that is to be kept has not begun, according to the cache", FindPod: true}
	}
	runStatus, _ := status.WithResults(pl.statusForPod(), pl.Pod, pl.ResultsLog)
	p := finish(runStatus, status.Failed(reason, message))
	if status.NeedsStop(pl.Pod) {
		p.Actions = append([]Action{removePod(pl.Run, pl.Pod, pl.config.keepsPod(reason))}, p.Actions...)
	}
	return p
}

// previousStatus describes what a stopped run was waiting for, in Tekton's format.
func previousStatus(c crds.Condition) string {
	reason := crds.TaskRunReason(c.Reason)
	if c.Message == "" || reason == crds.TaskRunReasonRunning || reason == crds.TaskRunReasonSpecPending {
		return ""
	}
	return "\nPrevious status: [" + c.Reason + "] " + c.Message
}

// removePod returns the action that deletes the pod, or stops a started pod if keep is set.
func removePod(run *crds.TaskRun, pod *corev1.Pod, keep bool) Action {
	noMoreAttempts := run.IsCancelled() || run.IsDone()
	switch {
	case keep && status.PodStarted(pod):
		return StopPod{pod.Name, pod.UID}
	case status.PodStarted(pod) || !keep && (noMoreAttempts || !run.IsRetriable()):
		return DeletePod{Name: pod.Name, UID: pod.UID}
	default:
		return deleteIfUnchanged(pod)
	}
}

// keepsPod reports whether a started pod is kept for its logs when a run fails for this reason.
func (c Config) keepsPod(reason crds.TaskRunReason) bool {
	switch reason {
	case crds.TaskRunReasonCancelled, crds.TaskRunReasonTimedOut:
		return c.KeepPodOnCancel
	default:
		return true
	}
}

// needsStartCheck reports whether the pod would be deleted only because a possibly stale cache
// shows that it has not started.
func (pl planner) needsStartCheck(reason crds.TaskRunReason) bool {
	return pl.config.keepsPod(reason) && status.NeedsStop(pl.Pod) && !status.PodStarted(pl.Pod) && !pl.PodFromServer
}

// deleteIfUnchanged deletes an unstarted pod with a resourceVersion precondition. If the pod has
// started since, deleting it would lose its logs and the fact that it used the run's PVCs.
func deleteIfUnchanged(pod *corev1.Pod) DeletePod {
	return DeletePod{pod.Name, pod.UID, pod.ResourceVersion}
}

// cleanUp stops a pod that outlived its completed run, and records sidecars that terminate later.
func (pl planner) cleanUp() Plan {
	if !pl.OwnsPod() {
		return Plan{Why: "the run is done"}
	}
	if !status.NeedsStop(pl.Pod) {
		runStatus := pl.Run.Status
		if pl.StoreErr == nil {
			runStatus.Sidecars = status.WithStoppedSidecars(runStatus.Sidecars, pl.Pod)
		}
		return pl.patchStatus("the run is done", runStatus)
	}
	reason := crds.TaskRunReason(pl.Run.Succeeded().Reason)
	if pl.needsStartCheck(reason) {
		return Plan{Why: "the run is done, and its pod has not begun, according to the cache", FindPod: true}
	}
	return Plan{Why: "the run is done and its pod is not", Actions: []Action{removePod(pl.Run, pl.Pod, pl.config.keepsPod(reason))}}
}
