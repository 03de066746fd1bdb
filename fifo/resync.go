package fifo

import (
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// Resync queues a Sync for every object that the consumer has and that has no
// news, in the order of their keys. It is a replay of the cache: the consumer
// looks again at what it holds, and no event that was missed is repaired by it.
// It may be called by any goroutine.
func (f *FIFO) Resync() {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		return
	}
	for _, key := range sorted(f.known.Keys()) {
		f.remindLocked(key)
	}
}

// remindLocked queues a Sync, unless the object has something to tell already.
func (f *FIFO) remindLocked(key types.NamespacedName) {
	if f.items[key] != nil || f.working != nil && f.working.Key == key {
		return
	}
	uid, _, ok := f.known.Known(key)
	if !ok {
		return
	}
	e := f.entryLocked(key)
	e.Deltas = append(e.Deltas, Delta{Type: Sync, UID: uid, Received: time.Now()})
}
