package reconcile

import (
	"context"
	"errors"

	"millrace/workqueue"
)

// Terminal marks an error that a retry cannot fix, such as an invalid spec. The key is reconciled
// again only on the next event. Terminal(nil) returns nil.
func Terminal(err error) error {
	if err == nil {
		return nil
	}
	return &terminalError{err}
}

// IsTerminal reports whether err, or an error that it wraps, came from Terminal.
func IsTerminal(err error) bool {
	var t *terminalError
	return errors.As(err, &t)
}

type terminalError struct{ err error }

func (e *terminalError) Error() string { return e.err.Error() }
func (e *terminalError) Unwrap() error { return e.err }

// Outcome classifies a completed reconcile.
type Outcome string

// The values of Outcome are used as metric labels. They match controller-runtime's result labels,
// except that FailedForGood is an addition.
const (
	// Succeeded means that the reconcile returned a zero Result and no error.
	Succeeded Outcome = "success"
	// RequeuedAfter means that the reconcile returned a positive RequeueAfter and no error.
	RequeuedAfter Outcome = "requeue_after"
	// Requeued means that the reconcile returned Requeue or a negative RequeueAfter, and no error.
	Requeued Outcome = "requeue"
	// Failed means that the reconcile returned an error, panicked or timed out. The key is retried.
	Failed Outcome = "error"
	// FailedForGood means that the reconcile returned a Terminal error. The key is not retried.
	FailedForGood Outcome = "terminal_error"
)

func classifyOutcome(result Result, err error) Outcome {
	switch {
	case IsTerminal(err):
		return FailedForGood
	case err != nil:
		return Failed
	case result.RequeueAfter > 0:
		return RequeuedAfter
	case result.Requeue, result.RequeueAfter < 0:
		return Requeued
	default:
		return Succeeded
	}
}

// Causes returns the reasons why the current reconcile was enqueued. The slice is valid only until
// the reconcile returns.
func Causes(ctx context.Context) []workqueue.Cause {
	causes, _ := ctx.Value(causesContextKey{}).([]workqueue.Cause)
	return causes
}

type causesContextKey struct{}
