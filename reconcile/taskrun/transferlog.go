package taskrun

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"millrace/reconcile/taskrun/internal/plan"
	"millrace/reconcile/taskrun/internal/status"
)

// transferLogTimeout keeps an unreachable kubelet from delaying the end of an attempt.
const transferLogTimeout = 3 * time.Second

// readTransferLog reads the log of the workspace pull or push container, to find the error that makes the container retry. If the read fails,
// it keeps the error that it last found in the log. It does not fail the reconcile, because the log is read again later.
func (r *Reconciler) readTransferLog(ctx context.Context, key types.NamespacedName, o *observation, container string) {
	ctx, cancel := context.WithTimeout(ctx, transferLogTimeout)
	defer cancel()
	id := plan.TransferID(o.Pod, container)
	log, err := r.deps.Client.ReadLog(ctx, types.NamespacedName{Namespace: o.Pod.Namespace, Name: o.Pod.Name}, container, maxLogBytes)
	cause := status.LastRetryCause(log)
	if err != nil {
		klog.FromContext(ctx).V(2).Info("Cannot read the log of a workspace transfer", "container", container, "err", err)
		cause = o.TransferLog.WarningFor(id)
	}
	o.TransferLog, o.TransferLogIsCurrent = o.TransferLog.Next(id, time.Now(), cause), true
	r.runStates.updateActiveState(key, func(a *activeRun) { a.lastTransferLog = o.TransferLog })
}
