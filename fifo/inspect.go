package fifo

import (
	"slices"
	"time"
)

// Len returns the number of keys with pending deltas.
func (f *FIFO) Len() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.entriesByKey)
}

// Oldest returns when the first delta of the next entry arrived, or false if the queue is empty.
func (f *FIFO) Oldest() (since time.Time, ok bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.head == nil {
		return time.Time{}, false
	}
	return f.head.Deltas[0].Received, true
}

// Waiting returns copies of the first n queued entries, for debugging. Their objects are shared and
// must not be modified. ResourceVersion is empty, because Pop sets it. Any goroutine may call
// Waiting.
func (f *FIFO) Waiting(n int) []Entry {
	f.mu.Lock()
	defer f.mu.Unlock()
	var waiting []Entry
	for e := f.head; e != nil && len(waiting) < n; e = e.next {
		waiting = append(waiting, Entry{Key: e.Key, Deltas: slices.Clone(e.Deltas)})
	}
	return waiting
}
