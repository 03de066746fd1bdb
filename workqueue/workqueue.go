package workqueue

import (
	"context"
	"errors"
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
	cfg   Config[K]
	clock monotonicClock

	mu      sync.Mutex
	entries entryTable[K] // a map from key to entry; one entry per key is what deduplicates adds

	// Each entry is in exactly one of these four places.
	ready      readyQueue[K] // keys that Get can return (ready.go)
	processing entryList[K]  // keys between Get and Done, whether or not they are dirty again
	delayed    delayQueue[K] // keys that wait for an AddAfter delay or a retry backoff (delayqueue.go)
	idle       idleCache[K]  // known keys that are neither queued nor being processed (idle.go)

	keyReadyCond cancellableCond // wakes a blocked Get
	shuttingDown bool
	drained      chan struct{} // closed after ShutDown once no key is ready or processing

	// The fields below support optimizations and diagnostics. The core queue logic in this file does not depend on them.
	earlyRetries    earlyRetries[K] // shortens backoffs after an outage (release.go)
	causePool       causePool       // stores why each key is enqueued (causelist.go)
	spareReconciles reconcilePool   // saves an allocation in Get (active.go)
	stats           Stats           // holds only the cumulative counters and Stats.BackingOff; Queue.Stats computes the other fields
}

// New returns an empty queue. It starts no goroutine.
func New[K comparable](cfg Config[K]) *Queue[K] {
	cfg = cfg.withDefaults()
	return &Queue[K]{
		cfg:       cfg,
		clock:     monotonicClock{epoch: time.Now()},
		entries:   newEntryTable[K](),
		ready:     readyQueue[K]{namespaces: map[string]*namespaceQueues[K]{}},
		drained:   make(chan struct{}),
		causePool: causePool{maxCauses: cfg.MaxCauses, onRelease: cfg.Trace.OnRelease},
	}
}

// Name returns Config.Name.
func (q *Queue[K]) Name() string { return q.cfg.Name }

// Add enqueues key. A key that is being processed runs again after Done, and a key in
// backoff runs when the backoff ends, unless Config.EndsBackoff says otherwise.
func (q *Queue[K]) Add(key K, c Cause) {
	var flags scheduleFlags
	if q.cfg.EndsBackoff != nil && q.cfg.EndsBackoff(key, c) {
		flags = flagUrgent
	}
	q.addWithFlags(key, flags, &c)
}

func (q *Queue[K]) addWithFlags(key K, flags scheduleFlags, c *Cause) {
	hash, now := q.entries.hash(key), q.clock.elapsedNanos() // before locking, so that the lock is held briefly
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.shuttingDown {
		return
	}
	now = q.clock.ensureMonotonic(now)
	e := q.getOrCreateEntryLocked(key, hash)
	q.enqueueLocked(e, schedule{state: Ready, dueAt: now, flags: flags}, c, now)
}

// enqueueLocked marks e as dirty. Every kind of add ends here, also those in delay.go and backoff.go.
// request specifies when the key is to be reconciled: now, or after a delay.
func (q *Queue[K]) enqueueLocked(e *keyEntry[K], request schedule, c *Cause, now int64) {
	from := e.state()
	rescheduled := true
	if e.isDirty() {
		rescheduled = q.mergeScheduleLocked(e, request, now) // both adds share one reconcile
	} else {
		q.rescheduleLocked(e, request, now)
	}
	q.recordCauseLocked(e, request, c, rescheduled, now)
	q.traceEnqueueLocked(e, from, request, c, rescheduled)
}

// rescheduleLocked gives e a new schedule, and moves it to the place for its new state. An entry
// that a worker holds is not moved until Done, so no second worker can get it.
func (q *Queue[K]) rescheduleLocked(e *keyEntry[K], next schedule, now int64) {
	if next.state == Ready && e.schedule.state != Ready {
		q.countAddLocked(e.key)
	}
	if e.isProcessing() {
		e.schedule = next
		return
	}
	q.removeByStateLocked(e)
	e.schedule = next
	q.insertByStateLocked(e, now)
}

// Get blocks until a key is ready and marks it as processing. The returned causes are
// valid until Done. Get returns ErrShutDown when the queue is shut down and empty. It
// returns ctx.Err() when ctx is done, even if keys are ready.
func (q *Queue[K]) Get(ctx context.Context) (K, []Cause, error) {
	key, active, err := q.takeReadyKey(ctx)
	if err != nil {
		return key, nil, err
	}
	return key, active.exportCauses(q.clock.epoch), nil
}

