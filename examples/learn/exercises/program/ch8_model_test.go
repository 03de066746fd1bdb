package main_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	program "millrace/examples/learn/exercises/program"
)

const imagePartsLegend = "the values of a pod are the parts of its image: web:a+b has the values a and b"

func imageParts(pod program.Object) []string {
	if image := pod.(*corev1.Pod).Spec.Containers[0].Image; image != "" {
		return strings.Split(image, "+")
	}
	return nil
}

var indexedPods = [...]string{"job", "web", "other/web"}

// An indexModel has the current state of each of indexedPods, or nil.
type indexModel [len(indexedPods)]program.Object

func (m *indexModel) keys(value string) (keys []string) {
	for _, pod := range m {
		if pod != nil && slices.Contains(imageParts(pod), value) {
			keys = append(keys, program.Key(pod))
		}
	}
	return keys
}

// change creates, updates or deletes the nth pod.
func (m *indexModel) change(random *rand.Rand, n int) (old, current program.Object) {
	if old = m[n]; old == nil || random.IntN(4) > 0 {
		current = newPod(indexedPods[n], pick(random, "", "a", "b", "ab", "a+", "a+b", "b+a", "a+a", "a+c", "a+b+a", "a+b+c"))
		current.SetResourceVersion(fmt.Sprint(random.Uint32()))
		current.SetDeletionTimestamp(pick(random, nil, nil, new(metav1.Now())))
	}
	m[n] = current
	return old, current
}

// manyIndexUpdates makes one call at a time, and compares the index with a scan of all objects.
func manyIndexUpdates(s *scenario) {
	random, values := rand.New(rand.NewPCG(1, 0)), map[program.Object][]string{}
	index := program.NewIndex(func(pod program.Object) []string {
		values[pod] = imageParts(pod)
		return values[pod]
	})
	var m indexModel
	var returned, copies [][]string
	s.Printf(imagePartsLegend)
	for range 400 {
		n := random.IntN(len(m))
		old, current := m.change(random, n)
		s.Printf("user: changes %s: Update(%s, %s)", indexedPods[n], describe(old), describe(current))
		index.Update(old, current)
		for _, value := range []string{"a", "b", "c", "ab", ""} {
			got := index.Keys(value)
			s.requiref(slices.Equal(slices.Sorted(slices.Values(got)), m.keys(value)),
				"Keys(%q) returns %q instead of %q. Remove all entries of old, and then add each value of current once.", value, got, m.keys(value))
			returned, copies = append(returned, got), append(copies, slices.Clone(got))
		}
		s.requiref(slices.EqualFunc(returned, copies, slices.Equal), "a later call changed a slice that Keys had returned. Return a copy.")
	}
	for pod, slice := range values {
		s.requiref(slices.Equal(slice, imageParts(pod)), "you changed a slice that valuesOf returned. It can be a field of a cached object, so copy it first.")
	}
}

// overlappingIndexCalls reads an index while different objects are updated.
func overlappingIndexCalls(s *scenario, random *rand.Rand) {
	s.Printf(imagePartsLegend)
	for range 150 {
		index, h, latest := program.NewIndex(imageParts), &history[indexModel]{s: s, random: random}, indexModel{}
		for range 5 {
			for _, n := range random.Perm(len(latest))[random.IntN(len(latest)):] {
				old, current := latest.change(random, n)
				h.start(fmt.Sprintf("Update(%s, %s) for %s", describe(old), describe(current), indexedPods[n]), func() (string, effect[indexModel]) {
					index.Update(old, current)
					return "", func(m *indexModel) bool { m[n] = current; return true }
				})
				for range 3 {
					value := pick(random, "a", "b")
					h.start(fmt.Sprintf("Keys(%q)", value), func() (string, effect[indexModel]) {
						got := slices.Sorted(slices.Values(index.Keys(value)))
						return fmt.Sprintf(" %q", got), func(m *indexModel) bool { return slices.Equal(got, m.keys(value)) }
					})
				}
			}
			h.settle(nil)
		}
		h.verify("Keys must see all of an update or none of it. Remove and add all entries under one lock, and copy the keys under that lock.")
	}
}

