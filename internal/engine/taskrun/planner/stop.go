package planner

import (
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/formats/runmessage"
)

// StopAttempt ends a cancelled or timed-out attempt. Only a timeout may be retried. Unless it waits for the
// pod's last report, it removes the pod before it writes the status. A crash in between is safe, because the next reconcile
// finds the run still cancelled or timed out.
func (pl *Planner) StopAttempt(reason crds.TaskRunReason, message string) Plan {
	if HoldsFailedAttempt(pl.Run) { // the run is waiting to retry, and the failed attempt's pod has already been stopped
		runStatus := pl.Run.Status
		runStatus.Results, runStatus.Artifacts = nil, nil // drop the failed attempt's outputs, as a retry would
		return pl.CompleteRun(runStatus, status.Failed(reason, message))
	}
	finish := pl.CompleteRun
	// Never retry a cancelled run, or one whose pod seems to have another owner. That pod may be this run's own, with its owner
	// reference removed. The controller does not stop it, so it could run alongside the retry's pod.
	if reason != crds.TaskRunReasonCancelled && !pl.PodHasOtherOwner() {
		finish = func(runStatus crds.TaskRunStatus, condition crds.Condition) Plan {
			return pl.CompleteAttempt(runStatus, condition, nil)
		}
	}
	if !pl.OwnsPod() {
		return finish(pl.Run.Status, status.Failed(reason, message))
	}
	if pl.mustConfirmPodUnstarted(reason) {
		return Plan{Why: "the pod to keep has not started, according to the cache", FindPod: true}
	}
	runStatus, _ := status.WithResults(pl.StatusForPod(), pl.Pod, pl.ResultsLog)
	out := Outcome{Status: runStatus, Condition: status.Failed(reason, message)}
	if p, ok := pl.delayedEnd(out); ok {
		return p
	}
	if pl.isCausedByTimer(reason) {
		if p, ok := pl.confirmPodStatus(out); ok {
			return p
		}
		if status.MayBeAhead(pl.Pod) {
			message += pl.unreportedSuffix()
		}
	}
	p := finish(runStatus, status.Failed(reason, message))
	if status.NeedsStop(pl.Pod) {
		p.Actions = append([]Action{stopOrDeletePod(pl.Pod, pl.Config.KeepsPod(reason))}, p.Actions...)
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
func stopOrDeletePod(pod *corev1.Pod, keep bool) Action {
	switch {
	case keep && status.PodStarted(pod):
		return StopPod{Name: pod.Name, UID: pod.UID}
	case status.PodStarted(pod):
		return DeletePod{Name: pod.Name, UID: pod.UID}
	default:
		return DeleteIfUnchanged(pod)
	}
}

// KeepsPod reports whether a started pod is kept for its logs when a run fails for this reason.
func (c Config) KeepsPod(reason crds.TaskRunReason) bool {
	return c.KeepPodOnCancel || reason != crds.TaskRunReasonCancelled && reason != crds.TaskRunReasonTimedOut
}

// mustConfirmPodUnstarted reports whether to read the pod from the API server before deleting it. A
// started pod is kept for its logs, and a stale cache may wrongly show the pod as unstarted.
func (pl *Planner) mustConfirmPodUnstarted(reason crds.TaskRunReason) bool {
	if !pl.Config.KeepsPod(reason) || !status.NeedsStop(pl.Pod) {
		return false
	}
	return !status.PodStarted(pl.Pod) && !pl.PodFromServer
}

// DeleteIfUnchanged returns the action that deletes an unstarted pod, with a resourceVersion
// precondition. If the pod has started in the meantime, deleting it would lose its logs and the
// evidence that it used the run's PVCs or changed its workspace files.
func DeleteIfUnchanged(pod *corev1.Pod) DeletePod {
	return DeletePod{Name: pod.Name, UID: pod.UID, Version: pod.ResourceVersion}
}

// cleanUpCompletedRun stops a pod that is still running, and updates the sidecar states.
func (pl *Planner) cleanUpCompletedRun() Plan {
	if !pl.OwnsPod() {
		return Plan{Why: "the run is done"}
	}
	if !status.NeedsStop(pl.Pod) {
		runStatus := pl.Run.Status
		if pl.StoreErr == nil {
			runStatus.Sidecars = status.WithStoppedSidecars(runStatus.Sidecars, pl.Pod)
		}
		return pl.PatchStatus("the run is done", runStatus)
	}
	reason := crds.TaskRunReason(pl.Run.Succeeded().Reason)
	if pl.mustConfirmPodUnstarted(reason) {
		return Plan{Why: "the run is done, and its pod has not started, according to the cache", FindPod: true}
	}
	return Plan{Why: "the run is done and its pod is not", Actions: []Action{stopOrDeletePod(pl.Pod, pl.Config.KeepsPod(reason))}}
}

// StopReason returns Tekton's reason and message for a run that is Cancelled or TimedOut.
func (pl *Planner) StopReason() (crds.TaskRunReason, string) {
	reason, message := crds.TaskRunReasonTimedOut, pl.timeoutMessage()
	if pl.Run.IsCancelled() {
		reason = crds.TaskRunReasonCancelled
		message = strings.TrimSpace(runmessage.Cancelled.Format(pl.Run.Name) + ". " + string(pl.Run.Spec.StatusMessage))
	}
	if pl.OwnsPod() { // the pod is about to be deleted, and with it the only trace of an injected sidecar
		message = strings.TrimSuffix(message+"\n"+status.InjectedSidecarWait(pl.Pod), "\n")
	}
	return reason, message
}

func (pl *Planner) timeoutMessage() string {
	return runmessage.TimedOut.Format(pl.Run.Name, pl.Clock.Timeout)
}
