package crds

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// TaskRun executes a Task once, with the given parameters and workspaces.
//
// +kubebuilder:storageversion
// +kubebuilder:subresource:status
// +kubebuilder:resource:path=taskruns,singular=taskrun,scope=Namespaced,shortName={tr,trs},categories={tekton,tekton-pipelines}
// +kubebuilder:printcolumn:name="Succeeded",type=string,JSONPath=`.status.conditions[?(@.type=="Succeeded")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Succeeded")].reason`
// +kubebuilder:printcolumn:name="StartTime",type=date,JSONPath=`.status.startTime`
// +kubebuilder:printcolumn:name="CompletionTime",type=date,JSONPath=`.status.completionTime`
// +kubebuilder:selectablefield:JSONPath=`.spec.taskRef.name`
// +kubebuilder:selectablefield:JSONPath=`.spec.serviceAccountName`
// +kubebuilder:selectablefield:JSONPath=`.spec.status`
// +kubebuilder:selectablefield:JSONPath=`.spec.managedBy`
// +kubebuilder:selectablefield:JSONPath=`.status.podName`
type TaskRun struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Spec defines what to run and its inputs.
	Spec TaskRunSpec `json:"spec,omitempty"`
	// Status reports the run's progress and outcome.
	Status TaskRunStatus `json:"status,omitzero"`
}

// TaskRunSpec defines a run. Only status and statusMessage may be updated, and only before the run
// completes.
//
// +kubebuilder:validation:XValidation:rule="has(self.taskRef) != has(self.taskSpec)",message="specify exactly one of taskRef and taskSpec",fieldPath=".taskRef"
// +kubebuilder:validation:XValidation:rule="!has(self.statusMessage) || self.statusMessage == \"\" || has(self.status) && self.status != \"\"",message="statusMessage requires status: set status, or remove statusMessage",fieldPath=".statusMessage",reason=FieldValueForbidden
// +kubebuilder:validation:XValidation:rule="has(self.managedBy) == has(oldSelf.managedBy) && (!has(self.managedBy) || self.managedBy == oldSelf.managedBy)",message="managedBy cannot be changed: create a new run",fieldPath=".managedBy"
type TaskRunSpec struct {
	// Debug pauses the run for inspection. It requires enable-api-fields=alpha.
	Debug *TaskRunDebug `json:"debug,omitempty"`
	// Params supplies the task's parameter values.
	Params Params `json:"params,omitempty"`
	// ServiceAccountName defaults to the default-service-account setting.
	ServiceAccountName string `json:"serviceAccountName,omitempty"`
	// TaskRef refers to the Task to run. It cannot be set with taskSpec.
	// +kubebuilder:validation:XValidation:rule="!has(self.name) || self.name == \"\" || !has(self.resolver) || self.resolver == \"\"",message="name and resolver are mutually exclusive: remove one of them",fieldPath=".name",reason=FieldValueForbidden
	// +kubebuilder:validation:XValidation:rule="!has(self.params) || size(self.params) == 0 || has(self.resolver) && self.resolver != \"\"",message="these params require a resolver: set resolver, or move the Task's params to spec.params",fieldPath=".params",reason=FieldValueForbidden
	TaskRef *TaskRef `json:"taskRef,omitempty"`
	// TaskSpec embeds the task to run. It cannot be set with taskRef.
	// +kubebuilder:validation:XValidation:rule="has(self.steps) && size(self.steps) > 0",message="a task needs at least one step",fieldPath=".steps",reason=FieldValueRequired
	TaskSpec *TaskSpec `json:"taskSpec,omitempty"`
	// Status is TaskRunCancelled to cancel the run, or TaskRunPending to delay its start.
	// +kubebuilder:validation:Enum="";TaskRunCancelled;TaskRunPending
	Status TaskRunSpecStatus `json:"status,omitempty"`
	// StatusMessage explains why the run was cancelled.
	StatusMessage TaskRunSpecStatusMessage `json:"statusMessage,omitempty"`
	// Retries is the maximum number of retries (default 0).
	// +kubebuilder:validation:Minimum=0
	Retries int `json:"retries,omitempty"`
	// Timeout limits each attempt. It defaults to default-timeout-minutes, and 0 means no limit.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^\+?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$`
	Timeout *metav1.Duration `json:"timeout,omitempty"`
	// PodTemplate customizes the pod.
	PodTemplate *PodTemplate `json:"podTemplate,omitempty"`
	// Workspaces binds volumes to the task's workspaces.
	Workspaces []WorkspaceBinding `json:"workspaces,omitempty"`
	// StepSpecs overrides the resources of individual steps.
	StepSpecs []TaskRunStepSpec `json:"stepSpecs,omitempty"`
	// SidecarSpecs overrides the resources of individual sidecars.
	SidecarSpecs []TaskRunSidecarSpec `json:"sidecarSpecs,omitempty"`
	// ComputeResources is the total for all steps. It cannot be set with stepSpecs resources.
	ComputeResources *corev1.ResourceRequirements `json:"computeResources,omitempty"`
	// ManagedBy names the run's controller (default tekton.dev/pipeline). It is immutable.
	ManagedBy *string `json:"managedBy,omitempty"`
}

// TaskRunSpecStatus is a state that the user requests for a run.
type TaskRunSpecStatus string

const (
	TaskRunSpecStatusCancelled TaskRunSpecStatus = "TaskRunCancelled"
	TaskRunSpecStatusPending   TaskRunSpecStatus = "TaskRunPending"
)

// TaskRunSpecStatusMessage explains why a run was cancelled.
type TaskRunSpecStatusMessage string

// TaskRunDebug holds the debug settings of a TaskRun.
type TaskRunDebug struct {
	// Breakpoints specifies where the run pauses.
	Breakpoints *TaskBreakpoints `json:"breakpoints,omitempty"`
}

// TaskBreakpoints specifies where a run pauses until the user resumes it.
type TaskBreakpoints struct {
	// OnFailure pauses a failed step when set to enabled.
	// +kubebuilder:validation:Enum="";enabled
	OnFailure string `json:"onFailure,omitempty"`
	// BeforeSteps lists the steps that pause before they start.
	BeforeSteps []string `json:"beforeSteps,omitempty"`
}

// TaskRunStepSpec overrides a step's resources.
type TaskRunStepSpec struct {
	// Name identifies the step.
	Name string `json:"name"`
	// ComputeResources sets requests and limits.
	ComputeResources corev1.ResourceRequirements `json:"computeResources,omitzero"`
}

// TaskRunSidecarSpec overrides a sidecar's resources.
type TaskRunSidecarSpec struct {
	// Name identifies the sidecar.
	Name string `json:"name"`
	// ComputeResources sets requests and limits.
	ComputeResources corev1.ResourceRequirements `json:"computeResources,omitzero"`
}
