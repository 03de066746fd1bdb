package main

import (
	"context"
	"sync"
	"time"
)

// A SharedInformer serves any number of handlers from one list, one watch and one cache.
type SharedInformer struct {
	// Cache is not informer.Cache, which changes outside mu. A late handler would find a change there, and then get it again from distribute.
	Cache    *Cache
	informer *Informer

	mu        sync.Mutex // makes a change of Cache and its notifications one step; never held during a call of a handler
	listeners map[*listener]bool
	listed    bool // the first list is in Cache
}

// A listener is one handler with its unbounded buffer.
type listener struct {
	handler         func(old, current Object)
	pending         []notification // guarded by SharedInformer.mu
	wake            chan struct{}
	synced, removed chan struct{}
}

// A notification is one call of a handler. One without objects marks the end of the handler's initial objects.
type notification struct{ old, current Object }

// NewSharedInformer returns an informer without handlers that is not yet running.
func NewSharedInformer(source Source, transform func(Object)) *SharedInformer {
	s := &SharedInformer{Cache: NewCache(), listeners: map[*listener]bool{}}
	s.informer = NewInformer(source, transform, s.distribute)
	return s
}

// Run runs the informer until ctx is done, and then removes every handler.
func (s *SharedInformer) Run(ctx context.Context) {
	go func() {
		select {
		case <-s.informer.Synced():
			s.markListed()
		case <-ctx.Done():
		}
	}()
	s.informer.Run(ctx)
	s.mu.Lock()
	defer s.mu.Unlock()
	for l := range s.listeners {
		s.removeLocked(l)
	}
}

// AddHandler adds a handler, which first gets each cached object and then every later change.
func (s *SharedInformer) AddHandler(handler func(old, current Object), resync time.Duration) (synced <-chan struct{}, remove func()) {
	l := &listener{handler: handler, wake: make(chan struct{}, 1), synced: make(chan struct{}), removed: make(chan struct{})}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, object := range s.Cache.Snapshot() {
		l.push(notification{current: object})
	}
	s.listeners[l] = true
	if s.listed {
		l.push(notification{})
	}
	go s.serve(l, resync)
	return l.synced, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.removeLocked(l)
	}
}

func (s *SharedInformer) removeLocked(l *listener) {
	if s.listeners[l] {
		delete(s.listeners, l)
		l.pending = nil
		close(l.removed)
	}
}

// distribute is the handler of s.informer. It only appends to buffers, so it never waits for a handler.
func (s *SharedInformer) distribute(old, current Object) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if current == nil {
		s.Cache.Apply(Delta{Object: old, Deleted: true})
	} else {
		s.Cache.Apply(Delta{Object: current})
	}
	for l := range s.listeners {
		l.push(notification{old: old, current: current})
	}
}

func (s *SharedInformer) markListed() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.listed = true
	for l := range s.listeners {
		l.push(notification{})
	}
}

// resync holds the lock so that no newer change can enter the buffer before an object of the snapshot.
func (s *SharedInformer) resync(l *listener) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, object := range s.Cache.Snapshot() {
		l.push(notification{old: object, current: object})
	}
}

// serve calls one handler until it is removed.
func (s *SharedInformer) serve(l *listener, resync time.Duration) {
	ticks := time.Tick(resync) // nil, and so never ready, unless resync is positive
	for {
		select {
		case <-l.wake:
		case <-ticks:
			s.resync(l)
		case <-l.removed:
			return
		}
		for n, ok := s.pop(l); ok; n, ok = s.pop(l) {
			if n == (notification{}) {
				close(l.synced)
			} else {
				l.handler(n.old, n.current)
			}
		}
	}
}

func (s *SharedInformer) pop(l *listener) (n notification, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if ok = s.listeners[l] && len(l.pending) > 0; ok {
		n, l.pending = l.pending[0], l.pending[1:]
	}
	return n, ok
}

func (l *listener) push(n notification) {
	l.pending = append(l.pending, n)
	select {
	case l.wake <- struct{}{}:
	default:
	}
}
