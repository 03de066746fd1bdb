package workqueue

import (
	"context"
	"slices"
	"sync"
)

// cancellableCond is a condition variable whose wait can be cancelled. It wakes the most recent
// waiter first, so that surplus workers stay asleep. The queue's lock guards it.
type cancellableCond struct {
	blockedWaiters []chan struct{} // one channel of capacity 1 per blocked Get
	freeChannels   []chan struct{}
}

// wait unlocks mu, blocks until it is signalled or ctx is done, and locks mu again.
func (w *cancellableCond) wait(ctx context.Context, mu *sync.Mutex) {
	var wake chan struct{}
	if last := len(w.freeChannels) - 1; last >= 0 {
		wake, w.freeChannels = w.freeChannels[last], w.freeChannels[:last]
	} else {
		wake = make(chan struct{}, 1)
	}
	w.blockedWaiters = append(w.blockedWaiters, wake)
	mu.Unlock()
	select {
	case <-wake:
		mu.Lock()
	case <-ctx.Done():
		mu.Lock()
		if i := slices.Index(w.blockedWaiters, wake); i >= 0 {
			w.blockedWaiters = slices.Delete(w.blockedWaiters, i, i+1)
		} else {
			<-wake // A signal raced with the cancellation. Drain the channel before it is reused.
		}
	}
	w.freeChannels = append(w.freeChannels, wake)
}

func (w *cancellableCond) signal() {
	if last := len(w.blockedWaiters) - 1; last >= 0 {
		w.blockedWaiters[last] <- struct{}{}
		w.blockedWaiters = w.blockedWaiters[:last]
	}
}

func (w *cancellableCond) broadcast() {
	for len(w.blockedWaiters) > 0 {
		w.signal()
	}
}
