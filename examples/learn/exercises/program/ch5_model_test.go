package main_test

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	program "millrace/examples/learn/exercises/program"
	"millrace/examples/learn/lab"
)

// retryDelay returns the delay after the nth failure in a row.
func retryDelay(n int) time.Duration { return min(5*time.Millisecond<<min(n-1, 20), time.Minute) }

// queueLatency returns how long a key may stay in the learner's queue although a worker waits. That is zero unless Get polls.
func queueLatency() time.Duration {
	const idle = 1234567 * time.Microsecond
	queue, start := program.NewWorkQueue(), time.Now()
	defer queue.ShutDown()
	time.AfterFunc(idle, func() { queue.Add("web") })
	if queue.Get(); time.Since(start) > idle+time.Millisecond {
		return polling
	}
	return 0
}

// A retryModel knows when one key may and must be reconciled, provided that a worker is free.
type retryModel struct {
	s     *scenario
	key   string
	queue *program.WorkQueue
	slack time.Duration // calls that are this close may take effect in either order

	mu           sync.Mutex
	random       *rand.Rand
	running      bool
	dirty        bool // added since the last reconcile started
	failures     int  // in a row
	added, ended time.Time
	notBefore    time.Time // the earliest time for the pending retry; a further failure may keep that retry or replace it
}

const recordBeforeDone = "Record the outcome before you call Done, because another worker can then take the key and finish first."

func (m *retryModel) add() {
	m.s.Printf("handler: Add(%q)", m.key)
	m.mu.Lock()
	m.added, m.dirty = time.Now(), true
	m.mu.Unlock()
	m.queue.Add(m.key)
}

func (m *retryModel) reconcile() error {
	m.requireNotOverdue()
	duration, changes := m.start()
	if changes {
		m.add()
	}
	time.Sleep(duration)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.running, m.ended = false, time.Now()
	if m.random.IntN(min(2+m.failures, 4)) == 0 || m.failures == 10 {
		m.s.Printf("reconcile of %s: succeeds", m.key)
		m.failures, m.notBefore = 0, time.Time{}
		return nil
	}
	m.s.Printf("reconcile of %s: fails", m.key)
	if m.failures++; m.notBefore.IsZero() {
		m.notBefore = m.ended.Add(retryDelay(m.failures) / 2)
	}
	return pick(m.random, failures...)
}

// start requires a cause for a reconcile. It returns how long the reconcile takes, and whether the key is added meanwhile.
func (m *retryModel) start() (time.Duration, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.s.requiref(!m.running, "two workers reconcile %s at once. Call Done once for each Get, after the reconcile, and retry only through the queue.", m.key)
	if time.Since(m.ended) > m.slack && time.Since(m.added) > m.slack {
		m.s.requiref(m.failures > 0, "%s succeeded, and was retried anyway. A success must stop the pending retry. %s", m.key, recordBeforeDone)
		m.s.requiref(!time.Now().Before(m.notBefore), "%s failed %d times in a row, and was retried after %s instead of %s. "+
			"Count every failure, and keep one timer for each key. %s", m.key, m.failures, time.Since(m.ended), retryDelay(m.failures), recordBeforeDone)
		m.notBefore = time.Time{}
	}
	m.running, m.dirty = true, false
	return pick(m.random, 0, 0, 0, microseconds(m.random), 30*time.Millisecond), m.random.IntN(2) == 0
}

// requireNotOverdue returns the time until the pending retry, if that has no jitter.
func (m *retryModel) requireNotOverdue() time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	idle := time.Since(m.ended)
	m.s.requiref(m.running || !m.dirty || min(idle, time.Since(m.added)) <= m.slack,
		"%s was added and a worker is free, but it was not reconciled. An event must cause a reconcile at once, even during a backoff.", m.key)
	if m.running || m.failures == 0 {
		return 0
	}
	m.s.requiref(idle <= 2*retryDelay(m.failures)+polling+m.slack, "%s failed %s ago, and its retry was due after %s. The retry is late or lost. %s",
		m.key, idle.Round(time.Millisecond), retryDelay(m.failures), recordBeforeDone)
	return retryDelay(m.failures) - idle
}

// randomOutcomes adds keys while they are idle, being reconciled, waiting for a retry, and just being retried.
func randomOutcomes(s *scenario, random *rand.Rand) {
	queue, slack, models := program.NewWorkQueue(), 3*time.Millisecond+queueLatency(), map[string]*retryModel{}
	for _, key := range []string{"learn/web", "other/web"} {
		models[key] = &retryModel{s: s, key: key, queue: queue, slack: slack, random: rand.New(rand.NewPCG(random.Uint64(), 0))}
	}
	running := s.run(func(ctx context.Context) {
		program.RunWorkers(ctx, queue, 4, func(_ context.Context, key string) error {
			s.requiref(models[key] != nil, "your workers reconciled %q, which was never added. Stop when Get returns false.", key)
			if ctx.Err() == nil {
				return models[key].reconcile()
			}
			return nil
		})
	})
	for range 1500 {
		m := models[pick(random, "learn/web", "other/web")]
		time.Sleep(pick(random, 0, m.requireNotOverdue()+microseconds(random)))
		m.add()
		time.Sleep(pick(random, microseconds(random), time.Millisecond, 100*time.Millisecond, time.Second))
	}
	s.stop(running, "RunWorkers")
}

// cancelWorkersAtAnyMoment cancels ctx before the workers start, while they start, and while they take and release keys.
func cancelWorkersAtAnyMoment(s *scenario) {
	defer lab.Shuffle(1)()
	random := rand.New(rand.NewPCG(1, 0))
	for range 400 {
		queue, returned, duration := program.NewWorkQueue(), make(chan struct{}), pick(random, microseconds(random), time.Millisecond)
		queue.Add("web")
		queue.Add("job")
		ctx, cancel := context.WithTimeout(s.ctx, time.Duration(pick(random, 0, 2, 5, 10))*microseconds(random))
		go func() {
			defer close(returned)
			program.RunWorkers(ctx, queue, 3, func(context.Context, string) error {
				time.Sleep(duration)
				s.requiref(!isClosed(returned), "RunWorkers returned while a reconcile was running or about to start. "+
					"Wait for the workers themselves, and count each one before its goroutine starts.")
				return failures[0]
			})
		}()
		s.settle()
		cancel()
		s.requiref(isClosed(returned), "ctx was done just as the workers started, and RunWorkers did not return.")
		drained := make(chan struct{})
		go func() { // a queue may first return the keys that it still has
			for _, ok := queue.Get(); ok; {
				_, ok = queue.Get()
			}
			close(drained)
		}()
		s.settle()
		s.requiref(isClosed(drained), "RunWorkers returned without shutting the queue down. Do that even if ctx is done from the start.")
	}
}
