package main

import (
	"context"
	"sync"
)

// An Informer keeps a Cache up to date, and calls a handler after each change.
type Informer struct {
	Cache *Cache

	source  Source
	handler func(old, current Object)
	fifo    *deltaFIFO
	synced  chan struct{}
}

// NewInformer returns an informer that is not yet running.
func NewInformer(source Source, transform func(Object), handler func(old, current Object)) *Informer {
	fifo := &deltaFIFO{transform: transform, known: NewCache(), wake: make(chan struct{}, 1)}
	return &Informer{Cache: NewCache(), source: source, handler: handler, fifo: fifo, synced: make(chan struct{})}
}

// Synced returns a channel that is closed when the cache and the handler have processed the first list.
func (i *Informer) Synced() <-chan struct{} { return i.synced }

// Run reads from the server on one goroutine and processes the deltas on another, until ctx is done.
func (i *Informer) Run(ctx context.Context) {
	var reflector sync.WaitGroup
	defer reflector.Wait()
	reflector.Go(func() { Reflector{Source: i.source, Store: i.fifo}.Run(ctx) })
	for {
		select {
		case <-i.fifo.wake:
		case <-ctx.Done():
			return
		}
		for _, d := range i.fifo.popAll() {
			i.process(d)
		}
	}
}

func (i *Informer) process(d Delta) {
	if d.Object == nil {
		close(i.synced)
		return
	}
	old := i.Cache.Apply(d)
	if !d.Deleted {
		i.handler(old, d.Object)
	} else if old != nil {
		i.handler(old, nil)
	}
}

// A deltaFIFO is an unbounded queue of deltas. A delta without an object marks the end of the first list.
type deltaFIFO struct {
	transform func(Object)
	wake      chan struct{} // signals that f.pending may have deltas

	// Only the reflector's goroutine uses these two fields.
	known  *Cache // what the informer's cache will hold once the queue is empty
	listed bool

	mu      sync.Mutex
	pending []Delta
}

func (f *deltaFIFO) Add(d Delta) {
	if !d.Tombstone { // a tombstone's object is already transformed, and readers may be using it
		f.transform(d.Object)
	}
	f.known.Apply(d)
	f.push(d)
}

// Replace diffs the list against f.known rather than the informer's cache, because that cache lacks the deltas that are still queued.
func (f *deltaFIFO) Replace(listed []Object) {
	for _, d := range Diff(f.known.Snapshot(), listed) {
		f.Add(d)
	}
	if !f.listed {
		f.listed = true
		f.push(Delta{})
	}
}

func (f *deltaFIFO) push(d Delta) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.pending = append(f.pending, d)
	select {
	case f.wake <- struct{}{}:
	default:
	}
}

func (f *deltaFIFO) popAll() []Delta {
	f.mu.Lock()
	defer f.mu.Unlock()
	deltas := f.pending
	f.pending = nil
	return deltas
}
