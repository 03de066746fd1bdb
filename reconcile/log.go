package reconcile

import (
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/klog/v2"

	"millrace/workqueue"
)

// logResult logs one line per reconcile. Successes and conflicts are routine, so they are logged
// only at verbosity 2.
func (p *Pool) logResult(log klog.Logger, done Reconciled) {
	if done.Err == nil && !log.V(2).Enabled() {
		return
	}
	details := []any{"took", done.Took, "causes", formatCauses(done.Causes)}
	var panicErr *PanicError
	switch {
	case done.Err == nil:
		log.V(2).Info("Reconciled", append(details, "outcome", done.Outcome, "result", done.Result)...)
	case errors.As(done.Err, &panicErr):
		log.Error(done.Err, "Reconcile panicked; retrying", append(details, "stack", string(panicErr.Stack))...)
	case done.Outcome == FailedForGood:
		log.Error(done.Err, "Reconcile failed; not retrying", details...)
	case apierrors.IsConflict(done.Err):
		log.V(2).Info("Reconcile failed with a conflict; retrying", append(details, "err", done.Err)...)
	default:
		log.Error(done.Err, "Reconcile failed; retrying", append(details, "failures", p.queue.NumRequeues(done.Key))...)
	}
}

func formatCauses(causes []workqueue.Cause) []string {
	out := make([]string, 0, len(causes))
	for _, c := range causes {
		out = append(out, c.String())
	}
	return out
}
