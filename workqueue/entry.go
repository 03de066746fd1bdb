package workqueue

import "time"

// entry holds the state of one key. With a 32-byte key it takes 112 bytes, exactly one
// allocator size class. This matters when 100,000 keys are backing off.
type entry[K comparable] struct {
	key      K
	schedule schedule

	heapIndex int32
	failures  int32  // since the last Forget or Reset
	delaySeq  uint32 // orders keys with the same due time, first in, first out
	hash      uint32

	prev, next *entry[K] // an entry is in at most one list

	namespace  *namespaceQueues[K]
	active     *activeReconcile // non-nil between Get and Done
	causes     *causeNode       // causes of the next reconcile
	delayCause *causeNode       // cause of the pending delay or backoff, until it expires
}

func (e *entry[K]) state() State {
	switch {
	case e.active == nil:
		return e.schedule.state
	case e.schedule.state == Ready:
		return Dirty
	default:
		return Processing
	}
}

// activeReconcile holds the state of a reconcile between Get and Done.
type activeReconcile struct {
	started  int64
	flags    scheduleFlags // flags of the schedule that started the reconcile
	keyReset bool          // Reset was called, so a failure belongs to the previous object
	causes   *causeNode    // read-only until Done
	exported []Cause       // buffer for the causes that Get returns
}

// exportCauses converts the causes for the worker. It does not need the queue's lock.
func (r *activeReconcile) exportCauses(epoch time.Time) []Cause {
	r.exported = appendCauses(r.exported[:0], r.causes, epoch)
	return r.exported
}

// startReconcileLocked moves the schedule and causes of e into an activeReconcile, so that later adds
// count toward the next reconcile.
func (q *Queue[K]) startReconcileLocked(e *entry[K], now int64) {
	var active *activeReconcile
	if last := len(q.freeReconciles) - 1; last >= 0 {
		active, q.freeReconciles = q.freeReconciles[last], q.freeReconciles[:last]
	} else {
		active = &activeReconcile{}
	}
	active.started, active.flags, active.keyReset, active.causes = now, e.schedule.flags, false, e.causes
	waited := time.Duration(now - e.schedule.due)
	e.active, e.schedule, e.causes = active, schedule{}, nil
	if onGet := q.cfg.Trace.OnGet; onGet != nil {
		onGet(e.key, waited)
	}
}

// finishReconcileLocked detaches the activeReconcile from e and recycles it.
func (q *Queue[K]) finishReconcileLocked(e *entry[K]) {
	if onDone := q.cfg.Trace.OnDone; onDone != nil {
		onDone(e.key, time.Duration(q.clock.nowLocked()-e.active.started))
	}
	q.causePool.release(&e.active.causes)
	if len(q.freeReconciles) < maxPooled {
		q.freeReconciles = append(q.freeReconciles, e.active)
	}
	e.active = nil
}

// list is an intrusive doubly linked list, so moving an entry does not allocate.
type list[K comparable] struct {
	head, tail *entry[K]
	size       int
}

func (l *list[K]) push(e *entry[K]) {
	e.prev, e.next = l.tail, nil
	if l.tail == nil {
		l.head = e
	} else {
		l.tail.next = e
	}
	l.tail = e
	l.size++
}

func (l *list[K]) remove(e *entry[K]) {
	if e.prev == nil {
		l.head = e.next
	} else {
		e.prev.next = e.next
	}
	if e.next == nil {
		l.tail = e.prev
	} else {
		e.next.prev = e.prev
	}
	e.prev, e.next = nil, nil
	l.size--
}
