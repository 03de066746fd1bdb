package reuse

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/crds/defaulting"
	"millrace/internal/base/privatevolume"
	"millrace/reconcile/internal/pipelinerun/expand"
	"millrace/reconcile/internal/pipelinerun/runinfo"
	"millrace/reconcile/rerun"
)

// A fileCheck decides whether the files of the reused tasks are still as those tasks left them. It reads the source's child
// runs and not its definitions, because only a child shows every volume that it had.
type fileCheck struct {
	source      *crds.PipelineRun
	claims      []*metav1.PartialObjectMetadata // the PVCs that the source, or a run that it continued, created
	podTemplate *crds.PodTemplate               // the cluster's default
	get         rerun.Getter
}

// problem returns why the tasks in plan cannot be reused, or "".
func (c fileCheck) problem(plan rerun.Plan) (string, error) {
	for _, claim := range c.claims {
		if other := claim.Annotations[crds.AnnotationMountedBy]; other != "" {
			return fmt.Sprintf("TaskRun %.63q of another run has mounted its PVC %q", other, claim.Name), nil
		}
	}
	for _, task := range slices.Sorted(maps.Keys(plan.Reused)) {
		for _, child := range plan.Reused[task] {
			if problem, err := c.checkReused(task, child); problem != "" || err != nil {
				return problem, err
			}
		}
	}
	if len(c.claims) == 0 {
		return "", nil
	}
	return c.checkFinally(c.source, plan.Reused)
}

func (c fileCheck) checkReused(task string, child rerun.Child) (string, error) {
	if _, checked := c.source.Status.Annotations[crds.StatusCodeOrigin]; checked && child.PipelineRun != c.source.Name {
		return "", nil // the source has checked this child, which may be deleted by now
	}
	kind := crds.KindTaskRun
	for _, t := range c.source.Status.PipelineSpec.Tasks {
		if t.Name == task && runinfo.IsCustomTask(&t) {
			kind = crds.KindCustomRun
		} else if t.Name == task && (t.PipelineRef != nil || t.PipelineSpec != nil) {
			kind = crds.KindPipelineRun
		}
	}
	volumes, err := c.volumesOf(kind, child.Name)
	for _, v := range volumes {
		if !c.isKnownSafe(v) {
			return fmt.Sprintf("other runs may have changed the files of task %q in %s; use a workspace with a volumeClaimTemplate", task, v.description), err
		}
	}
	return "", err
}

// checkFinally looks for a finally task that could have cleaned a PVC, in run and in the nested pipelines that would run again.
func (c fileCheck) checkFinally(run *crds.PipelineRun, reused rerun.Children) (string, error) {
	for _, ref := range run.Status.ChildReferences {
		isFinal := slices.ContainsFunc(run.Status.PipelineSpec.Finally, func(t crds.PipelineTask) bool { return t.Name == ref.PipelineTaskName })
		isReused := slices.ContainsFunc(reused[ref.PipelineTaskName], func(c rerun.Child) bool { return c.Name == ref.Name })
		if !isFinal && (isReused || ref.Kind != crds.KindPipelineRun) {
			continue
		}
		if problem, err := c.checkFinallyOrNested(ref, isFinal); problem != "" || err != nil {
			return problem, err
		}
	}
	return "", nil
}

func (c fileCheck) checkFinallyOrNested(ref crds.ChildStatusReference, isFinal bool) (string, error) {
	child, err := c.get(ref.Kind, ref.Name)
	switch {
	case err != nil:
		return "", err
	case child == nil:
		return fmt.Sprintf("its %s %q has been deleted, and may have cleaned its PVC", ref.Kind, ref.Name), nil
	}
	if nested, ok := child.Object.(*crds.PipelineRun); ok && !isFinal {
		if nested.Status.PipelineSpec == nil {
			return "", nil
		}
		return c.checkFinally(nested, nil)
	}
	volumes, err := c.volumesOf(ref.Kind, ref.Name)
	if slices.ContainsFunc(volumes, c.mayWriteOwnClaim) {
		return fmt.Sprintf("its finally task %q may have changed its PVC; declare that task's workspace readOnly", ref.PipelineTaskName), err
	}
	return "", err
}

