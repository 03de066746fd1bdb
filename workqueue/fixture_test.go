package workqueue_test

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"millrace/workqueue"
)

// A fixture wraps a queue of "namespace/name" keys with test helpers.
type fixture struct {
	*workqueue.Queue[string]
	t *testing.T
}

func newFixture(t *testing.T, cfg workqueue.Config[string]) *fixture {
	t.Helper()
	if cfg.Limiter == nil {
		cfg.Limiter = workqueue.Exponential(time.Second, 1000*time.Second)
	}
	return &fixture{workqueue.New(cfg), t}
}

// Explain waits until the queue's timer has handled all expired delays, and then calls Queue.Explain. Otherwise the
// result would depend on goroutine scheduling. Len and Stats below wait in the same way.
func (r *fixture) Explain(key string) workqueue.Explanation {
	synctest.Wait()
	return r.Queue.Explain(key)
}

func (r *fixture) Len() int {
	synctest.Wait()
	return r.Queue.Len()
}

func (r *fixture) Stats() workqueue.Stats {
	synctest.Wait()
	return r.Queue.Stats()
}

func because(event string) workqueue.Cause {
	return workqueue.Cause{Source: "test", Event: event}
}

// get takes the next key, which must be ready by now.
func (r *fixture) get(want string) []workqueue.Cause {
	r.t.Helper()
	if r.Len() == 0 {
		r.t.Fatalf("no key is ready, want %s", want)
	}
	got, causes, err := r.Get(context.Background())
	if err != nil || got != want {
		r.t.Fatalf("Get = %q, %v; want %s", got, err, want)
	}
	return causes
}

// getBecause gets the next key from the queue, and checks both the key and the reasons why it was enqueued.
func (r *fixture) getBecause(key, want string) {
	r.t.Helper()
	if got := lines(r.get(key)); got != want {
		r.t.Errorf("Get returned %s with the causes %q, want %q", key, got, want)
	}
}

// create enqueues each key with the cause "create", as if its object had just been created.
func (r *fixture) create(keys ...string) {
	for _, key := range keys {
		r.Add(key, because("create"))
	}
}

// start enqueues a key and calls Get but not Done, so that the key is being processed.
func (r *fixture) start(key string) {
	r.t.Helper()
	r.create(key)
	r.get(key)
}

// run checks that Get returns the keys in the given order, and marks each key as successfully processed.
func (r *fixture) run(keys ...string) {
	r.t.Helper()
	for _, key := range keys {
		r.get(key)
		r.Forget(key)
		r.Done(key)
	}
}

// fail gets the next key and requeues it with backoff.
func (r *fixture) fail(want string) {
	r.t.Helper()
	r.get(want)
	r.AddRateLimited(want, because("retry"))
	r.Done(want)
}

// addAndFail adds a key and fails its first reconcile, so that the key backs off.
func (r *fixture) addAndFail(key string) {
	r.t.Helper()
	r.create(key)
	r.fail(key)
}

func (r *fixture) wantReady(want int) {
	r.t.Helper()
	if got := r.Len(); got != want {
		r.t.Fatalf("%d keys are ready, want %d", got, want)
	}
}

func (r *fixture) wantFailures(key string, want int) {
	r.t.Helper()
	if got := r.NumRequeues(key); got != want {
		r.t.Errorf("NumRequeues(%s) = %d, want %d", key, got, want)
	}
}

func (r *fixture) is(key string, want workqueue.State) {
	r.t.Helper()
	if got := r.Explain(key).State; got != want {
		r.t.Fatalf("%s is %v, want %v", key, got, want)
	}
}

// readyAfter advances the clock by d, and checks that key becomes ready exactly then and no earlier.
func (r *fixture) readyAfter(key string, d time.Duration) {
	r.t.Helper()
	time.Sleep(d - time.Nanosecond)
	if got := r.Explain(key).State; got == workqueue.Ready {
		r.t.Fatalf("%s is ready before %v", key, d)
	}
	time.Sleep(time.Nanosecond)
	r.is(key, workqueue.Ready)
}

// empty asserts that no key is ready, delayed or being processed.
func (r *fixture) empty() {
	r.t.Helper()
	s := r.Stats()
	if n := s.Ready + s.Waiting + s.BackingOff + s.Processing + s.Dirty; n != 0 {
		r.t.Fatalf("%d keys are left: %+v", n, s)
	}
}

func beforeSlash(key string) string {
	namespace, _, _ := strings.Cut(key, "/")
	return namespace
}

// lines formats the events that triggered a reconcile as they appear in the log.
func lines(causes []workqueue.Cause) string {
	var out []string
	for _, c := range causes {
		out = append(out, c.String())
	}
	return strings.Join(out, "; ")
}

func withQueue(t *testing.T, cfg workqueue.Config[string], test func(*fixture)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) { test(newFixture(t, cfg)) })
}
