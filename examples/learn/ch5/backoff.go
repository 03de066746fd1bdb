// Package ch5 delays the retries of a failing key.
package ch5

import (
	"context"
	"sync"
	"time"

	"millrace/examples/learn/ch4"
)

// A Queue is chapter 4's queue with a failure count for each key.
type Queue struct {
	*ch4.Queue

	mu       sync.Mutex
	failures map[string]int
	retries  map[string]*time.Timer
	onDelay  func(time.Duration)
}

// NewQueue returns a queue that reports each retry's delay to onDelay.
func NewQueue(ctx context.Context, onDelay func(time.Duration)) *Queue {
	return &Queue{Queue: ch4.NewQueue(ctx), failures: map[string]int{}, retries: map[string]*time.Timer{}, onDelay: onDelay}
}

// AddRateLimited adds key after a delay that doubles with each failure. It replaces the key's earlier retry.
func (q *Queue) AddRateLimited(key string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	delay := min(5*time.Millisecond<<min(q.failures[key], 20), 1000*time.Second)
	q.failures[key]++
	q.onDelay(delay)
	q.stopRetryLocked(key)
	q.retries[key] = time.AfterFunc(delay, func() { q.Add(key) })
}

// Forget resets the failure count of key, and cancels its retry.
func (q *Queue) Forget(key string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	delete(q.failures, key)
	q.stopRetryLocked(key)
}

func (q *Queue) stopRetryLocked(key string) {
	if retry := q.retries[key]; retry != nil {
		retry.Stop()
		delete(q.retries, key)
	}
}

// Work is one worker. It takes other keys while a failed key waits.
func (q *Queue) Work(reconcile func(key string) error) {
	for key, ok := q.Get(); ok; key, ok = q.Get() {
		if err := reconcile(key); err != nil {
			q.AddRateLimited(key)
		} else {
			q.Forget(key)
		}
		q.Done(key)
	}
}
