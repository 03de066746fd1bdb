package workqueue

// keyEntry holds the queue's state for one key. With a 32-byte key it takes 112 bytes, exactly one
// allocator size class. The size matters when 100,000 keys are backing off.
type keyEntry[K comparable] struct {
	key      K
	schedule schedule

	heapIndex int32
	failures  int32  // failures since the last Forget or Reset
	delaySeq  uint32 // orders keys with the same due time, first in, first out
	keyHash   uint32

	prev, next *keyEntry[K] // links of the entryList that holds this entry, if any

	namespaceQueues *namespaceQueues[K]
	activeReconcile *activeReconcile // the reconcile in flight; non-nil between Get and Done
	causes          *causeNode       // why the key is enqueued for its next reconcile
	delayCause      *causeNode       // why the key is delayed; moved to causes when the delay expires
}

func (e *keyEntry[K]) state() State {
	switch {
	case e.activeReconcile == nil:
		return e.schedule.state
	case e.schedule.state == Ready:
		return Dirty
	default:
		return Processing
	}
}
