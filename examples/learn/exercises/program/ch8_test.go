package main_test

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	program "millrace/examples/learn/exercises/program"
	"millrace/examples/learn/lab"
)

func imageParts(pod program.Object) []string {
	return strings.FieldsFunc(pod.(*corev1.Pod).Spec.Containers[0].Image, func(r rune) bool { return r == '+' })
}

// randomIndexUpdates compares an index with a scan of all objects.
func randomIndexUpdates(s *scenario, random *rand.Rand) {
	index, pods := program.NewIndex(imageParts), map[string]program.Object{}
	s.Printf("the values of a pod are the parts of its image: web:a+b has the values a and b")
	for range 200 {
		var pod program.Object = newPod(pick(random, "web", "job", "other/web"), pick(random, "", "a", "b", "a+b", "b+a", "a+a", "a+b+c"))
		key := program.Key(pod)
		if pods[key] != nil && random.IntN(4) == 0 {
			pod = nil
		}
		s.Printf("user: changes %s: Update(%s, %s)", key, describe(pods[key]), describe(pod))
		index.Update(pods[key], pod)
		pods[key] = pod
		for _, value := range []string{"a", "b", "c"} {
			want := slices.DeleteFunc(slices.Sorted(maps.Keys(pods)), func(key string) bool {
				return pods[key] == nil || !slices.Contains(imageParts(pods[key]), value)
			})
			got := slices.Sorted(slices.Values(index.Keys(value)))
			s.requiref(slices.Equal(got, want), "Keys(%q) returns %q instead of %q. Remove all entries of old, and then add each value of current once.",
				value, got, want)
		}
	}
}

func TestChapter8(t *testing.T) {
	check(t, "keeps an index up to date", func(s *scenario) {
		index := program.NewIndex(imageParts)
		s.Printf("the values of a pod are the parts of its image: web:a+b has the values a and b")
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

	checkRandom(t, randomIndexUpdates)

	check(t, "is safe for concurrent use, and updates in one step", func(s *scenario) {
		index, web, job, missed := program.NewIndex(imageParts), newPod("web", "a+b"), newPod("job", "a"), false
		index.Update(nil, web)
		users := []func(){
			func() { index.Update(web, newPod("web", "b+c")); index.Update(newPod("web", "b+c"), web) },
			func() { index.Update(nil, job); index.Update(job, nil) },
			func() { missed = missed || len(index.Keys("b")) == 0 },
		}
		s.concurrently(users...)
		defer lab.Shuffle(1)()
		s.concurrently(users...)
		s.requiref(!missed, "web has the value b before and after an update, but Keys missed it in between. Remove and add entries under one lock.")
	})

	check(t, "forgets unused values", func(s *scenario) {
		index := program.NewIndex(imageParts)
		s.requiref(!leaks(func(value string) {
			index.Update(nil, newPod("web", value))
			index.Update(newPod("web", value), nil)
		}), "your index keeps a value in memory after its last key is gone, so it grows forever. Delete the empty set.")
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
}
