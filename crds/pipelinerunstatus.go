package crds

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// PipelineRunStatus is the observed state of a PipelineRun.
type PipelineRunStatus struct {
	// ObservedGeneration is the generation that this status reflects.
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
	// Conditions includes Succeeded, which is Unknown until the run completes.
	// +listType=map
	// +listMapKey=type
	Conditions Conditions `json:"conditions,omitempty"`
	// Annotations holds extra status data for tools.
	Annotations map[string]string `json:"annotations,omitempty"`
	// StartTime is when the run started.
	StartTime *metav1.Time `json:"startTime,omitempty"`
	// CompletionTime is when the run completed.
	CompletionTime *metav1.Time `json:"completionTime,omitempty"`
	// FinallyStartTime is when the first finally task started.
	FinallyStartTime *metav1.Time `json:"finallyStartTime,omitempty"`
	// Results lists the values that the run produced.
	Results []PipelineRunResult `json:"results,omitempty"`
	// PipelineSpec is the pipeline as of the run's start, with parameters substituted.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:Type=object
	PipelineSpec *PipelineSpec `json:"pipelineSpec,omitempty"`
	// SkippedTasks lists the tasks that will not run.
	SkippedTasks []SkippedTask `json:"skippedTasks,omitempty"`
	// ChildReferences lists the child runs, which are in this namespace.
	ChildReferences []ChildStatusReference `json:"childReferences,omitempty"`
	// Provenance records the pipeline's source and the feature flags.
	Provenance *Provenance `json:"provenance,omitempty"`
	// Artifacts is reserved for the pipeline's output artifacts.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:Type=object
	Artifacts *Artifacts `json:"artifacts,omitempty"`
	// SpanContext identifies the run's trace.
	SpanContext map[string]string `json:"spanContext,omitempty"`
}

// PipelineRunResult is an output value.
type PipelineRunResult struct {
	// Name is the result's declared name.
	Name string `json:"name"`
	// Value is a string, or an array or object of strings.
	Value ParamValue `json:"value"`
}

// ChildStatusReference identifies a child run.
type ChildStatusReference struct {
	// APIVersion is the child's group and version.
	APIVersion string `json:"apiVersion,omitempty"`
	// Kind is TaskRun, CustomRun or PipelineRun.
	Kind string `json:"kind,omitempty"`
	// Name identifies the child.
	Name string `json:"name,omitempty"`
	// DisplayName is the task's display name after substitution.
	DisplayName string `json:"displayName,omitempty"`
	// PipelineTaskName identifies the pipeline task.
	PipelineTaskName string `json:"pipelineTaskName,omitempty"`
	// WhenExpressions lists the when expressions that were true when the task started.
	WhenExpressions WhenExpressions `json:"whenExpressions,omitempty"`
}

// SkippedTask is a task that will not run.
type SkippedTask struct {
	// Name identifies the pipeline task.
	Name string `json:"name"`
	// Reason explains the skip.
	Reason SkippingReason `json:"reason"`
	// WhenExpressions shows the task's when expressions after variable substitution.
	WhenExpressions WhenExpressions `json:"whenExpressions,omitempty"`
}

// SkippingReason explains why a task was skipped. The values match Tekton's, because tools compare
// them.
type SkippingReason string

const (
	SkippingReasonWhen        SkippingReason = "When Expressions evaluated to false"
	SkippingReasonParentTasks SkippingReason = "Parent Tasks were skipped"
	// SkippingReasonStopping means that another task failed before this task could start.
	SkippingReasonStopping            SkippingReason = "PipelineRun was stopping"
	SkippingReasonGracefullyCancelled SkippingReason = "PipelineRun was gracefully cancelled"
	SkippingReasonGracefullyStopped   SkippingReason = "PipelineRun was gracefully stopped"
	SkippingReasonMissingResults      SkippingReason = "Results were missing"
	SkippingReasonPipelineTimedOut    SkippingReason = "PipelineRun timeout has been reached"
	SkippingReasonTasksTimedOut       SkippingReason = "PipelineRun Tasks timeout has been reached"
	SkippingReasonFinallyTimedOut     SkippingReason = "PipelineRun Finally timeout has been reached"
	SkippingReasonEmptyMatrix         SkippingReason = "Matrix Parameters have an empty array"
	SkippingReasonNone                SkippingReason = "None"
)
