// Package beside adapts a run to a cluster in which Tekton is also installed. There, every write must pass Tekton's webhook,
// and Millrace's webhook does no validation. The package affects only runs that have the label crds.LabelEngine.
package beside

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/base/kubetext"
)

// A Run is a TaskRun or a PipelineRun.
type Run interface {
	metav1.Object
	IsPending() bool
	HasStarted() bool
}

func isShared(run metav1.Object) bool { return run.GetLabels()[crds.LabelEngine] != "" }

// SigningAnnotations returns the annotation that stops Tekton Chains from signing the run, or nil if none is needed (see crds.PreventSigning).
// Tekton's webhook removes that annotation from every new run, so the controller must add it afterwards.
func SigningAnnotations(run metav1.Object) map[string]string {
	if !isShared(run) || run.GetAnnotations()[crds.AnnotationChainsSigned] != "" {
		return nil
	}
	annotations := maps.Clone(run.GetAnnotations())
	crds.PreventSigning(annotations)
	if value := annotations[crds.AnnotationChainsSigned]; value != "" {
		return map[string]string{crds.AnnotationChainsSigned: value}
	}
	return nil
}

// RejectsStartTime reports whether Tekton's webhook would reject a startTime in the run's status. The webhook rejects
// it for a pending run, so a run that fails while pending must complete without a startTime.
func RejectsStartTime(run Run) bool { return isShared(run) && run.IsPending() && !run.HasStarted() }

// WithContainerTimes returns status with each missing container time set to the Unix epoch. Otherwise Tekton's webhook would
// turn the time into null, which Tekton's CRD rejects. containerd also reports the epoch for a container that did not start.
func WithContainerTimes(run metav1.Object, status crds.TaskRunStatus) crds.TaskRunStatus {
	if !isShared(run) {
		return status
	}
	status.Steps, status.Sidecars = slices.Clone(status.Steps), slices.Clone(status.Sidecars)
	for i := range status.Steps {
		fillTimes(&status.Steps[i].ContainerState)
	}
	for i := range status.Sidecars {
		fillTimes(&status.Sidecars[i].ContainerState)
	}
	return status
}

func fillTimes(state *crds.ContainerState) {
	orEpoch := func(t metav1.Time) metav1.Time {
		if t.IsZero() {
			return metav1.Unix(0, 0)
		}
		return t
	}
	if state.Running != nil {
		state.Running = &corev1.ContainerStateRunning{StartedAt: orEpoch(state.Running.StartedAt)}
	}
	if state.Terminated != nil {
		terminated := *state.Terminated // the pointer is shared with the pod
		terminated.StartedAt, terminated.FinishedAt = orEpoch(terminated.StartedAt), orEpoch(terminated.FinishedAt)
		state.Terminated = &terminated
	}
}

// IsUnknownField reports whether Tekton's webhook rejected a write because of a field that Tekton does not know. This can happen
// only in status.retriesStatus. Elsewhere, the API server prunes unknown fields before it calls the webhook.
func IsUnknownField(run metav1.Object, err error) bool {
	return kubetext.IsFieldUnknownToTekton(err) && isShared(run)
}

// WithoutUnknownFields returns a copy of a TaskRun's earlier attempts without the fields that Tekton may not know, such as the feature
// flags in their provenance.
func WithoutUnknownFields(attempts []crds.TaskRunStatus) []crds.TaskRunStatus {
	attempts = slices.Clone(attempts)
	for i, attempt := range attempts {
		attempts[i] = attempt.AsEarlierAttempt()
		if attempt.Provenance != nil {
			attempts[i].Provenance = &crds.Provenance{RefSource: attempt.Provenance.RefSource}
		}
	}
	return attempts
}

// AnnotationWarnings describes the annotations that have no effect because they are misspelt or invalid.
func AnnotationWarnings(kind string, run metav1.Object) []string {
	if !isShared(run) {
		return nil
	}
	warnings := validation.UnknownKeys(run)
	for _, err := range validation.Annotations(kind, run.GetAnnotations()) {
		warnings = append(warnings, err.Error())
	}
	return warnings
}
