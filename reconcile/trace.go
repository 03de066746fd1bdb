package reconcile

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/base/hook"
	"millrace/workqueue"
)

// Trace holds optional hooks that observe a pool. Workers call them concurrently and wait for them
// to return.
type Trace struct {
	// OnStart is called before the Func. OnReconcile always follows.
	OnStart func(key types.NamespacedName)
	// OnReconcile is called after the Func has returned and the key has been requeued.
	OnReconcile func(Reconciled)
	// OnPanic is called when the Func panics. OnReconcile follows with a *PanicError.
	OnPanic func(key types.NamespacedName, p *PanicError)
	// OnStaleWait is called when a reconcile is postponed because a cache lags behind the key's
	// writes.
	OnStaleWait func(key types.NamespacedName, waited time.Duration, err error)
}

// Then returns a Trace that calls the hooks of t and then those of other. A hook that is nil in
// both stays nil.
func (t Trace) Then(other Trace) Trace {
	return Trace{
		OnStart:     hook.One(t.OnStart, other.OnStart),
		OnReconcile: hook.One(t.OnReconcile, other.OnReconcile),
		OnPanic:     hook.Two(t.OnPanic, other.OnPanic),
		OnStaleWait: hook.Three(t.OnStaleWait, other.OnStaleWait),
	}
}

// Reconciled describes a completed reconcile.
type Reconciled struct {
	Key     types.NamespacedName
	Outcome Outcome
	Result  Result
	// Err is nil unless Outcome is Failed or FailedForGood. It wraps ErrTimeout after a timeout and
	// is a *PanicError after a panic.
	Err error
	// Took is the time spent in the Func. It excludes waiting in the queue and waiting for the
	// caches.
	Took time.Duration
	// Causes is the slice that Causes(ctx) returned. It is valid only during the hook.
	Causes []workqueue.Cause
}
