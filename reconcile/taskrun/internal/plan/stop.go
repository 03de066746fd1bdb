package plan

import (
	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/status"
)

// stopAttempt stops an attempt from outside: by the user of the run, which is its end, or
// by its time-out. The pod goes first; both causes last, so that a crash in between
// is made good.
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

// previousStatus keeps what a stopped run was waiting for, in Tekton's format.
func previousStatus(c crds.Condition) string {
	reason := crds.TaskRunReason(c.Reason)
	if c.Message == "" || reason == crds.TaskRunReasonRunning || reason == crds.TaskRunReasonSpecPending {
		return ""
	}
	return "\nPrevious status: [" + c.Reason + "] " + c.Message
}

// removePod takes away the pod of a run that was stopped from outside, or leaves it
// with its logs where the administrator wants that for cancelled and timed-out ones.
func removePod(run *crds.TaskRun, pod *corev1.Pod, keep bool) Action {
	override := run.IsCancelled() || run.IsDone()
	switch {
	case keep && status.PodStarted(pod):
		return StopPod{pod.Name, pod.UID}
	case status.PodStarted(pod) || !keep && (override || !run.IsRetriable()):
		return DeletePod{Name: pod.Name, UID: pod.UID}
	default:
		return deleteIfUnchanged(pod)
	}
}

// keepsPod tells that a pod stays with its logs, once it has begun, when its run ends like
// that.
func (c Config) keepsPod(reason crds.TaskRunReason) bool {
	switch reason {
	case crds.TaskRunReasonCancelled, crds.TaskRunReasonTimedOut:
		return c.KeepPodOnCancel
	default:
		return true
	}
}

// needsStartCheck tells of a pod that is kept if it has begun, and has not as the cache has
// it. That is not believed: the cache may be behind, or have an object that was damaged.
func (pl planner) needsStartCheck(reason crds.TaskRunReason) bool {
	return pl.config.keepsPod(reason) && status.NeedsStop(pl.Pod) && !status.PodStarted(pl.Pod) && !pl.PodFromServer
}

// deleteIfUnchanged takes a pod away that has not begun, as it was looked at: it may have
// begun since. Its logs would be lost then, and, before another attempt, that it has
// written to the run's claims.
func deleteIfUnchanged(pod *corev1.Pod) DeletePod {
	return DeletePod{pod.Name, pod.UID, pod.ResourceVersion}
}

// cleanUp is all that is left to do for a run that is done: its pod may have
// outlived it if the controller died at the wrong moment, and its sidecars terminate later.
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
