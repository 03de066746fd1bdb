package local

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/apimachinery/pkg/util/wait"

	"millrace/crds"
	"millrace/internal/base/pure"
	"millrace/reconcile/call"
)

// This file creates and deletes the PVCs of a session. A PVC is kept after its run completes, so that a rerun can use it. A later upload deletes it.
// Deletion is best effort: if the user lacks the RBAC permissions, each PVC stays until its run is deleted.

const (
	resourceClaims = "persistentvolumeclaims"

	// These are the values of crds.LabelTemporary.
	awaitingDownload = "awaiting-download"
	released         = "released"

	// keptFailures is how many failed runs per generateName keep their PVCs, so that "millrace rerun --failed" can reuse the uploaded files.
	keptFailures = 2
)

// claimLabels returns the labels for the PVC that is created from a workspace's volumeClaimTemplate.
func (s *Session) claimLabels(run metav1.Object, workspace string, template *corev1.PersistentVolumeClaim) map[string]string {
	cleanup := run.GetAnnotations()[crds.AnnotationAutoCleanupPVC]
	switch {
	case cleanup == "false", cleanup != "true" && !slices.Contains(s.plan.uploaded(), workspace):
		return template.Labels
	case slices.Contains(s.plan.downloaded(), workspace):
		return labels.Merge(template.Labels, labels.Set{crds.LabelTemporary: awaitingDownload})
	default:
		return labels.Merge(template.Labels, labels.Set{crds.LabelTemporary: released})
	}
}

// bindClaims replaces the volumeClaimTemplate of each uploaded or downloaded workspace with the name of a PVC, which createClaims creates later.
// It skips workspaces that are stored in an OCI registry. It does nothing for a rerun, which continues with the files of the original run.
func (s *Session) bindClaims(ctx context.Context, run metav1.Object, registry crds.RegistryWorkspaces) error {
	var operations []patchOperation
	bindings := bindingsOf(run)
	for i := range bindings {
		b, template := &bindings[i], bindings[i].VolumeClaimTemplate
		if template == nil || !s.plan.transfers(b.Name) || registry.Find(b.Name) != nil || isRerun(run) {
			continue
		}
		name := run.GetGenerateName() + rand.String(10)
		s.plan.claims = append(s.plan.claims, &corev1.PersistentVolumeClaim{
			ObjectMeta: metav1.ObjectMeta{Name: name, Labels: s.claimLabels(run, b.Name, template), Annotations: template.Annotations},
			Spec:       template.Spec,
		})
		b.VolumeClaimTemplate, b.PersistentVolumeClaim = nil, &corev1.PersistentVolumeClaimVolumeSource{ClaimName: name}
		operations = append(operations, patchOperation{"op": "replace", "path": fmt.Sprint("/spec/workspaces/", i), "value": b})
	}
	if len(operations) == 0 {
		return nil
	}
	err := s.patchRun(ctx, run, operations)
	if apierrors.IsBadRequest(err) && run.GetLabels()[crds.LabelEngine] != "" {
		if err = s.recreate(ctx, run); err == nil {
			err = s.awaitEngine(ctx, run)
		}
	}
	if err != nil {
		return fmt.Errorf("bind the run's PVCs: %w", err)
	}
	return nil
}

// createClaims creates the PVCs for run. It first deletes the PVCs that earlier runs no longer need.
func (s *Session) createClaims(ctx context.Context, run metav1.Object) error {
	if len(s.plan.claims) == 0 {
		return nil
	}
	quotaDelay := 3 * time.Second // how long to retry a quota error: a ResourceQuota still counts a deleted PVC for a short time
	if s.deleteExpiredClaims(ctx, "") {
		quotaDelay = 20 * time.Second
	}
	for _, claim := range s.plan.claims {
		claim.OwnerReferences = ownedBy(run)
		var err error
		_ = wait.PollUntilContextTimeout(ctx, 250*time.Millisecond, quotaDelay, true, func(context.Context) (bool, error) {
			err = s.API.Post().Namespace(s.Namespace).Resource(resourceClaims).Body(claim).Do(ctx).Error()
			return !exceedsQuota(err), nil
		})
		if exceedsQuota(err) {
			return fmt.Errorf("create a PVC: %w\n%s", err, s.quotaAdvice(ctx, run))
		} else if err != nil {
			return fmt.Errorf("create a PVC: %w", err)
		}
	}
	return nil
}

