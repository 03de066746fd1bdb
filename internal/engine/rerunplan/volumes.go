package rerunplan

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/api/defaulting"
)

// A volume is one that a child run had.
type volume struct {
	corev1.VolumeSource

	description       string
	subPath           string // the task saw only this directory
	readOnly, unknown bool
}

// isPrivate reports whether a volume belongs to one pod, or holds settings that no pod can write. A PVC is never such a volume,
// even if it is mounted read-only: another run can put another commit there.
func (v volume) isPrivate() bool {
	belongsToPod := v.VolumeSource == corev1.VolumeSource{} || v.EmptyDir != nil || v.Ephemeral != nil // without a source, it is an emptyDir
	holdsSettings := v.Secret != nil || v.ConfigMap != nil || v.DownwardAPI != nil
	isReadOnly := holdsSettings || v.Projected != nil || v.Image != nil
	return !v.unknown && (belongsToPod || isReadOnly)
}

func (v volume) isClaim(name string) bool {
	return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == name
}

// mayBeClaim is like isClaim, but is also true if the child run does not show which volume it had.
func (v volume) mayBeClaim(name string) bool {
	nameHasVariable := v.PersistentVolumeClaim != nil && strings.Contains(v.PersistentVolumeClaim.ClaimName, "$(")
	return v.unknown || v.isClaim(name) || nameHasVariable
}

// overlaps reports whether two views of one PVC can show the same file.
func (v volume) overlaps(other volume) bool {
	asPrefix := func(subPath string) string { return strings.TrimSuffix(path.Join("/", subPath), "/") + "/" }
	a, b := asPrefix(v.subPath), asPrefix(other.subPath)
	return strings.HasPrefix(a, b) || strings.HasPrefix(b, a) || strings.Contains(a+b, "$(")
}

// volumesOf returns the volumes of a TaskRun's pod. defaults is the cluster's default pod template.
func volumesOf(run *crds.TaskRun, defaults *crds.PodTemplate) (volumes []volume) {
	spec := cmp.Or(run.Status.TaskSpec, run.Spec.TaskSpec, &crds.TaskSpec{})
	for _, b := range run.Spec.Workspaces {
		v := boundVolume(b)
		if mountsVolumeByName(spec) {
			v.subPath = ""
		} else if slices.ContainsFunc(spec.Workspaces, func(d crds.WorkspaceDeclaration) bool { return d.Name == b.Name && d.ReadOnly }) {
			v.readOnly = true
		}
		volumes = append(volumes, v)
	}
	for _, d := range spec.Workspaces {
		if !d.Optional && !slices.ContainsFunc(run.Spec.Workspaces, func(b crds.WorkspaceBinding) bool { return b.Name == d.Name }) {
			volumes = append(volumes, volume{description: fmt.Sprintf("the unbound workspace %q", d.Name), unknown: run.Status.PodName != ""})
		}
	}
	template := cmp.Or(defaulting.MergePodTemplate(run.Spec.PodTemplate, defaults), &crds.PodTemplate{})
	for _, v := range slices.Concat(spec.Volumes, template.Volumes) {
		readOnly := v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ReadOnly
		volumes = append(volumes, volume{VolumeSource: v.VolumeSource, description: fmt.Sprintf("the volume %q", v.Name), readOnly: readOnly})
	}
	return volumes
}

func boundVolume(b crds.WorkspaceBinding) volume {
	return volume{
		PersistentVolumeClaim: b.PersistentVolumeClaim, EmptyDir: b.EmptyDir, ConfigMap: b.ConfigMap, Secret: b.Secret, Projected: b.Projected, CSI: b.CSI,
		description: fmt.Sprintf("the workspace %q", b.Name), subPath: b.SubPath,
		readOnly: b.PersistentVolumeClaim != nil && b.PersistentVolumeClaim.ReadOnly,
	}
}

// mountsVolumeByName reports whether a container mounts for writing a volume that the Task does not list. That may be
// $(workspaces.NAME.volume), which bypasses the workspace's readOnly and subPath.
func mountsVolumeByName(spec *crds.TaskSpec) bool {
	var mounts []corev1.VolumeMount
	if spec.StepTemplate != nil {
		mounts = append(mounts, spec.StepTemplate.VolumeMounts...)
	}
	for _, step := range spec.Steps {
		mounts = append(mounts, step.VolumeMounts...)
	}
	for _, sidecar := range spec.Sidecars {
		mounts = append(mounts, sidecar.VolumeMounts...)
	}
	return slices.ContainsFunc(mounts, func(m corev1.VolumeMount) bool {
		return !m.ReadOnly && !slices.ContainsFunc(spec.Volumes, func(v corev1.Volume) bool { return v.Name == m.Name })
	})
}

// mayUseWorkspace reports whether a task binds a workspace of its pipeline, or may get it by propagation. It is for the
// tasks that have no child run to show their volumes.
func mayUseWorkspace(t *crds.PipelineTask, workspace string) bool {
	embedded, err := json.Marshal([]any{t.TaskSpec, t.PipelineSpec})
	mayBePropagated := err != nil || strings.Contains(string(embedded), "workspaces") && strings.Contains(string(embedded), workspace)
	binds := func(b crds.WorkspacePipelineTaskBinding) bool { return cmp.Or(b.Workspace, b.Name) == workspace }
	return mayBePropagated || slices.ContainsFunc(t.Workspaces, binds)
}
