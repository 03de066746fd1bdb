package main_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	program "millrace/examples/learn/exercises/program"
	"millrace/test/simulation/apiserver"
)

func (s *scenario) conditions(kind corev1.PodConditionType) []corev1.PodCondition {
	return slices.DeleteFunc(slices.Clone(s.pod("web").Status.Conditions), func(c corev1.PodCondition) bool { return c.Type != kind })
}

// requireCondition fails the check unless the pod "web" has one BadgeReady condition, with the given status.
func (s *scenario) requireCondition(status corev1.ConditionStatus, advice string) corev1.PodCondition {
	found := s.conditions(program.BadgeReady)
	s.requiref(len(found) > 0, "web has no BadgeReady condition. %s", advice)
	s.requiref(len(found) == 1, "web has %d BadgeReady conditions. Replace the existing one.", len(found))
	s.requiref(found[0].Status == status, "the condition is %s instead of %s. %s", found[0].Status, status, advice)
	return found[0]
}

func (s *scenario) changeStatus(event string, change func(*corev1.PodStatus)) {
	s.Printf("%s", event)
	must(apiserver.Change(s.Server.Actor("kubelet"), "pods", "status", keyOf("web"), func(p *corev1.Pod) { change(&p.Status) }))
}

func (s *scenario) markReady() {
	s.changeStatus("kubelet: sets the phase and the Ready condition of web", func(status *corev1.PodStatus) {
		status.Phase = corev1.PodRunning
		status.Conditions = append(status.Conditions, corev1.PodCondition{Type: corev1.PodReady, Status: corev1.ConditionTrue})
	})
}

func TestChapter9(t *testing.T) {
	const viaSubresource = "Write it through the status subresource, because the server ignores the status in other writes."

	check(t, "reports success for the current generation", func(s *scenario) {
		s.startWithBadge(nil)
		first := s.requireCondition(corev1.ConditionTrue, viaSubresource)
		s.requiref(first.Reason != "" && !first.LastTransitionTime.IsZero(), "the condition needs a reason and a lastTransitionTime.")
		s.wait(time.Minute)
		s.SetImage("web", "v2")
		s.settle()
		second := s.requireCondition(corev1.ConditionTrue, "")
		s.requiref(second.ObservedGeneration == s.pod("web").Generation,
			"web has generation %d, but the condition's observedGeneration is %d. A user cannot tell that it describes the new image.",
			s.pod("web").Generation, second.ObservedGeneration)
		s.requiref(second.LastTransitionTime.Equal(&first.LastTransitionTime),
			"lastTransitionTime changed, although the status stayed True. Keep the old time.")
	})

	check(t, "reports a failure and the recovery", func(s *scenario) {
		s.createPod("web", "style")
		s.startController(nil)
		failed := s.requireCondition(corev1.ConditionFalse, "Its template is missing.")
		s.requiref(strings.Contains(failed.Message, program.ErrNoTemplate.Error()), "the condition's message is %q. Use the failure's text.", failed.Message)
		s.wait(time.Minute)
		s.setTemplate("style", "is {image}")
		s.settle()
		ready := s.requireCondition(corev1.ConditionTrue, "The template exists now.")
		s.requiref(ready.LastTransitionTime.After(failed.LastTransitionTime.Time), "the status changed to True, but lastTransitionTime did not change.")
		s.requiref(ready.Message != failed.Message,
			"the condition is True, but still has the failure's message. A strategic merge patch keeps a field that you omit, so send an empty message.")
	})

	check(t, "writes only on change", func(s *scenario) {
		running, _ := s.startWithBadge(nil)
		s.stop(running, "Controller.Run")
		writes := s.writes()
		s.startController(nil)
		s.requiref(s.writes() == writes, "the condition was already correct, and you wrote it again. Compare it with the existing one first.")
	})

	check(t, "keeps the kubelet's conditions although the cache is stale", func(s *scenario) {
		updates, patches := s.Hold("update pods/status"), s.Hold("patch pods/status")
		s.Printf("network: delays writes of the status")
		s.startWithBadge(nil)
		deliver := s.holdEvents("pods")
		s.markReady()
		updates()
		patches()
		s.settle()
		s.requiref(len(s.conditions(corev1.PodReady)) == 1,
			"your write removed the kubelet's Ready condition. Keep the other conditions, and send the pod's resourceVersion so that a stale write fails.")
		deliver()
		s.requireCondition(corev1.ConditionTrue, "Return the conflict, so that the write is retried.")
	})

	check(t, "ignores the kubelet's updates", func(s *scenario) {
		s.startWithBadge(nil)
		s.requiref(s.reconciles("web", s.markReady) == 0, "the kubelet changed nothing that Reconcile reads, but needsReconcile passed the update.")
	})

	check(t, "passes every update that matters", func(s *scenario) {
		s.startWithBadge(nil)
		passes := func(change func(), problem string) { s.requiref(s.reconciles("web", change) > 0, "%s", problem) }
		passes(func() { s.SetImage("web", "v2") }, "needsReconcile dropped a change of the image.")
		passes(func() {
			s.changePod("web", "user: sets a deadline on web", func(p *corev1.Pod) { p.Spec.ActiveDeadlineSeconds = new(int64(3600)) })
		}, "needsReconcile dropped a new generation, so the condition's observedGeneration is out of date.")
		passes(func() {
			s.changePod("web", "user: removes your finalizer from web", func(p *corev1.Pod) { p.Finalizers = nil })
		}, "needsReconcile dropped the removal of your finalizer. A change of the metadata does not increase the generation.")
		passes(func() {
			s.changeStatus("another controller: removes your condition", func(status *corev1.PodStatus) { status.Conditions = nil })
		}, "needsReconcile dropped a change of your own condition. Reconcile reads it, to decide whether to write.")
		s.annotate("web", "user: changes the template of web", map[string]string{program.BadgeAnnotation: "style"})
		passes(func() { s.Delete("web") }, "needsReconcile dropped the update that set deletionTimestamp, so the deletion hangs forever.")
	})
}
