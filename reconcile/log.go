package reconcile

import (
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/klog/v2"

	"millrace/workqueue"
)

// report logs one line for each attempt, and none at the usual level if all is
// well. A conflict is well: somebody else was quicker, and his news are coming.
func (p *Pool) report(log klog.Logger, done Reconciled) {
	if done.Err == nil && !log.V(2).Enabled() {
		return
	}
	details := []any{"took", done.Took, "causes", lines(done.Causes)}
	var panicked *PanicError
	switch {
	case done.Err == nil:
		log.V(2).Info("Reconciled", append(details, "outcome", done.Outcome, "result", done.Result)...)
	case errors.As(done.Err, &panicked):
		log.Error(done.Err, "Reconcile panicked; retrying", append(details, "stack", string(panicked.Stack))...)
	case done.Outcome == FailedForGood:
		log.Error(done.Err, "Reconcile failed; not retrying", details...)
	case apierrors.IsConflict(done.Err):
		log.V(2).Info("Reconcile met a conflict; retrying", append(details, "err", done.Err)...)
	default:
		log.Error(done.Err, "Reconcile failed; retrying", append(details, "failures", p.queue.NumRequeues(done.Key))...)
	}
}

// lines writes each cause as people read it; its fields would be half a page.
func lines(causes []workqueue.Cause) []string {
	out := make([]string, 0, len(causes))
	for _, c := range causes {
		out = append(out, c.String())
	}
	return out
}
