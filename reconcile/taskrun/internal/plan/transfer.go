package plan

import (
	"cmp"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/status"
)

// slowTransfer is how long a pull or push may run before its log is read. A quicker one costs no request.
const slowTransfer = 5 * time.Second

// TransferID identifies a pull or push in Observation.TransferLog.
func TransferID(pod *corev1.Pod, container string) types.UID {
	return pod.UID + "/" + types.UID(container)
}

// unfinishedTransfer returns the attempt's running or failed transfer. On a lost node, the pod's status may be out of date.
func unfinishedTransfer(o *Observation) status.Transfer {
	if !o.OwnsPod() || holdsFailedAttempt(o.Run) {
		return status.Transfer{}
	}
	transfer := status.UnfinishedTransfer(o.Pod)
	if transfer.Container != "" && o.nodeProblem() != "" {
		return status.Transfer{}
	}
	return transfer
}

// checkTransfer returns the condition of an attempt whose transfer is retrying an error, or nil. nextRead is the time until
// the transfer's log must be read: negative if that is due, and 0 if no transfer runs.
func checkTransfer(o *Observation, now time.Time) (retried *crds.Condition, nextRead time.Duration) {
	transfer := unfinishedTransfer(o)
	if transfer.Container == "" || transfer.Error != "" {
		return nil, 0
	}
	id := TransferID(o.Pod, transfer.Container)
	if wait := transfer.Since.Add(slowTransfer).Sub(now); wait > 0 {
		return nil, wait
	}
	if !o.TransferLog.isFresh(id, now) {
		return nil, -1
	}
	if cause := o.TransferLog.WarningFor(id); cause != "" {
		reason := crds.TaskRunReasonRunning
		if transfer.Container == layout.PullContainer {
			reason = crds.TaskRunReasonPending
		}
		retried = new(status.InProgress(reason, fmt.Sprintf("%q is retrying after an error: %s", transfer.Container, cause)))
	}
	return retried, o.TransferLog.untilNextCheck(now)
}

func withStepsOnceStarted(runStatus crds.TaskRunStatus, pod *corev1.Pod) crds.TaskRunStatus {
	if status.PodStarted(pod) {
		runStatus, _ = status.Running(runStatus, pod)
	}
	return runStatus
}

// describeInterruptedTransfer continues the message of an attempt that is cancelled or times out during a transfer.
func describeInterruptedTransfer(o *Observation, transfer status.Transfer) string {
	text := fmt.Sprintf("; %q had not moved the workspace files", transfer.Container)
	if cause := cmp.Or(transfer.Error, o.TransferLog.WarningFor(TransferID(o.Pod, transfer.Container))); cause != "" {
		return text + ": " + cause
	}
	return text + " yet; if it needs too long, check the registry or raise the timeout"
}
