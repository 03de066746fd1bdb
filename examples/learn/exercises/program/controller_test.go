package main_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	program "millrace/examples/learn/exercises/program"
	"millrace/examples/learn/lab"
	"millrace/test/simulation/apiserver"
)

// A testDirectory is a fake of the external Directory service. It keeps its entries when a check restarts the controller.
type testDirectory struct {
	s       *scenario
	entries sync.Map
	down    atomic.Bool
}

func (d *testDirectory) Register(_ context.Context, key string) error {
	if d.down.Load() {
		return errors.New("the directory is down")
	}
	if _, existed := d.entries.Swap(key, true); !existed {
		d.s.Printf("directory: registers %s", key)
		pod := d.s.pod(key)
		d.s.requiref(pod == nil || slices.Contains(pod.Finalizers, program.Finalizer),
			"%s was registered while it had no finalizer. If it were deleted now and the controller crashed, the entry would stay forever.", key)
	}
	return nil
}

func (d *testDirectory) Unregister(_ context.Context, key string) error {
	if d.down.Load() {
		return errors.New("the directory is down")
	}
	if _, existed := d.entries.LoadAndDelete(key); existed {
		d.s.Printf("directory: unregisters %s", key)
	}
	return nil
}

func (d *testDirectory) has(name string) bool {
	_, ok := d.entries.Load(keyOf(name).String())
	return ok
}

// startController runs a controller for all namespaces. directory may be nil.
func (s *scenario) startController(directory *testDirectory) *background {
	if directory == nil {
		directory = &testDirectory{s: s}
	}
	s.Printf("controller: starts")
	c := program.NewController(s.client, "", directory, func(format string, args ...any) { s.Printf("controller: "+format, args...) })
	s.afterWait = func() {
		s.requireUnmodified("pods", c.Pods.Cache)
		s.requireUnmodified("configmaps", c.ConfigMaps.Cache)
	}
	return s.run(c.Run)
}

// requireUnmodified fails the check if the learner's code modified a cached object. It compares each object with the API server's copy.
func (s *scenario) requireUnmodified(resource string, cache *program.Cache) {
	for key, cached := range cache.Snapshot() {
		stored, exists := s.Server.Object(resource, keyOf(key))
		if !exists || stored.GetResourceVersion() != cached.GetResourceVersion() {
			continue
		}
		var want runtime.Object
		if resource == "pods" {
			want = apiserver.As[corev1.Pod](stored).DeepCopy()
		} else {
			want = apiserver.As[corev1.ConfigMap](stored).DeepCopy()
		}
		want.GetObjectKind().SetGroupVersionKind(cached.(runtime.Object).GetObjectKind().GroupVersionKind())
		s.requiref(equality.Semantic.DeepEqual(cached, want),
			"you modified the cached copy of %s, so the cache shows a state that the server never had. Call DeepCopy before you change an object.", key)
	}
}

// reconciles calls f, and returns how many times the controller then reconciles the named pod.
func (s *scenario) reconciles(name string, f func()) int {
	line := "controller: reconciles " + keyOf(name).String()
	before := s.Count(line)
	f()
	s.settle()
	return s.Count(line) - before
}

// writes returns how many write requests the learner's program has sent to the API server.
func (s *scenario) writes() int {
	return s.Count("program: creates") + s.Count("program: updates") + s.Count("program: patches") + s.Count("program: deletes")
}

// holdEvents delays a resource's watch events until release is called, so that the controller's cache becomes stale.
func (s *scenario) holdEvents(resource string) (release func()) {
	s.Printf("network: delays the events of %s", resource)
	deliver := s.Hold("event " + resource)
	return func() {
		s.Printf("network: delivers the events of %s", resource)
		deliver()
		s.wait(reconnectTime)
	}
}

// createPod creates a pod that wants a badge.
func (s *scenario) createPod(name, template string) {
	s.Printf("user: creates %s with the image v1 and the badge annotation %q", name, template)
	pod := newPod(name, "v1")
	pod.Annotations = map[string]string{program.BadgeAnnotation: template}
	_, err := s.Client.Pods(pod.Namespace).Create(s.ctx, pod, metav1.CreateOptions{})
	lab.Check(err)
}

// changePod changes a pod's spec or metadata.
func (s *scenario) changePod(name, event string, change func(*corev1.Pod)) {
	s.Printf("%s", event)
	must(apiserver.Change(s.Server.Actor("user"), "pods", "", keyOf(name), change))
}

// annotate changes a pod's annotations, which must cause a reconcile.
func (s *scenario) annotate(name, event string, annotations map[string]string) {
	reconciles := s.reconciles(name, func() { s.changePod(name, event, func(p *corev1.Pod) { p.Annotations = annotations }) })
	s.requiref(reconciles > 0,
		"needsReconcile, in chapter 9, dropped a change of the annotation. A change of the metadata does not increase the generation.")
}

func (s *scenario) pod(name string) *corev1.Pod {
	if object, exists := s.Server.Object("pods", keyOf(name)); exists {
		return apiserver.As[corev1.Pod](object)
	}
	return nil
}

// setTemplate creates a ConfigMap or changes its text.
func (s *scenario) setTemplate(name, text string) {
	user, key := s.Server.Actor("user"), keyOf(name)
	if _, exists := s.Server.Object("configmaps", key); exists {
		s.Printf("user: changes the text of the ConfigMap %s to %q", name, text)
		must(user.Patch("configmaps", "", key, fmt.Sprintf(`{"data":{%q:%q}}`, program.TextKey, text)))
		return
	}
	s.Printf("user: creates the ConfigMap %s with the text %q", name, text)
	must(user.Create("configmaps", &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name}, Data: map[string]string{program.TextKey: text},
	}))
}

func (s *scenario) deleteConfigMap(name string) {
	s.Printf("user: deletes the ConfigMap %s", name)
	must(s.Server.Actor("user").Delete("configmaps", keyOf(name), metav1.DeleteOptions{}))
}

// badges returns the ConfigMaps that a pod controls.
func (s *scenario) badges(name string) []*corev1.ConfigMap {
	pod := s.pod(name)
	return slices.DeleteFunc(s.ConfigMaps(), func(c *corev1.ConfigMap) bool { return c.Namespace != pod.Namespace || !metav1.IsControlledBy(c, pod) })
}

// requireBadge requires that a pod has one badge, with the given text.
func (s *scenario) requireBadge(name, text, advice string) *corev1.ConfigMap {
	badges := s.badges(name)
	s.requiref(len(badges) > 0, "%s has no badge. %s", name, advice)
	s.requiref(len(badges) == 1, "%s has %d badges. A reconcile did not find the previous one's badge in the cache. "+
		"Derive the name from the pod, so that the server rejects a duplicate.", name, len(badges))
	s.requiref(badges[0].Data[program.TextKey] == text, "the badge of %s says %q instead of %q. %s", name, badges[0].Data[program.TextKey], text, advice)
	return badges[0]
}