// A taskVolume is a volume that a child run had.
type taskVolume struct {
	corev1.VolumeSource

	description       string
	readOnly, unknown bool
}

func (c fileCheck) isOwnClaim(v taskVolume) bool {
	return v.PersistentVolumeClaim != nil &&
		slices.ContainsFunc(c.claims, func(claim *metav1.PartialObjectMetadata) bool { return claim.Name == v.PersistentVolumeClaim.ClaimName })
}

func (c fileCheck) mayWriteOwnClaim(v taskVolume) bool {
	return v.unknown || !v.readOnly && (c.isOwnClaim(v) || v.PersistentVolumeClaim != nil && expand.HasVariables(v.PersistentVolumeClaim.ClaimName))
}

func (c fileCheck) isKnownSafe(v taskVolume) bool {
	return !v.unknown && (privatevolume.Is(v.VolumeSource) || c.isOwnClaim(v))
}

// volumesOf returns the volumes of a child run. Those of a nested pipeline are its tasks' volumes.
func (c fileCheck) volumesOf(kind, name string) (volumes []taskVolume, _ error) {
	child, err := c.get(kind, name)
	if child == nil {
		return []taskVolume{{description: fmt.Sprintf("the volumes of the deleted %s %q", kind, name), unknown: true}}, err
	}
	switch run := child.Object.(type) {
	case *crds.TaskRun:
		return c.volumesOfTask(run), nil
	case *crds.CustomRun:
		for _, b := range run.Spec.Workspaces {
			volumes = append(volumes, boundVolume(b))
		}
	case *crds.PipelineRun:
		for _, ref := range run.Status.ChildReferences {
			inner, err := c.volumesOf(ref.Kind, ref.Name)
			if err != nil {
				return nil, err
			}
			volumes = append(volumes, inner...)
		}
	}
	return volumes, nil
}

func (c fileCheck) volumesOfTask(run *crds.TaskRun) (volumes []taskVolume) {
	spec := cmp.Or(run.Status.TaskSpec, run.Spec.TaskSpec, &crds.TaskSpec{})
	for _, b := range run.Spec.Workspaces {
		v := boundVolume(b)
		v.readOnly = v.readOnly || !mountsVolumeByName(spec) &&
			slices.ContainsFunc(spec.Workspaces, func(d crds.WorkspaceDeclaration) bool { return d.Name == b.Name && d.ReadOnly })
		volumes = append(volumes, v)
	}
	for _, d := range spec.Workspaces {
		if !d.Optional && !slices.ContainsFunc(run.Spec.Workspaces, func(b crds.WorkspaceBinding) bool { return b.Name == d.Name }) {
			volumes = append(volumes, taskVolume{description: fmt.Sprintf("the unbound workspace %q", d.Name), unknown: run.Status.PodName != ""})
		}
	}
	template := cmp.Or(defaulting.MergePodTemplate(run.Spec.PodTemplate, c.podTemplate), &crds.PodTemplate{})
	for _, v := range slices.Concat(spec.Volumes, template.Volumes) {
		readOnly := v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ReadOnly
		volumes = append(volumes, taskVolume{VolumeSource: v.VolumeSource, description: fmt.Sprintf("the volume %q", v.Name), readOnly: readOnly})
	}
	return volumes
}

func boundVolume(b crds.WorkspaceBinding) taskVolume {
	return taskVolume{
		VolumeSource: corev1.VolumeSource{
			PersistentVolumeClaim: b.PersistentVolumeClaim, EmptyDir: b.EmptyDir, ConfigMap: b.ConfigMap, Secret: b.Secret, Projected: b.Projected, CSI: b.CSI,
		},
		description: fmt.Sprintf("the workspace %q", b.Name), readOnly: b.PersistentVolumeClaim != nil && b.PersistentVolumeClaim.ReadOnly,
	}
}

// mountsVolumeByName reports whether a container mounts for writing a volume that the Task does not list. That may be
// $(workspaces.NAME.volume), which bypasses the workspace's readOnly.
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
