package planner

import (
	"fmt"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/runmessage"
)

// A pod can start, finish and be deleted while no controller watches it. So the status says that a pod is submitted before the pod
// is created, in the annotation crds.StatusPodSubmitted. If that pod is missing later, it counts as started, unless a fact rules that out.

// PodSubmitted reports whether the stored status says that the attempt may have had a pod.
func PodSubmitted(run *crds.TaskRun) bool {
	_, submitted := run.Status.Annotations[crds.StatusPodSubmitted]
	return submitted || run.Status.PodName != ""
}

// AttemptStarted reports whether a step of the current attempt has started, or may have started in a pod that is gone.
func (o *Observation) AttemptStarted() bool {
	switch {
	case status.StepsStarted(o.Run.Status.Steps):
		return true
	case o.Pod != nil && layout.RunUID(o.Pod) == o.Run.UID:
		return status.PodStarted(o.Pod)
	default:
		return PodSubmitted(o.Run) && !o.StartRuledOut
	}
}

// withSubmission returns the status that must be stored before a pod is created or adopted. Each pod gets a new value.
func (pl *Planner) withSubmission(runStatus crds.TaskRunStatus) crds.TaskRunStatus {
	version := pl.PodsVersion
	if pl.SubmissionUnused {
		version = pl.Run.Status.Annotations[crds.StatusPodSubmitted]
	}
	runStatus.Annotations = collect.Merged(runStatus.Annotations, map[string]string{crds.StatusPodSubmitted: version})
	return runStatus
}

// withoutSubmission returns the status of an attempt that is known to have no pod. A restarted controller then needs no proof of that.
func withoutSubmission(runStatus crds.TaskRunStatus) crds.TaskRunStatus {
	runStatus.Annotations, runStatus.PodName = collect.Without(runStatus.Annotations, crds.StatusPodSubmitted), ""
	return runStatus
}

// mustTryPod reports whether to create the pod as a dry run first, because the run has been waiting for its admission.
// Otherwise each rejection would cost two status writes.
func (pl *Planner) mustTryPod() bool {
	reason := crds.TaskRunReason(pl.Run.Succeeded().Reason)
	waited := reason == crds.TaskRunReasonPending || reason == crds.TaskRunReasonExceededResourceQuota
	hasPassedAdmission := PodSubmitted(pl.Run) || pl.PodAdmitted || pl.Waiting != nil
	return waited && !hasPassedAdmission
}

// succeededBeforeDeletion reports whether the last state of the attempt's deleted pod is all that its success needs.
func (o *Observation) succeededBeforeDeletion() bool {
	pod := o.DeletedPod
	if o.Pod != nil || podOwnership(pod, o.Run) != ownedByRun {
		return false
	}
	finished := status.IsComplete(pod) && status.PushDone(pod)
	mayHaveFailed := status.PodFailed(pod) || status.AnyStepReceivedSignal(pod)
	needsLog := status.HasResultsSidecar(pod) || len(status.LoggedMessages(pod)) > 0
	return finished && !mayHaveFailed && !needsLog
}

func (pl *Planner) failLostPod() Plan {
	runStatus := pl.Run.Status
	message := fmt.Sprintf("pod %q is missing, and nothing shows whether its steps ran; only retries repeat such steps", layout.PodName(pl.Run))
	if status.StepsStarted(runStatus.Steps) || pl.DeletedPod != nil && status.PodStarted(pl.DeletedPod) {
		runStatus.PodName = layout.PodName(pl.Run)
		message = fmt.Sprintf("pod %q was deleted, and nothing shows whether its steps completed", runStatus.PodName)
	}
	if pl.DeletedPod != nil && status.PodStarted(pl.DeletedPod) {
		message = fmt.Sprintf("pod %q was deleted before its steps completed", runStatus.PodName)
	}
	return pl.CompleteAttempt(runStatus, status.Failed(crds.TaskRunReasonPodDeleted, message), nil)
}

// maxRejectedPods limits how often a run without retries gets a new pod after a node has rejected one. The cause may be in the pod.
const maxRejectedPods = 3

// reportOrReplace ends the attempt with the outcome of its completed pod. If the node rejected the pod and no retry follows, it
// replaces the pod instead, because no step has run.
func (pl *Planner) reportOrReplace(runStatus crds.TaskRunStatus) Plan {
	p := pl.ReportCompleted(runStatus)
	rejected := strings.Fields(runStatus.Annotations[crds.StatusRefusedPods])
	if !slices.Contains(rejected, string(pl.Pod.UID)) {
		rejected = append(rejected, string(pl.Pod.UID))
	}
	ranNoStep := status.RejectedByNode(pl.Pod) && !pl.AttemptStarted()
	if !ranNoStep || pl.Retried || len(rejected) > maxRejectedPods {
		return p
	}
	runStatus.Annotations = collect.Merged(runStatus.Annotations, map[string]string{crds.StatusRefusedPods: strings.Join(rejected, " ")})
	message := runmessage.AboutNode.Format(pl.Pod.Spec.NodeName, "refused the pod, so it is created again: "+pl.Pod.Status.Message)
	p = pl.PatchStatus("the node has refused the pod", pl.WithCondition(runStatus, status.InProgress(crds.TaskRunReasonPending, message)))
	p.Actions, p.Requeue = append(p.Actions, DeleteIfUnchanged(pl.Pod)), pl.Clock.retryDelay()
	return p
}
