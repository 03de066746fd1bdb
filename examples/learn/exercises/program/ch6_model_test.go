package main_test

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	program "millrace/examples/learn/exercises/program"
)

var badgeContract = contract{
	targets: []string{"configmaps"},
	situations: slices.Concat([]func(*stepper){
		removeBadge,
		func(r *stepper) { r.SetImage("web", "v2") },
		decorateBadge,
		func(r *stepper) { decorateBadge(r); r.SetImage("web", "example.com:5000/web@sha256:0a") },
		func(r *stepper) {
			decorateBadge(r)
			r.changeBadge("removes all data", func(c *corev1.ConfigMap) { c.Data = nil })
		},
		func(r *stepper) { r.setTemplate(r.badge, "") },
		func(r *stepper) { r.setTemplate(r.badge, "V1") },
		func(r *stepper) { r.setTemplate(r.badge, "v1\n") },
		func(r *stepper) { finishPod(r); removeBadge(r) },
	}, takeBadge("precious"), takeBadge("v1")),
	races:  append(takeBadge("precious"), decorateBadge, removeBadge),
	verify: verifyBadge,
}

func verifyBadge(r *stepper, o outcome) {
	before, after, text := o.before.badge, o.after.badge, o.read.pod.Spec.Containers[0].Image
	if before != nil && !metav1.IsControlledBy(before, o.read.pod) {
		r.requiref(after != nil && after.ResourceVersion == before.ResourceVersion, "web does not control the ConfigMap with its badge's name, "+
			"and you overwrote it. %s", map[bool]string{
			false: "Compare the owner's UID, not its name, and only that of the controller: use metav1.IsControlledBy.",
			true:  "Send the cached resourceVersion, so that a stale write fails. Return that error, and decide when the cache has the object.",
		}[o.disturbed])
		r.requiref(o.err != nil, "web does not control the ConfigMap with its badge's name, and you returned no error, so nothing retries the pod. "+
			"Check the owner before the text, and with metav1.IsControlledBy. AlreadyExists does not mean that the ConfigMap is yours.")
		return
	}
	if before != nil {
		r.requiref(after != nil && hasUserMetadata(after, before), "your write removed a user's label, annotation, finalizer or owner. "+
			"An update replaces the whole object, so start from a DeepCopy of the cached one. Send the cached resourceVersion, so that a stale write fails.")
		r.requiref(o.disturbed || before.Data[program.TextKey] != text || o.writes["configmaps"] == 0,
			"the badge was already correct, and you wrote it again. Compare only Data[TextKey].")
	}
	r.requiref(o.err == nil || o.disturbed, "Reconcile failed although no request did: %v", o.err)
	if o.err == nil {
		r.requireBadge("web", text, "Reconcile returned nil, so nothing retries the pod.")
	}
}

// hasUserMetadata reports whether a badge still has what decorateBadge added to an earlier version.
func hasUserMetadata(badge, earlier *corev1.ConfigMap) bool {
	return badge.Labels["team"] == earlier.Labels["team"] && badge.Annotations["note"] == earlier.Annotations["note"] &&
		slices.Equal(badge.Finalizers, earlier.Finalizers) && len(badge.OwnerReferences) == len(earlier.OwnerReferences) &&
		equality.Semantic.DeepEqual(metav1.GetControllerOf(badge), metav1.GetControllerOf(earlier))
}

func controllerRef(pod *corev1.Pod) metav1.OwnerReference {
	return metav1.OwnerReference{APIVersion: "v1", Kind: "Pod", Name: pod.Name, UID: pod.UID, Controller: new(true)}
}

var serviceRef = metav1.OwnerReference{APIVersion: "v1", Kind: "Service", Name: "web", UID: "1"}

// changeBadge changes the badge of web, which it first creates if necessary.
func (r *stepper) changeBadge(event string, change func(*corev1.ConfigMap)) {
	if r.state().badge == nil {
		r.createConfigMap(r.badge, "old", controllerRef(r.pod("web")))
	}
	r.changeConfigMap(r.badge, "user: edits the badge: "+event, change)
}

func removeBadge(r *stepper) {
	r.Printf("user: deletes the badge")
	r.Server.Remove("configmaps", keyOf(r.badge))
}