func exceedsQuota(err error) bool {
	return apierrors.IsForbidden(err) && strings.Contains(err.Error(), "exceeded quota")
}

// quotaAdvice returns advice for a user whose PVC quota is exhausted. The advice names the other runs that own PVCs.
func (s *Session) quotaAdvice(ctx context.Context, run metav1.Object) string {
	claims, _ := list[metav1.PartialObjectMetadata](ctx, s.API.Get().Namespace(s.Namespace).Resource(resourceClaims))
	holders := map[string]bool{}
	for _, claim := range claims {
		for _, owner := range claim.OwnerReferences {
			if owner.UID != run.GetUID() && (owner.Kind == crds.KindPipelineRun || owner.Kind == crds.KindTaskRun) {
				holders[strings.ToLower(owner.Kind)+"/"+owner.Name] = true
			}
		}
	}
	if len(holders) == 0 {
		return "Delete a PVC, request less storage, or ask your administrator to raise the quota."
	}
	names := slices.Sorted(maps.Keys(holders))
	return fmt.Sprintf("These runs hold PVCs: %s\nTo free a PVC, delete a run that you no longer need:\n  kubectl delete %s %s\n"+
		"With the annotation %s: \"true\", a run deletes its PVCs when it completes.",
		pure.List(names), names[0], s.scopeFlags(), crds.AnnotationAutoCleanupPVC)
}

// Release marks the run's PVCs as no longer needed for a download. It also deletes them if the run has completed and has the
// auto-cleanup annotation. Release works even if ctx is cancelled.
func (s *Session) Release(ctx context.Context, run metav1.Object) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	cleanup := run.GetAnnotations()[crds.AnnotationAutoCleanupPVC] == "true" // read it again here: the run may inherit it from its Pipeline
	for _, claim := range s.plan.claims {
		if state := claim.Labels[crds.LabelTemporary]; state == awaitingDownload || cleanup && state == "" {
			_ = s.patchClaim(ctx, claim.Name, types.MergePatchType, fmt.Sprintf(`{"metadata":{"labels":{%q:%q}}}`, crds.LabelTemporary, released))
		}
	}
	if cleanup && len(s.plan.claims) > 0 {
		s.deleteExpiredClaims(ctx, run.GetUID())
	}
}

// A claimUser is a TaskRun or PipelineRun, reduced to the fields that show whether it still needs a PVC.
type claimUser struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		Params     crds.Params             `json:"params"`
		Workspaces []crds.WorkspaceBinding `json:"workspaces"`
	} `json:"spec"`
	Status struct {
		Conditions     crds.Conditions `json:"conditions"`
		CompletionTime *metav1.Time    `json:"completionTime"`
	} `json:"status"`
}

func (u *claimUser) uses(claim string) bool {
	return slices.ContainsFunc(u.Spec.Params, func(p crds.Param) bool { return p.Value.StringVal == claim }) ||
		slices.ContainsFunc(u.Spec.Workspaces, func(b crds.WorkspaceBinding) bool {
			return b.PersistentVolumeClaim != nil && b.PersistentVolumeClaim.ClaimName == claim
		})
}

