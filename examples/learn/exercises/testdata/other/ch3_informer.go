package main

import (
	"context"
	"sync"
)

// An Informer starts a goroutine for each step. A second mutex serializes the handler, and each goroutine runs the oldest step.
// A relist is a step too, so it sees a cache that has every earlier delta.
type Informer struct {
	Cache *Cache

	source    Source
	transform func(Object)
	handler   func(old, current Object)
	synced    chan struct{}
	syncOnce  sync.Once
	handling  sync.Mutex

	mu    sync.Mutex
	steps []func()
}

func NewInformer(source Source, transform func(Object), handler func(old, current Object)) *Informer {
	return &Informer{Cache: NewCache(), source: source, transform: transform, handler: handler, synced: make(chan struct{})}
}

func (i *Informer) Run(ctx context.Context) { Reflector{Source: i.source, Store: i}.Run(ctx) }

func (i *Informer) Synced() <-chan struct{} { return i.synced }

func (i *Informer) Add(d Delta) {
	i.transform(d.Object)
	i.queue(func() { i.apply(d) })
}

func (i *Informer) Replace(listed []Object) {
	for _, object := range listed {
		i.transform(object)
	}
	i.queue(func() {
		for _, d := range Diff(i.Cache.Snapshot(), listed) {
			i.apply(d)
		}
		i.syncOnce.Do(func() { close(i.synced) })
	})
}

func (i *Informer) queue(step func()) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.steps = append(i.steps, step)
	go func() {
		i.handling.Lock()
		defer i.handling.Unlock()
		i.mu.Lock()
		oldest := i.steps[0]
		i.steps = i.steps[1:]
		i.mu.Unlock()
		oldest()
	}()
}

func (i *Informer) apply(d Delta) {
	switch old := i.Cache.Apply(d); {
	case !d.Deleted:
		i.handler(old, d.Object)
	case old != nil:
		i.handler(old, nil)
	}
}
