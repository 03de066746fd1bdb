package main_test

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"

	program "millrace/examples/learn/exercises/program"
)

// A cacheStore connects a Reflector directly to a Cache.
type cacheStore struct {
	s       *scenario
	cache   *program.Cache
	deleted []program.Delta
}

func (c *cacheStore) Add(d program.Delta) {
	switch {
	case d.Tombstone:
		c.s.Printf("cache: Apply(tombstone %s)", describe(d.Object))
	case d.Deleted:
		c.s.Printf("cache: Apply(deleted %s)", describe(d.Object))
	default:
		c.s.Printf("cache: Apply(%s)", describe(d.Object))
	}
	c.s.requiref(d.Object != nil, "Diff returned a delta without an object. A tombstone holds the last known state.")
	c.s.requiref(d.Deleted || !d.Tombstone, "Diff returned a tombstone that is not a deletion. A tombstone also needs Deleted: true.")
	if d.Deleted {
		c.deleted = append(c.deleted, d)
	}
	c.cache.Apply(d)
}

func (c *cacheStore) Replace(listed []program.Object) {
	for _, d := range program.Diff(c.cache.Snapshot(), listed) {
		c.Add(d)
	}
}

// relistAfter calls changes while the reflector is disconnected, and then compacts the server's history. The reflector must list again to catch up.
func (s *scenario) relistAfter(changes func()) *cacheStore {
	s.Create("job")
	s.Create("web")
	store := &cacheStore{s: s, cache: program.NewCache()}
	s.run((&program.Reflector{Source: s.pods(), Store: store}).Run)
	s.requiref(store.cache.Get("learn/job") != nil, "job was in the first list, but is not in your cache. Diff must return a delta for each new object.")
	reconnect := s.disconnect()
	changes()
	s.Compact()
	reconnect()
	return store
}

func TestChapter2(t *testing.T) {
	apply := func(s *scenario, cache *program.Cache, d program.Delta) string {
		old := describe(cache.Apply(d))
		s.Printf("Apply(%s %s, Deleted: %t) returns %s", program.Key(d.Object), describe(d.Object), d.Deleted, old)
		return old
	}

	check(t, "stores, replaces and removes an object", func(s *scenario) {
		cache := program.NewCache()
		s.requiref(apply(s, cache, program.Delta{Object: newPod("web", "v1")}) == "nil", "web was new, so Apply must return nil.")
		s.requiref(describe(cache.Get("learn/web")) == "web:v1", `Get("learn/web") does not return what Apply stored. Store each object under its Key.`)
		s.requiref(apply(s, cache, program.Delta{Object: newPod("web", "v2")}) == "web:v1", "Apply must return the previous state, web:v1.")
		s.requiref(describe(cache.Get("learn/web")) == "web:v2", "web was updated, and your cache still has the old state.")
		s.requiref(apply(s, cache, program.Delta{Object: newPod("web", "v3"), Deleted: true}) == "web:v2", "Apply must return the previous state, web:v2.")
		s.requiref(cache.Get("learn/web") == nil && len(cache.Snapshot()) == 0, "web was deleted, and your cache still has it.")
	})

	check(t, "takes snapshots", func(s *scenario) {
		cache := program.NewCache()
		apply(s, cache, program.Delta{Object: newPod("web", "v1")})
		apply(s, cache, program.Delta{Object: newPod("other/web", "v1")})
		snapshot := cache.Snapshot()
		keys := slices.Sorted(maps.Keys(snapshot))
		s.Printf("Snapshot has the keys %q", keys)
		s.requiref(slices.Equal(keys, []string{"learn/web", "other/web"}), "two namespaces have a pod named web, and Snapshot must return both by Key.")
		apply(s, cache, program.Delta{Object: newPod("job", "v1")})
		s.requiref(len(snapshot) == 2, "a later Apply changed the snapshot. Return a copy of the map, because callers read it without your lock.")
	})

	// Without a lock, the runtime usually detects the concurrent access and ends the process. The race detector always does.
	check(t, "is safe for concurrent use", func(s *scenario) {
		cache, web := program.NewCache(), newPod("web", "v1")
		s.concurrently(func() { cache.Get("learn/web") }, func() { cache.Snapshot() },
			func() { cache.Apply(program.Delta{Object: web}) }, func() { cache.Apply(program.Delta{Object: web, Deleted: true}) })
		cache = program.NewCache()
		var users sync.WaitGroup
		for user := range 4 {
			users.Go(func() {
				pod := newPod(fmt.Sprint("pod-", user), "v1")
				for range 5000 {
					cache.Apply(program.Delta{Object: pod})
					cache.Get(program.Key(pod))
					cache.Snapshot()
				}
			})
		}
		users.Wait()
		s.requiref(len(cache.Snapshot()) == 4, "four goroutines each stored a pod, but your cache has %d.", len(cache.Snapshot()))
	})

	check(t, "applies every delta as it is", manyDeltas)
	check(t, "applies a delta in one step", overlappingCacheCalls)

	check(t, "finds a deletion during a disconnect", func(s *scenario) {
		store := s.relistAfter(func() { s.Delete("job") })
		s.requiref(store.cache.Get("learn/job") == nil,
			"job was deleted during the disconnect, and your cache still has it. A list contains only what exists, so Diff must look for what is missing.")
		s.requiref(store.cache.Get("learn/web") != nil && len(store.deleted) == 1, "web exists throughout, but Diff reported its deletion.")
		s.requiref(store.deleted[0].Tombstone, "nobody saw the final state of job, so its deletion must be marked as a tombstone.")
		s.requiref(describe(store.deleted[0].Object) == "job:v1", "the tombstone of job must hold its last known state, job:v1.")
	})

	check(t, "finds an update during a disconnect", func(s *scenario) {
		store := s.relistAfter(func() { s.SetImage("web", "v2") })
		s.requiref(describe(store.cache.Get("learn/web")) == "web:v2",
			"web was updated during the disconnect, and your cache still has the old state. A known object may have changed.")
		s.requiref(len(store.deleted) == 0, "web was only updated, but Diff reported a deletion.")
	})

	check(t, "finds an update that keeps the generation", func(s *scenario) {
		store := s.relistAfter(func() { s.markReady("web") })
		s.requiref(store.cache.Get("learn/web").GetResourceVersion() == s.pod("web").ResourceVersion,
			"the status of web changed during the disconnect, and your cache still has the old state. Only the resourceVersion changes with every write. "+
				"The generation ignores the status and the metadata.")
	})

	check(t, "finds a pod that was recreated during a disconnect", func(s *scenario) {
		store := s.relistAfter(func() {
			s.Delete("job")
			s.Create("job")
			s.Printf("server: gives the new job a new UID")
		})
		s.requiref(len(store.deleted) == 1, "job was deleted and recreated during the disconnect, and Diff reported no deletion. Compare the UIDs.")
		job, cached := store.cache.Get("learn/job").(*corev1.Pod)
		s.requiref(cached && job.UID == s.Pod("job").UID, "the new job is not in your cache. The old job's tombstone has the same key, so it must come first.")
	})

	checkRandom(t, randomRelists)
}
