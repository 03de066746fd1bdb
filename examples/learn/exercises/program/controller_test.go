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

func (d *testDirectory) Register(ctx context.Context, key string) error {
	return d.write(ctx, func() {
		if _, existed := d.entries.Swap(key, true); !existed {
			d.s.Printf("directory: registers %s", key)
			pod := d.s.pod(key)
			d.s.requiref(pod == nil || slices.Contains(pod.Finalizers, program.Finalizer),
				"%s was registered while it had no finalizer. If it were deleted now and the controller crashed, the entry would stay forever.", key)
		}
	})
}

func (d *testDirectory) Unregister(ctx context.Context, key string) error {
	return d.write(ctx, func() {
		if _, existed := d.entries.LoadAndDelete(key); existed {
			d.s.Printf("directory: unregisters %s", key)
		}
	})
}

func (d *testDirectory) write(ctx context.Context, apply func()) error {
	if d.down.Load() {
		return errors.New("the directory is down")
	}
	err := d.s.fault(ctx, "directory")
	if err == nil || errors.Is(err, errResponseLost) {
		apply()
	}
	if err != nil {
		d.s.Printf("directory: returns the error %q", err)
	}
	return err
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
	return s.run(s.newController(directory).Run)
}

func (s *scenario) newController(directory *testDirectory) *program.Controller {
	s.Printf("controller: starts")
	c := program.NewController(s.client, "", directory, func(format string, args ...any) { s.Printf("controller: "+format, args...) })
	s.controller.Store(c)
	return c
}

// requireUnmodified fails the check if the learner's code modified a cached object. It compares each object with the API server's copy,
// for the last time after the object has left the cache.
func (s *scenario) requireUnmodified() {
	c := s.controller.Load()
	if c == nil {
		return
	}
	caches := map[string]map[string]program.Object{"pods": c.Pods.Cache.Snapshot(), "configmaps": c.ConfigMaps.Cache.Snapshot()}
	s.mu.Lock()
	defer s.mu.Unlock()
	for resource, objects := range caches {
		for key, cached := range objects {
			stored, exists := s.Server.Object(resource, keyOf(key))
			if s.cached[cached] != nil || !exists || stored.GetResourceVersion() != cached.GetResourceVersion() {
				continue
			}
			if resource == "pods" {
				s.cached[cached] = apiserver.As[corev1.Pod](stored).DeepCopy()
			} else {
				s.cached[cached] = apiserver.As[corev1.ConfigMap](stored).DeepCopy()
			}
			s.cached[cached].GetObjectKind().SetGroupVersionKind(cached.(runtime.Object).GetObjectKind().GroupVersionKind())
		}
	}
	for cached, want := range s.cached {
		key := program.Key(cached)
		s.requiref(equality.Semantic.DeepEqual(cached, want), "you modified the cached copy of %s, so the cache shows a state that the server never had. "+
			"Call DeepCopy before you change an object. A plain copy shares its maps and slices.", key)
		if pod, ok := cached.(*corev1.Pod); ok {
			s.requiref(!appendedTo(pod.Finalizers) && !appendedTo(pod.Status.Conditions),
				"you appended to a slice of the cached pod. That writes to the slice's spare capacity, which every reader shares. Clone the slice first.")
		}
		if caches["pods"][key] != cached && caches["configmaps"][key] != cached {
			delete(s.cached, cached)
		}
	}
}

func appendedTo[T comparable](slice []T) bool {
	var zero T
	return cap(slice) > len(slice) && slice[:cap(slice)][len(slice)] != zero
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

// rejectWrites makes the server reject the writes of a resource, such as "pods/status". The function accept ends that, and waits for retries.
func (s *scenario) rejectWrites(resource string) (accept func()) {
	reject := func(n int) {
		s.Reject("update "+resource, n)
		s.Reject("patch "+resource, n)
		if resource != "pods" { // only the check creates pods
			s.Reject("create "+resource, n)
		}
	}
	s.Printf("server: rejects writes of %s", resource)
	reject(always)
	return func() {
		s.Printf("server: accepts writes again")
		reject(0)
		s.wait(reconnectTime)
	}
}

// holdWrites delays the updates and patches of a resource until release is called.
func (s *scenario) holdWrites(resource string) (release func()) {
	s.Printf("network: delays writes of %s", resource)
	updates, patches := s.Hold("update "+resource), s.Hold("patch "+resource)
	return func() {
		s.Printf("network: delivers the writes of %s", resource)
		updates()
		patches()
		s.settle()
	}
}

// createPod creates a pod that wants a badge. Its second container must never affect the badge.
func (s *scenario) createPod(name, template string) {
	s.Printf("user: creates %s with the image v1 and the badge annotation %q", name, template)
	pod := newPod(name, "v1")
	pod.Annotations = map[string]string{program.BadgeAnnotation: template}
	pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{Name: "sidecar", Image: "sidecar"})
	_, err := s.Client.Pods(pod.Namespace).Create(s.ctx, pod, metav1.CreateOptions{})
	lab.Check(err)
}

