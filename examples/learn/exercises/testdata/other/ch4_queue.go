package main

import "sync"

// A WorkQueue has one state for each key, and wakes its workers by closing a channel. It drains after ShutDown.
type WorkQueue struct {
	mu      sync.Mutex
	states  map[string]keyState
	order   []string
	changed chan struct{}
	closed  bool
}

type keyState int

const (
	idle keyState = iota
	queued
	held
	heldAndChanged
)

func NewWorkQueue() *WorkQueue {
	return &WorkQueue{states: map[string]keyState{}, changed: make(chan struct{})}
}

func (q *WorkQueue) Add(key string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	switch q.states[key] {
	case idle:
		q.push(key)
	case held:
		q.states[key] = heldAndChanged
	}
}

func (q *WorkQueue) Get() (string, bool) {
	for {
		q.mu.Lock()
		if len(q.order) > 0 {
			defer q.mu.Unlock()
			key := q.order[0]
			q.order, q.states[key] = q.order[1:], held
			return key, true
		}
		changed, closed := q.changed, q.closed
		q.mu.Unlock()
		if closed {
			return "", false
		}
		<-changed
	}
}

func (q *WorkQueue) Done(key string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	state := q.states[key]
	if delete(q.states, key); state == heldAndChanged {
		q.push(key)
	}
}

func (q *WorkQueue) ShutDown() {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.closed {
		q.closed = true
		close(q.changed)
	}
}

func (q *WorkQueue) push(key string) {
	if !q.closed {
		q.order, q.states[key] = append(q.order, key), queued
		close(q.changed)
		q.changed = make(chan struct{})
	}
}
