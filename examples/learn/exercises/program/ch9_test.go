package main_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	program "millrace/examples/learn/exercises/program"
)

func (s *scenario) conditions(name string, kind corev1.PodConditionType) []corev1.PodCondition {
	return slices.DeleteFunc(slices.Clone(s.pod(name).Status.Conditions), func(c corev1.PodCondition) bool { return c.Type != kind })
}

// requireCondition fails the check unless a pod has one BadgeReady condition, with the given status.
func (s *scenario) requireCondition(name string, status corev1.ConditionStatus, advice string) corev1.PodCondition {
	found := s.conditions(name, program.BadgeReady)
	s.requiref(len(found) > 0, "%s has no BadgeReady condition. %s", name, advice)
	s.requiref(len(found) == 1, "%s has %d BadgeReady conditions. Replace the existing one.", name, len(found))
	s.requiref(found[0].Status == status, "the condition of %s is %s instead of %s. %s", name, found[0].Status, status, advice)
	s.requiref(found[0].Reason != "" && !found[0].LastTransitionTime.IsZero(), "the condition needs a reason and a lastTransitionTime.")
	return found[0]
}

func TestChapter9(t *testing.T) {
	const viaSubresource = "Write it through the status subresource, because the server ignores the status in other writes."

	check(t, "reports success for the current generation", func(s *scenario) {
		s.startWithBadge(nil)
		first := s.requireCondition("web", corev1.ConditionTrue, viaSubresource)
		s.wait(time.Minute)
		s.SetImage("web", "v2")
		s.settle()
		second := s.requireCondition("web", corev1.ConditionTrue, "")
		s.requiref(second.ObservedGeneration == s.pod("web").Generation,
			"web has generation %d, but the condition's observedGeneration is %d. A user cannot tell that it describes the new image.",
			s.pod("web").Generation, second.ObservedGeneration)
		s.requiref(second.LastTransitionTime.Equal(&first.LastTransitionTime),
			"lastTransitionTime changed, although the status stayed True. Keep the old time.")
	})

	check(t, "reports a failure and the recovery", func(s *scenario) {
		s.createPod("web", "style")
		s.startController(nil)
		failed := s.requireCondition("web", corev1.ConditionFalse, "Its template is missing.")
		s.requiref(strings.Contains(failed.Message, program.ErrNoTemplate.Error()), "the condition's message is %q. Use the failure's text.", failed.Message)
		s.wait(time.Minute)
		s.setTemplate("style", "is {image}")
		s.settle()
		ready := s.requireCondition("web", corev1.ConditionTrue, "The template exists now.")
		s.requiref(ready.LastTransitionTime.After(failed.LastTransitionTime.Time), "the status changed to True, but lastTransitionTime did not change.")
		s.requiref(ready.Message != failed.Message,
			"the condition is True, but still has the failure's message. A strategic merge patch keeps a field that you omit, so send an empty message.")
		s.requiref(ready.Message == "", "the condition is True, so its message must be empty.")
	})

	check(t, "updates a condition that stays False", func(s *scenario) {
		s.createPod("web", "style")
		s.startController(nil)
		first := s.requireCondition("web", corev1.ConditionFalse, "Its template is missing.")
		s.wait(time.Minute)
		s.SetImage("web", "v2")
		s.settle()
		s.requiref(s.requireCondition("web", corev1.ConditionFalse, "").ObservedGeneration == s.pod("web").Generation,
			"the condition has an old observedGeneration. Set it for a failure too.")
		accept := s.rejectWrites("configmaps")
		s.setTemplate("style", "is {image}")
		s.settle()
		second := s.requireCondition("web", corev1.ConditionFalse, "The server rejects its badge.")
		s.requiref(strings.Contains(second.Message, "exceeded quota"), "the failure changed, but the message is still %q. Compare the message too.",
			second.Message)
		s.requiref(second.LastTransitionTime.Equal(&first.LastTransitionTime), "lastTransitionTime changed, although the status stayed False.")
		accept()
	})

	check(t, "retries a rejected write", func(s *scenario) {
		accept := s.rejectWrites("pods/status")
		s.startWithBadge(nil)
		accept()
		s.requireCondition("web", corev1.ConditionTrue, "Return the error, so that the write is retried.")
	})

	check(t, "writes the status of the pod that register returns", func(s *scenario) {
		release := s.holdWrites("pods")
		s.createPod("web", "")
		s.startController(nil)
		s.holdEvents("pods")
		release()
		s.requireCondition("web", corev1.ConditionTrue, "In chapter 7, register must return the pod from the server's response, or the next write conflicts.")
	})

	check(t, "reports no success if the badge's update failed", func(s *scenario) {
		_, badge := s.startWithBadge(nil)
		s.holdEvents("configmaps")
		update := func(image string) {
			s.SetImage("web", image)
			s.settle()
			if c := s.conditions("web", program.BadgeReady)[0]; c.Status == corev1.ConditionTrue && c.ObservedGeneration == s.pod("web").Generation {
				s.requireBadge("web", image, "Its condition reports success anyway. In chapter 6, return a Conflict or NotFound error too.")
			}
		}
		s.setTemplate(badge.Name, "forged")
		update("v2")
		s.deleteConfigMap(badge.Name)
		update("v3")
	})

	check(t, "writes only on change", func(s *scenario) {
		s.createPod("job", "missing")
		running, _ := s.startWithBadge(nil)
		s.stop(running, "Controller.Run")
		s.markReady("web")
		writes := s.writes()
		s.startController(nil)
		s.requiref(s.writes() == writes, "the condition was already correct, and you wrote it again. Compare it with the existing one first.")
	})

	check(t, "keeps the kubelet's conditions although the cache is stale", func(s *scenario) {
		release := s.holdWrites("pods/status")
		s.startWithBadge(nil)
		deliver := s.holdEvents("pods")
		s.markReady("web")
		release()
		s.requiref(len(s.conditions("web", corev1.PodReady)) == 1,
			"your write removed the kubelet's Ready condition. Keep the other conditions, and send the pod's resourceVersion so that a stale write fails.")
		deliver()
		s.requireCondition("web", corev1.ConditionTrue, "Return the conflict, so that the write is retried.")
		s.requiref(len(s.conditions("web", corev1.PodReady)) == 1, "your write removed the kubelet's Ready condition. Keep the other conditions.")
	})

	check(t, "ignores the kubelet's updates", func(s *scenario) {
		s.startWithBadge(nil)
		s.requiref(s.reconciles("web", func() { s.markReady("web") }) == 0,
			"the kubelet changed nothing that Reconcile reads, but needsReconcile passed the update.")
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
			s.changeStatus("web", "another controller: removes your condition", func(status *corev1.PodStatus) { status.Conditions = nil })
		}, "needsReconcile dropped a change of your own condition. Reconcile reads it, to decide whether to write.")
		passes(func() {
			s.changePod("web", "user: replaces your finalizer with another", func(p *corev1.Pod) { p.Finalizers = []string{otherFinalizer} })
		}, "needsReconcile dropped the replacement of your finalizer. Compare the names, not their number.")
		passes(func() {
			s.changeStatus("web", "another controller: changes your condition's message", func(status *corev1.PodStatus) { status.Conditions[0].Message = "?" })
		}, "needsReconcile dropped a change of your own condition's message. Compare every field that setCondition compares.")
		s.annotate("web", "user: changes the template of web", map[string]string{program.BadgeAnnotation: "style"})
		passes(func() { s.Delete("web") }, "needsReconcile dropped the update that set deletionTimestamp, so the deletion hangs forever.")
	})

	check(t, "passes updates of a pod without a generation", func(s *scenario) {
		s.startWithBadge(nil)
		put := func(event string, change func(*corev1.Pod)) int {
			return s.reconciles("web", func() {
				s.Printf("user: %s, and the generation stays the same", event)
				pod := s.pod("web").DeepCopy()
				change(pod)
				s.Server.Put("pods", pod)
			})
		}
		const advice = "Pods have no generation before Kubernetes 1.33, so compare the field itself."
		s.requiref(put("updates web to v2", func(p *corev1.Pod) { p.Spec.Containers[0].Image = "v2" }) > 0,
			"needsReconcile dropped a change of the image. %s", advice)
		s.requiref(put("deletes web", func(p *corev1.Pod) { p.DeletionTimestamp = new(metav1.Now()) }) > 0,
			"needsReconcile dropped the update that set deletionTimestamp. %s", advice)
	})

	checkRandom(t, randomCluster)
}
