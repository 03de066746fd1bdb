package main_test

import (
	"slices"
	"testing"

	program "millrace/examples/learn/exercises/program"
)

const otherFinalizer = "example.com/backup"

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
		s.settle()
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

	check(t, "retries a rejected write", func(s *scenario) {
		accept := s.rejectWrites("pods")
		s.createPod("web", "")
		s.startController(nil)
		accept()
		s.requiref(slices.Contains(s.pod("web").Finalizers, program.Finalizer), "adding the finalizer failed, and was not retried. Return the error.")
		accept = s.rejectWrites("pods")
		s.Delete("web")
		s.settle()
		accept()
		s.requiref(s.pod("web") == nil, "removing the finalizer failed, and was not retried. Return the error.")
	})

	check(t, "keeps other finalizers although the cache is stale", func(s *scenario) {
		s.startController(nil)
		release := s.holdWrites("pods")
		s.createPod("web", "")
		s.settle()
		deliver := s.holdEvents("pods")
		s.setFinalizer("web", otherFinalizer, true)
		release()
		s.requiref(slices.Contains(s.pod("web").Finalizers, otherFinalizer),
			"your write removed a finalizer that was added after you read the pod. Send the pod's resourceVersion, so that a stale write fails.")
		deliver()
		s.Delete("web")
		s.settle()
		s.requiref(s.pod("web") != nil, "you removed another controller's finalizer, so its cleanup will not run. Remove only your own.")
		s.requiref(slices.Equal(s.pod("web").Finalizers, []string{otherFinalizer}), "web is being deleted, and still has your finalizer.")
	})

	check(t, "releases a pod that no longer wants a badge", func(s *scenario) {
		_, directory := start(s)
		s.annotate("web", "user: removes the annotation from web", nil)
		s.requiref(!directory.has("web") && len(s.pod("web").Finalizers) == 0,
			"web lost its annotation, but was not released. Clean up whenever the pod has your finalizer, even without a deletionTimestamp.")
	})

	check(t, "removes only its finalizer although the cache is stale", func(s *scenario) {
		s.createPod("web", "", "example.com/first", program.Finalizer, otherFinalizer)
		s.startController(nil)
		release := s.holdWrites("pods")
		s.annotate("web", "user: removes the annotation from web", nil)
		deliver := s.holdEvents("pods")
		s.setFinalizer("web", "example.com/first", false)
		release()
		s.requiref(slices.Contains(s.pod("web").Finalizers, otherFinalizer) && !slices.Contains(s.pod("web").Finalizers, "example.com/first"),
			"your write changed the other finalizers to %q. Send the pod's resourceVersion when you remove your finalizer too.", s.pod("web").Finalizers)
		deliver()
		s.requiref(slices.Equal(s.pod("web").Finalizers, []string{otherFinalizer}), "web has the finalizers %q, but only %s must remain.",
			s.pod("web").Finalizers, otherFinalizer)
	})

	check(t, "retries after a conflict", func(s *scenario) {
		start(s)
		release := s.holdWrites("pods")
		s.Delete("web")
		s.settle()
		s.holdEvents("pods")
		s.markReady("web")
		retries := s.reconciles("web", release)
		s.requiref(s.pod("web") == nil || retries > 0,
			"removing the finalizer failed with a conflict, and was not retried. A predicate may drop the event of the other write, so return the error.")
	})

	check(t, "adds its finalizer beside others", func(s *scenario) {
		release := s.holdWrites("pods")
		s.createPod("web", "", "example.com/first", "example.com/second", otherFinalizer) // three, so that the decoded slice has spare capacity
		s.startController(nil)
		cached := s.controller.Load().Pods.Cache.Get("learn/web").GetFinalizers()
		s.requiref(!slices.Contains(cached[:cap(cached)], program.Finalizer),
			"you appended to the finalizers of the cached pod. That writes to the slice's spare capacity, which every reader shares. Clone the slice first.")
		release()
		s.requiref(len(s.pod("web").Finalizers) == 4, "web has the finalizers %q. It needs yours and the three others.", s.pod("web").Finalizers)
	})

	check(t, "does not touch other pods", func(s *scenario) {
		s.Create("web")
		s.setFinalizer("web", otherFinalizer, true)
		directory := &testDirectory{s: s}
		s.startController(directory)
		s.requiref(s.writes() == 0, "web never had the annotation, and you wrote to it. Return early if the pod does not have your finalizer.")
		s.requiref(directory.removals.Load() == 0,
			"web never had your finalizer, and you unregistered it. That is one call to the directory for every pod in the cluster.")
	})
}
