package schedule

import (
	"container/heap"
	"context"
	"sync"
	"time"
)

// Agenda is the simulation's event loop: a queue of functions to run at given times. Its After method only enqueues,
// so it is safe to call from any goroutine, from a scheduled function, and with locks held.
type Agenda struct {
	mu       sync.Mutex
	items    items
	sequence int
	wake     chan struct{} // capacity 1; wakes Run when a new function is due before all others
}

// item is a scheduled function.
type item struct {
	at       time.Time
	sequence int // insertion order, for functions that are due at the same time
	do       func()
}

// NewAgenda returns an empty Agenda. Scheduled functions run only during Run.
func NewAgenda() *Agenda {
	return &Agenda{wake: make(chan struct{}, 1)}
}

// After schedules a function to run once, after the delay d.
func (a *Agenda) After(d time.Duration, do func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.sequence++
	heap.Push(&a.items, item{time.Now().Add(d), a.sequence, do})
	if a.items[0].sequence != a.sequence {
		return
	}
	select {
	case a.wake <- struct{}{}:
	default:
	}
}

// Run calls the scheduled functions as they become due, until ctx is cancelled.
func (a *Agenda) Run(ctx context.Context) {
	for ctx.Err() == nil {
		do, wait := a.next()
		if do != nil {
			do()
			continue
		}
		timer := time.NewTimer(wait)
		select {
		case <-timer.C:
		case <-a.wake:
		case <-ctx.Done():
		}
		timer.Stop()
	}
}

// next pops a function that is due, or returns the time until the next one is.
func (a *Agenda) next() (do func(), wait time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.items) == 0 {
		return nil, time.Hour
	}
	if wait := time.Until(a.items[0].at); wait > 0 {
		return nil, wait
	}
	return heap.Pop(&a.items).(item).do, 0 //nolint:forcetypeassert // the heap holds only item values
}

// items is a min-heap ordered by due time.
type items []item

func (h items) Len() int { return len(h) }
func (h items) Less(i, j int) bool {
	if !h[i].at.Equal(h[j].at) {
		return h[i].at.Before(h[j].at)
	}
	return h[i].sequence < h[j].sequence
}
func (h items) Swap(i, j int) { h[i], h[j] = h[j], h[i] }
func (h *items) Push(x any)   { *h = append(*h, x.(item)) } //nolint:forcetypeassert // the heap holds only item values
func (h *items) Pop() any {
	old := *h
	last := old[len(old)-1]
	*h = old[:len(old)-1]
	return last
}
