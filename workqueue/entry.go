package workqueue

import "time"

// keyEntry holds the queue's state for one key. With a 32-byte key it takes 112 bytes, exactly one
// allocator size class. The size matters when 100,000 keys are backing off.
type keyEntry[K comparable] struct {
	key      K
	schedule schedule

	heapIndex int32
	failures  int32  // failures since the last Forget or Reset
	delaySeq  uint32 // orders keys with the same due time, first in, first out
	keyHash   uint32

	prev, next *keyEntry[K] // links of the entryList that holds this entry, if any

	namespaceQueues *namespaceQueues[K]
	activeReconcile *activeReconcile // the reconcile in flight; non-nil between Get and Done
	causes          *causeNode       // why the key is enqueued for its next reconcile
	delayCause      *causeNode       // why the key is delayed; moved to causes when the delay expires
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
	startedAt   int64
	flags       scheduleFlags // the key's schedule.flags when Get returned it
	keyWasReset bool          // Reset was called after Get, because the object was recreated during this reconcile
	causes      *causeNode    // why this reconcile was enqueued; read-only until Done
	causeBuffer []Cause
}

// exportCauses returns the reconcile's causes as a slice. It does not need the queue's lock.
func (r *activeReconcile) exportCauses(epoch time.Time) []Cause {
	r.causeBuffer = appendCauses(r.causeBuffer[:0], r.causes, epoch)
	return r.causeBuffer
}

// startReconcileLocked marks e as in flight. It moves the entry's schedule and causes to an
// activeReconcile, so that later adds count toward the next reconcile.
func (q *Queue[K]) startReconcileLocked(e *keyEntry[K], now int64) {
	var active *activeReconcile
	if last := len(q.activeReconcileFreeList) - 1; last >= 0 {
		active, q.activeReconcileFreeList = q.activeReconcileFreeList[last], q.activeReconcileFreeList[:last]
	} else {
		active = &activeReconcile{}
	}
	active.startedAt, active.flags, active.keyWasReset, active.causes = now, e.schedule.flags, false, e.causes
	waited := time.Duration(now - e.schedule.dueAt)
	e.activeReconcile, e.schedule, e.causes = active, schedule{}, nil
	if onGet := q.cfg.Trace.OnGet; onGet != nil {
		onGet(e.key, waited)
	}
}

// finishReconcileLocked detaches the activeReconcile from e and recycles it.
func (q *Queue[K]) finishReconcileLocked(e *keyEntry[K]) {
	if onDone := q.cfg.Trace.OnDone; onDone != nil {
		onDone(e.key, time.Duration(q.clock.nowLocked()-e.activeReconcile.startedAt))
	}
	q.causePool.releaseList(&e.activeReconcile.causes)
	if len(q.activeReconcileFreeList) < maxFreeListSize {
		q.activeReconcileFreeList = append(q.activeReconcileFreeList, e.activeReconcile)
	}
	e.activeReconcile = nil
}

// entryList is an intrusive doubly linked list, so moving an entry does not allocate.
type entryList[K comparable] struct {
	head, tail *keyEntry[K]
	size       int
}

func (l *entryList[K]) push(e *keyEntry[K]) {
	e.prev, e.next = l.tail, nil
	if l.tail == nil {
		l.head = e
	} else {
		l.tail.next = e
	}
	l.tail = e
	l.size++
}

func (l *entryList[K]) remove(e *keyEntry[K]) {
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
