package leader

import (
	"context"
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"millrace/reconcile"
)

// A Term lets reconciles run only while this replica holds its Lease. The zero value has not begun.
type Term struct {
	mu       sync.Mutex
	held     context.Context //nolint:containedctx // it lasts as long as the term, and is nil between terms
	inFlight sync.WaitGroup
}

// Begin starts a term. Cancelling held also cancels the reconciles in flight.
func (t *Term) Begin(held context.Context) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.held = held
}

// End returns when the term's last reconcile has returned.
func (t *Term) End() {
	t.mu.Lock()
	t.held = nil
	t.mu.Unlock()
	t.inFlight.Wait()
}

// Guard wraps fn so that it runs only during a term. Between terms, it drops each key, so the queue
// empties. The next term must enqueue every key again.
func (t *Term) Guard(fn reconcile.Func) reconcile.Func {
	return func(ctx context.Context, key types.NamespacedName) (reconcile.Result, error) {
		held, ok := t.enter()
		if !ok {
			return reconcile.Result{}, nil
		}
		defer t.inFlight.Done()
		ctx, cancel := context.WithCancelCause(ctx)
		defer cancel(nil)
		defer context.AfterFunc(held, func() { cancel(context.Cause(held)) })()
		return fn(ctx, key)
	}
}

func (t *Term) enter() (held context.Context, ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.held == nil || t.held.Err() != nil {
		return nil, false
	}
	t.inFlight.Add(1)
	return t.held, true
}
