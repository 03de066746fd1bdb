package upload

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/apimachinery/pkg/util/wait"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/base/kubetext"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/cmd/run/plan"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/worktree"
	"millrace/reconcile/call"
)

// This file creates and deletes the PVCs of a run. A PVC is kept after its run completes, so that a rerun can use it. A later upload of the same directory
// deletes or reuses it. Deletion is best effort: if the user lacks the RBAC permissions, each PVC stays until its run is deleted.

const (

	// These are the values of crds.LabelTemporary.
	awaitingDownload = "awaiting-download"
	released         = "released"
	superseded       = "superseded" // --watch has cancelled the run, which therefore does not count as a failure
)

// Volumes manages the PVCs of one run's uploads and downloads. Call Bind, Create, Uploader.Upload, Sweep and Release in this order.
type Volumes struct {
	*cluster.Client

	// BindingsFixed means that Tekton's webhook admits the run, so its workspaces cannot be bound to other PVCs after Bind.
	BindingsFixed bool

	plan       *plan.Plan
	sources    []source
	claims     []*corev1.PersistentVolumeClaim
	needsSweep bool // an expired PVC was kept as a seed, or was returned to its owner
}

// NewVolumes returns Volumes with a source for each of the plan's uploads. It does not contact the cluster.
func NewVolumes(client *cluster.Client, p *plan.Plan) *Volumes {
	sources := collect.Map(p.Uploads, func(s worktree.Source) source { return source{Source: s} })
	return &Volumes{Client: client, plan: p, sources: sources}
}

// claimLabels returns the labels for the PVC that is created from a workspace's volumeClaimTemplate.
func (v *Volumes) claimLabels(run metav1.Object, workspace string, template *corev1.PersistentVolumeClaim) map[string]string {
	cleanup := run.GetAnnotations()[crds.AnnotationAutoCleanupPVC]
	switch {
	case cleanup == "false", cleanup != "true" && !slices.Contains(v.plan.Uploaded(), workspace) && !v.holdsCheckouts(run, workspace):
		return template.Labels
	case v.plan.Downloads(workspace):
		return labels.Merge(template.Labels, labels.Set{crds.LabelTemporary: awaitingDownload})
	default:
		return labels.Merge(template.Labels, labels.Set{crds.LabelTemporary: released})
	}
}

// holdsCheckouts reports whether a workspace's PVC stands in for the emptyDirs that the tasks clone into. A later upload deletes such a PVC.
func (v *Volumes) holdsCheckouts(run metav1.Object, workspace string) bool {
	return v.plan.Redirects() && runspec.HasTaskDirectories(runspec.Binding(run, workspace))
}

// uploadedBy returns annotations with the record that a PVC belongs to the upload with the given sourceKey.
func uploadedBy(annotations map[string]string, key string) map[string]string {
	text, _ := json.Marshal(record{Pending: key}) //nolint:errchkjson // the value has only a string
	return labels.Merge(annotations, labels.Set{crds.AnnotationUploadRecord: string(text)})
}

func newClaimName(run metav1.Object) string { return run.GetGenerateName() + rand.String(10) }

// Bind replaces the volumeClaimTemplate of each uploaded or downloaded workspace with the name of a PVC, which Create creates later.
// It skips workspaces that are stored in an OCI registry. It does nothing for a rerun, which continues with the files of the original run.
func (v *Volumes) Bind(ctx context.Context, run metav1.Object, registry crds.RegistryWorkspaces) error {
	for _, b := range runspec.Bindings(run) {
		template := b.VolumeClaimTemplate
		if template == nil || registry.Find(b.Name) != nil || runspec.IsRerun(run) {
			continue
		} else if !v.plan.Transfers(b.Name) {
			v.markCloneTarget(run, b.Name)
			continue
		}
		claim := &corev1.PersistentVolumeClaim{
			Name: newClaimName(run), Labels: v.claimLabels(run, b.Name, template), Annotations: template.Annotations,
			Spec: template.Spec,
		}
		v.claims = append(v.claims, claim)
		if i := slices.Index(v.plan.Uploaded(), b.Name); i >= 0 {
			source := &v.sources[i]
			source.reuse = reuse{claim: claim, Key: sourceKey(source), Template: digest(template)}
			claim.Labels = labels.Merge(claim.Labels, labels.Set{crds.LabelUpload: run.GetLabels()[crds.LabelUpload]})
			claim.Annotations = uploadedBy(claim.Annotations, source.Key)
		} else if v.holdsCheckouts(run, b.Name) {
			claim.Annotations = uploadedBy(claim.Annotations, sourceKey(&v.sources[len(v.sources)-1]))
		}
		v.setClaim(run, b.Name, claim.Name)
	}
	if len(v.claims) == 0 {
		return nil
	}
	return v.patchBindings(ctx, run)
}