// everyTemplateText uses texts and images that a format string, a regular expression or a second pass would change.
func everyTemplateText(s *scenario) {
	r := s.newStepper()
	r.reset()
	s.setTemplate("other/style.v2", "another namespace")
	s.setTemplate("default/style.v2", "another namespace")
	r.putPod("user: gives web the template style.v2, an init container, and an old image in its status", func(p *corev1.Pod) {
		p.Annotations[program.BadgeAnnotation] = "style.v2"
		p.Spec.InitContainers = []corev1.Container{{Name: "init", Image: "init"}}
		p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "main", Image: "old"}}
	})
	requireMissing := func() {
		removeBadge(r)
		reads := s.reads.Load()
		o := r.reconcile("", nil)
		s.requiref(o.err == nil && o.after.badge == nil, "the template is not in the namespace of web. Return an error that wraps ErrNoTemplate.")
		s.requiref(s.reads.Load() == reads, "you looked for a missing template on the server. Read only the cache: the template's event enqueues the pod.")
	}
	requireMissing()
	s.createConfigMap("style.v2", "", serviceRef)
	s.changeConfigMap("style.v2", "user: adds other data to the template", func(c *corev1.ConfigMap) { c.Data["note"] = "other data" })
	for _, image := range []string{"example.com:5000/Web:1@sha256:0a", "$1%s{image}"} {
		s.SetImage("web", image)
		for _, text := range []string{"", "plain", "{image}{image}{{image}}", " \"100%\" <$1> \\ é {Image} { image } {name} image\n{image}\n"} {
			s.setTemplate("style.v2", text)
			r.reconcile("", nil)
			s.requireBadge("web", strings.ReplaceAll(text, "{image}", image),
				`Replace each "{image}", and change nothing else. Even an empty text needs a badge.`)
			s.requiref(r.reconcile("", nil).writes["configmaps"] == 0, "the badge was already correct, and you wrote it again.")
		}
	}
	s.changeConfigMap("style.v2", "user: removes the template's text, and adds a finalizer", func(c *corev1.ConfigMap) {
		delete(c.Data, program.TextKey)
		c.Finalizers = []string{otherFinalizer}
	})
	s.deleteConfigMap("style.v2")
	r.reconcile("", nil)
	s.requireBadge("web", "", "A template exists until its finalizers are gone, and only Data[TextKey] is its text.")
	s.changeConfigMap("style.v2", "user: removes the template's finalizer", func(c *corev1.ConfigMap) { c.Finalizers = nil })
	requireMissing()
}

// everyTemplateEvent creates, changes and deletes templates whose namespaces and names are easy to confuse.
func everyTemplateEvent(s *scenario) {
	users := map[string][]string{"a/b-c": {"a/job", "a/web"}, "a-b/c": {"a-b/web"}, "ab/c": {"ab/c"}, "a/bc": {"a/db"}, "a/badge-b": {"a/ui"}, "a/c": nil}
	for n := range 12 {
		users["a/b"] = append(users["a/b"], fmt.Sprintf("a/pod-%03d", n))
	}
	templates := slices.Sorted(maps.Keys(users))
	for _, template := range templates {
		for _, pod := range users[template] {
			s.createPod(pod, keyOf(template).Name)
		}
	}
	s.createPod("a/plain", "")
	s.changeStatus("a/job", "kubelet: sets the phase of a/job to Succeeded", func(status *corev1.PodStatus) { status.Phase = corev1.PodSucceeded })
	r, controller := s.newStepper(), controllerRef(s.pod("a/plain"))
	s.requiref(len(r.c.PodsByTemplate.Keys("a/")) == 0, "a/plain is in the index, but an empty annotation names no template.")
	for _, template := range templates {
		for _, owners := range [][]metav1.OwnerReference{nil, {controller}} {
			for _, change := range []func(){
				func() { s.createConfigMap(template, "", owners...) },
				func() { s.setTemplate(template, "{image}") },
				func() {
					s.changeConfigMap(template, "user: removes its data", func(c *corev1.ConfigMap) { c.Data = nil })
				},
				func() {
					s.changeConfigMap(template, "user: labels it", func(c *corev1.ConfigMap) { c.Labels = map[string]string{"team": "a"} })
				},
				func() { s.deleteConfigMap(template) },
			} {
				got := slices.DeleteFunc(r.enqueued(change), func(key string) bool { return owners != nil && keyOf(key).Name == controller.Name })
				s.requiref(slices.Equal(got, users[template]), "the event of %s enqueued %q instead of its users %q. "+
					"Any ConfigMap can be a template, whatever its owner, name or data. Separate the namespace and the name with a slash.",
					template, got, users[template])
			}
		}
	}
	s.Printf("user: removes a/db from the index, but not from the cache")
	r.c.PodsByTemplate.Update(r.c.Pods.Cache.Get("a/db"), nil)
	s.requiref(len(r.enqueued(func() { s.setTemplate("a/bc", "") })) == 0, "you scan every pod for each ConfigMap event. Use c.PodsByTemplate.")
}
