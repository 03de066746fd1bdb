package crds

import corev1 "k8s.io/api/core/v1"

// Sidecar is a container that runs alongside the steps.
//
// +kubebuilder:validation:XValidation:rule="!has(self.script) || self.script == \"\" || !has(self.command) || size(self.command) == 0",message="script and command are mutually exclusive: remove one of them",fieldPath=".script",reason=FieldValueForbidden
type Sidecar struct {
	// Name is a unique DNS label. The container is named sidecar-NAME.
	Name string `json:"name,omitempty"`
	// Image is the container image.
	Image string `json:"image,omitempty"`
	// Command replaces the image's entrypoint. It cannot be set with script.
	Command []string `json:"command,omitempty"`
	// Args are passed to the command.
	Args []string `json:"args,omitempty"`
	// WorkingDir is the initial directory.
	WorkingDir string `json:"workingDir,omitempty"`
	// Ports lists the listening ports.
	Ports []corev1.ContainerPort `json:"ports,omitempty"`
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
	// LivenessProbe restarts the sidecar if it fails.
	LivenessProbe *corev1.Probe `json:"livenessProbe,omitempty"`
	// ReadinessProbe must pass before the first step starts.
	ReadinessProbe *corev1.Probe `json:"readinessProbe,omitempty"`
	// StartupProbe must pass before the other probes start.
	StartupProbe *corev1.Probe `json:"startupProbe,omitempty"`
	// Lifecycle sets post-start and pre-stop hooks.
	Lifecycle *corev1.Lifecycle `json:"lifecycle,omitempty"`
	// TerminationMessagePath is the file for the exit message.
	TerminationMessagePath string `json:"terminationMessagePath,omitempty"`
	// TerminationMessagePolicy is File or FallbackToLogsOnError.
	TerminationMessagePolicy corev1.TerminationMessagePolicy `json:"terminationMessagePolicy,omitempty"`
	// ImagePullPolicy is Always, IfNotPresent or Never.
	ImagePullPolicy corev1.PullPolicy `json:"imagePullPolicy,omitempty"`
	// SecurityContext sets the user and privileges.
	SecurityContext *corev1.SecurityContext `json:"securityContext,omitempty"`
	// Stdin keeps standard input open.
	Stdin bool `json:"stdin,omitempty"`
	// StdinOnce closes stdin after the first client detaches.
	StdinOnce bool `json:"stdinOnce,omitempty"`
	// TTY allocates a terminal. It requires stdin.
	TTY bool `json:"tty,omitempty"`
	// Script runs instead of command. Without a #! line, it uses /bin/sh with set -e.
	Script string `json:"script,omitempty"`
	// Workspaces lists workspaces to isolate: only containers that list one mount it.
	Workspaces []WorkspaceUsage `json:"workspaces,omitempty"`
	// RestartPolicy is Always or unset. It needs enable-kubernetes-sidecar to take effect.
	RestartPolicy *corev1.ContainerRestartPolicy `json:"restartPolicy,omitempty"`
}
