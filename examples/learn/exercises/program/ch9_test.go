package main_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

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

	check(t, "writes the status of the pod that register returns", func(s *scenario) {
		release := s.holdWrites("pods")
		s.createPod("web", "")
		s.startController(nil)
		s.holdEvents("pods")
		release()
		s.requireCondition("web", corev1.ConditionTrue, "In chapter 7, register must return the pod from the server's response, or the next write conflicts.")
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

	check(t, "changes only its own condition, from any state", conditionContract.inEverySituation)
	check(t, "keeps the kubelet's status although the cache is stale", conditionContract.underEveryRace(3))
	check(t, "returns every kind of error", conditionContract.underEveryError(3))
	check(t, "reports every kind of failure", everyFailureIsReported)

	check(t, "ignores the kubelet's updates", func(s *scenario) {
		s.startWithBadge(nil)
		s.requiref(s.reconciles("web", func() { s.markReady("web") }) == 0,
			"the kubelet changed nothing that Reconcile reads, but needsReconcile passed the update.")
	})

	check(t, "ignores them in every state of the pod", everyKubeletUpdate)
	check(t, "passes every update that matters", everyRelevantUpdate)
	checkRandom(t, randomCluster)
}