// changePod changes a pod's spec or metadata.
func (s *scenario) changePod(name, event string, change func(*corev1.Pod)) {
	s.Printf("%s", event)
	must(apiserver.Change(s.Server.Actor("user"), "pods", "", keyOf(name), change))
}

// putPod changes any fields of the pod "web", and no others, not even its generation.
func (s *scenario) putPod(event string, change func(*corev1.Pod)) {
	s.Printf("%s", event)
	pod := s.pod("web").DeepCopy()
	change(pod)
	s.Server.Put("pods", pod)
}

// annotate changes a pod's annotations, which must cause a reconcile.
func (s *scenario) annotate(name, event string, annotations map[string]string) {
	reconciles := s.reconciles(name, func() { s.changePod(name, event, func(p *corev1.Pod) { p.Annotations = annotations }) })
	s.requiref(reconciles > 0,
		"needsReconcile, in chapter 9, dropped a change of the annotation. A change of the metadata does not increase the generation. "+
			"An empty annotation differs from an absent one.")
}

// setFinalizer adds or removes another controller's finalizer.
func (s *scenario) setFinalizer(name, finalizer string, present bool) {
	event := map[bool]string{true: "another controller: adds %s to %s", false: "another controller: removes %s from %s"}[present]
	s.changePod(name, fmt.Sprintf(event, finalizer, name), func(p *corev1.Pod) {
		if p.Finalizers = slices.DeleteFunc(p.Finalizers, func(other string) bool { return other == finalizer }); present {
			p.Finalizers = append(p.Finalizers, finalizer)
		}
	})
}

func (s *scenario) deletePod(name string) {
	s.Printf("user: deletes %s", name)
	must(s.Server.Actor("user").Delete("pods", keyOf(name), metav1.DeleteOptions{GracePeriodSeconds: new(int64)}))
}

func (s *scenario) changeStatus(name, event string, change func(*corev1.PodStatus)) {
	s.Printf("%s", event)
	must(apiserver.Change(s.Server.Actor("kubelet"), "pods", "status", keyOf(name), func(p *corev1.Pod) { change(&p.Status) }))
}

// markReady puts the kubelet's Ready condition before the pod's other conditions.
func (s *scenario) markReady(name string) {
	s.changeStatus(name, "kubelet: sets the phase and the Ready condition of "+name, func(status *corev1.PodStatus) {
		others := slices.DeleteFunc(status.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady })
		status.Phase, status.Conditions = corev1.PodRunning, slices.Insert(others, 0, corev1.PodCondition{Type: corev1.PodReady, Status: corev1.ConditionTrue})
	})
}

func (s *scenario) pod(name string) *corev1.Pod {
	if object, exists := s.Server.Object("pods", keyOf(name)); exists {
		return apiserver.As[corev1.Pod](object)
	}
	return nil
}

// createConfigMap creates a ConfigMap with the given text and owners.
func (s *scenario) createConfigMap(name, text string, owners ...metav1.OwnerReference) {
	event := fmt.Sprintf("user: creates the ConfigMap %s with the text %q", name, text)
	for _, owner := range owners {
		event += fmt.Sprintf(", owned by the %s %s (UID %s, controller: %t)", owner.Kind, owner.Name, owner.UID, owner.Controller != nil && *owner.Controller)
	}
	s.Printf("%s", event)
	must(s.Server.Actor("user").Create("configmaps", &corev1.ConfigMap{
		Namespace: keyOf(name).Namespace, Name: keyOf(name).Name, OwnerReferences: owners,
		Data: map[string]string{program.TextKey: text},
	}))
}

func (s *scenario) changeConfigMap(name, event string, change func(*corev1.ConfigMap)) {
	s.Printf("%s", event)
	must(apiserver.Change(s.Server.Actor("user"), "configmaps", "", keyOf(name), change))
}

// setTemplate creates a ConfigMap or changes its text.
func (s *scenario) setTemplate(name, text string) {
	user, key := s.Server.Actor("user"), keyOf(name)
	if _, exists := s.Server.Object("configmaps", key); exists {
		s.Printf("user: changes the text of the ConfigMap %s to %q", name, text)
		must(user.Patch("configmaps", "", key, fmt.Sprintf(`{"data":{%q:%q}}`, program.TextKey, text)))
		return
	}
	s.createConfigMap(name, text)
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
