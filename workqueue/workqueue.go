package workqueue

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

// ErrShutDown is returned by Get when the queue is shut down and has no ready keys.
var ErrShutDown = errors.New("workqueue is shut down")

// Queue is a deduplicating, rate-limiting work queue. It is safe for concurrent use.
type Queue[K comparable] struct {
	cfg Config[K]

	mu      sync.Mutex
	entries entryTable[K] // one entry per known key, which deduplicates adds

	// Each entry is in exactly one of these five collections.
	ready            readyQueue[K] // keys that Get can return
	processing       entryList[K]  // keys between Get and Done, including dirty keys
	delayed          delayHeap[K]  // keys that are waiting or backing off
	idle             entryList[K]  // recently used entries, cached to avoid allocations
	idleWithFailures entryList[K]  // idle keys that still have a failure count

	keyReadyCond cancellableCond
	shuttingDown bool
	drained      chan struct{} // closed after ShutDown once no key is ready or processing

	clock                monotonicClock
	delayTimer           delayTimer
	delaySeq             uint32       // counter from which keyEntry.delaySeq is assigned
	earlyRetryCandidates entryList[K] // keys whose backoff Release may shorten, oldest first
	nextEarlyRetryAt     int64        // earliest time at which Release may make another key ready

	causePool               causePool
	activeReconcileFreeList []*activeReconcile
	stats                   Stats // holds only the counters and BackingOff; the Stats method computes the other fields
}

// New returns an empty queue. It starts no goroutine.
func New[K comparable](cfg Config[K]) *Queue[K] {
	cfg = cfg.withDefaults()
	return &Queue[K]{
		cfg:       cfg,
		entries:   newEntryTable[K](),
		ready:     readyQueue[K]{namespaces: map[string]*namespaceQueues[K]{}},
		drained:   make(chan struct{}),
		clock:     monotonicClock{epoch: time.Now()},
		causePool: causePool{maxCauses: cfg.MaxCauses, onRelease: cfg.Trace.OnRelease},
	}
}

// Name returns Config.Name.
func (q *Queue[K]) Name() string { return q.cfg.Name }

// Add enqueues key. A key that is being processed runs again after Done, and a key in
// backoff runs when the backoff ends.
func (q *Queue[K]) Add(key K, c Cause) { q.addWithFlags(key, 0, &c) }

// AddLow enqueues key at low priority, for an initial list or a resync. The key stays at
// low priority only if every add for its next reconcile was an AddLow.
func (q *Queue[K]) AddLow(key K, c Cause) { q.addWithFlags(key, flagLowPriority, &c) }

// AddUrgent enqueues key immediately, even if it is backing off or its reconcile in flight fails.
// Use it for an event that makes earlier failures irrelevant, such as a spec change. The key and
// its retries go before the non-urgent keys of its namespace. Never use it for events that the
// reconcile itself causes, or a failing key will hot-loop.
func (q *Queue[K]) AddUrgent(key K, c Cause) { q.addWithFlags(key, flagUrgent|flagHighPriority, &c) }

func (q *Queue[K]) addWithFlags(key K, flags scheduleFlags, c *Cause) {
	hash, now := q.entries.hash(key), q.clock.elapsedNanos()
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.shuttingDown {
		return
	}
	now = q.clock.ensureMonotonic(now)
	q.enqueueLocked(q.getOrCreateEntryLocked(key, hash), schedule{state: Ready, dueAt: now, flags: flags}, c, now)
}

// enqueueLocked schedules the next reconcile of e and records its cause. If a reconcile
// is already pending, the two requests are merged into one.
func (q *Queue[K]) enqueueLocked(e *keyEntry[K], request schedule, c *Cause, now int64) {
	from, rescheduled := e.state(), true
	if e.schedule.state == Idle {
		q.rescheduleLocked(e, request, now)
	} else {
		rescheduled = q.mergeScheduleLocked(e, request, now)
	}
	if request.state == Ready {
		q.causePool.addToList(&e.causes, c, now)
	} else if rescheduled {
		e.delayCause = q.causePool.newDelayCause(c, q.cfg.Trace.OnCause == nil)
	}
	if q.cfg.Trace.OnAsk != nil || q.cfg.Trace.OnCause != nil {
		q.traceEnqueueLocked(e, from, request, c, rescheduled)
	}
}

