package rerun

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/engine/taskrun"
	"millrace/internal/engine/taskrun/taskspec"
	"millrace/internal/formats/origin"
	"millrace/internal/formats/runwarning"
)

// templateClaimName matches the name of every PVC that comes from a volumeClaimTemplate; see placement.ClaimName.
var templateClaimName = regexp.MustCompile(`-[0-9a-f]{10}$`)

// markForeignClaims records on each PVC of another PipelineRun that pod can write to it, so that no retest reuses the files there.
// The mark is on the PVC because it must outlive this run.
func markForeignClaims(ctx context.Context, p *taskrun.Pass, pod *corev1.Pod) (replan bool, _ error) {
	for _, v := range pod.Spec.Volumes {
		claim := v.PersistentVolumeClaim
		isForeign := claim != nil && templateClaimName.MatchString(claim.ClaimName) && !ownsClaim(p, claim.ClaimName)
		if !isForeign || claim.ReadOnly || !canWrite(slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers), v.Name) {
			continue
		}
		switch err := markClaim(ctx, p.API.Core(), p.Run, claim.ClaimName); {
		case err == nil, apierrors.IsNotFound(err):
		case apierrors.IsForbidden(err): // a controller that may not patch PVCs cannot reuse them either
			message := fmt.Sprintf("cannot record that this run mounts the PVC %q: %v; let the controller patch PVCs", claim.ClaimName, err)
			p.Warn(runwarning.ClaimNotMarked, message)
		default:
			return false, fmt.Errorf("mark PersistentVolumeClaim: %w", err)
		}
	}
	return false, nil
}

// ownsClaim reports whether the run or one of its PipelineRuns created a PVC. A copy of a child has no parent, so it owns none of theirs.
func ownsClaim(p *taskrun.Pass, name string) bool {
	if origin.Parent(crds.KindTaskRun, p.Run) != nil && slices.Contains(strings.Split(p.Run.Annotations[crds.AnnotationPipelineClaims], ","), name) {
		return true
	}
	claims := taskspec.Claims(p.Run, p.Workspaces)
	return slices.ContainsFunc(claims, func(claim *corev1.PersistentVolumeClaim) bool { return claim.Name == name })
}

func markClaim(ctx context.Context, client rest.Interface, run *crds.TaskRun, name string) error {
	const resource = "persistentvolumeclaims"
	claim := &corev1.PersistentVolumeClaim{}
	if err := client.Get().MaxRetries(0).Namespace(run.Namespace).Resource(resource).Name(name).Do(ctx).Into(claim); err != nil {
		return err
	}
	ownedBy := func(match func(metav1.OwnerReference) bool) bool {
		return slices.ContainsFunc(claim.OwnerReferences, match)
	}
	parent := origin.Parent(crds.KindTaskRun, run)
	if claim.Annotations[crds.AnnotationMountedBy] != "" || !ownedBy(func(o metav1.OwnerReference) bool { return o.Kind == crds.KindPipelineRun }) ||
		parent != nil && ownedBy(func(o metav1.OwnerReference) bool { return o.UID == parent.UID }) {
		return nil
	}
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, crds.AnnotationMountedBy, run.Name)
	return client.Patch(types.MergePatchType).MaxRetries(0).Namespace(run.Namespace).Resource(resource).Name(name).Body(patch).Do(ctx).Error()
}
