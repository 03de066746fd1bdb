package crds

import (
	"encoding/json"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Pipeline defines a graph of tasks that run in dependency order. A PipelineRun executes it.
//
// +kubebuilder:storageversion
// +kubebuilder:resource:path=pipelines,singular=pipeline,scope=Namespaced,categories={tekton,tekton-pipelines}
type Pipeline struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Spec defines the pipeline's inputs, tasks and results.
	// +kubebuilder:validation:XValidation:rule="has(self.tasks) || has(self.params) || has(self.description) || has(self.workspaces) || has(self.results) || has(self.displayName) || has(self.finally)",message="a pipeline needs tasks",fieldPath=".tasks",reason=FieldValueRequired
	// +kubebuilder:validation:XValidation:rule="!has(self.finally) || size(self.finally) == 0 || has(self.tasks) && size(self.tasks) > 0",message="tasks must not be empty when finally is set: add a task, or move one from finally",fieldPath=".finally"
	Spec PipelineSpec `json:"spec,omitempty"`
}

// PipelineSpec defines a Pipeline's inputs, tasks and results.
type PipelineSpec struct {
	// DisplayName is shown to users. It may use variables.
	DisplayName string `json:"displayName,omitempty"`
	// Description documents the pipeline.
	Description string `json:"description,omitempty"`
	// Params declares the parameters.
	Params ParamSpecs `json:"params,omitempty"`
	// Tasks lists the tasks. Each waits for its runAfter tasks and for the results that it uses.
	Tasks []PipelineTask `json:"tasks,omitempty"`
	// Finally lists tasks that run in parallel after all others, even after a failure.
	// +kubebuilder:validation:XValidation:rule="self.all(t, !has(t.runAfter) || size(t.runAfter) == 0)",message="finally tasks run in parallel after all other tasks: remove runAfter"
	Finally []PipelineTask `json:"finally,omitempty"`
	// Workspaces declares the volumes that a run binds.
	Workspaces []PipelineWorkspaceDeclaration `json:"workspaces,omitempty"`
	// Results declares outputs built from task results.
	Results []PipelineResult `json:"results,omitempty"`
	// Artifacts declares inputs and outputs. It requires enable-artifacts.
	Artifacts *PipelineArtifacts `json:"artifacts,omitempty"`
}

// PipelineWorkspaceDeclaration declares a workspace.
type PipelineWorkspaceDeclaration struct {
	// Name identifies the workspace.
	Name string `json:"name"`
	// Description documents the workspace.
	Description string `json:"description,omitempty"`
	// Optional lets a run leave the workspace unbound.
	Optional bool `json:"optional,omitempty"`
}

// PipelineResult declares a result of a Pipeline.
type PipelineResult struct {
	// Name identifies the result.
	Name string `json:"name"`
	// Type is string (default), array or object.
	// +kubebuilder:validation:Enum="";string;array;object
	Type ParamType `json:"type,omitempty"`
	// Description documents the result.
	Description string `json:"description,omitempty"`
	// Value is a string, array or object that uses $(tasks.TASK.results.NAME).
	Value ParamValue `json:"value"`
}

