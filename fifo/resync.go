package fifo

import (
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// Resync queues a Sync delta, in key order, for each cached object without a pending delta. It does
// not contact the API server, so it repairs no missed event. Any goroutine may call it.
func (f *FIFO) Resync() {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		return
	}
	for _, key := range sortedKeys(f.consumerCache.Keys()) {
		f.queueSyncLocked(key)
	}
}

func (f *FIFO) queueSyncLocked(key types.NamespacedName) {
	if f.entriesByKey[key] != nil || f.inFlightEntry != nil && f.inFlightEntry.Key == key {
		return
	}
	uid, _, ok := f.consumerCache.Known(key)
	if !ok {
		return
	}
	e := f.getOrEnqueueEntryLocked(key)
	e.Deltas = append(e.Deltas, Delta{Type: Sync, UID: uid, Received: time.Now()})
}
