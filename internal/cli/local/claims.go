package local

import (
	"cmp"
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

// This file creates and deletes the PVCs of a session. A PVC is kept after its run completes, so that a rerun can use it. A later upload deletes or reuses it.
// Deletion is best effort: if the user lacks the RBAC permissions, each PVC stays until its run is deleted.

const (
	resourceClaims = "persistentvolumeclaims"

	// These are the values of crds.LabelTemporary.
	awaitingDownload = "awaiting-download"
	released         = "released"
	superseded       = "superseded" // --watch has cancelled the run, which therefore does not count as a failure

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

func newClaimName(run metav1.Object) string { return run.GetGenerateName() + rand.String(10) }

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
		name := newClaimName(run)
		claim := &corev1.PersistentVolumeClaim{
			ObjectMeta: metav1.ObjectMeta{Name: name, Labels: s.claimLabels(run, b.Name, template), Annotations: template.Annotations},
			Spec:       template.Spec,
		}
		s.plan.claims = append(s.plan.claims, claim)
		if j := slices.Index(s.plan.uploaded(), b.Name); j >= 0 {
			source := &s.plan.sources[j]
			claim.Labels = labels.Merge(claim.Labels, labels.Set{crds.LabelUpload: run.GetLabels()[crds.LabelUpload]})
			source.reuse = reuse{claim: claim, record: record{Source: sourceKey(source), Template: digest(template)}}
		}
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

// createClaims creates the PVCs for run, unless it can take over those of earlier runs. It first deletes the PVCs that no run needs.
func (s *Session) createClaims(ctx context.Context, run metav1.Object) error {
	if len(s.plan.claims) == 0 {
		return nil
	}
	found := s.takeInventory(ctx)
	for i := range s.plan.sources {
		if err := s.reuseClaims(ctx, run, &s.plan.sources[i], found); err != nil {
			return err
		}
	}
	deleted := s.deleteClaims(ctx, found.expired, "")
	// If the owner of a reused PVC is deleted, the completed pods of the earlier runs keep the PVC from going away.
	for _, claim := range found.claims {
		if claim.DeletionTimestamp != nil && !s.isMounted(ctx, claim.Name) {
			deleted = s.deleteClaim(ctx, claim) == nil || deleted
		}
	}
	for _, claim := range s.plan.claims {
		if !slices.ContainsFunc(s.plan.sources, func(s source) bool { return s.claim == claim && s.taken != nil }) {
			if err := s.createClaim(ctx, run, claim, deleted); err != nil {
				return err
			}
		}
	}
	return nil
}

// createClaim creates one PVC. The argument deleted says whether another PVC has just been deleted.
func (s *Session) createClaim(ctx context.Context, run metav1.Object, claim *corev1.PersistentVolumeClaim, deleted bool) (err error) {
	claim.OwnerReferences = ownedBy(run)
	post := func(context.Context) (bool, error) {
		err = s.API.Post().Namespace(s.Namespace).Resource(resourceClaims).Body(claim).Do(ctx).Error()
		return !exceedsQuota(err), nil
	}
	if done, _ := post(ctx); !done {
		if s.plan.leftovers { // the new PVC matters more than a seed
			deleted = s.deleteExpiredSeeds(ctx) || deleted
		}
		quotaDelay := 3 * time.Second // how long to retry a quota error: a ResourceQuota still counts a deleted PVC for a short time
		if deleted {
			quotaDelay = 20 * time.Second
		}
		_ = wait.PollUntilContextTimeout(ctx, 250*time.Millisecond, quotaDelay, false, post)
	}
	if exceedsQuota(err) {
		return fmt.Errorf("create a PVC: %w\n%s", err, s.quotaAdvice(ctx, run))
	} else if err != nil {
		return fmt.Errorf("create a PVC: %w", err)
	}
	return nil
}

// deleteExpiredSeeds is like deleteExpiredClaims, but gives up the seeds that have expired.
func (s *Session) deleteExpiredSeeds(ctx context.Context) (deleted bool) {
	expired := s.takeInventory(ctx).expired
	for i := range s.plan.sources {
		if source := &s.plan.sources[i]; slices.ContainsFunc(expired, func(c *metav1.PartialObjectMetadata) bool { return c.Name == source.seed }) {
			source.seed = ""
		}
	}
	return s.deleteClaims(ctx, expired, "")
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

// Supersede lets the next upload reuse the run's PVCs, although the run will not succeed.
func (s *Session) Supersede(ctx context.Context) {
	for _, claim := range s.plan.claims {
		if labels.Set(claim.Labels).Has(crds.LabelTemporary) { // if the patch fails, the PVC is kept like that of a failed run
			claim.Labels[crds.LabelTemporary] = superseded
			_ = s.patchClaimMetadata(ctx, claim.Name, map[string]any{"labels": map[string]string{crds.LabelTemporary: superseded}})
		}
	}
}

// A claimUser is a TaskRun or PipelineRun, reduced to the fields that show whether it still needs a PVC.
type claimUser struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		Params     crds.Params             `json:"params"`
		Workspaces []crds.WorkspaceBinding `json:"workspaces"`
		Status     string                  `json:"status"`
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

// writesTo reports whether the run may still change a PVC's files, and has not been told to stop.
func (u *claimUser) writesTo(claim string) bool {
	return u.uses(claim) && u.Status.CompletionTime == nil && u.DeletionTimestamp == nil && !strings.Contains(u.Spec.Status, "Cancelled") &&
		!slices.ContainsFunc(u.Spec.Workspaces, func(b crds.WorkspaceBinding) bool {
			return b.PersistentVolumeClaim != nil && b.PersistentVolumeClaim.ClaimName == claim && b.PersistentVolumeClaim.ReadOnly
		})
}

// An inventory holds the PVCs that "millrace run" has created in a namespace, latest run first, and the runs that may use them.
type inventory struct {
	claims, expired []*metav1.PartialObjectMetadata
	runs            []*claimUser
}

// takeInventory returns an empty inventory if it cannot list everything.
func (s *Session) takeInventory(ctx context.Context) *inventory {
	claims, _ := list[metav1.PartialObjectMetadata](ctx, s.API.Get().Namespace(s.Namespace).Resource(resourceClaims))
	claims = slices.DeleteFunc(claims, func(claim *metav1.PartialObjectMetadata) bool {
		return !labels.Set(claim.Labels).Has(crds.LabelTemporary) && claim.Annotations[crds.AnnotationUploadRecord] == ""
	})
	if len(claims) == 0 {
		return &inventory{}
	}
	runs, err := s.listRuns(ctx)
	if err != nil {
		return &inventory{}
	}
	sortClaims(claims, runs)
	temporary := slices.DeleteFunc(slices.Clone(claims), func(claim *metav1.PartialObjectMetadata) bool {
		return !labels.Set(claim.Labels).Has(crds.LabelTemporary)
	})
	return &inventory{claims: claims, expired: expiredClaims(temporary, runs, time.Now()), runs: runs}
}

// listRuns lists the runs that are not tasks of a pipeline.
func (s *Session) listRuns(ctx context.Context) (runs []*claimUser, _ error) {
	for _, kind := range []string{crds.KindPipelineRun, crds.KindTaskRun} {
		listed, err := list[claimUser](ctx, s.runRequest(s.API.Get(), kind).Param("labelSelector", "!tekton.dev/pipelineTask"))
		if err != nil {
			return nil, err
		}
		runs = append(runs, listed...)
	}
	return runs, nil
}

// deleteExpiredClaims deletes the temporary PVCs that no run needs. If owner is not empty, only the PVCs of the run with that UID are deleted.
func (s *Session) deleteExpiredClaims(ctx context.Context, owner types.UID) {
	s.deleteClaims(ctx, s.takeInventory(ctx).expired, owner)
}

// deleteClaims deletes the expired PVCs that no upload of this session uses, and reports whether it deleted any.
func (s *Session) deleteClaims(ctx context.Context, expired []*metav1.PartialObjectMetadata, owner types.UID) (deleted bool) {
	for _, claim := range expired {
		switch {
		case slices.ContainsFunc(s.plan.sources, func(s source) bool { return s.seed == claim.Name }):
			s.plan.leftovers = true
		case slices.ContainsFunc(s.plan.sources, func(s source) bool { return s.taken != nil && s.taken.Name == claim.Name }):
		case owner == "" || claim.OwnerReferences[0].UID == owner:
			deleted = s.deleteClaim(ctx, claim) == nil || deleted
		}
	}
	return deleted
}

// ownerOf returns the first owner of a PVC that still exists, or nil. A PVC has two owners while a run takes it over.
func ownerOf(claim *metav1.PartialObjectMetadata, runs []*claimUser) *claimUser {
	for _, owner := range claim.OwnerReferences {
		if i := slices.IndexFunc(runs, func(run *claimUser) bool { return run.UID == owner.UID }); i >= 0 {
			return runs[i]
		}
	}
	return nil
}

// sortClaims puts the PVCs of later runs first. A PVC that was taken over is older than its run.
func sortClaims(claims []*metav1.PartialObjectMetadata, runs []*claimUser) {
	used := map[string]int64{}
	for _, claim := range claims {
		used[claim.Name] = max(claim.CreationTimestamp.Unix(), cmp.Or(ownerOf(claim, runs), &claimUser{}).CreationTimestamp.Unix())
	}
	slices.SortStableFunc(claims, func(a, b *metav1.PartialObjectMetadata) int {
		return cmp.Or(cmp.Compare(used[b.Name], used[a.Name]), cmp.Compare(b.Labels[crds.LabelUpload], a.Labels[crds.LabelUpload]))
	})
}

// expiredClaims returns the PVCs that may be deleted because every run that uses them has completed. Among runs with the same generateName,
// the most recent failed ones keep their PVCs (see keptFailures).
func expiredClaims(claims []*metav1.PartialObjectMetadata, runs []*claimUser, now time.Time) (expired []*metav1.PartialObjectMetadata) {
	sortClaims(claims, runs)
	failures := map[string][]types.UID{} // the failed runs that keep their PVCs, by generateName
	unfinished := func(run *claimUser) bool { return run.Status.CompletionTime == nil }
	for _, claim := range claims {
		owner := ownerOf(claim, runs)
		users := slices.DeleteFunc(slices.Clone(runs), func(run *claimUser) bool { return !run.uses(claim.Name) })
		if owner == nil || unfinished(owner) || len(users) == 0 || slices.ContainsFunc(users, unfinished) {
			continue
		}
		last := slices.MaxFunc(users, func(a, b *claimUser) int {
			return cmp.Or(a.Status.CompletionTime.Compare(b.Status.CompletionTime.Time), cmp.Compare(a.Labels[crds.LabelUpload], b.Labels[crds.LabelUpload]))
		})
		outcome, _ := last.Status.Conditions.Get(crds.ConditionSucceeded)
		switch cleanup, kept := owner.Annotations[crds.AnnotationAutoCleanupPVC], failures[owner.GenerateName]; {
		case crds.UploadReplaced(owner, claim): // a later run took the PVC over, but did not start with it
			expired = append(expired, claim)
		case cleanup == "false", slices.Contains(kept, owner.UID):
		case claim.Labels[crds.LabelTemporary] == superseded:
			expired = append(expired, claim)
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
// the deletion, and those pods are kept for their logs. If claim has a resourceVersion, deleteClaim fails if a run has taken the PVC over since.
func (s *Session) deleteClaim(ctx context.Context, claim *metav1.PartialObjectMetadata) error {
	options := &metav1.DeleteOptions{}
	if claim.ResourceVersion != "" {
		options.Preconditions = &metav1.Preconditions{UID: &claim.UID, ResourceVersion: &claim.ResourceVersion}
	}
	if err := s.API.Delete().Namespace(s.Namespace).Resource(resourceClaims).Name(claim.Name).Body(options).Do(ctx).Error(); err != nil {
		return err
	}
	return call.UnlessGone(s.patchClaim(ctx, claim.Name, types.StrategicMergePatchType,
		`{"metadata":{"$deleteFromPrimitiveList/finalizers":["kubernetes.io/pvc-protection"]}}`))
}

func (s *Session) patchClaim(ctx context.Context, name string, kind types.PatchType, patch string) error {
	return s.API.Patch(kind).Namespace(s.Namespace).Resource(resourceClaims).Name(name).Body([]byte(patch)).Do(ctx).Error()
}
