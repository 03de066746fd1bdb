package workqueue

import (
	"container/heap"
	"slices"
	"time"
)

const (
	// maxDueKeysPerLock limits how many delayed keys become ready per lock acquisition, so that
	// 100,000 keys that are due together do not block the workers.
	maxDueKeysPerLock = 512
	// minHeapCapacityToShrink is the capacity above which a mostly empty delay heap is reallocated.
	minHeapCapacityToShrink = 4096
)

// AddAfter enqueues key after d, or immediately if d is not positive. If the key is reconciled
// earlier for another reason, the delay and its cause are dropped.
func (q *Queue[K]) AddAfter(key K, d time.Duration, c Cause) {
	state := Waiting
	if d <= 0 {
		state = Ready
	}
	q.addDelayed(key, state, d, &c)
}

// HoldBack throttles a key that is reconciled too often. The key backs off for d, but its failure
// count does not grow. Only AddUrgent ends this backoff early.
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
	q.enqueueLocked(q.getOrCreateEntryLocked(key, hash), schedule{state: state, dueAt: addSaturating(now, max(d, 0))}, c, now)
}

func (q *Queue[K]) pushDelayedLocked(e *keyEntry[K], now int64) {
	q.delaySeq++
	e.delaySeq = q.delaySeq
	heap.Push(&q.delayed, e)
	if e.schedule.state == BackingOff {
		q.stats.BackingOff++
	}
	if e.schedule.retryAfter > 0 {
		q.earlyRetryCandidates.push(e)
	}
	q.delayTimer.fireNoLaterThan(now, q.delayed[0].schedule.dueAt, q.onTimer)
}

func (q *Queue[K]) removeDelayedLocked(e *keyEntry[K]) {
	heap.Remove(&q.delayed, int(e.heapIndex))
	if cap(q.delayed) > minHeapCapacityToShrink && len(q.delayed) < cap(q.delayed)/8 {
		q.delayed = slices.Clone(q.delayed)
	}
	if e.schedule.state == BackingOff {
		q.stats.BackingOff--
	}
	if e.schedule.retryAfter > 0 {
		q.earlyRetryCandidates.remove(e)
	}
}

// expireOrCancelDelayLocked is called by Done if the key was delayed during its reconcile. It
// cancels the delay if the queue is shutting down, or else makes the key ready if the delay is
// over.
func (q *Queue[K]) expireOrCancelDelayLocked(e *keyEntry[K]) {
	switch now := q.clock.nowLocked(); {
	case q.shuttingDown:
		q.cancelDelayLocked(e)
	case e.schedule.dueAt <= now:
		q.makeReadyLocked(e, now)
	}
}

// cancelDelayLocked drops the pending delay or backoff of e, along with its causes.
func (q *Queue[K]) cancelDelayLocked(e *keyEntry[K]) {
	q.causePool.releaseList(&e.causes)
	q.causePool.releaseList(&e.delayCause)
	q.rescheduleLocked(e, schedule{}, 0)
}

func (q *Queue[K]) onTimer() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.delayTimer.armed = false
	q.makeDueKeysReadyLocked()
}

// makeDueKeysReadyLocked makes a batch of keys with expired delays ready, then re-arms the timer.
func (q *Queue[K]) makeDueKeysReadyLocked() {
	now := q.clock.nowLocked()
	for n := 0; n < maxDueKeysPerLock && len(q.delayed) > 0 && q.delayed[0].schedule.dueAt <= now; n++ {
		q.makeReadyLocked(q.delayed[0], now)
	}
	if len(q.delayed) > 0 {
		q.delayTimer.fireNoLaterThan(now, q.delayed[0].schedule.dueAt, q.onTimer)
	}
}

func (q *Queue[K]) makeReadyLocked(e *keyEntry[K], now int64) {
	q.recordExpiredDelayLocked(e, now)
	q.rescheduleLocked(e, schedule{state: Ready, dueAt: now, flags: e.schedule.flags}, now)
}

// recordExpiredDelayLocked adds the delay's cause to the causes of e once the delay has expired.
func (q *Queue[K]) recordExpiredDelayLocked(e *keyEntry[K], now int64) {
	if e.delayCause != nil && e.schedule.dueAt <= now {
		var c Cause
		e.delayCause.copyTo(&c)
		q.causePool.addToList(&e.causes, &c, e.schedule.dueAt)
		if c.Value != nil {
			q.cfg.Trace.OnCause(e.key, c, &e.causes.traceValue)
		}
		q.causePool.releaseList(&e.delayCause)
	}
}

// delayHeap is a min-heap of entries ordered by due time. It implements heap.Interface.
type delayHeap[K comparable] []*keyEntry[K]

func (h delayHeap[K]) Len() int { return len(h) }

func (h delayHeap[K]) Less(i, j int) bool {
	if h[i].schedule.dueAt != h[j].schedule.dueAt {
		return h[i].schedule.dueAt < h[j].schedule.dueAt
	}
	return int32(h[i].delaySeq-h[j].delaySeq) < 0 // The subtraction stays correct when delaySeq wraps around.
}

func (h delayHeap[K]) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].heapIndex, h[j].heapIndex = int32(i), int32(j)
}

// Push implements heap.Interface.
func (h *delayHeap[K]) Push(x any) {
	e := x.(*keyEntry[K]) //nolint:forcetypeassert // Only entries are pushed.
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
	deadline int64 // when the timer fires; never later than the earliest due time of any key
}

// fireNoLaterThan arms the timer so that callback runs by deadline. A timer that would fire earlier
// is left alone, because one spurious wake-up is cheaper than a reset for every key.
func (t *delayTimer) fireNoLaterThan(now, deadline int64, callback func()) {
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
