package crds

import corev1 "k8s.io/api/core/v1"

// PodTemplate holds the pod settings that a run can customize.
type PodTemplate struct {
	// NodeSelector lists required node labels.
	NodeSelector map[string]string `json:"nodeSelector,omitempty"`
	// Env is set in all containers and overrides step variables.
	Env []corev1.EnvVar `json:"env,omitempty"`
	// Tolerations let the pod use tainted nodes.
	Tolerations []corev1.Toleration `json:"tolerations,omitempty"`
	// Affinity sets scheduling constraints.
	Affinity *corev1.Affinity `json:"affinity,omitempty"`
	// SecurityContext sets pod-level security options.
	SecurityContext *corev1.PodSecurityContext `json:"securityContext,omitempty"`
	// Volumes are added to the pod.
	Volumes []corev1.Volume `json:"volumes,omitempty"`
	// RuntimeClassName selects the RuntimeClass.
	RuntimeClassName *string `json:"runtimeClassName,omitempty"`
	// AutomountServiceAccountToken mounts an API token.
	AutomountServiceAccountToken *bool `json:"automountServiceAccountToken,omitempty"`
	// DNSPolicy is ClusterFirst, ClusterFirstWithHostNet, Default or None.
	DNSPolicy *corev1.DNSPolicy `json:"dnsPolicy,omitempty"`
	// DNSConfig extends the DNS policy's settings.
	DNSConfig *corev1.PodDNSConfig `json:"dnsConfig,omitempty"`
	// EnableServiceLinks adds Service environment variables.
	EnableServiceLinks *bool `json:"enableServiceLinks,omitempty"`
	// PriorityClassName selects the PriorityClass.
	PriorityClassName *string `json:"priorityClassName,omitempty"`
	// SchedulerName selects the scheduler.
	SchedulerName string `json:"schedulerName,omitempty"`
	// ImagePullSecrets hold registry credentials.
	ImagePullSecrets []corev1.LocalObjectReference `json:"imagePullSecrets,omitempty"`
	// HostAliases are added to /etc/hosts.
	HostAliases []corev1.HostAlias `json:"hostAliases,omitempty"`
	// HostNetwork uses the node's network.
	HostNetwork bool `json:"hostNetwork,omitempty"`
	// If HostUsers is false, the pod gets a new user namespace.
	HostUsers *bool `json:"hostUsers,omitempty"`
	// TopologySpreadConstraints spread pods over nodes and zones.
	TopologySpreadConstraints []corev1.TopologySpreadConstraint `json:"topologySpreadConstraints,omitempty"`
}
