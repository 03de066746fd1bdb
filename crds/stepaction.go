package crds

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// StepAction defines a reusable step that Tasks refer to by name.
//
// +kubebuilder:storageversion
// +kubebuilder:resource:path=stepactions,singular=stepaction,scope=Namespaced,categories={tekton,tekton-pipelines}
type StepAction struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Spec defines the container that a referring step runs.
	Spec StepActionSpec `json:"spec,omitempty"`
}

// StepActionSpec defines a reusable step. It cannot use the Task's parameters or results.
//
// +kubebuilder:validation:XValidation:rule="has(self.image) && self.image != \"\"",message="specify the image to run",fieldPath=".image",reason=FieldValueRequired
// +kubebuilder:validation:XValidation:rule="!has(self.script) || self.script == \"\" || !has(self.command) || size(self.command) == 0",message="script and command are mutually exclusive: remove one of them",fieldPath=".script",reason=FieldValueForbidden
type StepActionSpec struct {
	// Description documents the StepAction.
	Description string `json:"description,omitempty"`
	// Image is the container image.
	Image string `json:"image,omitempty"`
	// Command replaces the image's entrypoint. It cannot be set with script.
	Command []string `json:"command,omitempty"`
	// Args are passed to the command. $(params.NAME[*]) expands an array.
	Args []string `json:"args,omitempty"`
	// Env sets environment variables.
	Env []corev1.EnvVar `json:"env,omitempty"`
	// Script runs instead of command. Without a #! line, it uses /bin/sh with set -e.
	Script string `json:"script,omitempty"`
	// WorkingDir is the initial directory.
	WorkingDir string `json:"workingDir,omitempty"`
	// Params declares the parameters.
	Params ParamSpecs `json:"params,omitempty"`
	// Results are written to $(step.results.NAME.path).
	Results []StepResult `json:"results,omitempty"`
	// Artifacts declares outputs. It requires enable-artifacts.
	Artifacts *StepArtifacts `json:"artifacts,omitempty"`
	// SecurityContext sets the user and privileges.
	SecurityContext *corev1.SecurityContext `json:"securityContext,omitempty"`
	// VolumeMounts lists the volumes to mount.
	VolumeMounts []corev1.VolumeMount `json:"volumeMounts,omitempty"`
}