// markCloneTarget lets a later upload delete the PVC that the controller creates for a workspace, if the run may clone into it.
// Otherwise each run from --watch would leave a checkout behind.
func (v *Volumes) markCloneTarget(run metav1.Object, workspace string) {
	if !v.plan.Redirects() || run.GetAnnotations()[crds.AnnotationAutoCleanupPVC] != "" {
		return
	}
	b := runspec.Binding(run, workspace)
	template := b.VolumeClaimTemplate.DeepCopy()
	template.Labels = labels.Merge(template.Labels, labels.Set{crds.LabelTemporary: released})
	template.Annotations = uploadedBy(template.Annotations, sourceKey(&v.sources[len(v.sources)-1]))
	b.VolumeClaimTemplate = template
}

// setClaim binds a workspace, and those that share its directory, to a PVC.
func (v *Volumes) setClaim(run metav1.Object, workspace, claim string) {
	for _, name := range runspec.Workspaces(run) {
		if b := runspec.Binding(run, name); v.plan.Holder(name) == workspace {
			b.VolumeClaimTemplate, b.PersistentVolumeClaim = nil, &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim}
		}
	}
}

func (v *Volumes) patchBindings(ctx context.Context, run metav1.Object) error {
	if err := v.PatchRun(ctx, run, cluster.PatchOperation{"op": "replace", "path": "/spec/workspaces", "value": runspec.Bindings(run)}); err != nil {
		return fmt.Errorf("bind the run's PVCs: %w", err)
	}
	return nil
}

// Create creates the PVCs for run, unless it can take over those of earlier runs. It first deletes the PVCs that no run needs.
func (v *Volumes) Create(ctx context.Context, run metav1.Object) error {
	if len(v.claims) == 0 {
		return nil
	}
	found := v.takeInventory(ctx)
	for i := range v.sources {
		if err := v.reuseClaims(ctx, run, &v.sources[i], found); err != nil {
			return err
		}
	}
	deleted := v.deleteClaims(ctx, found.expired, "")
	// If the owner of a reused PVC is deleted, the completed pods of the earlier runs keep the PVC from going away.
	for _, claim := range found.claims {
		if claim.DeletionTimestamp != nil && !v.isMounted(ctx, claim.Name) {
			deleted = v.deleteClaim(ctx, claim) == nil || deleted
		}
	}
	for _, claim := range v.claims {
		if !slices.ContainsFunc(v.sources, func(s source) bool { return s.claim == claim && s.taken != nil }) {
			if err := v.createClaim(ctx, run, claim, deleted); err != nil {
				return err
			}
		}
	}
	return nil
}

// createClaim creates one PVC. The argument deleted says whether another PVC has just been deleted.
func (v *Volumes) createClaim(ctx context.Context, run metav1.Object, claim *corev1.PersistentVolumeClaim, deleted bool) (err error) {
	claim.OwnerReferences = runspec.OwnedBy(run)
	post := func(context.Context) (bool, error) {
		err = v.API.Post().Namespace(v.Namespace).Resource(cluster.ResourceClaims).Body(claim).Do(ctx).Error()
		return !kubetext.IsQuotaExceeded(err), nil
	}
	if done, _ := post(ctx); !done {
		if v.needsSweep { // the new PVC matters more than a seed
			deleted = v.deleteExpiredSeeds(ctx) || deleted
		}
		quotaDelay := 3 * time.Second // how long to retry a quota error: a ResourceQuota still counts a deleted PVC for a short time
		if deleted {
			quotaDelay = 20 * time.Second
		}
		_ = wait.PollUntilContextTimeout(ctx, 250*time.Millisecond, quotaDelay, false, post)
	}
	if kubetext.IsQuotaExceeded(err) {
		return fmt.Errorf("create a PVC: %w\n%s", err, v.quotaAdvice(ctx, run))
	} else if err != nil {
		return fmt.Errorf("create a PVC: %w", err)
	}
	return nil
}

