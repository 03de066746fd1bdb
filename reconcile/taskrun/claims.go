package taskrun

import (
	"context"
	"maps"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/coschedule"
)

// A workspace that is bound to a template gets a PersistentVolumeClaim of its own,
// which is the run's and goes with it. Its name follows from the run, as that of the
// pod does, so that making it twice is making it once; all attempts share it.

// observeTektonClaims finds out whether Tekton created the PVCs of a started run, so
// that the next pod mounts them too.
func (r *Reconciler) observeTektonClaims(ctx context.Context, o *observation) (err error) {
	asTekton := decision{observation: *o, config: o.config}
	asTekton.config.tektonClaims = true
	if claims := asTekton.ownClaims(); len(claims) > 0 {
		o.config.tektonClaims, err = r.parts.Client.HasClaim(ctx, types.NamespacedName{Namespace: o.Run.Namespace, Name: claims[0].Name})
	}
	return err
}

// bindTemplates puts claims in the place of templates.
func bindTemplates(run types.UID, bindings []crds.WorkspaceBinding, c Config) []crds.WorkspaceBinding {
	claimName := coschedule.ClaimName
	if c.tektonClaims {
		claimName = coschedule.TektonClaimName
	}
	bound := make([]crds.WorkspaceBinding, len(bindings))
	for i, b := range bindings {
		if b.VolumeClaimTemplate != nil {
			b.PersistentVolumeClaim = &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claimName(run, b)}
		}
		bound[i] = b
	}
	return bound
}

// checkSinglePVC rejects a run that binds several PVCs. As in Tekton, it compares the
// names before substitution, and counts each template as one PVC.
func checkSinglePVC(run *crds.TaskRun, spec *crds.TaskSpec, c Config) *refusal {
	if !c.SinglePVC || run.Annotations[coschedule.AnnotationSeveralPVCs] != "" {
		return nil
	}
	pvcs := map[string]bool{}
	for _, b := range bindUnbound(spec.Workspaces, run.Spec.Workspaces, c) {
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
	return invalid(`more than one PersistentVolumeClaim is bound: bind one PVC with a subPath per workspace, or set coschedule to "pipelineruns" or "disabled" in the feature-flags ConfigMap`)
}

// claims are the claims that the pod needs and that nobody else makes.
func (w workspaces) claims(run *crds.TaskRun) []*corev1.PersistentVolumeClaim {
	var claims []*corev1.PersistentVolumeClaim
	for _, b := range w.bindings {
		if template := b.VolumeClaimTemplate; template != nil {
			claims = append(claims, &corev1.PersistentVolumeClaim{
				TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "PersistentVolumeClaim"},
				ObjectMeta: metav1.ObjectMeta{
					Namespace: run.Namespace, Name: b.PersistentVolumeClaim.ClaimName,
					Labels: template.Labels, Annotations: maps.Clone(template.Annotations), Finalizers: template.Finalizers,
					OwnerReferences: []metav1.OwnerReference{owner(run)},
				},
				Spec: template.Spec,
			})
		}
	}
	return claims
}
