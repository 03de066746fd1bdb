package crds

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// TaskRunStatus is the observed state of a TaskRun.
type TaskRunStatus struct {
	// ObservedGeneration is the generation that this status reflects.
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
	// Conditions includes Succeeded, which is Unknown until the run completes.
	// +listType=map
	// +listMapKey=type
	Conditions Conditions `json:"conditions,omitempty"`
	// Annotations holds extra status data for tools.
	Annotations map[string]string `json:"annotations,omitempty"`
	// PodName identifies the current attempt's pod in the run's namespace.
	PodName string `json:"podName,omitempty"`
	// StartTime is when the current attempt started.
	StartTime *metav1.Time `json:"startTime,omitempty"`
	// CompletionTime is when the run completed.
	CompletionTime *metav1.Time `json:"completionTime,omitempty"`
	// Steps reports the state of each step, in order.
	Steps []StepState `json:"steps,omitempty"`
	// Sidecars reports the state of each sidecar.
	Sidecars []SidecarState `json:"sidecars,omitempty"`
	// Results lists the values that the task produced.
	Results []TaskRunResult `json:"results,omitempty"`
	// Artifacts lists the inputs and outputs that the steps reported.
	Artifacts *Artifacts `json:"artifacts,omitempty"`
	// RetriesStatus holds the status of each earlier failed attempt, oldest first.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=array
	RetriesStatus []TaskRunStatus `json:"retriesStatus,omitempty"`
	// TaskSpec is the resolved task, with variables substituted.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:Type=object
	TaskSpec *TaskSpec `json:"taskSpec,omitempty"`
	// ResolvedTaskNamespace is the namespace of the Task and its StepActions, if that is not the run's.
	ResolvedTaskNamespace string `json:"resolvedTaskNamespace,omitempty"`
	// Provenance records the task's source and the feature flags.
	Provenance *Provenance `json:"provenance,omitempty"`
	// SpanContext identifies the run's trace.
	SpanContext map[string]string `json:"spanContext,omitempty"`
}

// ContainerState mirrors corev1.ContainerState. At most one field is set.
type ContainerState struct {
	// Waiting is set until the container starts.
	Waiting *corev1.ContainerStateWaiting `json:"waiting,omitempty"`
	// Running is set while the container runs.
	Running *corev1.ContainerStateRunning `json:"running,omitempty"`
	// Terminated is set after the container exits.
	Terminated *corev1.ContainerStateTerminated `json:"terminated,omitempty"`
}

// StepState is the observed state of a step.
type StepState struct {
	ContainerState `json:",inline"`

	// Name identifies the step.
	Name string `json:"name,omitempty"`
	// Container is the container's name in the pod.
	Container string `json:"container,omitempty"`
	// ImageID identifies the image that ran, by digest.
	ImageID string `json:"imageID,omitempty"`
	// Results lists the values that the step produced.
	Results []TaskRunResult `json:"results,omitempty"`
	// Provenance records the source of the step's StepAction.
	Provenance *Provenance `json:"provenance,omitempty"`
	// TerminationReason is Completed, Continued, Error, Skipped, TimeoutExceeded or Cancelled.
	TerminationReason string `json:"terminationReason,omitempty"`
	// Inputs lists the artifacts that the step consumed.
	Inputs []Artifact `json:"inputs,omitempty"`
	// Outputs lists the artifacts that the step produced.
	Outputs []Artifact `json:"outputs,omitempty"`
}

// IsFailureIgnored reports whether the step failed under onError: continue. It checks the container's state as well as
// TerminationReason, because onError: continueAndFail sets the same TerminationReason but fails the container.
func (s StepState) IsFailureIgnored() bool {
	return s.TerminationReason == "Continued" && s.Terminated != nil && s.Terminated.Reason != "Error" && s.Terminated.Reason != "OOMKilled"
}

// SidecarState is the observed state of a sidecar.
type SidecarState struct {
	ContainerState `json:",inline"`

	// Name identifies the sidecar.
	Name string `json:"name,omitempty"`
	// Container is the container's name in the pod.
	Container string `json:"container,omitempty"`
	// ImageID identifies the image that ran, by digest.
	ImageID string `json:"imageID,omitempty"`
}

// TaskRunResult is an output value.
type TaskRunResult struct {
	// Name is the result's declared name.
	Name string `json:"name"`
	// Type is string, array or object.
	Type ParamType `json:"type,omitempty"`
	// Value is a string, or an array or object of strings.
	Value ParamValue `json:"value"`
}
