package upload

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/cmd/run/helperpod"
)

// This file decides which PVCs of earlier uploads are no longer needed.

const (
	// keptFailures is how many failed runs per generateName keep their PVCs, so that "millrace rerun --failed" can reuse the uploaded files.
	keptFailures = 2
	// unattributedLifetime is how long a PVC whose checkout is unknown stays after its last run has completed.
	unattributedLifetime = 7 * 24 * time.Hour
)

// A claimUser is a TaskRun or PipelineRun, reduced to the fields that show whether it still needs a PVC.
type claimUser struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		Params     crds.Params             `json:"params"`
		Workspaces []crds.WorkspaceBinding `json:"workspaces"`
		Status     string                  `json:"status"`
	} `json:"spec"`
	Status struct {
		Conditions     crds.Conditions   `json:"conditions"`
		CompletionTime *metav1.Time      `json:"completionTime"`
		Annotations    map[string]string `json:"annotations"`
	} `json:"status"`
}

func (u *claimUser) uses(claim string) bool {
	return slices.Contains(slices.Collect(maps.Values(u.Status.Annotations)), claim) || // see crds.StatusClaimOf
		slices.ContainsFunc(u.Spec.Params, func(p crds.Param) bool { return p.Value.StringVal == claim }) ||
		slices.ContainsFunc(u.Spec.Workspaces, func(b crds.WorkspaceBinding) bool {
			return b.PersistentVolumeClaim != nil && b.PersistentVolumeClaim.ClaimName == claim
		})
}

// writesTo reports whether the run may still change a PVC's files, and has not been told to stop.
func (u *claimUser) writesTo(claim string) bool {
	isStopping := u.DeletionTimestamp != nil || strings.Contains(u.Spec.Status, "Cancelled")
	if !u.uses(claim) || u.Status.CompletionTime != nil || isStopping {
		return false
	}
	return !slices.ContainsFunc(u.Spec.Workspaces, func(b crds.WorkspaceBinding) bool {
		return b.PersistentVolumeClaim != nil && b.PersistentVolumeClaim.ClaimName == claim && b.PersistentVolumeClaim.ReadOnly
	})
}

// An inventory holds the PVCs that "millrace run" has created in a namespace, latest run first, and the runs that may use them.
type inventory struct {
	claims, expired []*metav1.PartialObjectMetadata
	runs            []*claimUser
}

// takeInventory returns an empty inventory if it cannot list everything.
func (v *Volumes) takeInventory(ctx context.Context) *inventory {
	claims, _ := cluster.List[metav1.PartialObjectMetadata](ctx, v.API.Get().Namespace(v.Namespace).Resource(cluster.ResourceClaims))
	claims = slices.DeleteFunc(claims, func(claim *metav1.PartialObjectMetadata) bool {
		return !labels.Set(claim.Labels).Has(crds.LabelTemporary) && claim.Annotations[crds.AnnotationUploadRecord] == ""
	})
	if len(claims) == 0 {
		return &inventory{}
	}
	runs, err := v.listRuns(ctx)
	if err != nil {
		return &inventory{}
	}
	sortClaims(claims, runs)
	temporary := collect.Filter(claims, func(claim *metav1.PartialObjectMetadata) bool {
		return labels.Set(claim.Labels).Has(crds.LabelTemporary)
	})
	isOwn := func(key string) bool {
		return slices.ContainsFunc(v.sources, func(s source) bool { return s.Key == key })
	}
	return &inventory{claims: claims, expired: expiredClaims(temporary, runs, isOwn, time.Now()), runs: runs}
}

// listRuns lists the runs that are not tasks of a pipeline.
func (v *Volumes) listRuns(ctx context.Context) (runs []*claimUser, _ error) {
	err := cluster.EachTopLevel(ctx, v.Client, []string{crds.KindPipelineRun, crds.KindTaskRun}, func(_ string, run *claimUser) { runs = append(runs, run) })
	return runs, err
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

// expiredClaims returns the PVCs that this command may delete. Every run that uses such a PVC has completed, and the PVC holds an earlier
// upload of one of this command's directories, or its run asks for cleanup, or it is old and does not record its checkout. Among runs with the
// same generateName and directory, the most recent failed ones keep their PVCs. isOwn reports whether a sourceKey belongs to this command.
func expiredClaims(claims []*metav1.PartialObjectMetadata, runs []*claimUser, isOwn func(key string) bool, now time.Time) []*metav1.PartialObjectMetadata {
	var expired []*metav1.PartialObjectMetadata
	sortClaims(claims, runs)
	failures := map[string][]types.UID{} // the failed runs that keep their PVCs, by group
	unfinished := func(run *claimUser) bool { return run.Status.CompletionTime == nil }
	for _, claim := range claims {
		owner := ownerOf(claim, runs)
		users := collect.Filter(runs, func(run *claimUser) bool { return run.uses(claim.Name) || metav1.IsControlledBy(claim, run) })
		isOwnerDone := owner != nil && !unfinished(owner)
		areUsersDone := len(users) > 0 && !slices.ContainsFunc(users, unfinished)
		if !isOwnerDone || !areUsersDone {
			continue
		}
		last := slices.MaxFunc(users, func(a, b *claimUser) int {
			return cmp.Or(a.Status.CompletionTime.Compare(b.Status.CompletionTime.Time), cmp.Compare(a.Labels[crds.LabelUpload], b.Labels[crds.LabelUpload]))
		})
		outcome, _ := last.Status.Conditions.Get(crds.ConditionSucceeded)
		key := recordOf(claim).uploader()
		isAbandoned := key == "" && now.Sub(last.Status.CompletionTime.Time) >= unattributedLifetime
		replaceable := key != "" && isOwn(key) || isAbandoned
		holdsFailure := outcome.Status != corev1.ConditionTrue && owner.Labels[crds.LabelUploading] == "" && claim.Labels[crds.LabelTemporary] != superseded
		group := fmt.Sprint(owner.GenerateName, key, strings.Contains(last.Spec.Status, "Cancelled")) // cancelled runs must not displace a failed one
		switch cleanup, kept := owner.Annotations[crds.AnnotationAutoCleanupPVC], failures[group]; {
		case !replaceable && cleanup != "true":
		case crds.UploadReplaced(owner, claim): // a later run took the PVC over, but did not start with it
			expired = append(expired, claim)
		case cleanup == "false", slices.Contains(kept, owner.UID):
		case claim.Labels[crds.LabelTemporary] == awaitingDownload && now.Sub(last.Status.CompletionTime.Time) < helperpod.Timeout:
		case cleanup != "true" && holdsFailure && len(kept) < keptFailures:
			failures[group] = append(kept, owner.UID)
		default:
			expired = append(expired, claim)
		}
	}
	return expired
}
