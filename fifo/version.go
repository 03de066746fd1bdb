package fifo

import (
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// Bookmark takes the news that everything up to resourceVersion has been told.
func (f *FIFO) Bookmark(resourceVersion string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.closed {
		f.reachLocked(resourceVersion)
	}
}

// reachByLocked notes how far an event has brought the stream. The items of a
// list are in no order of time: until it is committed they bring it nowhere.
func (f *FIFO) reachByLocked(resourceVersion string) {
	if f.unseen == nil {
		f.reachLocked(resourceVersion)
	}
}

// reachLocked notes how far the stream has come. The consumer learns it with
// the entry that it pops last; if none waits and it does not know yet, a
// bookmark is queued to tell it.
func (f *FIFO) reachLocked(resourceVersion string) {
	if resourceVersion != "" {
		f.received = resourceVersion
	}
	if f.head == nil && f.received != f.told {
		f.markLocked()
	}
}

func (f *FIFO) markLocked() {
	e := f.pushLocked(types.NamespacedName{})
	e.Deltas = append(e.Deltas, Delta{Type: Bookmark, Received: time.Now()})
}

// publishLocked returns the resourceVersion for the entry that was just dequeued:
// the last version received before the new head was queued, or the latest version
// if the queue is empty. No change up to that version is still queued.
func (f *FIFO) publishLocked() string {
	f.told = f.received
	if f.head != nil {
		f.told = f.head.before
	}
	return f.told
}
