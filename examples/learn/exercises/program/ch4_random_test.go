package main_test

import (
	"math/rand/v2"
	"sync"
	"time"

	program "millrace/examples/learn/exercises/program"
)

// A queueModel records what the callers of a WorkQueue have seen. It counts an Add before the call and a Get after it, so it never expects too much.
type queueModel struct {
	mu      sync.Mutex
	credit  map[string]int  // calls of Add minus results of Get
	pending map[string]bool // added since Get last returned the key
	held    map[string]bool
}

func (m *queueModel) add(key string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.credit[key]++
	m.pending[key] = true
}

func (m *queueModel) get(key string) (added, free bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	added, free = m.credit[key] > 0, !m.held[key]
	m.credit[key]--
	m.held[key] = true
	delete(m.pending, key)
	return added, free
}

func (m *queueModel) done(key string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.held, key)
}

// starved returns a key that an idle worker should have received, or "".
func (m *queueModel) starved(workers int) string {
	m.mu.Lock()
	defer m.mu.Unlock()
	for key := range m.pending {
		if !m.held[key] && len(m.held) < workers {
			return key
		}
	}
	return ""
}

// randomQueueCalls has several handlers and workers use one queue at almost the same time.
func randomQueueCalls(s *scenario, random *rand.Rand) {
	const workers, longReconcile = 3, 10 * time.Second
	queue, model := program.NewWorkQueue(), &queueModel{credit: map[string]int{}, pending: map[string]bool{}, held: map[string]bool{}}
	for worker := range workers {
		own := rand.New(rand.NewPCG(random.Uint64(), 0))
		go func() {
			for {
				key, ok := queue.Get()
				s.Printf("worker %d: Get returns %q, %t", worker, key, ok)
				s.requiref(ok, "Get returned false before ShutDown. %s", waitInLoop)
				added, free := model.get(key)
				s.requiref(added, "Get returned %q more often than it was added. %s", key, waitInLoop)
				s.requiref(free, "two workers hold %s at once. Take a key and mark it as processing without unlocking in between.", key)
				time.Sleep(pick(own, 0, microseconds(own), microseconds(own), microseconds(own), longReconcile))
				s.Printf("worker %d: Done(%q)", worker, key)
				model.done(key)
				queue.Done(key)
			}
		}()
	}
	for range 150 {
		for range 1 + random.IntN(6) {
			key := pick(random, "web", "job", "db")
			time.AfterFunc(microseconds(random), func() {
				s.Printf("handler: Add(%q)", key)
				model.add(key)
				queue.Add(key)
			})
		}
		for _, wait := range []time.Duration{longReconcile / 2, 7 * longReconcile} {
			s.wait(wait)
			key := model.starved(workers)
			s.requiref(key == "", "%s was added and no worker holds it, but a worker is still waiting in Get. The key or a wake-up was lost. "+
				"Test and change the queue without unlocking in between, and wake a worker for each key that you queue.", key)
		}
	}
	s.over.Store(true)
	queue.ShutDown() // a Get that polls would otherwise never end
}

const waitInLoop = "Another worker can take the key before a woken worker runs, so call cond.Wait in a for loop, not in an if."
