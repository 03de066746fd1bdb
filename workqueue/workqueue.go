package workqueue

import (
	"container/list"
	"context"
	"errors"
	"slices"
	"sync"
	"time"
)

// The queue holds keys, not events. A key is dirty while it needs a reconcile, and processing between Get and Done.
//
//   - Add marks a key as dirty, and queues it. Adding a dirty key again causes no second reconcile.
//   - Get takes a queued key, which is then processing and no longer dirty.
//   - Adding a key that is processing only marks it as dirty. Done queues it again.
//
// So two workers never reconcile the same key at once, and a reconcile always follows the last add.
// client-go keeps a dirty set and a processing set. Here, each key has one entry that holds both facts.

// isDirty reports whether the key needs a reconcile, now or after a delay.
func (e *keyEntry[K]) isDirty() bool { return e.schedule.state != Idle }

// isProcessing reports whether a worker holds the key.
func (e *keyEntry[K]) isProcessing() bool { return e.activeReconcile != nil }

// ErrShutDown is returned by Get when the queue is shut down and has no ready keys.
var ErrShutDown = errors.New("workqueue is shut down")

// Queue is a deduplicating, rate-limiting work queue. It is safe for concurrent use.
type Queue[K comparable] struct {
	cfg Config[K]

	mu      sync.Mutex
	entries map[K]*keyEntry[K] // one entry per key is what deduplicates adds

	// Each entry is in exactly one of these four places.
	ready      readyQueue[K]      // keys that Get can return (ready.go)
	processing map[K]*keyEntry[K] // keys between Get and Done, whether or not they are dirty again
	delayed    delayQueue[K]      // keys that wait for an AddAfter delay or a retry backoff (delayqueue.go)
	remembered list.List          // idle keys that have a failure count, oldest first; other idle keys have no entry

	keyReady     sync.Cond // wakes a blocked Get
	shuttingDown bool
	drained      chan struct{} // closed after ShutDown once no key is ready or processing

	// The core queue logic in this file does not depend on the fields below.
	earlyRetries earlyRetries // shortens backoffs after an outage (release.go)
	peakEntries  int          // the largest size that the current map of entries has had
	stats        Stats        // holds only the cumulative counters and Stats.BackingOff; Queue.Stats computes the other fields
}

// New returns an empty queue. It starts no goroutine.
func New[K comparable](cfg Config[K]) *Queue[K] {
	cfg = cfg.withDefaults()
	q := &Queue[K]{
		cfg:        cfg,
		entries:    map[K]*keyEntry[K]{},
		ready:      newReadyQueue(cfg),
		processing: map[K]*keyEntry[K]{},
		drained:    make(chan struct{}),
	}
	q.keyReady.L = &q.mu
	return q
}

// Name returns Config.Name.
func (q *Queue[K]) Name() string { return q.cfg.Name }

// Add enqueues key. A key that is being processed runs again after Done, and a key in
// backoff runs when the backoff ends, unless Config.EndsBackoff says otherwise.
func (q *Queue[K]) Add(key K, c Cause) {
	endsBackoff := q.cfg.EndsBackoff != nil && q.cfg.EndsBackoff(key, c)
	q.addNow(key, schedule{skipsBackoff: endsBackoff}, c)
}

func (q *Queue[K]) addNow(key K, request schedule, c Cause) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.shuttingDown {
		return
	}
	now := time.Now()
	request.state, request.dueAt = Ready, now
	q.enqueueLocked(q.entryLocked(key), request, c, now)
}

// enqueueLocked marks e as dirty. Every kind of add ends here, also those in delay.go and backoff.go.
// request specifies when the key is to be reconciled: now, or after a delay.
func (q *Queue[K]) enqueueLocked(e *keyEntry[K], request schedule, c Cause, now time.Time) {
	from := e.state()
	rescheduled := true
	if e.isDirty() {
		rescheduled = q.mergeScheduleLocked(e, request, now) // both adds share one reconcile
	} else {
		q.rescheduleLocked(e, request)
	}
	q.recordCauseLocked(e, request, c, rescheduled, now)
	q.traceEnqueueLocked(e, from, request, c, rescheduled)
}

// rescheduleLocked gives e a new schedule, and moves it to the place for its new state. An entry
// that a worker holds is not moved until Done, so no second worker can get it.
func (q *Queue[K]) rescheduleLocked(e *keyEntry[K], next schedule) {
	if next.state == Ready && e.schedule.state != Ready {
		q.countAddLocked(e.key)
	}
	if e.isProcessing() {
		e.schedule = next
		return
	}
	q.removeByStateLocked(e)
	e.schedule = next
	q.insertByStateLocked(e)
}

// Get blocks until a key is ready and marks it as processing. It also returns why the key
// was enqueued. Get returns ErrShutDown when the queue is shut down and empty. It
// returns ctx.Err() when ctx is done, even if keys are ready.
func (q *Queue[K]) Get(ctx context.Context) (K, []Cause, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for q.ready.len() == 0 && !q.shuttingDown && ctx.Err() == nil {
		q.waitLocked(ctx)
	}
	var none K
	if ctx.Err() != nil {
		q.keyReady.Signal() // This worker may have been woken for a key, so pass the signal on to another.
		return none, nil, ctx.Err()
	}
	if q.ready.len() == 0 {
		return none, nil, ErrShutDown
	}
	e := q.ready.pop()
	q.startReconcileLocked(e) // the key is now processing, and no longer dirty
	return e.key, slices.Clone(e.activeReconcile.causes), nil
}

