package rerun

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/cli/cluster"
	"millrace/reconcile/coschedule"
	"millrace/reconcile/rerun"
	"millrace/reconcile/variables"
)

func hasVariables(s string) bool { return strings.Contains(s, "$(") }

// possiblePVCNames returns the names that the PVC behind a workspace binding can have.
func possiblePVCNames(source *crds.PipelineRun, b crds.WorkspaceBinding) []string {
	switch {
	case crds.StoredRegistryWorkspaces(source).Find(b.Name) != nil:
	case b.VolumeClaimTemplate != nil:
		name := cmp.Or(source.Status.Annotations[crds.StatusClaimOf+b.Name], coschedule.ClaimName(source.UID, b))
		return []string{name, coschedule.TektonClaimName(source.UID, b)}
	case b.PersistentVolumeClaim != nil:
		v := variables.New()
		v.SetParams(variables.Values(source.Status.PipelineSpec.Params, source.Spec.Params))
		if name := v.Text(b.PersistentVolumeClaim.ClaimName); !hasVariables(name) {
			return []string{name}
		}
	}
	return nil
}

// checkPVCsExist returns a rerun.UnavailableError if a PVC of the original run has been deleted.
func (p *Preview) checkPVCsExist(ctx context.Context, client *cluster.Client, source *crds.PipelineRun) error {
	for _, b := range source.Spec.Workspaces {
		names := possiblePVCNames(source, b)
		mayExist := func(name string) bool {
			claim, err := cluster.Get[metav1.PartialObjectMetadata](ctx, client, cluster.ResourceClaims, name)
			if err != nil && !apierrors.IsNotFound(err) {
				p.warnf("cannot check whether PVC %q exists: %v", name, err)
				return true
			}
			if err == nil && b.VolumeClaimTemplate != nil && claim.Annotations[crds.AnnotationMountedBy] != "" {
				p.warnf("PVC %q has been used by another run (TaskRun %.63q) and may no longer hold what the reused tasks wrote; "+
					"omit --failed to run all tasks",
					name, claim.Annotations[crds.AnnotationMountedBy])
			}
			return err == nil && claim.DeletionTimestamp == nil
		}
		if len(names) > 0 && !slices.ContainsFunc(names, mayExist) {
			return rerun.UnavailableError(fmt.Sprintf("PVC %q of workspace %q has been deleted", names[0], b.Name) + rerun.RerunAll)
		}
	}
	return nil
}

// A listedRun holds the fields of a TaskRun or PipelineRun that show which PVCs it used, and when.
type listedRun struct {
	Kind     string            `json:"-"`
	Metadata metav1.ObjectMeta `json:"metadata"`
	Spec     struct {
		Workspaces []crds.WorkspaceBinding `json:"workspaces"`
	} `json:"spec"`
	Status struct {
		Annotations     map[string]string `json:"annotations"`
		StartTime       *metav1.Time      `json:"startTime"`
		CompletionTime  *metav1.Time      `json:"completionTime"`
		ChildReferences []struct{}        `json:"childReferences"`
	} `json:"status"`
}

// mountedPVCs returns the PVCs that the run's workspaces name, or nil if the run has not started.
func (r *listedRun) mountedPVCs() (names []string) {
	if r.Status.StartTime == nil || r.Kind == crds.KindPipelineRun && len(r.Status.ChildReferences) == 0 {
		return nil
	}
	for _, b := range r.Spec.Workspaces {
		if b.PersistentVolumeClaim != nil && !hasVariables(b.PersistentVolumeClaim.ClaimName) {
			names = append(names, b.PersistentVolumeClaim.ClaimName)
		}
	}
	return names
}

func (r *listedRun) activeSince(t *metav1.Time) bool {
	return r.Status.CompletionTime == nil || t.Before(r.Status.CompletionTime) || !r.Status.StartTime.Before(t)
}

