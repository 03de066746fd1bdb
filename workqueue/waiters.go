package workqueue

import (
	"context"
	"slices"
	"sync"
)

// waiters is a condition variable whose wait can be cancelled. It wakes the most recent
// waiter first, so that surplus workers stay asleep. The queue's lock guards it.
type waiters struct {
	blocked []chan struct{} // one channel of capacity 1 per blocked Get
	free    []chan struct{} // channels for reuse
}

// wait unlocks mu, blocks until it is signalled or ctx is done, and locks mu again.
func (w *waiters) wait(ctx context.Context, mu *sync.Mutex) {
	var wake chan struct{}
	if last := len(w.free) - 1; last >= 0 {
		wake, w.free = w.free[last], w.free[:last]
	} else {
		wake = make(chan struct{}, 1)
	}
	w.blocked = append(w.blocked, wake)
	mu.Unlock()
	select {
	case <-wake:
		mu.Lock()
	case <-ctx.Done():
		mu.Lock()
		if i := slices.Index(w.blocked, wake); i >= 0 {
			w.blocked = slices.Delete(w.blocked, i, i+1)
		} else {
			<-wake // A signal raced with the cancellation. Drain it before reuse.
		}
	}
	w.free = append(w.free, wake)
}

func (w *waiters) signal() {
	if last := len(w.blocked) - 1; last >= 0 {
		w.blocked[last] <- struct{}{}
		w.blocked = w.blocked[:last]
	}
}

func (w *waiters) broadcast() {
	for len(w.blocked) > 0 {
		w.signal()
	}
}
