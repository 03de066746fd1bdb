package crds

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// PipelineRun executes a Pipeline once, creating a run for each of its tasks.
//
// +kubebuilder:storageversion
// +kubebuilder:subresource:status
// +kubebuilder:resource:path=pipelineruns,singular=pipelinerun,scope=Namespaced,shortName={pr,prs},categories={tekton,tekton-pipelines}
// +kubebuilder:printcolumn:name="Succeeded",type=string,JSONPath=`.status.conditions[?(@.type=="Succeeded")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Succeeded")].reason`
// +kubebuilder:printcolumn:name="StartTime",type=date,JSONPath=`.status.startTime`
// +kubebuilder:printcolumn:name="CompletionTime",type=date,JSONPath=`.status.completionTime`
// +kubebuilder:selectablefield:JSONPath=`.spec.pipelineRef.name`
// +kubebuilder:selectablefield:JSONPath=`.spec.status`
// +kubebuilder:selectablefield:JSONPath=`.spec.managedBy`
type PipelineRun struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Spec defines what to run and its inputs.
	Spec PipelineRunSpec `json:"spec,omitempty"`
	// Status reports the run's progress and outcome.
	Status PipelineRunStatus `json:"status,omitzero"`
}

// PipelineRunSpec defines a run. Only spec.status may be updated, and only before the run
// completes.
//
// +kubebuilder:validation:XValidation:rule="has(self.pipelineRef) != has(self.pipelineSpec)",message="specify exactly one of pipelineRef and pipelineSpec",fieldPath=".pipelineRef"
// +kubebuilder:validation:XValidation:rule="has(self.managedBy) == has(oldSelf.managedBy) && (!has(self.managedBy) || self.managedBy == oldSelf.managedBy)",message="managedBy cannot be changed: create a new run",fieldPath=".managedBy"
type PipelineRunSpec struct {
	// PipelineRef refers to the Pipeline to run. It cannot be set with pipelineSpec.
	// +kubebuilder:validation:XValidation:rule="!has(self.name) || self.name == \"\" || !has(self.resolver) || self.resolver == \"\"",message="name and resolver are mutually exclusive: remove one of them",fieldPath=".name",reason=FieldValueForbidden
	// +kubebuilder:validation:XValidation:rule="!has(self.params) || size(self.params) == 0 || has(self.resolver) && self.resolver != \"\"",message="these params require a resolver: set resolver, or move the Pipeline's params to spec.params",fieldPath=".params",reason=FieldValueForbidden
	PipelineRef *PipelineRef `json:"pipelineRef,omitempty"`
	// PipelineSpec embeds the pipeline (see kubectl explain pipeline.spec). It cannot be set with
	// pipelineRef.
	PipelineSpec *PipelineSpec `json:"pipelineSpec,omitempty"`
	// Params supplies the pipeline's parameter values.
	Params Params `json:"params,omitempty"`
	// Status controls the run. Cancelled cancels all tasks. CancelledRunFinally cancels tasks and
	// runs finally. StoppedRunFinally lets running tasks complete and runs finally.
	// PipelineRunPending delays the start.
	// +kubebuilder:validation:Enum="";Cancelled;CancelledRunFinally;StoppedRunFinally;PipelineRunPending
	Status PipelineRunSpecStatus `json:"status,omitempty"`
	// Timeouts limits the run and its phases. A value of 0 means no limit.
	Timeouts *TimeoutFields `json:"timeouts,omitempty"`
	// TaskRunTemplate applies to every TaskRun.
	TaskRunTemplate PipelineTaskRunTemplate `json:"taskRunTemplate,omitzero"`
	// Workspaces binds volumes to the pipeline's workspaces.
	Workspaces []WorkspaceBinding `json:"workspaces,omitempty"`
	// TaskRunSpecs overrides taskRunTemplate for individual tasks.
	TaskRunSpecs []PipelineTaskRunSpec `json:"taskRunSpecs,omitempty"`
	// Artifacts supplies the pipeline's input artifacts. It requires enable-artifacts.
	Artifacts *Artifacts `json:"artifacts,omitempty"`
	// ManagedBy names the run's controller (default tekton.dev/pipeline). It is immutable.
	ManagedBy *string `json:"managedBy,omitempty"`
}

