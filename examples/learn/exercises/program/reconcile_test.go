package main_test

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	program "millrace/examples/learn/exercises/program"
	"millrace/test/simulation/apiserver"
)

// A stepper runs a controller's informers without its workers, so that a check can call Reconcile for the pod "web" and inspect the effect.
type stepper struct {
	*scenario

	c         *program.Controller
	directory *testDirectory
	badge     string // the name that the learner chose for the badge of web

	mu   sync.Mutex
	keys map[string]bool // taken from the queue
}

func (s *scenario) newStepper() *stepper {
	r := &stepper{scenario: s, directory: &testDirectory{s: s}, keys: map[string]bool{}}
	r.c = s.newController(r.directory)
	s.run(r.c.Pods.Run)
	s.run(r.c.ConfigMaps.Run)
	context.AfterFunc(s.ctx, r.c.Queue.ShutDown)
	go func() {
		for key, ok := r.c.Queue.Get(); ok; key, ok = r.c.Queue.Get() {
			r.mu.Lock()
			r.keys[key] = true
			r.mu.Unlock()
			r.c.Queue.Done(key)
		}
	}()
	return r
}

// enqueued returns the sorted keys that the handlers enqueue because of change.
func (r *stepper) enqueued(change func()) []string {
	take := func() []string {
		r.settle()
		r.mu.Lock()
		defer r.mu.Unlock()
		defer clear(r.keys)
		return slices.Sorted(maps.Keys(r.keys))
	}
	take()
	change()
	return take()
}

// reset replaces everything with a new pod "web", and reconciles it.
func (r *stepper) reset() {
	r.Printf(startsOver)
	for _, resource := range []string{"pods", "configmaps"} {
		for _, object := range r.Server.Objects(resource) {
			r.Server.Remove(resource, object.Key())
		}
	}
	r.directory.entries.Clear()
	r.createPod("web", "")
	o := r.reconcile("", nil)
	r.requiref(o.err == nil, "Reconcile failed for a new pod, although the caches are up to date: %v", o.err)
	r.badge = r.requireBadge("web", "v1", "An earlier pod had the same name. Decide from the cache, not from what you remember.").Name
}

// A state is everything that belongs to web. The pod and the badge may be nil.
type state struct {
	pod        *corev1.Pod
	badge      *corev1.ConfigMap // the ConfigMap with the badge's name, whatever its owner
	registered bool
}

func (r *stepper) state() state {
	now := state{pod: r.pod("web"), registered: r.directory.has("web")}
	if badge, exists := r.Server.Object("configmaps", keyOf(r.badge)); exists {
		now.badge = apiserver.As[corev1.ConfigMap](badge)
	}
	return now
}

// An outcome describes one call of Reconcile.
type outcome struct {
	read, before, after state // before is read, plus what another client changed during the call
	start               time.Time
	writes              map[string]int // by target
	disturbed           bool           // a write met a fault or another client's change
	err                 error
}

// reconcile lets the caches catch up, and calls Reconcile. Each write to target first calls disturb, whose error replaces the write.
func (r *stepper) reconcile(target string, disturb func(context.Context, *outcome) error) outcome {
	r.settle()
	o := outcome{read: r.state(), before: r.state(), start: time.Now(), writes: map[string]int{}}
	r.beforeWrite.Store(new(func(ctx context.Context, to string) error {
		if o.writes[to]++; to != target {
			return nil
		}
		o.disturbed = true
		return disturb(ctx, &o)
	}))
	defer r.beforeWrite.Store(nil)
	o.err = r.c.Reconcile(context.WithValue(r.ctx, fromReconcile{}, true), "learn/web")
	o.after = r.state()
	r.requireUnmodified()
	return o
}

// A contract is a chapter's guarantees for Reconcile.
type contract struct {
	targets    []string                // what the chapter writes to: "configmaps", "pods", "pods/status" or "directory"
	situations []func(*stepper)        // each changes the cluster after a reset
	races      []func(*stepper)        // each is another client's write, which arrives just before the chapter's write to targets[0]
	verify     func(*stepper, outcome) // the model
}

// inEverySituation reconciles twice, because the second call must find nothing to do.
func (c contract) inEverySituation(s *scenario) {
	r := s.newStepper()
	for _, situation := range c.situations {
		r.reset()
		situation(r)
		c.verify(r, r.reconcile("", nil))
		reads := s.reads.Load()
		c.verify(r, r.reconcile("", nil))
		s.requiref(s.reads.Load() == reads, "you read from the server, although the caches are up to date. That costs a request for every reconcile.")
	}
}

// underEveryRace lets each race happen in each of the first n situations, and then retries.
func (c contract) underEveryRace(n int) func(*scenario) {
	return func(s *scenario) {
		r := s.newStepper()
		for _, situation := range c.situations[:n] {
			for _, race := range c.races {
				r.reset()
				situation(r)
				deliver := func() {}
				c.verify(r, r.reconcile(c.targets[0], func(_ context.Context, o *outcome) error {
					if o.writes[c.targets[0]] == 1 {
						s.Printf("network: delays your write to %s, and all events", c.targets[0])
						pods, configMaps := s.Hold("event pods"), s.Hold("event configmaps")
						deliver = func() { pods(); configMaps() }
						race(r)
						o.before = r.state()
					}
					return nil
				}))
				deliver()
				c.verify(r, r.reconcile("", nil))
			}
		}
	}
}

// underEveryError makes each target fail in every way, in each of the first n situations, and then retries.
func (c contract) underEveryError(n int) func(*scenario) {
	return func(s *scenario) {
		r := s.newStepper()
		for _, situation := range c.situations[:n] {
			for _, target := range c.targets {
				r.reset()
				situation(r)
				c.verify(r, r.reconcile(target, r.hang))
				for _, err := range append(slices.Clone(failures), errResponseLost) {
					if apierrors.IsNotFound(err) && target != "configmaps" {
						continue // it can mean that nothing is left to do
					}
					o := r.reconcile(target, func(context.Context, *outcome) error { return err })
					s.requiref(o.err != nil || !o.disturbed || errors.Is(err, errResponseLost), // a read can show that such a write succeeded
						"a write to %s failed with %q, and Reconcile returned nil. Return every error, or nothing retries the pod.", target, err)
					s.requiref(target != "configmaps" || !o.disturbed || !isStale(err) || isStale(o.err) || apierrors.IsNotFound(o.err),
						"syncPod cannot recognize %q in your error, so it shows a stale cache to the user as a failure. Wrap errors with %%w.", err)
					c.verify(r, o)
				}
				c.verify(r, r.reconcile("", nil))
			}
		}
	}
}

func isStale(err error) bool { return apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) }

// fromReconcile is the key of a value that marks the context of Reconcile, and each context that is derived from it.
type fromReconcile struct{}

func (r *stepper) hang(ctx context.Context, _ *outcome) error {
	r.requiref(ctx.Value(fromReconcile{}) != nil, "your write ignores the reconcile's context, so a shutdown cannot cancel it. Pass ctx to every call.")
	r.Printf("network: never answers your write")
	select {
	case <-ctx.Done():
	case <-time.After(10 * time.Minute):
	}
	r.requiref(ctx.Err() != nil, "your write has no timeout, so it blocks a worker and the shutdown. Pass ctx to every call.")
	return ctx.Err()
}
