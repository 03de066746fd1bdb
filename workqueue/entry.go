package workqueue

import (
	"container/list"
	"maps"
	"time"
)

// keyEntry holds the queue's state for one key.
type keyEntry[K comparable] struct {
	key      K
	schedule schedule
	failures int // since the last Forget or Reset

	causes          []Cause          // why the key is enqueued for its next reconcile
	delayCause      delayCause       // why the key is delayed; moved to causes when the delay expires
	activeReconcile *activeReconcile // the reconcile in flight; non-nil between Get and Done

	heapIndex int           // the entry's position in delayQueue, while it is delayed
	delaySeq  uint64        // orders keys with the same due time, first in, first out
	element   *list.Element // the entry's position in Queue.remembered or earlyRetries.candidates
}

func (e *keyEntry[K]) state() State {
	switch {
	case e.activeReconcile == nil:
		return e.schedule.state
	case e.schedule.state == Ready:
		return Dirty
	default:
		return Processing
	}
}

// activeReconcile holds the state of a reconcile between Get and Done.
type activeReconcile struct {
	startedAt   time.Time
	schedule    schedule // the key's schedule when Get returned it
	causes      []Cause
	keyWasReset bool // Reset was called after Get, because the object was recreated during this reconcile
}

// startReconcileLocked marks e as in flight. It moves the entry's schedule and causes to an
// activeReconcile, so that later adds count toward the next reconcile.
func (q *Queue[K]) startReconcileLocked(e *keyEntry[K]) {
	active := &activeReconcile{startedAt: time.Now(), schedule: e.schedule, causes: e.causes}
	e.activeReconcile, e.schedule, e.causes = active, schedule{}, nil
	q.processing[e.key] = e
	if onGet := q.cfg.Trace.OnGet; onGet != nil {
		onGet(e.key, active.startedAt.Sub(active.schedule.dueAt))
	}
}

// finishReconcileLocked marks e as no longer in flight.
func (q *Queue[K]) finishReconcileLocked(e *keyEntry[K]) {
	if onDone := q.cfg.Trace.OnDone; onDone != nil {
		onDone(e.key, time.Since(e.activeReconcile.startedAt))
	}
	q.dropCausesLocked(&e.activeReconcile.causes)
	e.activeReconcile = nil
	delete(q.processing, e.key)
}

// entryLocked returns the entry of key, and creates an idle entry if there is none.
func (q *Queue[K]) entryLocked(key K) *keyEntry[K] {
	e := q.entries[key]
	if e == nil {
		e = &keyEntry[K]{key: key}
		q.entries[key] = e
		q.peakEntries = max(q.peakEntries, len(q.entries))
	}
	return e
}

// retireLocked deletes the entry of an idle key. A key that has failed keeps its entry, so that its next backoff is longer.
func (q *Queue[K]) retireLocked(e *keyEntry[K]) {
	if e.failures == 0 {
		q.deleteEntryLocked(e)
		return
	}
	e.element = q.remembered.PushBack(e)
	if q.remembered.Len() > q.cfg.MaxRemembered {
		oldest := firstEntry[K](&q.remembered)
		oldest.removeFrom(&q.remembered)
		q.deleteEntryLocked(oldest)
	}
}

// deleteEntryLocked also copies the map once it is mostly empty, because a Go map never frees its slots.
func (q *Queue[K]) deleteEntryLocked(e *keyEntry[K]) {
	delete(q.entries, e.key)
	if worthShrinking(len(q.entries), q.peakEntries) {
		q.entries, q.peakEntries = maps.Collect(maps.All(q.entries)), len(q.entries)
	}
}

// worthShrinking reports whether a container is large and mostly empty, as it is after an initial list or an outage.
func worthShrinking(length, capacity int) bool { return capacity > 4096 && length < capacity/8 }

func firstEntry[K comparable](l *list.List) *keyEntry[K] {
	e, _ := l.Front().Value.(*keyEntry[K])
	return e
}

// removeFrom does nothing if e is in no list.
func (e *keyEntry[K]) removeFrom(l *list.List) {
	if e.element != nil {
		l.Remove(e.element)
		e.element = nil
	}
}
