package main_test

import (
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"k8s.io/apimachinery/pkg/watch"

	program "millrace/examples/learn/exercises/program"
)

// A testInformer is an informer whose handler records its calls and can be blocked.
type testInformer struct {
	*program.Informer
	callLog

	unblocked  atomic.Pointer[chan struct{}]
	busy       atomic.Bool
	transforms atomic.Int32
}

func (s *scenario) newInformer() *testInformer {
	i := &testInformer{s: s}
	i.Informer = program.NewInformer(s.pods(), i.transform, i.handle)
	return i
}

func (i *testInformer) transform(object program.Object) {
	i.s.requiref(i.Cache.Get(program.Key(object)) != object, "you called transform on the cached copy of %s, which other goroutines may be reading. "+
		"Transform an object before you queue it. A tombstone's object is already transformed.", object.GetName())
	object.SetGenerateName("transformed")
	i.transforms.Add(1)
}

func (i *testInformer) handle(old, current program.Object) {
	s := i.s
	i.recordf("handler", "%s → %s", describe(old), describe(current))
	s.requiref(!i.busy.Swap(true), "your informer called the handler while an earlier call was running. Changes could then be handled out of order.")
	defer i.busy.Store(false)
	switch {
	case current != nil:
		cached := i.Cache.Get(program.Key(current))
		deletedSince := cached == nil && s.pod(program.Key(current)) == nil // the cache may already reflect a later deletion
		s.requiref(cached != old || deletedSince,
			"the handler ran before the cache had %s. Update the cache first, or a reconcile may read the old state.", describe(current))
		s.requiref(current.GetGenerateName() == "transformed", "%s reached the cache without the transform. Apply it to listed objects and to events.",
			describe(current))
	case old == nil:
		s.requiref(false, "the handler was called with two nil objects. Skip the deletion of an object that the cache does not have.")
	default:
		s.requiref(i.Cache.Get(program.Key(old)) != old, "the handler ran while the cache still had the deleted %s. Update the cache first.", old.GetName())
	}
	if unblocked := i.unblocked.Load(); unblocked != nil {
		s.Printf("handler: is blocked")
		select {
		case <-*unblocked:
		case <-s.ctx.Done():
		}
	}
}

// block makes the next call of the handler wait until unblock is called.
func (i *testInformer) block() (unblock func()) {
	unblocked := make(chan struct{})
	i.unblocked.Store(&unblocked)
	return sync.OnceFunc(func() {
		i.s.Printf("handler: continues")
		i.unblocked.Store(nil)
		close(unblocked)
		i.s.settle()
	})
}

func (i *testInformer) synced() bool { return isClosed(i.Synced()) }