// deleteExpiredClaims deletes the temporary PVCs that no run needs, and reports whether it deleted any. If owner is not empty,
// only the PVCs of the run with that UID are deleted.
func (s *Session) deleteExpiredClaims(ctx context.Context, owner types.UID) (deleted bool) {
	request := s.API.Get().Namespace(s.Namespace).Resource(resourceClaims).Param("labelSelector", crds.LabelTemporary)
	claims, _ := list[metav1.PartialObjectMetadata](ctx, request)
	if len(claims) == 0 {
		return false
	}
	var runs []*claimUser
	for _, kind := range []string{crds.KindPipelineRun, crds.KindTaskRun} {
		listed, err := list[claimUser](ctx, s.runRequest(s.API.Get(), kind).Param("labelSelector", "!tekton.dev/pipelineTask"))
		if err != nil {
			return false
		}
		runs = append(runs, listed...)
	}
	for _, claim := range expiredClaims(claims, runs, time.Now()) {
		if owner == "" || claim.OwnerReferences[0].UID == owner {
			deleted = s.deleteClaim(ctx, claim) == nil || deleted
		}
	}
	return deleted
}

// expiredClaims returns the PVCs that may be deleted because every run that uses them has completed. Among runs with the same generateName,
// the most recent failed ones keep their PVCs (see keptFailures).
func expiredClaims(claims []*metav1.PartialObjectMetadata, runs []*claimUser, now time.Time) (expired []*metav1.PartialObjectMetadata) {
	slices.SortStableFunc(claims, func(a, b *metav1.PartialObjectMetadata) int {
		return b.CreationTimestamp.Compare(a.CreationTimestamp.Time)
	})
	failures := map[string][]types.UID{} // the failed runs that keep their PVCs, by generateName
	for _, claim := range claims {
		i := slices.IndexFunc(runs, func(run *claimUser) bool {
			return len(claim.OwnerReferences) > 0 && claim.OwnerReferences[0].UID == run.UID
		})
		users := slices.DeleteFunc(slices.Clone(runs), func(run *claimUser) bool { return !run.uses(claim.Name) })
		if i < 0 || len(users) == 0 || slices.ContainsFunc(users, func(run *claimUser) bool { return run.Status.CompletionTime == nil }) {
			continue
		}
		owner := runs[i]
		last := slices.MaxFunc(users, func(a, b *claimUser) int { return a.Status.CompletionTime.Compare(b.Status.CompletionTime.Time) })
		outcome, _ := last.Status.Conditions.Get(crds.ConditionSucceeded)
		switch cleanup, kept := owner.Annotations[crds.AnnotationAutoCleanupPVC], failures[owner.GenerateName]; {
		case cleanup == "false", slices.Contains(kept, owner.UID):
		case claim.Labels[crds.LabelTemporary] == awaitingDownload && now.Sub(last.Status.CompletionTime.Time) < helperTimeout:
		case cleanup != "true" && outcome.Status != corev1.ConditionTrue && owner.Labels[crds.LabelUploading] == "" && len(kept) < keptFailures:
			failures[owner.GenerateName] = append(kept, owner.UID)
		default:
			expired = append(expired, claim)
		}
	}
	return expired
}

// deleteClaim deletes a PVC and removes its pvc-protection finalizer. With the finalizer, the completed pods would block
// the deletion, and those pods are kept for their logs.
func (s *Session) deleteClaim(ctx context.Context, claim *metav1.PartialObjectMetadata) error {
	options := &metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &claim.UID}}
	if err := s.API.Delete().Namespace(s.Namespace).Resource(resourceClaims).Name(claim.Name).Body(options).Do(ctx).Error(); err != nil {
		return err
	}
	return call.UnlessGone(s.patchClaim(ctx, claim.Name, types.StrategicMergePatchType,
		`{"metadata":{"$deleteFromPrimitiveList/finalizers":["kubernetes.io/pvc-protection"]}}`))
}

func (s *Session) patchClaim(ctx context.Context, name string, kind types.PatchType, patch string) error {
	return s.API.Patch(kind).Namespace(s.Namespace).Resource(resourceClaims).Name(name).Body([]byte(patch)).Do(ctx).Error()
}