// takeReadyKey is the part of Get that needs the lock.
func (q *Queue[K]) takeReadyKey(ctx context.Context) (key K, active *activeReconcile, err error) {
	now := q.clock.elapsedNanos()
	q.mu.Lock()
	defer q.mu.Unlock()
	for ctx.Err() == nil {
		if e := q.ready.pop(q.cfg.LowEvery, q.cfg.PlainEvery); e != nil {
			q.processing.push(e)
			q.startReconcileLocked(e, q.clock.ensureMonotonic(now)) // the key is now processing, and no longer dirty
			return e.key, e.activeReconcile, nil
		}
		if q.shuttingDown {
			return key, nil, ErrShutDown
		}
		q.keyReadyCond.wait(ctx, &q.mu)
		now = q.clock.elapsedNanos()
	}
	if q.ready.len() > 0 {
		q.keyReadyCond.signal() // This worker may have been woken for that key, so pass the signal on to another.
	}
	return key, nil, ctx.Err()
}

// Done marks key as no longer processing. If key was added in the meantime, it is queued again.
// Call Done exactly once per Get. An extra call is normally ignored, but if another worker has
// taken the key since, the call wrongly marks that worker's reconcile as done.
func (q *Queue[K]) Done(key K) {
	hash := q.entries.hash(key)
	q.mu.Lock()
	defer q.mu.Unlock()
	e := q.entries.find(key, hash)
	if e == nil || !e.isProcessing() {
		q.countUnpairedDoneLocked(key)
		return
	}
	if e.schedule.isDelayed() {
		q.expireOrCancelDelayLocked(e)
	}
	q.processing.remove(e)
	q.finishReconcileLocked(e)
	q.insertByStateLocked(e, q.clock.latestNanos) // if the key is dirty, this queues it again
	q.trimIdleLocked()
	q.signalIfDrainedLocked()
}

// Len returns the number of ready keys.
func (q *Queue[K]) Len() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.ready.len()
}

// insertByStateLocked puts e among the idle, ready or delayed keys. No worker may hold e.
func (q *Queue[K]) insertByStateLocked(e *keyEntry[K], now int64) {
	switch e.schedule.state {
	case Idle:
		q.idle.push(e)
	case Ready:
		q.ready.push(e)
		q.keyReadyCond.signal()
	default:
		q.pushDelayedLocked(e, now)
	}
}

// removeByStateLocked undoes insertByStateLocked. The state of e must not change in between.
func (q *Queue[K]) removeByStateLocked(e *keyEntry[K]) {
	switch e.schedule.state {
	case Idle:
		q.idle.remove(e)
	case Ready:
		q.ready.remove(e)
	default:
		q.removeDelayedLocked(e)
	}
}

// The rest of this file adds priorities and delays to that idea.

// AddLow enqueues key at low priority, for an initial list or a resync. The key stays at
// low priority only if every add for its next reconcile was an AddLow.
func (q *Queue[K]) AddLow(key K, c Cause) { q.addWithFlags(key, flagLowPriority, &c) }

// AddUrgent enqueues key immediately, even if it is backing off or its reconcile in flight fails.
// Use it for an event that makes earlier failures irrelevant, such as a spec change. The key and
// its retries go before the non-urgent keys of its namespace. Never use it for events that the
// reconcile itself causes, or a failing key will hot-loop.
func (q *Queue[K]) AddUrgent(key K, c Cause) { q.addWithFlags(key, urgentFlags, &c) }

// mergeScheduleLocked handles an add of a key that is already dirty, and reports whether the key's state
// or due time changed. If request replaces a delay, the cause of that delay is dropped.
func (q *Queue[K]) mergeScheduleLocked(e *keyEntry[K], request schedule, now int64) (rescheduled bool) {
	next := merge(e.isProcessing() && !e.activeReconcile.keyWasReset, e.schedule, request)
	rescheduled = next.state != e.schedule.state || next.dueAt != e.schedule.dueAt
	if e.delayCause != nil {
		q.recordExpiredDelayLocked(e, now)
		if rescheduled {
			q.causePool.releaseList(&e.delayCause)
		}
	}
	if rescheduled || !next.hasSamePriority(e.schedule) {
		q.rescheduleLocked(e, next, now)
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
	return next.withHigherPriorityOf(current, request)
}

// scheduleThatTakesPrecedence returns the earlier of two schedules, except that a backoff delays every add that is not urgent.
func scheduleThatTakesPrecedence(inFlight bool, current, request schedule) schedule {
	switch {
	case request.skipsBackoff():
		return request
	case current.skipsBackoff():
		return current
	case current.state == BackingOff && request.state != BackingOff:
		return current // An Add or AddAfter does not end a backoff.
	case request.state == BackingOff && current.state == Ready && !inFlight:
		return current // The failure is from an earlier reconcile, so it must not delay a key that is already ready.
	case request.state == BackingOff && current.state != BackingOff:
		return request // Back off even if an event arrived. Otherwise a failing reconcile's own writes would cause a hot loop.
	case current.state == Ready:
		return current
	case request.state == Ready || request.dueAt < current.dueAt:
		return request
	default:
		return current
	}
}
