package indexer

import "millrace/fifo"

// Synced returns a channel that is closed once the initial list is cached and the handlers have
// processed all of it. It is the equivalent of client-go's HasSynced.
func (x *Indexer) Synced() <-chan struct{} { return x.synced }

func (x *Indexer) isSynced() bool {
	select {
	case <-x.synced:
		return true
	default:
		return false
	}
}

// markSyncedIfFIFOSynced closes x.synced once the FIFO has synced. Only Run calls it.
func (x *Indexer) markSyncedIfFIFOSynced(f *fifo.FIFO) {
	if x.isSynced() {
		return
	}
	select {
	case <-f.Synced():
		close(x.synced)
	default:
	}
}
