package main

import "context"

// An Informer keeps a Cache up to date, and calls a handler after each change.
//
//	Reflector → transform → DeltaFIFO → Cache → handler
//
// The DeltaFIFO is a type that you design. It is the Reflector's Store, and it queues any number of deltas, so the
// Reflector never waits for the handler.
type Informer struct {
	Cache *Cache
	// Add your fields here.
}

// NewInformer returns an informer that is not yet running.
//
//   - Call transform on each object from the server before you queue it. It modifies the object in place.
//   - Call handler after a change is in the cache. old is what the cache held before. For a new object, old is nil.
//     For a deletion, current is nil. They are never both nil.
//   - Make one call of handler at a time, and keep each object's changes in order.
//   - You may merge queued updates of an object, but a recreated object is a deletion and then a creation.
func NewInformer(source Source, transform func(Object), handler func(old, current Object)) *Informer {
	return &Informer{Cache: NewCache()}
}

// Run runs the informer until ctx is done.
func (i *Informer) Run(ctx context.Context) {
}

// Synced returns a channel that is closed when the cache and the handler have processed the whole first list.
func (i *Informer) Synced() <-chan struct{} {
	return nil
}
