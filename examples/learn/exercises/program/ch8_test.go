package main_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	program "millrace/examples/learn/exercises/program"
	"millrace/examples/learn/lab"
)

func TestChapter8(t *testing.T) {
	check(t, "keeps an index up to date", func(s *scenario) {
		index := program.NewIndex(imageParts)
		s.Printf(imagePartsLegend)
		update := func(old, current program.Object) {
			s.Printf("Update(%s, %s)", describe(old), describe(current))
			index.Update(old, current)
		}
		expect := func(value, advice string, want ...string) {
			got := slices.Sorted(slices.Values(index.Keys(value)))
			s.requiref(slices.Equal(got, want), "Keys(%q) returns %q instead of %q. %s", value, got, want, advice)
		}
		update(nil, newPod("web", "a+b"))
		expect("b", "Record the object's Key under each of its values.", "learn/web")
		update(nil, newPod("job", "a"))
		expect("a", "Many objects can have the same value.", "learn/job", "learn/web")
		earlier := index.Keys("a")
		update(newPod("web", "a+b"), newPod("web", "b+c"))
		expect("a", "When an object's values change, remove its old entries.", "learn/job")
		expect("b", "A value that the object still has must keep exactly one entry.", "learn/web")
		s.requiref(slices.Contains(earlier, "learn/web") && slices.Contains(earlier, "learn/job"),
			"an update changed a slice that Keys had returned. Return a copy.")
		update(newPod("job", "a"), nil)
		expect("a", "Remove the entries of a deleted object.")
	})

	check(t, "agrees with a scan of all objects", manyIndexUpdates)
	checkRandom(t, overlappingIndexCalls)

	check(t, "is safe for concurrent use", func(s *scenario) {
		index, web, job := program.NewIndex(imageParts), newPod("web", "a+b"), newPod("job", "a")
		index.Update(nil, web)
		s.concurrently(
			func() { index.Update(web, newPod("web", "b+c")); index.Update(newPod("web", "b+c"), web) },
			func() { index.Update(nil, job); index.Update(job, nil) },
			func() { index.Keys("a"); index.Keys("b") },
			func() { index.Keys("a"); index.Keys("c") },
		)
	})

	check(t, "finds keys without a scan", func(s *scenario) {
		index := program.NewIndex(imageParts)
		for n := range 1500 {
			index.Update(nil, newPod(fmt.Sprint("pod-", n), fmt.Sprint("v", n)))
		}
		defer lab.Shuffle(1)() // the pauses make the fake clock count statements
		start := time.Now()
		index.Keys("v700")
		s.requiref(time.Since(start) < time.Millisecond, "Keys looks at every object, which is too slow for a large cluster. Keep a map from value to keys.")
	})

	check(t, "forgets unused values", func(s *scenario) {
		for _, image := range []string{"deleted", "", "a"} {
			index := program.NewIndex(imageParts)
			s.requiref(!leaks(func(value string) {
				name := strings.Clone(value[:3])
				pod, next := newPod(name, value), program.Object(nil)
				if image != "deleted" {
					next = newPod(name, image)
				}
				index.Update(nil, pod)
				index.Keys(value)
				index.Update(pod, next)
				index.Keys(value)
			}), "your index keeps a value in memory after its last key is gone, so it grows forever. Delete the empty set.")
		}
	})

	check(t, "fills in the template", func(s *scenario) {
		s.setTemplate("style", "{image} is {image}")
		s.createPod("web", "style")
		s.createPod("job", "")
		s.startController(nil)
		s.requireBadge("web", "v1 is v1", `In the template that the annotation names, replace every "{image}" with the first container's image.`)
		s.requireBadge("job", "v1", "An empty annotation means that there is no template.")
		s.requiref(s.Count("program: gets configmaps/style") == 0, "you read the template from the server on a reconcile. It is in c.ConfigMaps.Cache.")
	})

	check(t, "follows the template, and enqueues only its users", func(s *scenario) {
		for _, name := range []string{"style", "plain", "other/style"} {
			s.setTemplate(name, "old {image}")
		}
		for _, pod := range [][2]string{{"web", "style"}, {"job", "style"}, {"db", "plain"}, {"other/api", "style"}} {
			s.createPod(pod[0], pod[1])
		}
		s.startController(nil)
		var elsewhere int
		unrelated := s.reconciles("db", func() { elsewhere = s.reconciles("other/api", func() { s.setTemplate("style", "new {image}") }) })
		for _, name := range []string{"web", "job"} {
			s.requireBadge(name, "new v1", "A template has no owner reference to follow. Look up its users in c.PodsByTemplate, and enqueue all of them.")
		}
		s.requiref(unrelated == 0, "db was reconciled, although it uses another template. Enqueue only the keys that the index returns.")
		s.requiref(elsewhere == 0, "other/api was reconciled, although its template is in another namespace. Index by namespace and name.")
	})

	check(t, "waits for a missing template", func(s *scenario) {
		s.createPod("web", "style")
		s.startController(nil)
		s.requiref(len(s.badges("web")) == 0, "web got a badge although its template does not exist. Return an error that wraps ErrNoTemplate.")
		s.requiref(s.reconciles("web", func() { s.wait(time.Minute) }) == 0,
			"web is retried with backoff while its template is missing. Wrap ErrNoTemplate, so that it waits for the template's event.")
		s.setTemplate("style", "is {image}")
		s.settle()
		s.requireBadge("web", "is v1", "The template was created after the pod. Enqueue its users for a creation too.")
		s.requiref(s.reconciles("web", func() { s.deleteConfigMap("style") }) > 0,
			"the template of web was deleted, and web was not reconciled. Use old if current is nil.")
	})

	check(t, "follows a pod to another template", func(s *scenario) {
		s.setTemplate("style", "first {image}")
		s.setTemplate("plain", "second {image}")
		s.createPod("web", "style")
		s.startController(nil)
		s.annotate("web", "user: changes the template of web to plain", map[string]string{program.BadgeAnnotation: "plain"})
		s.requireBadge("web", "second v1", "Use the template that the annotation names now.")
		s.requiref(s.reconciles("web", func() { s.setTemplate("style", "") }) == 0, "web was reconciled because of a template that it no longer uses.")
		s.changeConfigMap("plain", "user: removes all data from the template", func(c *corev1.ConfigMap) { c.Data = nil })
		s.settle()
		s.requireBadge("web", "", "A template without text exists, and gives an empty badge.")
	})

	check(t, "keeps the rest of every text", everyTemplateText)
	check(t, "enqueues the users of every kind of template", everyTemplateEvent)
}
