package fifo

// Synced returns a channel that is closed once the first committed list has been popped and
// processed. It is the equivalent of client-go's HasSynced.
func (f *FIFO) Synced() <-chan struct{} { return f.synced }

// endInitialListLocked records the last queued entry, so that Synced is closed once that entry has
// been processed. If the queue is empty, it first queues a Bookmark.
func (f *FIFO) endInitialListLocked() {
	if f.head == nil {
		f.queueBookmarkLocked()
	}
	f.initialListPending, f.initialListEndSeq = false, f.lastSeq
}

// signalSyncedLocked closes synced if the processed entry e completes the initial list.
func (f *FIFO) signalSyncedLocked(e *queueNode) {
	if !f.initialListPending && e.seq >= f.initialListEndSeq {
		select {
		case <-f.synced:
		default:
			close(f.synced)
		}
	}
}
