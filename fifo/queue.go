package fifo

import "k8s.io/apimachinery/pkg/types"

// queueNode is an Entry in the queue's linked list.
type queueNode struct {
	Entry
	rvWhenQueued string // FIFO.receivedRV just before this entry was queued
	seq          uint64
	next         *queueNode
	inlineDeltas [1]Delta // initial storage for Deltas, so that one delta needs no allocation
}

// getOrEnqueueEntryLocked returns the queued entry for a key, and appends one if there is none.
func (f *FIFO) getOrEnqueueEntryLocked(key types.NamespacedName) *queueNode {
	e := f.entriesByKey[key]
	if e == nil {
		e = f.enqueueLocked(key)
		f.entriesByKey[key] = e
	}
	return e
}

func (f *FIFO) enqueueLocked(key types.NamespacedName) *queueNode {
	f.lastSeq++
	e := &queueNode{rvWhenQueued: f.receivedRV, seq: f.lastSeq}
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

func (f *FIFO) dequeueLocked() *queueNode {
	e := f.head
	if f.head = e.next; f.head == nil {
		f.tail = nil
	}
	e.next, f.inFlightEntry = nil, e
	e.ResourceVersion = f.updatePoppedVersionLocked()
	f.deleteFromKeyMapLocked(e.Key)
	signalNonBlocking(f.wakeProducer)
	return e
}

// mapShrinkThreshold is the peak size above which entriesByKey is reallocated once it is empty. Go
// maps never shrink, and the initial list can be large.
const mapShrinkThreshold = 1024

func (f *FIFO) deleteFromKeyMapLocked(key types.NamespacedName) {
	f.peakEntryCount = max(f.peakEntryCount, len(f.entriesByKey))
	delete(f.entriesByKey, key)
	if len(f.entriesByKey) == 0 && f.peakEntryCount > mapShrinkThreshold {
		f.entriesByKey, f.peakEntryCount = map[types.NamespacedName]*queueNode{}, 0
	}
}

func (f *FIFO) notifyConsumer() { signalNonBlocking(f.wakeConsumer) }

func signalNonBlocking(ch chan struct{}) {
	select {
	case ch <- struct{}{}:
	default:
	}
}