// Get blocks until a key is ready and marks it as processing. The returned causes are
// valid until Done. Get returns ErrShutDown when the queue is shut down and empty. It
// returns ctx.Err() when ctx is done, even if keys are ready.
func (q *Queue[K]) Get(ctx context.Context) (K, []Cause, error) {
	key, active, err := q.waitForReadyKey(ctx)
	if err != nil {
		return key, nil, err
	}
	return key, active.exportCauses(q.clock.epoch), nil
}

func (q *Queue[K]) waitForReadyKey(ctx context.Context) (key K, active *activeReconcile, err error) {
	now := q.clock.elapsedNanos()
	q.mu.Lock()
	defer q.mu.Unlock()
	for ctx.Err() == nil {
		if e := q.ready.pop(q.cfg.LowEvery, q.cfg.PlainEvery); e != nil {
			q.processing.push(e)
			q.startReconcileLocked(e, q.clock.ensureMonotonic(now))
			return e.key, e.activeReconcile, nil
		}
		if q.shuttingDown {
			return key, nil, ErrShutDown
		}
		q.keyReadyCond.wait(ctx, &q.mu)
		now = q.clock.elapsedNanos()
	}
	if q.ready.len() > 0 {
		q.keyReadyCond.signal() // This call may have been woken for a ready key that it will not take, so wake another worker.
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
	if e == nil || e.activeReconcile == nil {
		q.countUnpairedDoneLocked(key)
		return
	}
	if e.schedule.isDelayed() {
		q.expireOrCancelDelayLocked(e)
	}
	q.processing.remove(e)
	q.finishReconcileLocked(e)
	q.insertByStateLocked(e, q.clock.latestNanos)
	q.trimIdleLocked()
	if q.shuttingDown {
		q.signalDrainedLocked()
	}
}

// rescheduleLocked gives e a new schedule and moves it to the idle list, ready queue or delay heap.
// An entry that is processing is not moved until Done, so no second worker can get it.
func (q *Queue[K]) rescheduleLocked(e *keyEntry[K], next schedule, now int64) {
	if next.state == Ready && e.schedule.state != Ready {
		q.countAddLocked(e.key)
	}
	if e.activeReconcile != nil {
		e.schedule = next
		return
	}
	q.removeByStateLocked(e)
	e.schedule = next
	q.insertByStateLocked(e, now)
}

// insertByStateLocked puts e in an idle list, the ready queue or the delay heap. e must not be in
// flight.
func (q *Queue[K]) insertByStateLocked(e *keyEntry[K], now int64) {
	switch e.schedule.state {
	case Idle:
		q.idleListFor(e).push(e)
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
		q.idleListFor(e).remove(e)
	case Ready:
		q.ready.remove(e)
	default:
		q.removeDelayedLocked(e)
	}
}

// Len returns the number of ready keys.
func (q *Queue[K]) Len() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.ready.len()
}

// ShutDown rejects further adds and drops the keys that are waiting or backing off. Get
// returns the remaining ready and dirty keys, and then ErrShutDown. ShutDown is idempotent.
func (q *Queue[K]) ShutDown() {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.shuttingDown {
		return
	}
	q.shuttingDown = true
	q.delayTimer.stop()
	for len(q.delayed) > 0 {
		q.cancelDelayLocked(q.delayed[len(q.delayed)-1])
		q.trimIdleLocked()
	}
	q.keyReadyCond.broadcast()
	q.signalDrainedLocked()
}

// Drain shuts the queue down and waits until all ready, processing and dirty keys are done.
// Workers must keep calling Get. If ctx ends first, the error reports how many keys remain.
func (q *Queue[K]) Drain(ctx context.Context) error {
	q.ShutDown()
	select {
	case <-q.drained:
		return nil
	case <-ctx.Done():
	}
	s := q.Stats()
	return fmt.Errorf("drain workqueue %q with %d keys queued and %d in flight: %w",
		q.cfg.Name, s.Ready+s.Dirty, s.Processing+s.Dirty, context.Cause(ctx))
}

func (q *Queue[K]) signalDrainedLocked() {
	if q.ready.len() > 0 || q.processing.size > 0 {
		return
	}
	select {
	case <-q.drained:
	default:
		close(q.drained)
	}
}
