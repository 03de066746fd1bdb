package main

import (
	"context"
	"sync"
	"time"
)

// A SharedInformer has no buffers. Each call of a handler has a goroutine, which waits for the handler's previous call.
type SharedInformer struct {
	Cache *Cache

	inner  *Informer
	mu     sync.Mutex
	chains map[*callChain]func()
}

type callChain struct {
	handler func(old, current Object)
	last    chan struct{}
	done    <-chan struct{}
}

func (c *callChain) then(f func()) {
	previous, next := c.last, make(chan struct{})
	c.last = next
	go func() {
		defer close(next)
		select {
		case <-previous:
		case <-c.done:
		}
		select {
		case <-c.done:
		default:
			f()
		}
	}()
}

func NewSharedInformer(source Source, transform func(Object)) *SharedInformer {
	s := &SharedInformer{Cache: NewCache(), chains: map[*callChain]func(){}}
	s.inner = NewInformer(source, transform, func(old, current Object) {
		d := Delta{Object: current}
		if current == nil {
			d = Delta{Object: old, Deleted: true}
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		s.Cache.Apply(d)
		for c := range s.chains {
			c.then(func() { c.handler(old, current) })
		}
	})
	return s
}

func (s *SharedInformer) Run(ctx context.Context) {
	s.inner.Run(ctx)
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, cancel := range s.chains {
		cancel()
	}
}

func (s *SharedInformer) AddHandler(handler func(old, current Object), resync time.Duration) (<-chan struct{}, func()) {
	ctx, cancel := context.WithCancel(context.Background())
	c, synced := &callChain{handler: handler, last: make(chan struct{}), done: ctx.Done()}, make(chan struct{})
	close(c.last)
	s.mu.Lock()
	s.chains[c] = cancel
	for _, o := range s.Cache.Snapshot() {
		c.then(func() { handler(nil, o) })
	}
	s.mu.Unlock()
	go func() {
		for listed, ticks := s.inner.Synced(), time.Tick(resync); ; {
			select {
			case <-listed:
				listed = nil
				s.mu.Lock()
				c.then(func() { close(synced) })
			case <-ticks:
				s.mu.Lock()
				for _, o := range s.Cache.Snapshot() {
					c.then(func() { handler(o, o) })
				}
			case <-ctx.Done():
				return
			}
			s.mu.Unlock()
		}
	}()
	return synced, func() {
		cancel()
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.chains, c)
	}
}