// waitLocked releases the lock until a key becomes ready, the queue shuts down or ctx is done. It may also return sooner.
func (q *Queue[K]) waitLocked(ctx context.Context) {
	stop := context.AfterFunc(ctx, func() {
		q.mu.Lock() // Without the lock, the broadcast could come before the Wait below, and be lost.
		defer q.mu.Unlock()
		q.keyReady.Broadcast()
	})
	defer stop()
	q.keyReady.Wait()
}

// Done marks key as no longer processing. If key was added in the meantime, it is queued again.
// Call Done exactly once per Get. An extra call is normally ignored, but if another worker has
// taken the key since, the call wrongly marks that worker's reconcile as done.
func (q *Queue[K]) Done(key K) {
	q.mu.Lock()
	defer q.mu.Unlock()
	e := q.processing[key]
	if e == nil {
		q.countUnpairedDoneLocked(key)
		return
	}
	if e.schedule.isDelayed() {
		q.expireOrCancelDelayLocked(e)
	}
	q.finishReconcileLocked(e)
	q.insertByStateLocked(e) // if the key is dirty, this queues it again
	q.signalIfDrainedLocked()
}

// Len returns the number of ready keys.
func (q *Queue[K]) Len() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.ready.len()
}

// insertByStateLocked puts e among the idle, ready or delayed keys. No worker may hold e.
func (q *Queue[K]) insertByStateLocked(e *keyEntry[K]) {
	switch e.schedule.state {
	case Idle:
		q.retireLocked(e)
	case Ready:
		q.ready.push(e)
		q.keyReady.Signal()
	default:
		q.pushDelayedLocked(e)
	}
}

// removeByStateLocked undoes insertByStateLocked. The state of e must not change in between.
func (q *Queue[K]) removeByStateLocked(e *keyEntry[K]) {
	switch e.schedule.state {
	case Idle:
		e.removeFrom(&q.remembered)
	case Ready:
		q.ready.remove(e)
	default:
		q.removeDelayedLocked(e)
	}
}

// The rest of this file adds priorities and delays to that idea.

// AddLow enqueues key at low priority, for an initial list or a resync. The key stays at
// low priority only if every add for its next reconcile was an AddLow.
func (q *Queue[K]) AddLow(key K, c Cause) { q.addNow(key, schedule{priority: lowPriority}, c) }

// AddUrgent enqueues key immediately, even if it is backing off or its reconcile in flight fails.
// Use it for an event that makes earlier failures irrelevant, such as a spec change. The key and
// its retries go before the non-urgent keys of its namespace. Never use it for events that the
// reconcile itself causes, or a failing key will hot-loop.
func (q *Queue[K]) AddUrgent(key K, c Cause) {
	q.addNow(key, schedule{priority: highPriority, skipsBackoff: true}, c)
}

// mergeScheduleLocked handles an add of a key that is already dirty, and reports whether the key's state
// or due time changed. If request replaces a delay, the cause of that delay is dropped.
func (q *Queue[K]) mergeScheduleLocked(e *keyEntry[K], request schedule, now time.Time) (rescheduled bool) {
	next := merge(e.isProcessing() && !e.activeReconcile.keyWasReset, e.schedule, request)
	rescheduled = next.state != e.schedule.state || !next.dueAt.Equal(e.schedule.dueAt)
	if e.delayCause.isSet() {
		q.recordExpiredDelayLocked(e, now)
		if rescheduled {
			q.dropDelayCauseLocked(e)
		}
	}
	if rescheduled || next.priority != e.schedule.priority {
		q.rescheduleLocked(e, next)
	} else {
		e.schedule = next // The key keeps its position in the queue.
	}
	return rescheduled
}

// merge combines a key's pending schedule with a newly requested one, following the state table in
// doc.go. inFlight is true if a worker is reconciling the key, unless Reset was called meanwhile.
func merge(inFlight bool, current, request schedule) schedule {
	if current.state == Idle {
		return request
	}
	next := scheduleThatTakesPrecedence(inFlight, current, request)
	if next.state == Ready && current.state == Ready {
		next.dueAt = current.dueAt // The key has been waiting for a worker since then.
	}
	next.priority = max(current.priority, request.priority)
	return next
}

// scheduleThatTakesPrecedence returns the earlier of two schedules, except that a backoff delays every add that is not urgent.
func scheduleThatTakesPrecedence(inFlight bool, current, request schedule) schedule {
	switch {
	case request.skipsBackoff:
		return request
	case current.skipsBackoff:
		return current
	case current.state == BackingOff && request.state != BackingOff:
		return current // An Add or AddAfter does not end a backoff.
	case request.state == BackingOff && current.state == Ready && !inFlight:
		return current // The failure is from an earlier reconcile, so it must not delay a key that is already ready.
	case request.state == BackingOff && current.state != BackingOff:
		return request // Back off even if an event arrived. Otherwise a failing reconcile's own writes would cause a hot loop.
	case current.state == Ready:
		return current
	case request.state == Ready || request.dueAt.Before(current.dueAt):
		return request
	default:
		return current
	}
}
