package taskrun

import (
	"context"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/engine/taskrun/status"
	"millrace/internal/formats/layout"
	"millrace/reconcile/call"
)

// These constants limit how much of a container's log is read.
const (
	MaxLogBytes     = 4 << 20
	maxStepLogBytes = 32 << 20 // by default, the kubelet serves only about the last 10 MiB of a log
)

// logRetryPeriod is how long a failed read of the results log is retried after the steps finish.
const logRetryPeriod = time.Hour

// readResultsLog reads the log of the results sidecar, or the termination messages that steps have
// logged. A transient error is retried for logRetryPeriod, because the node may come back. Any other
// error means that the results are lost.
func (p *Pass) readResultsLog(ctx context.Context) error {
	pod := types.NamespacedName{Namespace: p.Pod.Namespace, Name: p.Pod.Name}
	var log []byte
	var err error
	if status.HasResultsSidecar(p.Pod) {
		log, err = p.API.ReadLog(ctx, pod, layout.ResultsSidecarName, MaxLogBytes)
	}
	for container, state := range status.LoggedMessages(p.Pod) {
		var stepLog []byte
		stepLog, err = p.API.ReadLog(ctx, pod, container, maxStepLogBytes)
		if err != nil {
			break
		}
		status.RestoreMessage(state, stepLog)
	}
	transient := err != nil && (!call.IsAnswer(err) || apierrors.IsForbidden(err))
	if transient && time.Since(status.FinishedAt(p.Pod)) < logRetryPeriod {
		return fmt.Errorf("read results from the container log: %w", err)
	}
	if err == nil {
		log, err = status.ResultsInLog(p.Pod, log)
	}
	p.ResultsLogErr = err
	p.ResultsLog = append([]byte{}, log...)
	return nil
}
