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
		f.advanceLocked(resourceVersion)
	}
}

// advanceUnlessListingLocked calls advanceLocked unless a list is in progress. List items are not
// ordered by resourceVersion, so a list advances the version only on Commit.
func (f *FIFO) advanceUnlessListingLocked(resourceVersion string) {
	if f.unlisted == nil {
		f.advanceLocked(resourceVersion)
	}
}

// advanceLocked records the stream's latest resourceVersion. The consumer normally gets it with the
// last queued entry. If the queue is empty, a Bookmark is queued to carry it.
func (f *FIFO) advanceLocked(resourceVersion string) {
	if resourceVersion != "" {
		f.receivedRV = resourceVersion
	}
	if f.head == nil && f.receivedRV != f.publishedRV {
		f.queueBookmarkLocked()
	}
}

func (f *FIFO) queueBookmarkLocked() {
	e := f.enqueueLocked(types.NamespacedName{})
	e.Deltas = append(e.Deltas, Delta{Type: Bookmark, Received: time.Now()})
}

// publishVersionLocked returns the resourceVersion for the entry that was just dequeued:
// the last version received before the new head was queued, or the latest version
// if the queue is empty. No change up to that version is still queued.
func (f *FIFO) publishVersionLocked() string {
	f.publishedRV = f.receivedRV
	if f.head != nil {
		f.publishedRV = f.head.precedingRV
	}
	return f.publishedRV
}
