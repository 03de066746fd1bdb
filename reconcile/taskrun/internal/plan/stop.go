package plan

import (
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/status"
)

// stopAttempt ends a cancelled or timed-out attempt. Only a timeout may be retried. It removes the
// pod before it writes the status. A crash in between is safe, because the next reconcile finds the
// run still cancelled or timed out.
func (pl planner) stopAttempt(reason crds.TaskRunReason, message string) Plan {
	switch transfer := unfinishedTransfer(&pl.Observation); {
	case transfer.Container == "":
		message += previousStatusSuffix(pl.Run.Succeeded())
	case transfer.Error == "" && !pl.TransferLogIsCurrent:
		return Plan{Why: "the attempt ends while its files are moved", ReadTransferLog: transfer.Container}
	default:
		message = strings.TrimSuffix(message, ".") + describeInterruptedTransfer(&pl.Observation, transfer)
	}
	if holdsFailedAttempt(pl.Run) { // the run is waiting to retry, and the failed attempt's pod has already been stopped
		runStatus := pl.Run.Status
		runStatus.Results, runStatus.Artifacts = nil, nil // drop the failed attempt's outputs, as a retry would
		return pl.completeRun(runStatus, status.Failed(reason, message))
	}
	finish := pl.completeRun
	// Never retry a cancelled run, or one whose pod seems to have another owner. That pod may be this run's own, with its owner
	// reference removed. The controller does not stop it, so it could run alongside the retry's pod.
	if reason != crds.TaskRunReasonCancelled && podOwnership(pl.Pod, pl.Run) != ownedByOther {
		finish = func(runStatus crds.TaskRunStatus, condition crds.Condition) Plan {
			return pl.completeAttempt(runStatus, condition, nil)
		}
	}
	if !pl.OwnsPod() {
		return finish(pl.Run.Status, status.Failed(reason, message))
	}
	if pl.mustConfirmPodUnstarted(reason) {
		return Plan{Why: "the pod to keep has not started, according to the cache", FindPod: true}
	}
	runStatus, _ := status.WithResults(pl.statusForPod(), pl.Pod, pl.ResultsLog)
	if p, ok := saveFilesFirst(pl, runStatus, status.Failed(reason, message)); ok {
		return p
	}
	p := finish(runStatus, status.Failed(reason, message))
	if status.NeedsStop(pl.Pod) {
		p.Actions = append([]Action{stopOrDeletePod(pl.Run, pl.Pod, pl.config.keepsPod(reason))}, p.Actions...)
	}
	return p
}

// previousStatusSuffix returns Tekton's "Previous status" text, which shows what a cancelled or
// timed-out run was waiting for.
func previousStatusSuffix(c crds.Condition) string {
	reason := crds.TaskRunReason(c.Reason)
	if c.Message == "" || reason == crds.TaskRunReasonRunning || reason == crds.TaskRunReasonSpecPending {
		return ""
	}
	return "\nPrevious status: [" + c.Reason + "] " + c.Message
}

// stopOrDeletePod returns the action that deletes the pod, or stops a started pod if keep is set.
func stopOrDeletePod(run *crds.TaskRun, pod *corev1.Pod, keep bool) Action {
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
	return c.KeepPodOnCancel || reason != crds.TaskRunReasonCancelled && reason != crds.TaskRunReasonTimedOut
}

// mustConfirmPodUnstarted reports whether to read the pod from the API server before deleting it. A
// started pod is kept for its logs, and a stale cache may wrongly show the pod as unstarted.
func (pl planner) mustConfirmPodUnstarted(reason crds.TaskRunReason) bool {
	return pl.config.keepsPod(reason) && status.NeedsStop(pl.Pod) && !status.PodStarted(pl.Pod) && !pl.PodFromServer
}

// deleteIfUnchanged returns the action that deletes an unstarted pod, with a resourceVersion
// precondition. If the pod has started in the meantime, deleting it would lose its logs and the
// evidence that it used the run's PVCs.
func deleteIfUnchanged(pod *corev1.Pod) DeletePod {
	return DeletePod{pod.Name, pod.UID, pod.ResourceVersion}
}

// cleanUpCompletedRun stops a pod that is still running, and updates the sidecar states.
func (pl planner) cleanUpCompletedRun() Plan {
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
	if pl.mustConfirmPodUnstarted(reason) {
		return Plan{Why: "the run is done, and its pod has not started, according to the cache", FindPod: true}
	}
	return Plan{Why: "the run is done and its pod is not", Actions: []Action{stopOrDeletePod(pl.Run, pl.Pod, pl.config.keepsPod(reason))}}
}
