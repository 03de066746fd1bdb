package main_test

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	program "millrace/examples/learn/exercises/program"
)

const (
	otherFinalizer   = "example.com/backup"
	similarFinalizer = program.Finalizer + "-backup"
)

var finalizerContract = contract{
	targets: []string{"pods", "directory"},
	situations: []func(*stepper){
		func(r *stepper) { r.setFinalizers() },
		func(r *stepper) { r.setFinalizers(otherFinalizer, similarFinalizer, "example.com/directory") }, // three leave spare capacity in the decoded slice
		removeAnnotation,
		func(r *stepper) {
			r.setFinalizers(otherFinalizer, program.Finalizer, similarFinalizer)
			removeAnnotation(r)
		},
		func(r *stepper) { r.deletePod("web") },
		func(r *stepper) {
			r.setFinalizers(otherFinalizer, program.Finalizer, similarFinalizer)
			r.deletePod("web")
		},

		func(r *stepper) { r.setFinalizers(program.Finalizer, otherFinalizer); r.deletePod("web") },
		func(r *stepper) { r.setFinalizers(similarFinalizer); r.deletePod("web") },
		func(r *stepper) { r.setFinalizers(similarFinalizer); removeAnnotation(r) },
		func(r *stepper) { r.setFinalizers(otherFinalizer, program.Finalizer, similarFinalizer) },
		func(r *stepper) { r.setFinalizers(); r.setFinalizers(program.Finalizer) },
		func(r *stepper) { r.setFinalizers(); finishPod(r) },
		func(r *stepper) { removeBadge(r); removeCondition(r); r.deletePod("web") },
		func(r *stepper) { r.markReady("web"); r.putPod("user: deletes web with a grace period", terminate) },
		func(r *stepper) { r.setFinalizers(); r.setFinalizers(program.Finalizer); r.deletePod("web") },
	},
	races: []func(*stepper){
		func(r *stepper) { r.setFinalizer("web", "example.com/late", r.pod("web").DeletionTimestamp == nil) },
		func(r *stepper) { r.setFinalizer("web", otherFinalizer, false) },
		func(r *stepper) {
			r.changePod("web", "user: labels web", func(p *corev1.Pod) { p.Labels = map[string]string{"team": "a"} })
		},
		func(r *stepper) { r.deletePod("web") },
	},
	verify: verifyFinalizer,
}

func verifyFinalizer(r *stepper, o outcome) {
	has := func(pod *corev1.Pod) bool { return pod != nil && slices.Contains(pod.Finalizers, program.Finalizer) }
	r.requiref(!o.after.registered || has(o.after.pod), "web is in the directory without your finalizer, so its entry can stay forever. "+
		"Register only after the finalizer is added, and remove it only after Unregister succeeds. A call that returns an error may have had its effect.")
	r.requiref(o.before.badge == nil || o.after.badge != nil, "you deleted the badge. It stays until the garbage collector deletes it with the pod.")
	if o.before.pod == nil {
		return
	}
	want, got := othersPart(o.before.pod), othersPart(o.after.pod)
	r.requiref(slices.Equal(got.Finalizers, want.Finalizers), "your write changed the other finalizers from %q to %q. Remove only your own, by its "+
		"exact name. Send the pod's resourceVersion when you add it and when you remove your finalizer too.", want.Finalizers, got.Finalizers)
	r.requiref(o.after.pod == nil && want.DeletionTimestamp != nil || equality.Semantic.DeepEqual(got, want),
		"your write changed more of web than your finalizer. Send the pod's resourceVersion, so that a stale write fails.")
	wanted := wantsBadge(o.read.pod)
	if has(o.read.pod) == wanted {
		r.requiref(o.writes["pods"] == 0, "the finalizers of web were already correct, and you wrote them. Look for yours first.")
		r.requiref(wanted || o.writes["directory"] == 0,
			"web does not have your finalizer, and you unregistered it. That is one call to the directory for every pod in the cluster.")
	}
	r.requiref(o.err == nil || o.disturbed, "Reconcile failed although no request did: %v", o.err)
	if o.err == nil && wanted == wantsBadge(o.before.pod) {
		r.requiref(has(o.after.pod) == wanted && o.after.registered == wanted, "Reconcile returned nil, so nothing retries web. Wants a badge: %t. "+
			"Has your finalizer: %t. In the directory: %t. These must agree. If a write failed with a conflict, return the error.",
			wanted, has(o.after.pod), o.after.registered)
	}
}

func wantsBadge(pod *corev1.Pod) bool {
	return metav1.HasAnnotation(pod.ObjectMeta, program.BadgeAnnotation) && pod.DeletionTimestamp == nil
}

// othersPart returns what the controller must not change in a pod, with its lists sorted.
func othersPart(pod *corev1.Pod) *corev1.Pod {
	if pod == nil {
		return &corev1.Pod{}
	}
	pod = pod.DeepCopy()
	pod.ResourceVersion = ""
	pod.Finalizers = slices.DeleteFunc(pod.Finalizers, func(name string) bool { return name == program.Finalizer })
	pod.Status.Conditions = slices.DeleteFunc(pod.Status.Conditions, isBadgeReady)
	slices.Sort(pod.Finalizers)
	slices.SortFunc(pod.Status.Conditions, func(a, b corev1.PodCondition) int { return strings.Compare(string(a.Type), string(b.Type)) })
	return pod
}

// setFinalizers replaces the finalizers of web. Without the program's finalizer, web also leaves the directory.
func (r *stepper) setFinalizers(finalizers ...string) {
	r.changePod("web", fmt.Sprintf("user: sets the finalizers of web to %q", finalizers), func(p *corev1.Pod) { p.Finalizers = finalizers })
	if !slices.Contains(finalizers, program.Finalizer) {
		r.Printf("user: removes web from the directory")
		r.directory.entries.Clear()
	}
}

func removeAnnotation(r *stepper) {
	r.changePod("web", "user: removes the annotation from web", func(p *corev1.Pod) { delete(p.Annotations, program.BadgeAnnotation) })
}

func terminate(pod *corev1.Pod) {
	pod.DeletionTimestamp, pod.DeletionGracePeriodSeconds = &metav1.Time{Time: time.Now().Add(time.Hour)}, new(int64(3600))
}