// checkLaterRuns warns if the original run has already been rerun. It also warns if a later run
// used one of its PVCs, and so may have overwritten the output of the reused tasks.
func (p *Preview) checkLaterRuns(ctx context.Context, client *cluster.Client, source *crds.PipelineRun) {
	runs, err := listRuns(ctx, client, crds.KindPipelineRun)
	if err != nil {
		p.warnf("cannot check for later PipelineRuns: %v", err)
	}
	name, uid := rerun.Origin(source)
	originalAndReruns, since := map[types.UID]bool{source.UID: true, uid: true}, source.Status.StartTime
	for _, r := range runs {
		if r.Metadata.UID != uid && r.Status.Annotations[crds.StatusOrigin] != name+"/"+string(uid) {
			continue
		}
		originalAndReruns[r.Metadata.UID] = true
		if r.Status.StartTime.Before(since) {
			since = r.Status.StartTime
		}
		if r.Metadata.Annotations[crds.AnnotationRerunOf] == source.Name && len(r.Status.ChildReferences) > 0 {
			p.warnf("%s is already a rerun of %s; to reuse the tasks that succeeded in that rerun too, rerun %[1]s instead", r.Metadata.Name, source.Name)
		}
	}
	if !slices.ContainsFunc(source.Spec.Workspaces, func(b crds.WorkspaceBinding) bool { return b.PersistentVolumeClaim != nil }) {
		return
	}
	tasks, err := listRuns(ctx, client, crds.KindTaskRun)
	if err != nil {
		p.warnf("cannot check whether a later TaskRun has used the same PVC: %v", err)
	}
	users := laterPVCUsers(source, slices.Concat(runs, tasks), originalAndReruns, since)
	for _, claim := range slices.Sorted(maps.Keys(users)) {
		p.warnf("PVC %q has been used by a later run (%s) and may no longer hold what the reused tasks wrote; omit --failed to run all tasks",
			claim, rerun.List(users[claim]))
	}
}

// laterPVCUsers maps each PVC of source to the runs that have used it since the given time, except
// for originalAndReruns. A child run is reported under the name of its top-level PipelineRun.
func laterPVCUsers(source *crds.PipelineRun, runs []*listedRun, originalAndReruns map[types.UID]bool, since *metav1.Time) map[string][]string {
	sourceClaims := map[string]bool{}
	for _, b := range source.Spec.Workspaces {
		for _, name := range possiblePVCNames(source, b) {
			sourceClaims[name] = true
		}
	}
	runsByUID := map[types.UID]*listedRun{}
	for _, r := range runs {
		runsByUID[r.Metadata.UID] = r
	}
	users := map[string][]string{}
	for _, r := range runs {
		top := topLevelRun(r, runsByUID)
		for _, claim := range r.mountedPVCs() {
			switch user := top.Kind + " " + top.Name; {
			case originalAndReruns[top.UID]:
				sourceClaims[claim] = true // source's spec does not show a PVC name that came from a task result
			case r.activeSince(since) && !slices.Contains(users[claim], user):
				users[claim] = append(users[claim], user)
			}
		}
	}
	maps.DeleteFunc(users, func(claim string, _ []string) bool { return !sourceClaims[claim] })
	return users
}

// topLevelRun follows owner references up to the outermost PipelineRun, which may be r itself.
func topLevelRun(r *listedRun, runsByUID map[types.UID]*listedRun) metav1.OwnerReference {
	top := metav1.OwnerReference{Kind: r.Kind, Name: r.Metadata.Name, UID: r.Metadata.UID}
	for range len(runsByUID) { // bounded, because owner references can form a cycle
		owner := metav1.GetControllerOfNoCopy(&r.Metadata)
		if owner == nil || owner.Kind != crds.KindPipelineRun {
			break
		}
		if top, r = *owner, runsByUID[owner.UID]; r == nil {
			break
		}
	}
	return top
}

func listRuns(ctx context.Context, client *cluster.Client, kind string) (all []*listedRun, err error) {
	err = cluster.Each(ctx, func() *rest.Request { return client.RunRequest(client.API.Get(), kind) }, func(r *listedRun) {
		r.Kind, r.Metadata.ManagedFields = kind, nil
		all = append(all, r)
	})
	return all, err
}
