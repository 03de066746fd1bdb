package main_test

import (
	"slices"
	"testing"
	"time"

	program "millrace/examples/learn/exercises/program"
)

func TestChapter7(t *testing.T) {
	start := func(s *scenario) (*background, *testDirectory) {
		directory := &testDirectory{s: s}
		running, _ := s.startWithBadge(directory)
		s.requiref(slices.Contains(s.pod("web").Finalizers, program.Finalizer), "web has no finalizer, so it can disappear before you have cleaned up.")
		s.requiref(directory.has("web"), "web is not in the directory. Register it under its Key.")
		return running, directory
	}

	check(t, "adds the finalizer once, and registers the pod", func(s *scenario) {
		start(s)
		s.SetImage("web", "v2")
		s.settle()
		s.requiref(len(s.pod("web").Finalizers) == 1, "web has the finalizers %q. Reconcile runs many times, so add yours only if it is missing.",
			s.pod("web").Finalizers)
	})

	check(t, "cleans up after a deletion that it did not see", func(s *scenario) {
		running, directory := start(s)
		s.stop(running, "Controller.Run")
		s.Delete("web")
		s.startController(directory)
		s.requiref(!directory.has("web"), "web was deleted while the controller was down, and it is still in the directory.")
		s.requiref(s.pod("web") == nil, "web is unregistered, but its deletion hangs forever. Remove your finalizer.")
	})

	check(t, "keeps the finalizer until the cleanup has succeeded", func(s *scenario) {
		_, directory := start(s)
		s.Printf("directory: goes down")
		directory.down.Store(true)
		s.Delete("web")
		s.wait(90 * time.Minute)
		s.requiref(s.pod("web") != nil,
			"web is gone, but its entry could not be removed, and nothing will retry. Remove the finalizer only after Unregister succeeds.")
		s.Printf("directory: is back")
		directory.down.Store(false)
		s.wait(reconnectTime)
		s.requiref(s.pod("web") == nil && !directory.has("web"), "the cleanup of web was not retried. Return the directory's error.")
	})

	check(t, "retries a failed registration", func(s *scenario) {
		directory := &testDirectory{s: s}
		s.Printf("directory: is down")
		directory.down.Store(true)
		s.createPod("web", "")
		s.startController(directory)
		s.Printf("directory: is back")
		directory.down.Store(false)
		s.wait(reconnectTime)
		s.requiref(directory.has("web"),
			"web was never registered. The finalizer does not prove that Register succeeded, so call it each time, and return its error.")
	})

	check(t, "releases a pod that no longer wants a badge", func(s *scenario) {
		_, directory := start(s)
		s.annotate("web", "user: removes the annotation from web", nil)
		s.requiref(!directory.has("web") && len(s.pod("web").Finalizers) == 0,
			"web lost its annotation, but was not released. Clean up whenever the pod has your finalizer, even without a deletionTimestamp.")
	})

	check(t, "changes only its own finalizer, and only if it must", finalizerContract.inEverySituation)
	check(t, "keeps other finalizers although the cache is stale", finalizerContract.underEveryRace(6))
	check(t, "returns every kind of error", finalizerContract.underEveryError(6))
}
