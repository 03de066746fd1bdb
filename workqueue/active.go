package workqueue

import "time"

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
	active := q.spareReconciles.get()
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
	q.spareReconciles.put(e.activeReconcile)
	e.activeReconcile = nil
}

// reconcilePool is a free list of activeReconcile structs, so that Get does not have to allocate one for each key.
type reconcilePool []*activeReconcile

func (p *reconcilePool) get() *activeReconcile {
	last := len(*p) - 1
	if last < 0 {
		return &activeReconcile{}
	}
	active := (*p)[last]
	*p = (*p)[:last]
	return active
}

func (p *reconcilePool) put(active *activeReconcile) {
	if len(*p) < maxFreeListSize {
		*p = append(*p, active)
	}
}
