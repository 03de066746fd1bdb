package main

// A WorkQueue holds each key at most once, and gives it to one worker at a time. It is safe for concurrent use.
type WorkQueue struct {
	// Add your fields here.
}

// NewWorkQueue returns an empty queue.
func NewWorkQueue() *WorkQueue {
	return &WorkQueue{}
}

// Add requests a reconcile of key. It never blocks. If the key is already waiting, Add has no effect.
func (q *WorkQueue) Add(key string) {
}

// Get waits for the oldest key that no worker holds. The caller then holds that key until it calls Done.
// After ShutDown, Get returns false instead of waiting. It may first return the keys that are still queued.
func (q *WorkQueue) Get() (key string, ok bool) {
	return "", false
}

// Done releases key. If the key was added while a worker held it, Done queues it again, behind the other keys.
// Otherwise the queue keeps nothing about the key.
func (q *WorkQueue) Done(key string) {
}

// ShutDown makes every waiting Get return false.
func (q *WorkQueue) ShutDown() {
}
