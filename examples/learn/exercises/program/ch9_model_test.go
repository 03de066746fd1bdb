package main_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	program "millrace/examples/learn/exercises/program"
)

var conditionContract = contract{
	targets: []string{"pods/status"},
	situations: []func(*stepper){
		removeCondition,
		func(r *stepper) { surroundCondition(r); r.SetImage("web", "v2") },
		func(r *stepper) { surroundCondition(r); loseTemplate(r) },

		surroundCondition,
		func(r *stepper) { surroundCondition(r); removeCondition(r) },
		func(r *stepper) { removeCondition(r); loseTemplate(r) },
		func(r *stepper) { finishPod(r); removeCondition(r) },
		func(r *stepper) { unknownStatus.put(r); loseTemplate(r) },
		func(r *stepper) {
			r.putPod("server: gives pods no generation", func(p *corev1.Pod) { p.Generation = 0 })
			removeCondition(r)
		},
		unknownStatus.put, falseStatus.put, otherMessage.put, otherReason.put, laterGeneration.put,
	},
	races: []func(*stepper){
		func(r *stepper) { r.markReady("web") },
		func(r *stepper) { kubeletUpdates[0].put(r) },
		finishPod,
		func(r *stepper) { r.SetImage("web", "v3") },
	},
	verify: func(r *stepper, o outcome) {
		r.requiref(o.err == nil || o.disturbed, "Reconcile failed although no request did: %v", o.err)
		r.requiref(equality.Semantic.DeepEqual(othersPart(o.after.pod), othersPart(o.before.pod)), "your write changed more of web than your condition. "+
			"Keep the other conditions and the rest of the status, and send the pod's resourceVersion so that a stale write fails.")
		if o.err == nil {
			verifyCondition(r, o, o.read.pod.Annotations[program.BadgeAnnotation] != "")
		}
	},
}

func verifyCondition(r *stepper, o outcome, failed bool) {
	status := map[bool]corev1.ConditionStatus{false: corev1.ConditionTrue, true: corev1.ConditionFalse}[failed]
	before, after := *badgeReady(o.read.pod), r.requireCondition("web", status, "Report every outcome, and return the error if that write fails.")
	r.requiref((after.Message != "") == failed, "the condition is %s, and has the message %q. Only a failure has a message.", status, after.Message)
	r.requiref(after.ObservedGeneration == o.read.pod.Generation, "you reconciled generation %d, but the condition's observedGeneration is %d.",
		o.read.pod.Generation, after.ObservedGeneration)
	if before.Status == status {
		r.requiref(after.LastTransitionTime.Equal(&before.LastTransitionTime), "lastTransitionTime changed, although the status stayed %s.", status)
	} else {
		r.requiref(!after.LastTransitionTime.Time.Before(o.start.Truncate(time.Second)),
			"the status changed from %q to %q, so lastTransitionTime must be the current time.", before.Status, status)
	}
	before.LastProbeTime = after.LastProbeTime
	r.requiref(o.writes["pods/status"] == 0 || !equality.Semantic.DeepEqual(before, after),
		"the condition was already correct, and you wrote it again. Find it by its type, wherever it is in the list.")
}

// everyFailureIsReported makes syncBadge fail with one error after another.
func everyFailureIsReported(s *scenario) {
	r := s.newStepper()
	r.reset()
	removeBadge(r)
	long := errors.New("denied:\n\"100%\" \\ \x1b " + strings.Repeat("and so on ", 110))
	for _, err := range append(slices.DeleteFunc(slices.Clone(failures), isStale), long, long) {
		o := r.reconcile("configmaps", func(context.Context, *outcome) error { return err })
		verifyCondition(r, o, true)
		message := badgeReady(o.after.pod).Message
		s.requiref(o.err != nil && message == o.err.Error(), "the condition's message is %q, but Reconcile returned %q. "+
			"Use the failure's whole text, and return only the error of your write.", message, o.err)
	}
}

func isBadgeReady(c corev1.PodCondition) bool { return c.Type == program.BadgeReady }

// badgeReady returns the pod's BadgeReady condition, or an empty one.
func badgeReady(pod *corev1.Pod) *corev1.PodCondition {
	if i := slices.IndexFunc(pod.Status.Conditions, isBadgeReady); i >= 0 {
		return &pod.Status.Conditions[i]
	}
	return &corev1.PodCondition{}
}

func removeCondition(r *stepper) { noCondition.put(r) }
func loseTemplate(r *stepper)    { otherTemplate.put(r) }

func surroundCondition(r *stepper) {
	r.changeStatus("web", "kubelet: adds conditions before and after yours", func(status *corev1.PodStatus) {
		ready := corev1.PodCondition{Type: corev1.PodReady, Status: corev1.ConditionFalse, Reason: "Init", Message: "soon", LastTransitionTime: metav1.Now()}
		status.Conditions = slices.Concat([]corev1.PodCondition{ready}, status.Conditions, []corev1.PodCondition{
			{Type: corev1.PodScheduled, Status: corev1.ConditionTrue, ObservedGeneration: 1}, {Type: "example.com/BadgeReady", Status: corev1.ConditionUnknown},
		})
	})
}

// A podUpdate changes one field of web.
type podUpdate struct {
	name   string
	change func(*corev1.Pod)
}

func (u podUpdate) put(r *stepper) { r.putPod("server: stores "+u.name, u.change) }

