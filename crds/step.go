package crds

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// OnErrorType specifies whether a failed step fails the run.
type OnErrorType string

const (
	OnErrorStopAndFail OnErrorType = "stopAndFail"
	OnErrorContinue    OnErrorType = "continue"
	// OnErrorContinueAndFail runs the later steps, and then fails the run.
	OnErrorContinueAndFail OnErrorType = "continueAndFail"
)

// Step is a container that starts after the previous step completes.
//
// +kubebuilder:validation:XValidation:rule="!has(self.script) || self.script == \"\" || !has(self.command) || size(self.command) == 0",message="script and command are mutually exclusive: remove one of them",fieldPath=".script",reason=FieldValueForbidden
// +kubebuilder:validation:XValidation:rule="!has(self.ref) || (!has(self.image) || self.image == \"\") && (!has(self.script) || self.script == \"\") && (!has(self.command) || size(self.command) == 0) && (!has(self.args) || size(self.args) == 0)",message="ref cannot be combined with image, command, args or script: remove them, or remove ref",reason=FieldValueForbidden
type Step struct {
	// Name is a unique DNS label. The container is named step-NAME.
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^([a-z0-9]([-a-z0-9]*[a-z0-9])?)?$`
	Name string `json:"name,omitempty"`
	// DisplayName is shown to users.
	DisplayName string `json:"displayName,omitempty"`
	// Image is the container image.
	Image string `json:"image,omitempty"`
	// Command replaces the image's entrypoint. It cannot be set with script.
	Command []string `json:"command,omitempty"`
	// Args are passed to the command. $(params.NAME[*]) expands an array.
	Args []string `json:"args,omitempty"`
	// WorkingDir is the initial directory.
	WorkingDir string `json:"workingDir,omitempty"`
	// EnvFrom imports ConfigMaps and Secrets as variables.
	EnvFrom []corev1.EnvFromSource `json:"envFrom,omitempty"`
	// Env sets environment variables.
	Env []corev1.EnvVar `json:"env,omitempty"`
	// ComputeResources sets requests and limits.
	ComputeResources corev1.ResourceRequirements `json:"computeResources,omitzero"`
	// VolumeMounts lists the volumes to mount.
	VolumeMounts []corev1.VolumeMount `json:"volumeMounts,omitempty"`
	// VolumeDevices lists the block devices to attach.
	VolumeDevices []corev1.VolumeDevice `json:"volumeDevices,omitempty"`
	// ImagePullPolicy is Always, IfNotPresent or Never.
	ImagePullPolicy corev1.PullPolicy `json:"imagePullPolicy,omitempty"`
	// SecurityContext sets the user and privileges.
	SecurityContext *corev1.SecurityContext `json:"securityContext,omitempty"`
	// Script runs instead of command. Without a #! line, it uses /bin/sh with set -e.
	Script string `json:"script,omitempty"`
	// Timeout limits the step, such as 90s. The default is no limit.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^\+?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$`
	Timeout *metav1.Duration `json:"timeout,omitempty"`
	// Workspaces lists workspaces to isolate: only containers that list one mount it.
	Workspaces []WorkspaceUsage `json:"workspaces,omitempty"`
	// OnError is stopAndFail (default), continue, continueAndFail or a parameter reference.
	// +kubebuilder:validation:Pattern=`^(|continue|continueAndFail|stopAndFail|\$\(params.*)$`
	OnError OnErrorType `json:"onError,omitempty"`
	// StdoutConfig copies standard output to a file.
	StdoutConfig *StepOutputConfig `json:"stdoutConfig,omitempty"`
	// StderrConfig copies standard error to a file.
	StderrConfig *StepOutputConfig `json:"stderrConfig,omitempty"`
	// Ref selects a StepAction that defines the step. It cannot be set with image.
	Ref *Ref `json:"ref,omitempty"`
	// Params is passed to the StepAction.
	Params Params `json:"params,omitempty"`
	// Results are written to $(step.results.NAME.path).
	Results []StepResult `json:"results,omitempty"`
	// Artifacts declares outputs. It requires enable-artifacts.
	Artifacts *StepArtifacts `json:"artifacts,omitempty"`
	// The step is skipped unless all of these expressions are true.
	When WhenExpressions `json:"when,omitempty"`
}

// StepOutputConfig copies one output stream of a step to a file.
type StepOutputConfig struct {
	// Path is the file to write, relative to workingDir unless absolute.
	Path string `json:"path,omitempty"`
}

// StepResult declares a step's output.
type StepResult struct {
	// Name identifies the result.
	Name string `json:"name"`
	// Type is string (default), array or object.
	// +kubebuilder:validation:Enum="";string;array;object
	Type ParamType `json:"type,omitempty"`
	// Properties declares an object's keys.
	Properties map[string]PropertySpec `json:"properties,omitempty"`
	// Description documents the result.
	Description string `json:"description,omitempty"`
}

// StepTemplate holds defaults for the steps of a Task.
type StepTemplate struct {
	// Image is the default image.
	Image string `json:"image,omitempty"`
	// Command is the default command.
	Command []string `json:"command,omitempty"`
	// Args are the default arguments.
	Args []string `json:"args,omitempty"`
	// WorkingDir is the default directory.
	WorkingDir string `json:"workingDir,omitempty"`
	// EnvFrom imports ConfigMaps and Secrets as variables.
	EnvFrom []corev1.EnvFromSource `json:"envFrom,omitempty"`
	// Env sets variables that a step can override by name.
	Env []corev1.EnvVar `json:"env,omitempty"`
	// ComputeResources sets default requests and limits.
	ComputeResources corev1.ResourceRequirements `json:"computeResources,omitzero"`
	// VolumeMounts are added to every step.
	VolumeMounts []corev1.VolumeMount `json:"volumeMounts,omitempty"`
	// VolumeDevices are added to every step.
	VolumeDevices []corev1.VolumeDevice `json:"volumeDevices,omitempty"`
	// ImagePullPolicy is Always, IfNotPresent or Never.
	ImagePullPolicy corev1.PullPolicy `json:"imagePullPolicy,omitempty"`
	// SecurityContext sets defaults that a step overrides per field.
	SecurityContext *corev1.SecurityContext `json:"securityContext,omitempty"`
}