// PipelineRunSpecStatus is a state that the user requests for a run.
type PipelineRunSpecStatus string

const (
	PipelineRunSpecStatusCancelled           PipelineRunSpecStatus = "Cancelled"
	PipelineRunSpecStatusCancelledRunFinally PipelineRunSpecStatus = "CancelledRunFinally"
	PipelineRunSpecStatusStoppedRunFinally   PipelineRunSpecStatus = "StoppedRunFinally"
	PipelineRunSpecStatusPending             PipelineRunSpecStatus = "PipelineRunPending"
)

// TimeoutFields holds the timeouts of a PipelineRun. A value of 0 means no limit.
//
// +kubebuilder:validation:XValidation:rule="!has(self.pipeline) || !has(self.tasks) || duration(self.pipeline) == duration('0s') || duration(self.tasks) > duration('0s') && duration(self.tasks) <= duration(self.pipeline)",message="must be greater than 0 and at most timeouts.pipeline: adjust one of them",fieldPath=".tasks"
// +kubebuilder:validation:XValidation:rule="!has(self.pipeline) || !has(self.finally) || duration(self.pipeline) == duration('0s') || duration(self.finally) > duration('0s') && duration(self.finally) <= duration(self.pipeline)",message="must be greater than 0 and at most timeouts.pipeline: adjust one of them",fieldPath=".finally"
// +kubebuilder:validation:XValidation:rule="!has(self.pipeline) || !has(self.tasks) || !has(self.finally) || duration(self.tasks) + duration(self.finally) <= duration(self.pipeline)",message="tasks plus finally exceeds timeouts.pipeline: shorten one of them; if pipeline is 0, set only one of them",fieldPath=".tasks"
type TimeoutFields struct {
	// Pipeline is the timeout of the whole run. It defaults to default-timeout-minutes.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^\+?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$`
	Pipeline *metav1.Duration `json:"pipeline,omitempty"`
	// Tasks is the timeout of the non-finally tasks. It defaults to pipeline minus finally.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^\+?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$`
	Tasks *metav1.Duration `json:"tasks,omitempty"`
	// Finally is the timeout of the finally tasks. It defaults to pipeline minus tasks.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^\+?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$`
	Finally *metav1.Duration `json:"finally,omitempty"`
}

// PipelineTaskRunTemplate holds settings for every TaskRun of a PipelineRun.
type PipelineTaskRunTemplate struct {
	// PodTemplate customizes the pods (see kubectl explain taskrun.spec.podTemplate).
	PodTemplate *PodTemplate `json:"podTemplate,omitempty"`
	// ServiceAccountName defaults to the default-service-account setting.
	ServiceAccountName string `json:"serviceAccountName,omitempty"`
}

// PipelineTaskRunSpec holds overrides for one task's runs.
type PipelineTaskRunSpec struct {
	// PipelineTaskName identifies the pipeline task.
	PipelineTaskName string `json:"pipelineTaskName,omitempty"`
	// ServiceAccountName applies to the task's pods.
	ServiceAccountName string `json:"serviceAccountName,omitempty"`
	// PodTemplate overrides the template in taskRunTemplate field by field.
	PodTemplate *PodTemplate `json:"podTemplate,omitempty"`
	// StepSpecs overrides the resources of individual steps.
	StepSpecs []TaskRunStepSpec `json:"stepSpecs,omitempty"`
	// SidecarSpecs overrides the resources of individual sidecars.
	SidecarSpecs []TaskRunSidecarSpec `json:"sidecarSpecs,omitempty"`
	// Metadata is added to the task's TaskRuns.
	Metadata *PipelineTaskMetadata `json:"metadata,omitempty"`
	// ComputeResources is the total for all steps. It cannot be set with stepSpecs resources.
	ComputeResources *corev1.ResourceRequirements `json:"computeResources,omitempty"`
	// Timeout limits each attempt, overriding the pipeline task's timeout.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^\+?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$`
	Timeout *metav1.Duration `json:"timeout,omitempty"`
}
