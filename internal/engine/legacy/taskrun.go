package legacy

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/podflag"
)

// WithOptionalSource marks a variable's Secret or ConfigMap as optional. It is for a stepTemplate variable that a step redeclares with an
// empty value. Older releases started such a step even if the Secret or ConfigMap was missing, and that must keep working.
func WithOptionalSource(variable corev1.EnvVar) corev1.EnvVar {
	variable = *variable.DeepCopy()
	if from := variable.ValueFrom; from != nil && from.SecretKeyRef != nil {
		from.SecretKeyRef.Optional = new(true)
	} else if from != nil && from.ConfigMapKeyRef != nil {
		from.ConfigMapKeyRef.Optional = new(true)
	}
	return variable
}

// StepsHoldLock reports whether a pod's steps tell its trailing containers when they were killed. Without the lock, a
// stopped pod cannot push its workspace files.
func StepsHoldLock(pod *corev1.Pod) bool {
	for _, c := range pod.Spec.Containers { // a webhook may put its container before the steps
		if layout.IsStep(c.Name) {
			return slices.Contains(c.Args[:max(0, slices.Index(c.Args, podflag.Step))], podflag.Lock)
		}
	}
	return false
}

// WorkspaceProblems reconstructs the workspace problems of a failed TaskRun from its attempts, for a release that recorded
// only the digests of a successful push. lostBy is the final condition of the attempt whose changes are lost, or nil.
func WorkspaceProblems(run *crds.TaskRun) (failure string, lostBy *crds.Condition) {
	final := run.Succeeded()
	ignoredPull := final.Reason == string(crds.TaskRunReasonFailureIgnored) && strings.HasPrefix(final.Message, `workspace "`)
	if crds.IsWorkspaceFailure(final.Reason) || ignoredPull {
		failure = final.Message
	}
	outputs := ""
	for _, attempt := range append(slices.Clip(run.Status.RetriesStatus), run.Status) {
		previous := outputs
		outputs = attempt.Annotations[crds.StatusWorkspaceOutputs]
		condition, _ := attempt.Conditions.Get(crds.ConditionSucceeded)
		switch {
		case outputs != previous, outputs != "" && completedItsPush(attempt, condition):
			lostBy = nil
		case startedItsSteps(attempt, condition):
			lostBy = &condition
		}
	}
	return failure, lostBy
}

// completedItsPush reports whether a failed attempt finished pushing its files. The digests in its status do not always show that,
// because an attempt that changed no file has the same digests as the previous attempt.
func completedItsPush(attempt crds.TaskRunStatus, condition crds.Condition) bool {
	stepFailed := condition.Reason == string(crds.TaskRunReasonStepFailed) ||
		condition.Reason == string(crds.TaskRunReasonFailureIgnored) && strings.HasPrefix(condition.Message, `"step-`)
	return stepFailed && !strings.Contains(condition.Message, "were not passed on") && !slices.ContainsFunc(attempt.Steps, func(s crds.StepState) bool {
		return s.Terminated == nil || s.Terminated.Reason != "Completed" && s.Terminated.Reason != "Error"
	})
}

// startedItsSteps reports whether any step may have run its command. Commands run only after all step containers have started.
func startedItsSteps(attempt crds.TaskRunStatus, condition crds.Condition) bool {
	started := func(s crds.StepState) bool {
		t := s.Terminated
		if t == nil || t.StartedAt.Unix() <= 0 {
			return false
		}
		return s.ImageID != "" || t.ContainerID != "" || !t.StartedAt.Equal(&t.FinishedAt) // the controller gives a waiting step its end as its start
	}
	switch crds.TaskRunReason(condition.Reason) {
	case crds.TaskRunReasonPodDeleted:
		return true
	case crds.TaskRunReasonImagePullFailed, crds.TaskRunReasonCreateContainerConfigError, crds.TaskRunReasonPodCreationFailed:
		return false
	default:
		return slices.ContainsFunc(attempt.Steps, started)
	}
}
