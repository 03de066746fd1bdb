package reconcile

import (
	"errors"
	"fmt"
	"runtime/debug"

	"k8s.io/apimachinery/pkg/types"
)

// ErrTimeout is the context cause of a reconcile that exceeds PoolConfig.Timeout. The pool wraps it
// around the reconcile's error.
var ErrTimeout = errors.New("reconcile timed out")

// panicked reports the value that a reconcile panicked with, and returns it as an error. Call it while recovering, so that the stack shows the panic.
func (p *Pool) panicked(key types.NamespacedName, value any) error {
	err := &PanicError{Value: value, Stack: debug.Stack()}
	if f := p.cfg.Trace.OnPanic; f != nil {
		f(key, err)
	}
	return err
}

// PanicError is the error of a reconcile that panicked. Other keys are not affected.
type PanicError struct {
	Value any
	Stack []byte
}

func (e *PanicError) Error() string { return fmt.Sprintf("panic: %v", e.Value) }
