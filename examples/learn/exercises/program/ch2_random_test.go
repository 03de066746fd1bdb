package main_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	program "millrace/examples/learn/exercises/program"
)

// randomRelists changes a model of the server, and requires that Diff and Apply make the cache equal to the model.
func randomRelists(s *scenario, random *rand.Rand) {
	cache, server, version := program.NewCache(), map[string]program.Object{}, 0
	for range 60 {
		known := maps.Clone(server)
		for range random.IntN(5) {
			version++
			pod := newPod(pick(random, "web", "job", "other/web"), "v1")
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
			listed = append(listed, server[key])
		}
		s.Printf("server: lists %v", versions(server))
		for _, d := range program.Diff(cache.Snapshot(), listed) {
			key := program.Key(d.Object)
			if cache.Apply(d); d.Deleted {
				s.requiref(d.Tombstone && known[key] != nil && known[key].GetResourceVersion() == d.Object.GetResourceVersion(),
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
