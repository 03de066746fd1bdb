package main_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	program "millrace/examples/learn/exercises/program"
	"millrace/examples/learn/lab"
)

// manyDeltas compares a cache with a map. The UIDs and versions are arbitrary, because Apply must not depend on them.
func manyDeltas(s *scenario) {
	random, cache, model := rand.New(rand.NewPCG(1, 0)), program.NewCache(), map[string]program.Object{}
	same := func(a, b program.Object) bool { return describe(a) == describe(b) }
	var snapshots, copies []map[string]program.Object
	for n := range 400 {
		if random.IntN(3) == 0 || n == 0 {
			snapshots, copies = append(snapshots, cache.Snapshot()), append(copies, maps.Clone(model))
			s.requiref(maps.EqualFunc(snapshots[len(snapshots)-1], model, same), "Snapshot does not return exactly the objects that are stored now.")
		}
		pod := newPod(pick(random, "web", "other/web", "/web"), fmt.Sprint("v", n))
		pod.ResourceVersion, pod.UID = pick(random, "9", "10", "11"), pick[types.UID](random, "a", "b")
		pod.DeletionTimestamp = pick(random, nil, new(metav1.Now()))
		key, d := program.Key(pod), program.Delta{Object: pod.DeepCopy(), Deleted: random.IntN(3) == 0}
		d.Tombstone = d.Deleted && random.IntN(2) == 0
		s.Printf("user: applies %s as %s (UID %s, version %s, Deleted: %t, Tombstone: %t)",
			key, describe(pod), pod.UID, pod.ResourceVersion, d.Deleted, d.Tombstone)
		old := cache.Apply(d)
		s.requiref(same(old, model[key]), "Apply returned %s, but the cache held %s.", describe(old), describe(model[key]))
		if model[key] = pod; d.Deleted {
			delete(model, key)
		}
		s.requiref(same(cache.Get(key), model[key]), "Get returns %s instead of %s. Only Delta.Deleted decides what Apply does, "+
			"not the object's version, UID or deletionTimestamp.", describe(cache.Get(key)), describe(model[key]))
	}
	for n, snapshot := range snapshots {
		s.requiref(maps.EqualFunc(snapshot, copies[n], same), "a later call changed a snapshot. Return a new copy of the map, even if it is empty.")
	}
}

// overlappingCacheCalls has several goroutines use one cache at almost the same time. A snapshot need not read all keys at one instant.
func overlappingCacheCalls(s *scenario) {
	type model [2]program.Object
	defer lab.Shuffle(1)()
	random := rand.New(rand.NewPCG(1, 0))
	for range 250 {
		cache, h := program.NewCache(), &history[model]{s: s, random: random}
		for n := range 20 {
			i := pick(random, 0, 0, 1)
			d := program.Delta{Object: newPod([]string{"web", "job"}[i], fmt.Sprint("v", n)), Deleted: random.IntN(3) == 0}
			key := program.Key(d.Object)
			read := func(got program.Object) (string, effect[model]) {
				return " " + describe(got), func(m *model) bool { return describe(m[i]) == describe(got) }
			}
			switch random.IntN(4) {
			case 0:
				h.start(fmt.Sprintf("Get(%q)", key), func() (string, effect[model]) { return read(cache.Get(key)) })
			case 1:
				h.start(fmt.Sprintf("Snapshot()[%q]", key), func() (string, effect[model]) {
					got, present := cache.Snapshot()[key]
					s.requiref(got != nil || !present, "a snapshot has nil for %s, which was deleted meanwhile. Copy the map under one lock.", key)
					return read(got)
				})
			default:
				h.start(fmt.Sprintf("Apply(%s, Deleted: %t)", describe(d.Object), d.Deleted), func() (string, effect[model]) {
					result, agrees := read(cache.Apply(d))
					return result, func(m *model) bool {
						ok := agrees(m)
						if m[i] = d.Object; d.Deleted {
							m[i] = nil
						}
						return ok
					}
				})
			}
			if n%5 == 4 {
				h.settle(nil)
			}
		}
		h.verify("In each method, read and write the map under one lock.")
	}
}

// randomRelists changes a model of the server, and requires that Diff and Apply make the cache equal to the model.
func randomRelists(s *scenario, random *rand.Rand) {
	cache, server := program.NewCache(), map[string]program.Object{}
	names, order := []string{"web", "job", "other/web"}, random.Perm(5000) // versions can go back, as after a restore from a backup
	for round := range 100 {
		known := maps.Clone(server)
		if round >= 70 {
			names = append(names, fmt.Sprint(pick(random, "a/", "a-b/", "/"), "pod-", round))
		}
		for range random.IntN(2 * len(names)) {
			version := order[0] + 1
			order = order[1:]
			pod := newPod(pick(random, names...), "v1")
			pod.DeletionTimestamp = pick(random, nil, nil, new(metav1.Now()))
			key := program.Key(pod)
			pod.ResourceVersion, pod.UID = fmt.Sprint(version), types.UID(fmt.Sprint("u", version))
			switch {
			case server[key] == nil:
				s.Printf("user: creates %s at version %d", key, version)
				server[key] = pod
			case random.IntN(2) == 0:
				s.Printf("user: updates %s to version %d", key, version)
				pod.UID = server[key].GetUID()
				server[key] = pod
			default:
				s.Printf("user: deletes %s", key)
				delete(server, key)
			}
		}
		var listed []program.Object
		for _, key := range slices.Sorted(maps.Keys(server)) {
			listed = append(listed, server[key].(*corev1.Pod).DeepCopy())
		}
		random.Shuffle(len(listed), func(i, j int) { listed[i], listed[j] = listed[j], listed[i] })
		s.Printf("server: lists %v", versions(server))
		for _, d := range program.Diff(cache.Snapshot(), listed) {
			key := program.Key(d.Object)
			if cache.Apply(d); d.Deleted {
				s.requiref(d.Tombstone && equality.Semantic.DeepEqual(known[key], d.Object),
					"Diff must return one tombstone for %s, which holds its last known state and not the listed one.", key)
				s.requiref(server[key] == nil || server[key].GetUID() != d.Object.GetUID(), "%s still exists, but Diff reported its deletion.", key)
				delete(known, key)
			} else {
				s.requiref(!d.Tombstone, "%s exists, but Diff marked it as a tombstone.", key)
			}
		}
		for key, last := range known {
			s.requiref(server[key] != nil && server[key].GetUID() == last.GetUID(),
				"%s was deleted, and Diff returned no tombstone. Look for every known key and UID in the list, whatever the list's length.", key)
		}
		s.requiref(maps.Equal(versions(cache.Snapshot()), versions(server)), "after Diff and Apply, your cache has the versions %v instead of %v. "+
			"Skip an object only if its resourceVersion is equal. Versions are not ordered as strings.", versions(cache.Snapshot()), versions(server))
	}
}

// versions returns the resourceVersion of each object.
func versions(objects map[string]program.Object) map[string]string {
	all := map[string]string{}
	for key, object := range objects {
		all[key] = object.GetResourceVersion()
	}
	return all
}
