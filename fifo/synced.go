package fifo

// Synced is closed once the first list that was committed has been popped and
// processed: every object of it, and the news of the list's end. Events before
// that list change nothing about it.
func (f *FIFO) Synced() <-chan struct{} { return f.synced }

// endInitialLocked notes what has to be processed for the first list to be
// done: all that is queued now, which is its end at least.
func (f *FIFO) endInitialLocked() {
	if f.head == nil {
		f.markLocked()
	}
	f.initial, f.lastSeen = false, f.sequence
}

// signalSyncedLocked closes synced if the processed entry e completes the initial list.
func (f *FIFO) signalSyncedLocked(e *entry) {
	if !f.initial && e.sequence >= f.lastSeen {
		select {
		case <-f.synced:
		default:
			close(f.synced)
		}
	}
}