func decorateBadge(r *stepper) {
	r.changeBadge("adds a label, an annotation, a finalizer, an owner and more data", func(c *corev1.ConfigMap) {
		metav1.SetMetaDataLabel(&c.ObjectMeta, "team", "a")
		metav1.SetMetaDataAnnotation(&c.ObjectMeta, "note", "b")
		c.Finalizers, c.OwnerReferences, c.Data["note"] = append(c.Finalizers, otherFinalizer), slices.Insert(c.OwnerReferences, 0, serviceRef), "c"
	})
}

func finishPod(r *stepper) {
	r.changeStatus("web", "kubelet: sets the phase of web to Succeeded", func(status *corev1.PodStatus) { status.Phase = corev1.PodSucceeded })
}

// takeBadge returns the ways in which the badge's name can belong to a ConfigMap that web does not control.
func takeBadge(text string) []func(*stepper) {
	edit := func(event string, change func(*corev1.ConfigMap)) func(*stepper) {
		return func(r *stepper) { r.changeBadge(event, change); r.setTemplate(r.badge, text) }
	}
	return []func(*stepper){
		func(r *stepper) { removeBadge(r); r.createConfigMap(r.badge, text) },
		edit("removes its owner", func(c *corev1.ConfigMap) { c.OwnerReferences = nil }),
		edit("keeps web as an owner, but not as the controller", func(c *corev1.ConfigMap) { c.OwnerReferences[0].Controller = nil }),
		edit("gives it to an earlier pod named web", func(c *corev1.ConfigMap) { c.OwnerReferences[0].UID = "earlier" }),
	}
}

// everyChangeOfOwner creates a ConfigMap with each list of owners, gives it each other list, and deletes it.
func everyChangeOfOwner(s *scenario) {
	s.createPod("other/web", "")
	s.createPod("other/job", "")
	r, web, job := s.newStepper(), controllerRef(s.pod("other/web")), controllerRef(s.pod("other/job"))
	like := func(apiVersion, kind string, controller *bool) []metav1.OwnerReference {
		return []metav1.OwnerReference{{APIVersion: apiVersion, Kind: kind, Name: "web", UID: "2", Controller: controller}}
	}
	plain := web
	plain.Controller = new(false)
	owners := []struct {
		name string
		refs []metav1.OwnerReference
		keys []string
	}{
		{"no owner", nil, nil},
		{"the controller web", []metav1.OwnerReference{web}, []string{"other/web"}},
		{"two owners and then the controller job", []metav1.OwnerReference{serviceRef, plain, job}, []string{"other/job"}},
		{"an owner that is not a controller", like("v1", "Pod", nil), nil},
		{"a ReplicationController named web", like("v1", "ReplicationController", new(true)), nil},
		{"a Pod of the API group example.com", like("example.com/v1", "Pod", new(true)), nil},
	}
	expect := func(want []string, change func()) {
		want = slices.Compact(slices.Sorted(slices.Values(want)))
		got := r.enqueued(change)
		s.requiref(slices.Equal(got, want), "enqueueOwner added %q instead of %q. Use metav1.GetControllerOf on both old and current. "+
			"Check the owner's kind and APIVersion, and take the namespace from the ConfigMap.", got, want)
	}
	for _, old := range owners {
		for _, current := range owners {
			expect(old.keys, func() { s.createConfigMap("other/extra", "", old.refs...) })
			expect(slices.Concat(old.keys, current.keys), func() {
				s.changeConfigMap("other/extra", "user: updates it, so that it has "+current.name, func(c *corev1.ConfigMap) {
					if c.OwnerReferences = current.refs; old.name == current.name {
						c.Labels = map[string]string{"team": "a"}
					}
				})
			})
			expect(current.keys, func() { s.deleteConfigMap("other/extra") })
		}
	}
	s.holdEvents("pods")
	s.createPod("db", "")
	got := r.enqueued(func() { s.createConfigMap("extra", "", controllerRef(s.pod("db"))) })
	s.requiref(slices.Equal(got, []string{"learn/db"}), "db controls a new ConfigMap, and was not enqueued. "+
		"Two watches have no common order, so do not require the owner to be cached.")
}
