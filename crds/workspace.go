package crds

import (
	"cmp"
	"encoding/json"

	corev1 "k8s.io/api/core/v1"
)

// WorkspaceDeclaration declares a workspace.
type WorkspaceDeclaration struct {
	// Name identifies the workspace.
	Name string `json:"name"`
	// Description documents the workspace.
	Description string `json:"description,omitempty"`
	// MountPath defaults to /workspace/NAME.
	MountPath string `json:"mountPath,omitempty"`
	// ReadOnly prevents writes.
	ReadOnly bool `json:"readOnly,omitempty"`
	// Optional lets a run leave the workspace unbound.
	Optional bool `json:"optional,omitempty"`
}

// WorkspaceBinding binds exactly one volume source to a workspace.
//
// +kubebuilder:validation:XValidation:rule="(has(self.volumeClaimTemplate) ? 1 : 0) + (has(self.persistentVolumeClaim) ? 1 : 0) + (has(self.emptyDir) ? 1 : 0) + (has(self.configMap) ? 1 : 0) + (has(self.secret) ? 1 : 0) + (has(self.projected) ? 1 : 0) + (has(self.csi) ? 1 : 0) == 1",message="specify exactly one of volumeClaimTemplate, persistentVolumeClaim, emptyDir, configMap, secret, projected and csi"
// +kubebuilder:validation:XValidation:rule="!has(self.secret) || has(self.secret.secretName) && self.secret.secretName != \"\"",message="specify the name of the Secret",fieldPath=".secret.secretName",reason=FieldValueRequired
// +kubebuilder:validation:XValidation:rule="!has(self.configMap) || has(self.configMap.name) && self.configMap.name != \"\"",message="specify the name of the ConfigMap",fieldPath=".configMap.name",reason=FieldValueRequired
type WorkspaceBinding struct {
	// Name is the declared name of the workspace.
	Name string `json:"name"`
	// SubPath is the subdirectory to mount.
	SubPath string `json:"subPath,omitempty"`
	// VolumeClaimTemplate creates a PVC that is deleted with the run.
	VolumeClaimTemplate *corev1.PersistentVolumeClaim `json:"volumeClaimTemplate,omitempty"`
	// PersistentVolumeClaim uses an existing PVC.
	PersistentVolumeClaim *corev1.PersistentVolumeClaimVolumeSource `json:"persistentVolumeClaim,omitempty"`
	// EmptyDir uses a directory that is deleted with the pod.
	EmptyDir *corev1.EmptyDirVolumeSource `json:"emptyDir,omitempty"`
	// ConfigMap mounts a ConfigMap's keys as files.
	ConfigMap *corev1.ConfigMapVolumeSource `json:"configMap,omitempty"`
	// Secret mounts a Secret's keys as files.
	Secret *corev1.SecretVolumeSource `json:"secret,omitempty"`
	// Projected combines sources in one directory.
	Projected *corev1.ProjectedVolumeSource `json:"projected,omitempty"`
	// CSI uses an ephemeral volume from a CSI driver.
	CSI *corev1.CSIVolumeSource `json:"csi,omitempty"`
}

// WorkspaceUsage restricts a workspace to the containers that list it.
//
// +kubebuilder:pruning:PreserveUnknownFields
type WorkspaceUsage struct {
	// Name is the declared name of the workspace.
	Name string `json:"name"`
	// MountPath overrides the declared path.
	MountPath string `json:"mountPath,omitempty"`
}

// UnmarshalJSON matches field names case-insensitively, unlike wire.Decode, because Tekton accepts
// "mountpath". The schema preserves unknown fields for the same reason.
func (u *WorkspaceUsage) UnmarshalJSON(raw []byte) error {
	type plain WorkspaceUsage
	return json.Unmarshal(raw, (*plain)(u)) // encoding/json ignores case
}

// Sources returns the JSON names of the volume sources that are set. A valid binding has one.
func (b *WorkspaceBinding) Sources() []string {
	var names []string
	add := func(set bool, name string) {
		if set {
			names = append(names, name)
		}
	}
	add(b.VolumeClaimTemplate != nil, "volumeClaimTemplate")
	add(b.PersistentVolumeClaim != nil, "persistentVolumeClaim")
	add(b.EmptyDir != nil, "emptyDir")
	add(b.ConfigMap != nil, "configMap")
	add(b.Secret != nil, "secret")
	add(b.Projected != nil, "projected")
	add(b.CSI != nil, "csi")
	return names
}

// Path returns the workspace's mount path for steps that do not override it.
func (d *WorkspaceDeclaration) Path() string {
	return cmp.Or(d.MountPath, PathWorkspaces+"/"+d.Name)
}
