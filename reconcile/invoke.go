package reconcile

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"

	"k8s.io/apimachinery/pkg/types"
)

// ErrTimeout is the context cause of a reconcile that exceeds PoolConfig.Timeout. The pool wraps it
// around the reconcile's error.
var ErrTimeout = errors.New("reconcile timed out")

// invokeReconciler runs the pool's Func with a timeout and converts a panic into a *PanicError.
func (p *Pool) invokeReconciler(ctx context.Context, key types.NamespacedName) (result Result, err error) {
	if p.cfg.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, p.cfg.Timeout, ErrTimeout)
		defer cancel()
	}
	defer func() {
		if v := recover(); v != nil {
			panicErr := &PanicError{Value: v, Stack: debug.Stack()}
			result, err = Result{}, panicErr
			if f := p.cfg.Trace.OnPanic; f != nil {
				f(key, panicErr)
			}
		}
	}()
	result, err = p.reconcileFunc(ctx, key)
	if err != nil && ctx.Err() != nil { // Add the reason for the cancellation.
		err = fmt.Errorf("%w: %w", context.Cause(ctx), err)
	}
	return result, err
}

// PanicError is the error of a reconcile that panicked. Other keys are not affected.
type PanicError struct {
	Value any
	Stack []byte
}

func (e *PanicError) Error() string { return fmt.Sprintf("panic: %v", e.Value) }
