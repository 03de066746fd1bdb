package crds

import (
	"encoding/json"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// CustomRun executes a custom task, which a third-party controller implements.
//
// +kubebuilder:storageversion
// +kubebuilder:subresource:status
// +kubebuilder:resource:path=customruns,singular=customrun,scope=Namespaced,categories={tekton,tekton-pipelines}
// +kubebuilder:printcolumn:name="Succeeded",type=string,JSONPath=`.status.conditions[?(@.type=="Succeeded")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Succeeded")].reason`
// +kubebuilder:printcolumn:name="StartTime",type=date,JSONPath=`.status.startTime`
// +kubebuilder:printcolumn:name="CompletionTime",type=date,JSONPath=`.status.completionTime`
type CustomRun struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Spec defines what to run and its inputs.
	Spec CustomRunSpec `json:"spec,omitempty"`
	// Status is the run's progress, written by the custom task's controller.
	Status CustomRunStatus `json:"status,omitzero"`
}

// CustomRunSpec is the desired state of a CustomRun.
//
// +kubebuilder:validation:XValidation:rule="has(self.customRef) != has(self.customSpec)",message="specify exactly one of customRef and customSpec",fieldPath=".customRef"
// +kubebuilder:validation:XValidation:rule="!has(self.statusMessage) || self.statusMessage == \"\" || has(self.status) && self.status != \"\"",message="statusMessage requires status: set status, or remove statusMessage",fieldPath=".statusMessage",reason=FieldValueForbidden
type CustomRunSpec struct {
	// CustomRef refers to a custom task by kind and name. It cannot be set with customSpec.
	// +kubebuilder:validation:XValidation:rule="has(self.apiVersion) && self.apiVersion != \"\"",message="specify the apiVersion of the custom task",fieldPath=".apiVersion",reason=FieldValueRequired
	// +kubebuilder:validation:XValidation:rule="has(self.kind) && self.kind != \"\"",message="specify the kind of the custom task",fieldPath=".kind",reason=FieldValueRequired
	CustomRef *TaskRef `json:"customRef,omitempty"`
	// CustomSpec embeds the custom task. It cannot be set with customRef.
	// +kubebuilder:validation:XValidation:rule="has(self.apiVersion) && self.apiVersion != \"\"",message="specify the apiVersion of the custom task",fieldPath=".apiVersion",reason=FieldValueRequired
	// +kubebuilder:validation:XValidation:rule="has(self.kind) && self.kind != \"\"",message="specify the kind of the custom task",fieldPath=".kind",reason=FieldValueRequired
	CustomSpec *EmbeddedCustomRunSpec `json:"customSpec,omitempty"`
	// Params supplies the custom task's parameter values.
	Params Params `json:"params,omitempty"`
	// Status cancels the run when set to RunCancelled.
	Status CustomRunSpecStatus `json:"status,omitempty"`
	// StatusMessage explains why the run was cancelled.
	StatusMessage CustomRunSpecStatusMessage `json:"statusMessage,omitempty"`
	// Retries is how many times the custom task's controller retries a failed run.
	Retries int `json:"retries,omitempty"`
	// ServiceAccountName names the ServiceAccount that the run uses.
	ServiceAccountName string `json:"serviceAccountName,omitempty"`
	// Timeout limits each attempt, such as 90s or 1h30m.
	// +kubebuilder:validation:Type=string
	Timeout *metav1.Duration `json:"timeout,omitempty"`
	// Workspaces binds volumes to the custom task's workspaces.
	Workspaces []WorkspaceBinding `json:"workspaces,omitempty"`
}

// EmbeddedCustomRunSpec is an inline custom task.
type EmbeddedCustomRunSpec struct {
	// APIVersion is the custom task's group and version.
	APIVersion string `json:"apiVersion,omitempty"`
	// Kind is the custom task's kind.
	Kind string `json:"kind,omitempty"`
	// Metadata holds labels and annotations for the custom task's controller.
	Metadata PipelineTaskMetadata `json:"metadata,omitzero"`
	// Spec is passed to the custom task's controller.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:Type=object
	// +nullable
	Spec json.RawMessage `json:"spec,omitempty"`
}

// CustomRunSpecStatus is a state that the user requests for a run.
type CustomRunSpecStatus string

const (
	CustomRunSpecStatusCancelled CustomRunSpecStatus = "RunCancelled"
)

// CustomRunSpecStatusMessage explains why a run was cancelled.
type CustomRunSpecStatusMessage string

// CustomRunStatus is the observed state of a CustomRun.
type CustomRunStatus struct {
	// ObservedGeneration is the generation that this status reflects.
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
	// Conditions includes Succeeded, which is Unknown until the run completes.
	// +listType=map
	// +listMapKey=type
	Conditions Conditions `json:"conditions,omitempty"`
	// Annotations holds extra status data for tools.
	Annotations map[string]string `json:"annotations,omitempty"`
	// StartTime is when the current attempt started.
	StartTime *metav1.Time `json:"startTime,omitempty"`
	// CompletionTime is when the run completed.
	CompletionTime *metav1.Time `json:"completionTime,omitempty"`
	// Results lists the values that the run produced.
	Results []CustomRunResult `json:"results,omitempty"`
	// RetriesStatus holds the status of each earlier failed attempt, oldest first.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=array
	RetriesStatus []CustomRunStatus `json:"retriesStatus,omitempty"`
	// ExtraFields holds any other status that the custom task's controller reports.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:Type=object
	ExtraFields json.RawMessage `json:"extraFields,omitempty"`
}

// CustomRunResult is a named string that the run produced.
type CustomRunResult struct {
	// Name identifies the result.
	Name string `json:"name"`
	// Value is the result's content.
	Value string `json:"value"`
}

// Succeeded returns the Succeeded condition, or an Unknown one if it is not set.
func (r *CustomRun) Succeeded() Condition {
	return r.Status.Conditions.succeeded()
}

// IsDone reports whether the run has completed, successfully or not.
func (r *CustomRun) IsDone() bool {
	return r.Succeeded().Status != corev1.ConditionUnknown
}

// IsCancelled reports whether the user requested cancellation. The run may still be running.
func (r *CustomRun) IsCancelled() bool {
	return r.Spec.Status == CustomRunSpecStatusCancelled
}
