package workqueue

import (
	"cmp"
	"container/heap"
	"slices"
	"time"
)

// delayQueue orders the delayed keys by due time. One timer serves all of them.
type delayQueue[K comparable] struct {
	heap  delayHeap[K]
	timer delayTimer
	seq   uint64 // the latest keyEntry.delaySeq, which orders keys with the same due time
}

func (d *delayQueue[K]) len() int { return len(d.heap) }

// first returns the entry that is due first. The queue must not be empty.
func (d *delayQueue[K]) first() *keyEntry[K] { return d.heap[0] }

func (d *delayQueue[K]) push(e *keyEntry[K]) {
	d.seq++
	e.delaySeq = d.seq
	heap.Push(&d.heap, e)
}

func (d *delayQueue[K]) remove(e *keyEntry[K]) {
	heap.Remove(&d.heap, e.heapIndex)
	if worthShrinking(len(d.heap), cap(d.heap)) {
		d.heap = slices.Clone(d.heap)
	}
}

// delayHeap is a min-heap of entries ordered by due time. It implements heap.Interface.
type delayHeap[K comparable] []*keyEntry[K]

func (h delayHeap[K]) Len() int { return len(h) }

func (h delayHeap[K]) Less(i, j int) bool {
	return cmp.Or(h[i].schedule.dueAt.Compare(h[j].schedule.dueAt), cmp.Compare(h[i].delaySeq, h[j].delaySeq)) < 0
}

func (h delayHeap[K]) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].heapIndex, h[j].heapIndex = i, j
}

// Push implements heap.Interface.
func (h *delayHeap[K]) Push(x any) {
	e := x.(*keyEntry[K]) //nolint:forcetypeassert // Only entries are pushed.
	e.heapIndex = len(*h)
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
	deadline time.Time // when the timer fires; never later than the earliest due time of any key
}

// fireNoLaterThan arms the timer so that callback runs by deadline. It does not postpone a timer
// that would fire earlier: one needless wake-up costs less than resetting the timer for every key.
func (t *delayTimer) fireNoLaterThan(deadline time.Time, callback func()) {
	if t.armed && !t.deadline.After(deadline) {
		return
	}
	t.armed, t.deadline = true, deadline
	if t.timer == nil {
		t.timer = time.AfterFunc(time.Until(deadline), callback)
	} else {
		t.timer.Reset(time.Until(deadline))
	}
}

func (t *delayTimer) stop() {
	if t.timer != nil {
		t.timer.Stop()
	}
	t.armed = false
}
