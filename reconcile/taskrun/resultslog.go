package taskrun

import (
	"context"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"millrace/reconcile/call"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/status"
)

const (
	maxLogBytes     = 4 << 20
	maxStepLogBytes = 32 << 20 // by default, the kubelet serves only about the last 10 MiB of a log
)

// logRetryPeriod is how long a failed read of the results log is retried after the steps finish.
const logRetryPeriod = time.Hour

// readResultsLog reads the log of the results sidecar, or the termination messages that steps have
// logged. A transient error is retried for logRetryPeriod, because the node may come back. Any other
// error means that the results are lost.
func (r *Reconciler) readResultsLog(ctx context.Context, o *observation) error {
	pod := types.NamespacedName{Namespace: o.Pod.Namespace, Name: o.Pod.Name}
	var log []byte
	var err error
	if status.HasResultsSidecar(o.Pod) {
		log, err = r.deps.Client.ReadLog(ctx, pod, layout.ResultsSidecarName, maxLogBytes)
	}
	for container, state := range status.LoggedMessages(o.Pod) {
		var stepLog []byte
		if stepLog, err = r.deps.Client.ReadLog(ctx, pod, container, maxStepLogBytes); err != nil {
			break
		}
		status.RestoreMessage(state, stepLog)
	}
	transient := err != nil && (!call.IsAnswer(err) || apierrors.IsForbidden(err))
	if transient && time.Since(status.FinishedAt(o.Pod)) < logRetryPeriod {
		return fmt.Errorf("read results from the container log: %w", err)
	}
	o.ResultsLogErr = err
	o.ResultsLog = append([]byte{}, log...)
	return nil
}
