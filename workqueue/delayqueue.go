package workqueue

import (
	"container/heap"
	"slices"
	"time"
)

// minHeapCapacityToShrink is the capacity above which a mostly empty delay heap is reallocated.
const minHeapCapacityToShrink = 4096

// delayQueue orders the delayed keys by due time. One timer serves all of them.
type delayQueue[K comparable] struct {
	heap  delayHeap[K]
	timer delayTimer
	seq   uint32 // the latest keyEntry.delaySeq, which orders keys with the same due time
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
	heap.Remove(&d.heap, int(e.heapIndex))
	if cap(d.heap) > minHeapCapacityToShrink && len(d.heap) < cap(d.heap)/8 {
		d.heap = slices.Clone(d.heap)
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

// fireNoLaterThan arms the timer so that callback runs by deadline. It does not postpone a timer
// that would fire earlier: one needless wake-up costs less than resetting the timer for every key.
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
