package crds

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Task defines steps that run sequentially in one pod. A TaskRun executes it.
//
// +kubebuilder:storageversion
// +kubebuilder:resource:path=tasks,singular=task,scope=Namespaced,categories={tekton,tekton-pipelines}
type Task struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Spec defines the task's inputs, steps and results.
	// +kubebuilder:validation:XValidation:rule="has(self.steps) && size(self.steps) > 0",message="a task needs at least one step",fieldPath=".steps",reason=FieldValueRequired
	Spec TaskSpec `json:"spec,omitempty"`
}

// TaskSpec defines a Task's inputs, steps and results.
type TaskSpec struct {
	// DisplayName is shown to users. It may use variables.
	DisplayName string `json:"displayName,omitempty"`
	// Description documents the task.
	Description string `json:"description,omitempty"`
	// Params declares the parameters.
	Params ParamSpecs `json:"params,omitempty"`
	// Steps run in order, each after the previous step succeeds.
	// +kubebuilder:validation:MaxItems=10000
	Steps []Step `json:"steps,omitempty"`
	// StepTemplate sets defaults for all steps.
	StepTemplate *StepTemplate `json:"stepTemplate,omitempty"`
	// Sidecars run alongside the steps and stop after the last step.
	// +kubebuilder:validation:MaxItems=10000
	Sidecars []Sidecar `json:"sidecars,omitempty"`
	// Volumes can be mounted by steps and sidecars.
	Volumes []corev1.Volume `json:"volumes,omitempty"`
	// Workspaces declares the volumes that a run binds.
	Workspaces []WorkspaceDeclaration `json:"workspaces,omitempty"`
	// Results are written to $(results.NAME.path).
	Results []TaskResult `json:"results,omitempty"`
	// Artifacts declares inputs and outputs. It requires enable-artifacts.
	Artifacts *ArtifactDeclarations `json:"artifacts,omitempty"`
}

// TaskResult declares a task's output.
//
// +kubebuilder:validation:XValidation:rule="!has(self.type) || self.type != 'object' || has(self.properties)",message="declare the keys of the object",fieldPath=".properties",reason=FieldValueRequired
type TaskResult struct {
	// Name identifies the result.
	// +kubebuilder:validation:Pattern=`^([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]$`
	Name string `json:"name"`
	// Type is string (default), array or object.
	// +kubebuilder:validation:Enum="";string;array;object
	Type ParamType `json:"type,omitempty"`
	// Properties declares an object's keys.
	Properties map[string]PropertySpec `json:"properties,omitempty"`
	// Description documents the result.
	Description string `json:"description,omitempty"`
	// Value copies a step result: $(steps.STEP.results.NAME).
	Value *ParamValue `json:"value,omitempty"`
}