// PipelineTask is one task of a pipeline. It sets one of taskRef, taskSpec, pipelineRef and
// pipelineSpec.
//
// +kubebuilder:validation:XValidation:rule="(has(self.taskRef) ? 1 : 0) + (has(self.taskSpec) ? 1 : 0) + (has(self.pipelineRef) ? 1 : 0) + (has(self.pipelineSpec) ? 1 : 0) == 1",message="specify exactly one of taskRef, taskSpec, pipelineRef and pipelineSpec"
// +kubebuilder:validation:XValidation:rule="!has(self.onError) || self.onError != 'continue' || !has(self.retries) || self.retries <= 0",message="onError: continue cannot be combined with retries: remove one of them",fieldPath=".onError"
type PipelineTask struct {
	// Name is a DNS label that is unique in the pipeline.
	// +required
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	Name string `json:"name,omitempty"`
	// DisplayName is shown to users. It may use variables.
	DisplayName string `json:"displayName,omitempty"`
	// Description documents the task.
	Description string `json:"description,omitempty"`
	// TaskRef refers to a Task or, with another kind and apiVersion, to a custom task.
	// +kubebuilder:validation:XValidation:rule="!has(self.name) || self.name == \"\" || !has(self.resolver) || self.resolver == \"\"",message="name and resolver are mutually exclusive: remove one of them",fieldPath=".name",reason=FieldValueForbidden
	TaskRef *TaskRef `json:"taskRef,omitempty"`
	// TaskSpec embeds the task to run.
	// +kubebuilder:validation:XValidation:rule="!has(self.apiVersion) || self.apiVersion == \"\" || has(self.kind) && self.kind != \"\"",message="specify the kind of the custom task",fieldPath=".kind",reason=FieldValueRequired
	TaskSpec *EmbeddedTask `json:"taskSpec,omitempty"`
	// PipelineRef refers to a nested Pipeline. It requires enable-api-fields=alpha.
	PipelineRef *PipelineRef `json:"pipelineRef,omitempty"`
	// PipelineSpec embeds a nested pipeline. It requires enable-api-fields=alpha.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:Type=object
	PipelineSpec *PipelineSpec `json:"pipelineSpec,omitempty"`
	// The task is skipped unless all of these expressions are true.
	When WhenExpressions `json:"when,omitempty"`
	// Retries is the maximum number of retries (default 0).
	Retries int `json:"retries,omitempty"`
	// RunAfter lists tasks that must complete first.
	RunAfter []string `json:"runAfter,omitempty"`
	// Params supplies the task's parameter values.
	Params Params `json:"params,omitempty"`
	// Matrix runs the task once per parameter combination.
	Matrix *Matrix `json:"matrix,omitempty"`
	// Artifacts binds input artifacts. It requires enable-artifacts.
	Artifacts *PipelineTaskArtifacts `json:"artifacts,omitempty"`
	// Workspaces binds the pipeline's workspaces to the task's workspaces.
	Workspaces []WorkspacePipelineTaskBinding `json:"workspaces,omitempty"`
	// Timeout limits each attempt, such as 90s or 1h30m.
	// +kubebuilder:validation:Type=string
	Timeout *metav1.Duration `json:"timeout,omitempty"`
	// OnError is stopAndFail (default), continue or a parameter reference.
	// +kubebuilder:validation:Pattern=`^(|continue|stopAndFail|\$\(params.*)$`
	OnError PipelineTaskOnErrorType `json:"onError,omitempty"`
}

// PipelineTaskOnErrorType specifies whether a failed task fails the pipeline.
type PipelineTaskOnErrorType string

const (
	PipelineTaskStopAndFail PipelineTaskOnErrorType = "stopAndFail"
	PipelineTaskContinue    PipelineTaskOnErrorType = "continue"
)

// EmbeddedTask is an inline task: a TaskSpec, or a custom task with apiVersion and kind.
type EmbeddedTask struct {
	// APIVersion is set only for a custom task.
	APIVersion string `json:"apiVersion,omitempty"`
	// Kind is set only for a custom task.
	Kind string `json:"kind,omitempty"`
	// Spec is passed to the custom task's controller.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:Type=object
	// +nullable
	Spec json.RawMessage `json:"spec,omitempty"`
	// Metadata is added to the task's run.
	Metadata PipelineTaskMetadata `json:"metadata,omitzero"`

	TaskSpec `json:",inline"`
}

// IsCustom reports whether the task is a custom task.
func (t *EmbeddedTask) IsCustom() bool {
	return t.APIVersion != "" && t.Kind != ""
}

// PipelineTaskMetadata holds labels and annotations for a pipeline task's run.
type PipelineTaskMetadata struct {
	// Labels are set on the task's run and override the PipelineRun's labels.
	Labels map[string]string `json:"labels,omitempty"`
	// Annotations are set on the task's run and override the PipelineRun's annotations.
	Annotations map[string]string `json:"annotations,omitempty"`
}

// PipelineRef refers to a Pipeline either by name or through a resolver.
type PipelineRef struct {
	// Name selects a Pipeline in the run's namespace.
	Name string `json:"name,omitempty"`
	// APIVersion defaults to tekton.dev/v1.
	APIVersion string `json:"apiVersion,omitempty"`

	ResolverRef `json:",inline"`
}

// Matrix runs a task once per combination of parameter values.
type Matrix struct {
	// Params lists array parameters. Each run gets one element of each array.
	Params Params `json:"params,omitempty"`
	// Include adds combinations or extends matching ones.
	Include []MatrixInclude `json:"include,omitempty"`
}

// MatrixInclude adds a parameter combination to a matrix, or adds parameters to existing ones.
type MatrixInclude struct {
	// Name labels the entry for users.
	Name string `json:"name,omitempty"`
	// Params lists string parameters. Those that are also in matrix.params select the combinations
	// that get the others.
	Params Params `json:"params,omitempty"`
}

// WorkspacePipelineTaskBinding passes a workspace to a task.
type WorkspacePipelineTaskBinding struct {
	// Name is the workspace's name in the task.
	Name string `json:"name"`
	// Workspace is the workspace's name in the pipeline. It defaults to the name field.
	Workspace string `json:"workspace,omitempty"`
	// SubPath is the subdirectory to mount. It may use variables.
	SubPath string `json:"subPath,omitempty"`
}
