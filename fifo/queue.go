package fifo

import "k8s.io/apimachinery/pkg/types"

// entry is a node of the queue's linked list.
type entry struct {
	Entry
	precedingRV  string // FIFO.receivedRV just before this entry was queued
	seq          uint64
	next         *entry
	inlineDeltas [1]Delta // backs Deltas, which saves an allocation if there is only one delta
}

// entryForLocked returns the queued entry for a key, and appends one if there is none.
func (f *FIFO) entryForLocked(key types.NamespacedName) *entry {
	e := f.items[key]
	if e == nil {
		e = f.enqueueLocked(key)
		f.items[key] = e
	}
	return e
}

func (f *FIFO) enqueueLocked(key types.NamespacedName) *entry {
	f.lastSeq++
	e := &entry{precedingRV: f.receivedRV, seq: f.lastSeq}
	e.Key = key
	e.Deltas = e.inlineDeltas[:0]
	if f.tail == nil {
		f.head = e
	} else {
		f.tail.next = e
	}
	f.tail = e
	f.notifyConsumer()
	return e
}

func (f *FIFO) dequeueLocked() *entry {
	e := f.head
	if f.head = e.next; f.head == nil {
		f.tail = nil
	}
	e.next, f.processing = nil, e
	e.ResourceVersion = f.publishVersionLocked()
	f.deleteItemLocked(e.Key)
	signal(f.wakeProducer)
	return e
}

// shrinkThreshold is the peak size above which the items map is reallocated once it is empty. Go
// maps never shrink, and the initial list can be large.
const shrinkThreshold = 1024

func (f *FIFO) deleteItemLocked(key types.NamespacedName) {
	f.peakItems = max(f.peakItems, len(f.items))
	delete(f.items, key)
	if len(f.items) == 0 && f.peakItems > shrinkThreshold {
		f.items, f.peakItems = map[types.NamespacedName]*entry{}, 0
	}
}

func (f *FIFO) notifyConsumer() { signal(f.wakeConsumer) }

func signal(ch chan struct{}) {
	select {
	case ch <- struct{}{}:
	default: // A signal is already pending.
	}
}
