package main_test

import (
	"sync/atomic"
	"testing"

	program "millrace/examples/learn/exercises/program"
)

// A testQueue wraps a WorkQueue and logs each call to it.
type testQueue struct {
	s     *scenario
	queue *program.WorkQueue
}

func (q testQueue) add(keys ...string) {
	for _, key := range keys {
		q.s.Printf("handler: Add(%q)", key)
		q.queue.Add(key)
	}
}

func (q testQueue) done(key string) {
	q.s.Printf("worker: Done(%q)", key)
	q.queue.Done(key)
}

const waiting, shutDown = "nothing", "false"

// get starts a worker that calls Get. The returned function reports what the worker has received so far.
func (q testQueue) get() (received func() string) {
	var result atomic.Value
	result.Store(waiting)
	q.s.Printf("worker: calls Get")
	go func() {
		key, ok := q.queue.Get()
		q.s.Printf("worker: Get returns %q, %t", key, ok)
		if !ok {
			key = shutDown
		}
		result.Store(key)
	}()
	q.s.settle()
	return func() string {
		q.s.settle()
		return result.Load().(string)
	}
}

func TestChapter4(t *testing.T) {
	checkQueue := func(name string, run func(*scenario, testQueue)) {
		check(t, name, func(s *scenario) { run(s, testQueue{s, program.NewWorkQueue()}) })
	}

	checkQueue("returns keys in order", func(s *scenario, q testQueue) {
		keys := []string{"web", "job", "db", "api", "ui"}
		q.add(keys...)
		for _, key := range keys {
			s.requiref(q.get()() == key, "Get must return %s, the key that has waited longest. In any other order, a key could starve.", key)
		}
	})

	checkQueue("waits for a key", func(s *scenario, q testQueue) {
		first, second := q.get(), q.get()
		s.requiref(first() == waiting, "the queue is empty, and Get returned instead of waiting.")
		q.add("web", "job")
		s.requiref(first() != waiting && second() != waiting, "two keys were added for two idle workers, but a worker is still waiting. Add must wake one.")
	})

	checkQueue("holds a key once", func(s *scenario, q testQueue) {
		q.add("web", "job", "web")
		s.requiref(q.get()() == "web", "adding web again must not change its place in the queue.")
		q.get()
		q.done("web")
		next := q.get()
		s.requiref(next() == waiting, "web was returned again, although it was not added after Get. One reconcile covers all earlier changes.")
		q.add("web")
		s.requiref(next() == "web", "web changed after its reconcile had finished, and your queue dropped it. Done must release the key.")
	})

	checkQueue("gives a key to one worker at a time", func(s *scenario, q testQueue) {
		q.add("web")
		q.get()
		q.add("web", "job")
		s.requiref(q.get()() == "job", "one worker holds web, so the second must get job. If two workers reconciled web at once, the older write could win.")
	})

	checkQueue("keeps a change that arrives during a reconcile", func(s *scenario, q testQueue) {
		q.add("web")
		q.get()
		q.add("web", "web")
		next := q.get()
		q.done("web")
		s.requiref(next() == "web", "web changed during its reconcile, and no worker got it again. That change is lost. Done must queue it and wake a worker.")
		q.done("web")
		s.requiref(q.get()() == waiting, "web was added twice during one reconcile, which needs only one more reconcile.")
	})

	checkQueue("shuts down", func(s *scenario, q testQueue) {
		first, second := q.get(), q.get()
		s.Printf("controller: ShutDown()")
		q.queue.ShutDown()
		s.requiref(first() == shutDown && second() == shutDown, "a worker is still waiting after ShutDown. Wake all of them, and return false.")
		s.requiref(q.get()() == shutDown, "a Get after ShutDown must return false too.")
	})
}
