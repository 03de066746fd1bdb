package main

import (
	"context"
	"time"
)

// A SharedInformer serves any number of handlers from one list, one watch and one cache. It is safe for concurrent use.
//
//	                 ┌→ buffer → handler
//	Informer → Cache ┤
//	                 └→ buffer → handler
type SharedInformer struct {
	Cache *Cache // it has each change before any handler gets that change
	// Add your fields here.
}

// NewSharedInformer returns an informer without handlers that is not yet running. Build it on your Informer from chapter 3.
// That Informer writes its own cache outside your lock, so a late handler's objects must come from a second Cache.
func NewSharedInformer(source Source, transform func(Object)) *SharedInformer {
	return &SharedInformer{Cache: NewCache()}
}

// Run runs the informer until ctx is done, and then removes every handler.
func (s *SharedInformer) Run(ctx context.Context) {
}

// AddHandler adds a handler, before or during Run. It does not wait for any handler. The handler's arguments are as in chapter 3.
//
//   - The handler first gets each cached object as a new object, and then every later change. It misses nothing, and gets nothing twice.
//   - Make one call of this handler at a time, in order. A slow handler delays neither the cache nor another handler, and loses no change.
//   - If resync is positive, call handler(object, object) for each cached object at that interval, in order with the changes. Other
//     handlers do not get those calls.
//   - Close synced when the first list is in the cache, and this handler has returned for its initial objects. Those are the first
//     list or, for a late handler, the cached objects.
//   - remove discards the handler's buffer and stops its calls. It does not wait for a running call, so the handler itself can call it.
//     Calling remove again has no effect.
func (s *SharedInformer) AddHandler(handler func(old, current Object), resync time.Duration) (synced <-chan struct{}, remove func()) {
	return nil, func() {}
}
