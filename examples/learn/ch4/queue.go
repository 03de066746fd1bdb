// Package ch4 moves the work from the handler to workers that share a queue of keys.
package ch4

import (
	"context"
	"sync"
)

// A Queue holds each key at most once and gives it to one worker at a time.
type Queue struct {
	cond       *sync.Cond
	order      []string
	dirty      map[string]bool // needs a reconcile
	processing map[string]bool // is being reconciled
	shutDown   bool
}

// NewQueue returns a queue that shuts down when ctx is done.
func NewQueue(ctx context.Context) *Queue {
	q := &Queue{cond: sync.NewCond(new(sync.Mutex)), dirty: map[string]bool{}, processing: map[string]bool{}}
	context.AfterFunc(ctx, func() {
		q.cond.L.Lock()
		defer q.cond.L.Unlock()
		q.shutDown = true
		q.cond.Broadcast()
	})
	return q
}

// Add requests a reconcile of key.
func (q *Queue) Add(key string) {
	q.cond.L.Lock()
	defer q.cond.L.Unlock()
	if !q.dirty[key] && !q.processing[key] {
		q.order = append(q.order, key)
		q.cond.Signal()
	}
	q.dirty[key] = true
}

// Get waits for a key. It returns false after shutdown.
func (q *Queue) Get() (string, bool) {
	q.cond.L.Lock()
	defer q.cond.L.Unlock()
	for len(q.order) == 0 && !q.shutDown {
		q.cond.Wait()
	}
	if q.shutDown {
		return "", false
	}
	key := q.order[0]
	q.order = q.order[1:]
	delete(q.dirty, key)
	q.processing[key] = true
	return key, true
}

// Done releases key, and queues it again if it was added during the reconcile.
func (q *Queue) Done(key string) {
	q.cond.L.Lock()
	defer q.cond.L.Unlock()
	delete(q.processing, key)
	if q.dirty[key] {
		q.order = append(q.order, key)
		q.cond.Signal()
	}
}

// Work is one worker. It retries a failed key immediately.
func (q *Queue) Work(reconcile func(key string) error) {
	for key, ok := q.Get(); ok; key, ok = q.Get() {
		if err := reconcile(key); err != nil {
			q.Add(key)
		}
		q.Done(key)
	}
}
