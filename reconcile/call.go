package reconcile

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"

	"k8s.io/apimachinery/pkg/types"
)

// ErrTimeout is the cause of the ctx of a reconcile that took longer than the
// pool's Timeout, and is in the error that it then returned.
var ErrTimeout = errors.New("reconcile timed out")

// call runs the Func, makes an error of its panic, and adds to an error why the
// Func's ctx had ended.
func (p *Pool) call(ctx context.Context, key types.NamespacedName) (result Result, err error) {
	if p.cfg.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, p.cfg.Timeout, ErrTimeout)
		defer cancel()
	}
	defer func() {
		if v := recover(); v != nil {
			caught := &PanicError{Value: v, Stack: debug.Stack()}
			result, err = Result{}, caught
			if f := p.cfg.Trace.OnPanic; f != nil {
				f(key, caught)
			}
		}
	}()
	result, err = p.fn(ctx, key)
	if err != nil && ctx.Err() != nil { // "context canceled" alone says nothing
		err = fmt.Errorf("%w: %w", context.Cause(ctx), err)
	}
	return result, err
}

// PanicError is what a panic of a Func becomes: an error of that key, which backs
// off like any other, while the others are served.
type PanicError struct {
	Value any
	Stack []byte
}

func (e *PanicError) Error() string { return fmt.Sprintf("panic: %v", e.Value) }
