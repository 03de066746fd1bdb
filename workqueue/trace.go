package workqueue

import (
	"time"

	"millrace/internal/base/hook"
)

// Trace holds optional hooks that observe a queue. They run under the queue's lock, which
// keeps them in order, so they must be fast and must not call the queue.
type Trace[K comparable] struct {
	// OnAsk is called for every enqueue, even if the key's state does not change.
	OnAsk func(key K, asked Asked)
	// OnCause is called when the queue records c. The hook may store comparable data in *value,
	// which the worker receives as Cause.Value. A pending delay has its own value. When the delay
	// expires, OnCause is called again with the delay's value in c.Value. Only one observer may
	// store values.
	OnCause func(key K, c Cause, value *any)
	// OnRelease is called when the queue discards a value that OnCause stored.
	OnRelease func(value any)
	// OnReady is called when a key becomes ready or dirty (workqueue_adds_total).
	OnReady func(key K)
	// OnGet reports how long a key was ready or dirty (workqueue_queue_duration_seconds).
	OnGet func(key K, waited time.Duration)
	// OnDone reports how long a worker held a key (workqueue_work_duration_seconds).
	OnDone func(key K, worked time.Duration)
	// OnRetry reports a key's consecutive failures and the backoff requested for it.
	OnRetry func(key K, failures int, delay time.Duration)
	// OnUnpairedDone is called when Done is ignored because the key is not processing.
	OnUnpairedDone func(key K)
}

// Then returns a Trace that calls the hooks of t and then those of other. A hook that is
// nil in both stays nil.
func (t Trace[K]) Then(other Trace[K]) Trace[K] {
	return Trace[K]{
		OnAsk:          hook.Two(t.OnAsk, other.OnAsk),
		OnCause:        hook.Three(t.OnCause, other.OnCause),
		OnRelease:      hook.One(t.OnRelease, other.OnRelease),
		OnReady:        hook.One(t.OnReady, other.OnReady),
		OnGet:          hook.Two(t.OnGet, other.OnGet),
		OnDone:         hook.Two(t.OnDone, other.OnDone),
		OnRetry:        hook.Three(t.OnRetry, other.OnRetry),
		OnUnpairedDone: hook.One(t.OnUnpairedDone, other.OnUnpairedDone),
	}
}

// Asked describes one enqueue and its effect on the key.
type Asked struct {
	// Cause is the cause that the caller passed. Cause.First, if set, is when the event was
	// received.
	Cause Cause
	// Urgent is true for AddUrgent, and Low is true for AddLow.
	Urgent, Low bool
	// From and To are the key's states before and after. They are equal if the enqueue was
	// merged into a pending reconcile or must wait for a backoff.
	From, To State
	// Due is when the key's pending delay or backoff ends, or zero if there is none.
	Due time.Time
}

// traceEnqueueLocked calls the OnAsk and OnCause hooks for an enqueue. If the queue ignored a
// requested delay because the key was already scheduled, only OnAsk is called.
func (q *Queue[K]) traceEnqueueLocked(e *keyEntry[K], from State, request schedule, c Cause, rescheduled bool) {
	if q.cfg.Trace.OnAsk == nil && q.cfg.Trace.OnCause == nil {
		return
	}
	asked := Asked{Cause: c, Urgent: request.skipsBackoff, Low: request.priority == lowPriority, From: from, To: e.state()}
	if e.schedule.isDelayed() {
		asked.Due = e.schedule.dueAt
	}
	if onAsk := q.cfg.Trace.OnAsk; onAsk != nil {
		onAsk(e.key, asked)
	}
	asked.Cause.Value = nil
	switch onCause := q.cfg.Trace.OnCause; {
	case onCause == nil:
	case !request.isDelayed() && len(e.causes) > 0:
		onCause(e.key, asked.Cause, &e.causes[0].Value)
	case request.isDelayed() && rescheduled && e.delayCause.isSet():
		onCause(e.key, asked.Cause, &e.delayCause.traceValue)
	}
}

func (q *Queue[K]) traceReleaseLocked(value any) {
	if onRelease := q.cfg.Trace.OnRelease; onRelease != nil && value != nil {
		onRelease(value)
	}
}

func (q *Queue[K]) countAddLocked(key K) {
	q.stats.Adds++
	if onReady := q.cfg.Trace.OnReady; onReady != nil {
		onReady(key)
	}
}

func (q *Queue[K]) countUnpairedDoneLocked(key K) {
	q.stats.UnpairedDones++
	if onUnpairedDone := q.cfg.Trace.OnUnpairedDone; onUnpairedDone != nil {
		onUnpairedDone(key)
	}
}
