package main_test

import (
	"strconv"
	"sync/atomic"
	"testing"
	"time"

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

	checkQueue("puts a key that changed during its reconcile last", func(s *scenario, q testQueue) {
		q.add("web")
		q.get()
		q.add("job", "web")
		q.done("web")
		s.requiref(q.get()() == "job", "job has waited longer than web. If Done puts a key first, a key that keeps changing starves the others.")
		q.add("web")
		q.get()
		q.done("web")
		s.requiref(q.get()() == waiting, "Done queued web, and Add queued it a second time. A key that Done queues is still dirty.")
	})

	checkQueue("shuts down", func(s *scenario, q testQueue) {
		first, second := q.get(), q.get()
		s.Printf("controller: ShutDown()")
		q.queue.ShutDown()
		s.requiref(first() == shutDown && second() == shutDown, "a worker is still waiting after ShutDown. Wake all of them, and return false.")
		s.requiref(q.get()() == shutDown, "a Get after ShutDown must return false too.")
		q.add("web") // a retry timer can still fire
	})

	checkQueue("holds any number of keys", func(s *scenario, q testQueue) {
		var added atomic.Int32
		go func() {
			for n := range 20_000 {
				q.queue.Add(strconv.Itoa(n))
				added.Add(1)
			}
		}()
		s.settle()
		s.requiref(added.Load() == 20_000, "Add blocks when %d keys are waiting. The first list adds every key before any worker starts.", added.Load())
		for n := range 20_000 {
			key, _ := q.queue.Get()
			s.requiref(key == strconv.Itoa(n), "20000 keys were added, and Get returned %q instead of key %d. Do not drop or reorder keys.", key, n)
		}
	})

	checkQueue("forgets finished keys", func(s *scenario, q testQueue) {
		for requeues := range 2 {
			s.requiref(!leaks(func(key string) {
				q.queue.Add(key)
				q.queue.Get()
				for range requeues {
					q.queue.Add(key)
					q.queue.Done(key)
					q.queue.Get()
				}
				q.queue.Done(key)
			}), "your queue keeps finished keys in memory, so it grows with every pod that ever existed. Delete map entries instead of setting them to false.")
		}
	})

	checkQueue("is safe for concurrent use", func(s *scenario, q testQueue) {
		work := func() {
			if key, ok := q.queue.Get(); ok {
				time.Sleep(time.Microsecond)
				q.queue.Done(key)
			}
		}
		time.AfterFunc(time.Second, q.queue.ShutDown)
		s.concurrently(func() { q.queue.Add("web") }, func() { q.queue.Add("job") }, work, work)
	})

	checkQueue("accepts Done after ShutDown", func(s *scenario, q testQueue) {
		q.add("web")
		q.get()
		q.add("web")
		s.Printf("controller: ShutDown()")
		q.queue.ShutDown()
		q.done("web")
		s.requiref(q.get()() != waiting, "Get waits after ShutDown.")
	})

	checkQueue("keeps the order while it grows and shrinks", growAndShrinkQueue)
	checkRandom(t, overlappingQueueCalls)
}
