package fifo

import (
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// Bookmark records that the producer has delivered every change up to resourceVersion.
func (f *FIFO) Bookmark(resourceVersion string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.closed {
		f.advanceVersionLocked(resourceVersion)
	}
}

// advanceVersionUnlessListingLocked records the stream's resourceVersion, except during a list.
// List items are not ordered by resourceVersion, so a list advances the version only on Commit.
func (f *FIFO) advanceVersionUnlessListingLocked(resourceVersion string) {
	if f.notYetListed == nil {
		f.advanceVersionLocked(resourceVersion)
	}
}

// advanceVersionLocked records the stream's latest resourceVersion. The consumer normally receives
// that version with the last queued entry. If the queue is empty, a Bookmark is queued to carry it.
func (f *FIFO) advanceVersionLocked(resourceVersion string) {
	if resourceVersion != "" {
		f.receivedRV = resourceVersion
	}
	if f.head == nil && f.receivedRV != f.lastPoppedRV {
		f.queueBookmarkLocked()
	}
}

func (f *FIFO) queueBookmarkLocked() {
	e := f.enqueueLocked(types.NamespacedName{})
	e.Deltas = append(e.Deltas, Delta{Type: Bookmark, Received: time.Now()})
}

// updatePoppedVersionLocked returns the Entry.ResourceVersion of the entry that was just dequeued.
// Every change up to that version must have left the queue. It is therefore the version received
// just before the next entry was queued, or the latest version if the queue is empty.
func (f *FIFO) updatePoppedVersionLocked() string {
	f.lastPoppedRV = f.receivedRV
	if f.head != nil {
		f.lastPoppedRV = f.head.rvWhenQueued
	}
	return f.lastPoppedRV
}