// deleteExpiredSeeds deletes the expired PVCs, including those that were to be seeds.
func (v *Volumes) deleteExpiredSeeds(ctx context.Context) (deleted bool) {
	expired := v.takeInventory(ctx).expired
	for i := range v.sources {
		if source := &v.sources[i]; slices.ContainsFunc(expired, func(c *metav1.PartialObjectMetadata) bool { return c.Name == source.seed }) {
			source.seed = ""
		}
	}
	return v.deleteClaims(ctx, expired, "")
}

// quotaAdvice returns advice for a user whose PVC quota is exhausted. The advice names the other runs that own PVCs.
func (v *Volumes) quotaAdvice(ctx context.Context, run metav1.Object) string {
	claims, _ := cluster.List[metav1.PartialObjectMetadata](ctx, v.API.Get().Namespace(v.Namespace).Resource(cluster.ResourceClaims))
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
		collect.List(names), names[0], v.ScopeFlags(), crds.AnnotationAutoCleanupPVC)
}

// Sweep deletes the expired PVCs that the upload has kept until now.
func (v *Volumes) Sweep(ctx context.Context) {
	if v.needsSweep {
		v.deleteClaims(ctx, v.takeInventory(ctx).expired, "")
	}
}

// Release marks the run's PVCs as no longer needed for a download. It also deletes them if the run has completed and has the
// auto-cleanup annotation. Release works even if ctx is cancelled.
func (v *Volumes) Release(ctx context.Context, run metav1.Object) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	cleanup := run.GetAnnotations()[crds.AnnotationAutoCleanupPVC] == "true" // read it again here: the run may inherit it from its Pipeline
	for _, claim := range v.claims {
		if state := claim.Labels[crds.LabelTemporary]; state == awaitingDownload || cleanup && state == "" {
			_ = v.patchClaimMetadata(ctx, claim.Name, map[string]any{"labels": map[string]string{crds.LabelTemporary: released}})
		}
	}
	if cleanup && len(v.claims) > 0 {
		v.deleteClaims(ctx, v.takeInventory(ctx).expired, run.GetUID())
	}
}

// Supersede lets the next upload reuse the run's PVCs, although the run will not succeed.
func (v *Volumes) Supersede(ctx context.Context) {
	for _, claim := range v.claims {
		if labels.Set(claim.Labels).Has(crds.LabelTemporary) { // if the patch fails, the PVC is kept like that of a failed run
			claim.Labels[crds.LabelTemporary] = superseded
			_ = v.patchClaimMetadata(ctx, claim.Name, map[string]any{"labels": map[string]string{crds.LabelTemporary: superseded}})
		}
	}
}

// deleteClaims deletes the expired PVCs that no upload of this run uses, and reports whether it deleted any.
func (v *Volumes) deleteClaims(ctx context.Context, expired []*metav1.PartialObjectMetadata, owner types.UID) (deleted bool) {
	for _, claim := range expired {
		switch {
		case slices.ContainsFunc(v.sources, func(s source) bool { return s.seed == claim.Name }):
			v.needsSweep = true
		case slices.ContainsFunc(v.sources, func(s source) bool { return s.taken != nil && s.taken.Name == claim.Name }):
		case owner == "" || claim.OwnerReferences[0].UID == owner:
			deleted = v.deleteClaim(ctx, claim) == nil || deleted
		}
	}
	return deleted
}

// deleteClaim deletes a PVC and removes its pvc-protection finalizer. With the finalizer, the completed pods would block
// the deletion, and those pods are kept for their logs. If claim has a resourceVersion, deleteClaim fails if a run has taken the PVC over since.
func (v *Volumes) deleteClaim(ctx context.Context, claim *metav1.PartialObjectMetadata) error {
	err := v.unlessTaken(ctx, claim, func(version string) error {
		options := &metav1.DeleteOptions{}
		if version != "" {
			options.Preconditions = &metav1.Preconditions{UID: &claim.UID, ResourceVersion: &version}
		}
		return v.API.Delete().Namespace(v.Namespace).Resource(cluster.ResourceClaims).Name(claim.Name).Body(options).Do(ctx).Error()
	})
	if err != nil {
		return err
	}
	return call.UnlessGone(v.patchClaim(ctx, claim.Name, types.StrategicMergePatchType,
		`{"metadata":{"$deleteFromPrimitiveList/finalizers":["kubernetes.io/pvc-protection"]}}`))
}

func (v *Volumes) patchClaim(ctx context.Context, name string, kind types.PatchType, patch string) error {
	return v.API.Patch(kind).Namespace(v.Namespace).Resource(cluster.ResourceClaims).Name(name).Body([]byte(patch)).Do(ctx).Error()
}