func TestChapter3(t *testing.T) {
	check(t, "calls the handler after each change", func(s *scenario) {
		s.Create("web")
		i := s.newInformer()
		s.settle()
		s.requiref(s.reads.Load() == 0, "your informer listed before Run was called. NewInformer must start nothing.")
		s.run(i.Run)
		i.expect("web was in the first list, so the handler must get it as a new object.", "nil → web:v1")
		s.SetImage("web", "v2")
		s.settle()
		i.expect("For an update, pass what the cache held before, and the new state.", "web:v1 → web:v2")
	})

	check(t, "makes one call at a time", func(s *scenario) {
		i := s.newInformer()
		s.run(i.Run)
		unblock := i.block()
		for _, name := range []string{"web", "job"} {
			s.Create(name)
			s.settle()
		}
		s.requiref(i.transforms.Load() >= 2, "job is not transformed while it waits for the handler. Transform it before you queue it, to save memory. "+
			"The reflector must not wait for the handler.")
		unblock()
		i.expect("Deliver the queued changes when the handler continues.", "nil → web:v1", "nil → job:v1")
	})

	check(t, "reports a deletion", func(s *scenario) {
		s.Create("web")
		i := s.newInformer()
		s.run(i.Run)
		s.Delete("web")
		s.settle()
		calls := i.take()
		s.requiref(len(calls) > 0 && calls[len(calls)-1] == "web:v1 → nil", "web was deleted, so the last call must have its old state and nil.")
		s.requiref(i.Cache.Get("learn/web") == nil, "web was deleted, and your cache still has it.")
	})

	check(t, "finds the deletion of an object that is still queued", func(s *scenario) {
		s.Create("old")
		i := s.newInformer()
		s.run(i.Run)
		unblock := i.block()
		s.Create("web")
		s.settle()
		s.Create("job")
		s.settle()
		reconnect := s.disconnect()
		s.Delete("old")
		s.Delete("job")
		s.Compact()
		reconnect()
		unblock()
		s.requiref(i.Cache.Get("learn/old") == nil, "old was deleted during the disconnect, and your cache still has it. Use Diff in Replace.")
		s.requiref(slices.Contains(i.take(), "old:v1 → nil"), "old was deleted during the disconnect, and the handler was not told.")
		s.requiref(i.Cache.Get("learn/job") == nil,
			"job was deleted during the disconnect, and your cache still has it. Its creation was still queued when the list arrived, "+
				"so Replace must compare the list with the queued objects too.")
	})

	check(t, "reports a pod that was recreated while the handler was blocked", func(s *scenario) {
		s.Create("web")
		i := s.newInformer()
		s.run(i.Run)
		unblock := i.block()
		s.Create("job")
		s.settle()
		s.Delete("web")
		s.Create("web")
		s.settle()
		i.take()
		unblock()
		s.requiref(slices.Contains(i.take(), "web:v1 → nil"), "web was deleted and recreated, and the handler got no deletion. Do not merge a deletion away.")
	})

	check(t, "is synced after the first list has been processed", func(s *scenario) {
		s.Create("job")
		s.Create("web")
		i := s.newInformer()
		release, unblock := s.Hold("list pods"), i.block()
		s.Printf("server: is slow to list")
		s.run(i.Run)
		s.requiref(!i.synced(), "your informer is synced before the list has arrived. A controller would conclude that no pod exists.")
		release()
		s.settle()
		s.requiref(!i.synced(), "your informer is synced while the first list is still queued. A controller would see only some of the pods.")
		unblock()
		s.requiref(i.synced(), "the first list has been processed, but the channel from Synced is not closed.")
	})

	check(t, "is synced after the handler has returned for the last object", func(s *scenario) {
		s.Create("web")
		i := s.newInformer()
		synced, unblock := i.Synced(), i.block()
		s.run(i.Run)
		s.requiref(!i.synced(),
			"your informer is synced while the handler still processes the first list. An index that the handler fills would be incomplete.")
		s.Create("job")
		s.settle()
		s.Printf("handler: will block again for job")
		first := i.unblocked.Swap(new(make(chan struct{})))
		*first <- struct{}{}
		s.settle()
		s.requiref(i.synced(), "the first list has been processed, but your informer is not synced. On a busy cluster, the queue may never be empty.")
		select {
		case <-synced:
		default:
			s.requiref(false, "Synced was called before Run, and that channel is not closed. Create the channel in NewInformer.")
		}
		unblock()
	})

	check(t, "is synced after an empty list", func(s *scenario) {
		i := s.newInformer()
		s.run(i.Run)
		s.requiref(i.synced(), "the first list was empty, and your informer never synced. Do not wait for an object to arrive.")
	})

	check(t, "skips the deletion of an unknown object", func(s *scenario) {
		m := s.newInformerModel()
		m.list(func() {})
		s.Printf("server: sends the deletion of job, which was never listed")
		job := newPod("job", "v2")
		job.ResourceVersion = "2"
		m.watch.send(watch.Deleted, job)
		m.verify()
	})

	check(t, "stops", func(s *scenario) {
		running := s.run(s.newInformer().Run)
		s.stop(running, "Informer.Run")
		watches := s.Count("program: watches")
		s.disconnect()()
		s.requiref(s.Count("program: watches") == watches, "Informer.Run returned, but its reflector is still running. Pass ctx to it.")
	})

	check(t, "loses no delta that arrives while it takes others", closeEvents)
	check(t, "finds the deletion of an object that is leaving the queue", listWhileQueueEmpties)
	check(t, "keeps watching while the handler is blocked", longBacklog)
	check(t, "queues only transformed objects", queueOnlyTransformedObjects)
	checkRandom(t, randomEvents)
}
