package workspace

import (
	"maps"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/failure"
	"millrace/reconcile/taskrun/internal/layout"
)

// bindTemplates sets the PVC of each volumeClaimTemplate binding. All attempts share that PVC.
func bindTemplates(run types.UID, bindings []crds.WorkspaceBinding, c Config) []crds.WorkspaceBinding {
	bound := make([]crds.WorkspaceBinding, len(bindings))
	for i, b := range bindings {
		if b.VolumeClaimTemplate != nil {
			b.PersistentVolumeClaim = &corev1.PersistentVolumeClaimVolumeSource{ClaimName: c.ClaimName(run, b)}
		}
		bound[i] = b
	}
	return bound
}

// CheckSinglePVC rejects a run that binds several PVCs. As in Tekton, it compares the
// names before substitution, and counts each template as one PVC.
func CheckSinglePVC(run *crds.TaskRun, spec *crds.TaskSpec, c Config) *failure.Error {
	if !c.SinglePVC {
		return nil
	}
	pvcs := map[string]bool{}
	for _, b := range withDefaultBindings(spec.Workspaces, run.Spec.Workspaces, c) {
		switch {
		case b.PersistentVolumeClaim != nil:
			pvcs[b.PersistentVolumeClaim.ClaimName] = true
		case b.VolumeClaimTemplate != nil:
			pvcs[b.Name] = true
		}
	}
	if len(pvcs) < 2 {
		return nil
	}
	return failure.Invalid(`more than one PersistentVolumeClaim is bound: bind one PVC with a subPath per workspace, or set coschedule to "pipelineruns" or "disabled" in the feature-flags ConfigMap`)
}

// Claims returns the PVCs to create for volumeClaimTemplates. The run owns them.
func (w Set) Claims(run *crds.TaskRun) []*corev1.PersistentVolumeClaim {
	var claims []*corev1.PersistentVolumeClaim
	for _, b := range w.bindings {
		if template := b.VolumeClaimTemplate; template != nil {
			claims = append(claims, &corev1.PersistentVolumeClaim{
				TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "PersistentVolumeClaim"},
				ObjectMeta: metav1.ObjectMeta{
					Namespace: run.Namespace, Name: b.PersistentVolumeClaim.ClaimName,
					Labels: template.Labels, Annotations: maps.Clone(template.Annotations), Finalizers: template.Finalizers,
					OwnerReferences: []metav1.OwnerReference{layout.Owner(run)},
				},
				Spec: template.Spec,
			})
		}
	}
	return claims
}