var (
	unknownStatus   = podUpdate{"a change of your own condition to Unknown", func(p *corev1.Pod) { badgeReady(p).Status = corev1.ConditionUnknown }}
	falseStatus     = podUpdate{"a change of your own condition to False", func(p *corev1.Pod) { badgeReady(p).Status = corev1.ConditionFalse }}
	otherMessage    = podUpdate{"a change of your own condition's message", func(p *corev1.Pod) { badgeReady(p).Message = "?" }}
	otherReason     = podUpdate{"a change of your own condition's reason", func(p *corev1.Pod) { badgeReady(p).Reason = "Edited" }}
	laterGeneration = podUpdate{"a change of your own condition's observedGeneration", func(p *corev1.Pod) { badgeReady(p).ObservedGeneration += 5 }}
	otherTemplate   = podUpdate{"a change of the annotation to a missing template", func(p *corev1.Pod) { p.Annotations[program.BadgeAnnotation] += "gone" }}
	noAnnotation    = podUpdate{"the removal of the annotation", func(p *corev1.Pod) { delete(p.Annotations, program.BadgeAnnotation) }}
	noFinalizer     = podUpdate{"the removal of your finalizer", func(p *corev1.Pod) { p.Finalizers = nil }}
	deletion        = podUpdate{"a new deletionTimestamp", terminate}
	noCondition     = podUpdate{"the removal of your own condition", func(p *corev1.Pod) {
		p.Status.Conditions = slices.DeleteFunc(p.Status.Conditions, isBadgeReady)
	}}

	kubeletUpdates = []podUpdate{
		{"a new first condition", func(p *corev1.Pod) {
			p.Status.Conditions = slices.Insert(p.Status.Conditions, 0, corev1.PodCondition{Type: corev1.PodInitialized, Status: corev1.ConditionFalse})
		}},
		{"a change of the kubelet's condition", func(p *corev1.Pod) { p.Status.Conditions[0].Status = corev1.ConditionTrue }},
		{"another order of the conditions", func(p *corev1.Pod) { slices.Reverse(p.Status.Conditions) }},
		{"a container's status", func(p *corev1.Pod) {
			p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "main", Image: "v0", RestartCount: 1}}
		}},
		{"the pod's address and start time", func(p *corev1.Pod) { p.Status.PodIP, p.Status.StartTime = "192.0.2.1", new(metav1.Now()) }},
		{"the kubelet's observedGeneration", func(p *corev1.Pod) { p.Status.ObservedGeneration++ }},
		{"a new phase", func(p *corev1.Pod) { p.Status.Phase = corev1.PodFailed }},
	}
)

func (r *stepper) passes(u podUpdate) bool { return len(r.enqueued(func() { u.put(r) })) > 0 }

// everyKubeletUpdate requires that the predicate drops the kubelet's updates, whatever the pod's state.
func everyKubeletUpdate(s *scenario) {
	r := s.newStepper()
	for _, first := range []podUpdate{otherTemplate, falseStatus, noCondition, noAnnotation, noFinalizer, deletion} {
		r.reset()
		first.put(r)
		for _, u := range kubeletUpdates {
			s.requiref(!r.passes(u), "needsReconcile passed the update with %s, which Reconcile does not read. "+
				"Test what changed between old and current, and compare values, not pointers.", u.name)
		}
	}
}

// everyRelevantUpdate changes each field that Reconcile reads, and changes it back. An informer can merge such an update with one of the kubelet.
func everyRelevantUpdate(s *scenario) {
	r := s.newStepper()
	requirePass := func(u podUpdate) {
		s.requiref(r.passes(u), "needsReconcile dropped %s, which Reconcile reads. Compare each field itself: the generation ignores the metadata "+
			"and the status, and pods have none before Kubernetes 1.33. An empty annotation differs from an absent one.", u.name)
	}
	andBack := func(u podUpdate) {
		original := r.pod("web")
		requirePass(u)
		requirePass(podUpdate{"the reversal of " + u.name, original.DeepCopyInto})
	}
	for _, situation := range []func(*stepper){func(*stepper) {}, surroundCondition, loseTemplate, finishPod} {
		r.reset()
		situation(r)
		r.reconcile("", nil)
		for _, u := range []podUpdate{
			unknownStatus, otherMessage, laterGeneration, noCondition, otherTemplate, noAnnotation, noFinalizer,
			{"the replacement of your finalizer", func(p *corev1.Pod) { p.Finalizers = []string{otherFinalizer} }},
			{"a change of the image", func(p *corev1.Pod) { p.Spec.Containers[0].Image = "v2" }},
		} {
			andBack(u)
			andBack(podUpdate{u.name + " together with the kubelet's update", func(p *corev1.Pod) {
				u.change(p)
				kubeletUpdates[0].change(p)
				p.Status.Phase = corev1.PodRunning
			}})
		}
		s.requiref(r.passes(otherReason) || r.reconcile("", nil).writes["pods/status"] == 0,
			"needsReconcile dropped %s. Compare every field that setCondition compares.", otherReason.name)
		requirePass(podUpdate{"a new generation", func(p *corev1.Pod) { p.Generation++ }})
		requirePass(deletion)
	}
	r.reset()
	noFinalizer.put(r)
	noAnnotation.put(r)
	requirePass(podUpdate{"your finalizer on a pod without the annotation", func(p *corev1.Pod) { p.Finalizers = []string{program.Finalizer} }})
	noFinalizer.put(r)
	requirePass(podUpdate{"a new, empty annotation", func(p *corev1.Pod) { p.Annotations = map[string]string{program.BadgeAnnotation: ""} }})
}
