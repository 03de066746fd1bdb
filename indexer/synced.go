package indexer

import "millrace/fifo"

// Synced is closed once the first list is in the store and the handlers have
// seen every object of it: their keys are in the queues.
func (x *Indexer) Synced() <-chan struct{} { return x.synced }

func (x *Indexer) isSynced() bool {
	select {
	case <-x.synced:
		return true
	default:
		return false
	}
}

// noteSynced passes on that the FIFO is synced. Only Run calls it.
func (x *Indexer) noteSynced(f *fifo.FIFO) {
	if x.isSynced() {
		return
	}
	select {
	case <-f.Synced():
		close(x.synced)
	default:
	}
}
