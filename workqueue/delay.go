package workqueue

import (
	"container/heap"
	"slices"
	"time"
)

const (
	// promoteBatch limits how many due keys become ready per lock acquisition, so that
	// 100,000 keys that are due together do not block the workers.
	promoteBatch = 512
	// minShrinkCapacity is the capacity above which a mostly empty heap is reallocated.
	minShrinkCapacity = 4096
)

// AddAfter enqueues key after d, or immediately if d is not positive. If the key runs
// earlier for another reason, the delay and its cause are dropped.
func (q *Queue[K]) AddAfter(key K, d time.Duration, c Cause) {
	state := Waiting
	if d <= 0 {
		state = Ready
	}
	q.addDelayed(key, state, d, &c)
}

// HoldBack throttles a key that runs too often. It starts a backoff of d that counts as a
// delay instead of a failure. Only AddUrgent ends it early.
func (q *Queue[K]) HoldBack(key K, d time.Duration, c Cause) { q.addDelayed(key, BackingOff, d, &c) }

func (q *Queue[K]) addDelayed(key K, state State, d time.Duration, c *Cause) {
	hash := q.entries.hash(key)
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.shuttingDown {
		return
	}
	q.stats.Delays++
	now := q.clock.nowLocked()
	q.enqueueLocked(q.entryLocked(key, hash), schedule{state: state, due: addSaturating(now, max(d, 0))}, c, now)
}

func (q *Queue[K]) pushDelayedLocked(e *entry[K], now int64) {
	q.delaySeq++
	e.delaySeq = q.delaySeq
	heap.Push(&q.delayed, e)
	if e.schedule.state == BackingOff {
		q.stats.BackingOff++
	}
	if e.schedule.retryAfter > 0 {
		q.releasable.push(e)
	}
	q.timer.fireBy(now, q.delayed[0].schedule.due, q.onTimer)
}

func (q *Queue[K]) removeDelayedLocked(e *entry[K]) {
	heap.Remove(&q.delayed, int(e.heapIndex))
	if cap(q.delayed) > minShrinkCapacity && len(q.delayed) < cap(q.delayed)/8 {
		q.delayed = slices.Clone(q.delayed)
	}
	if e.schedule.state == BackingOff {
		q.stats.BackingOff--
	}
	if e.schedule.retryAfter > 0 {
		q.releasable.remove(e)
	}
}

// recheckDelayLocked runs at Done for a delay that was requested during the reconcile. The
// delay may have expired since, or the queue may have been shut down.
func (q *Queue[K]) recheckDelayLocked(e *entry[K]) {
	switch now := q.clock.nowLocked(); {
	case q.shuttingDown:
		q.cancelDelayLocked(e)
	case e.schedule.due <= now:
		q.promoteLocked(e, now)
	}
}

// cancelDelayLocked drops the pending delay or backoff of e, along with its causes.
func (q *Queue[K]) cancelDelayLocked(e *entry[K]) {
	q.causePool.release(&e.causes)
	q.causePool.release(&e.delayCause)
	q.moveLocked(e, schedule{}, 0)
}

func (q *Queue[K]) onTimer() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.timer.armed = false
	q.promoteDueLocked()
}

// promoteDueLocked makes one batch of due keys ready and sets the timer for the rest.
func (q *Queue[K]) promoteDueLocked() {
	now := q.clock.nowLocked()
	for n := 0; n < promoteBatch && len(q.delayed) > 0 && q.delayed[0].schedule.due <= now; n++ {
		q.promoteLocked(q.delayed[0], now)
	}
	if len(q.delayed) > 0 {
		q.timer.fireBy(now, q.delayed[0].schedule.due, q.onTimer)
	}
}

func (q *Queue[K]) promoteLocked(e *entry[K], now int64) {
	q.recordExpiredDelayLocked(e, now)
	q.moveLocked(e, schedule{state: Ready, due: now, flags: e.schedule.flags}, now)
}

// recordExpiredDelayLocked adds the delay's cause to the causes of e once the delay has expired.
func (q *Queue[K]) recordExpiredDelayLocked(e *entry[K], now int64) {
	if e.delayCause != nil && e.schedule.due <= now {
		var c Cause
		e.delayCause.copyTo(&c)
		q.causePool.add(&e.causes, &c, e.schedule.due)
		if c.Value != nil {
			q.cfg.Trace.OnCause(e.key, c, &e.causes.value)
		}
		q.causePool.release(&e.delayCause)
	}
}

// delayHeap is a min-heap of entries ordered by due time. It implements heap.Interface.
type delayHeap[K comparable] []*entry[K]

func (h delayHeap[K]) Len() int { return len(h) }

func (h delayHeap[K]) Less(i, j int) bool {
	if h[i].schedule.due != h[j].schedule.due {
		return h[i].schedule.due < h[j].schedule.due
	}
	return int32(h[i].delaySeq-h[j].delaySeq) < 0 // This also holds after the counter wraps.
}

func (h delayHeap[K]) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].heapIndex, h[j].heapIndex = int32(i), int32(j)
}

// Push implements heap.Interface.
func (h *delayHeap[K]) Push(x any) {
	e := x.(*entry[K]) //nolint:forcetypeassert // Only entries are pushed.
	e.heapIndex = int32(len(*h))
	*h = append(*h, e)
}

func (h *delayHeap[K]) Pop() any {
	last := len(*h) - 1
	e := (*h)[last]
	(*h)[last] = nil
	*h = (*h)[:last]
	return e
}

// delayTimer is the queue's only timer. Unlike a ticker, it uses no CPU in an idle queue.
type delayTimer struct {
	timer    *time.Timer
	armed    bool
	deadline int64 // never later than the earliest due time
}

// fireBy ensures that callback runs no later than deadline. The timer is not reset when its
// key leaves the heap, because one spurious wake-up is cheaper than a reset per key.
func (t *delayTimer) fireBy(now, deadline int64, callback func()) {
	if t.armed && t.deadline <= deadline {
		return
	}
	t.armed, t.deadline = true, deadline
	if t.timer == nil {
		t.timer = time.AfterFunc(time.Duration(deadline-now), callback)
	} else {
		t.timer.Reset(time.Duration(deadline - now))
	}
}

func (t *delayTimer) stop() {
	if t.timer != nil {
		t.timer.Stop()
	}
	t.armed = false
}
