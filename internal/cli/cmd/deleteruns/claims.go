package deleteruns

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/runlist"
	"millrace/internal/cli/sleep"
)

// This file keeps the PVCs that other runs need, and checks that the others go away.

// claimPatience is how long the command waits without seeing a PVC go away. The garbage collector usually needs about a second.
const claimPatience = 10 * time.Second

// A claim is a PVC that only the selected runs own.
type claim struct {
	*metav1.PartialObjectMetadata

	users []metav1.OwnerReference // the other runs that need its files
	// reused means that it also served earlier runs that stay. Their completed pods would block its deletion.
	reused bool
}

// A claimUser is a TaskRun or PipelineRun, reduced to the fields that can name a PVC.
type claimUser struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		Params     crds.Params             `json:"params"`
		Workspaces []crds.WorkspaceBinding `json:"workspaces"`
	} `json:"spec"`
}

func (u *claimUser) claimNames() sets.Set[string] {
	names := sets.New(collect.Map(u.Spec.Params, func(p crds.Param) string { return p.Value.StringVal })...)
	for _, b := range u.Spec.Workspaces {
		if b.PersistentVolumeClaim != nil {
			names.Insert(b.PersistentVolumeClaim.ClaimName)
		}
	}
	return names
}

func (d *deleter) list(resource string) func() *rest.Request {
	return func() *rest.Request { return d.client.API.Get().Namespace(d.client.Namespace).Resource(resource) }
}

// prepareClaims returns the PVCs that will be deleted with the runs, by name. If another run uses one, that run becomes an owner, so the PVC stays.
func (d *deleter) prepareClaims(ctx context.Context, runs []runlist.Run) (map[string]*claim, error) {
	selected := sets.New(collect.Map(runs, func(run runlist.Run) types.UID { return types.UID(run.UID) })...)
	onlySelected := func(owners []metav1.OwnerReference) bool {
		return len(owners) > 0 && !slices.ContainsFunc(owners, func(o metav1.OwnerReference) bool { return !selected.Has(o.UID) })
	}
	claims := map[string]*claim{}
	err := cluster.Each(ctx, d.list(cluster.ResourceClaims), func(c *metav1.PartialObjectMetadata) {
		if onlySelected(c.OwnerReferences) {
			claims[c.Name] = &claim{PartialObjectMetadata: c}
		}
	})
	switch {
	case apierrors.IsForbidden(err):
		d.Warn("cannot check whether other runs use these runs' PVCs: " + err.Error())
		return claims, nil
	case err != nil:
		return nil, fmt.Errorf("list PVCs: %w", err)
	case len(claims) == 0:
		return claims, nil
	}
	err = cluster.EachTopLevel(ctx, d.client, []string{crds.KindPipelineRun, crds.KindTaskRun}, func(kind string, u *claimUser) {
		if selected.Has(u.UID) || onlySelected(u.OwnerReferences) || u.DeletionTimestamp != nil {
			return
		}
		for name := range u.claimNames() {
			if c := claims[name]; c != nil && crds.UploadReplaced(u, c) {
				c.reused = true
			} else if c != nil {
				c.users = append(c.users, metav1.OwnerReference{APIVersion: crds.APIVersion, Kind: kind, Name: u.Name, UID: u.UID})
			}
		}
	})
	if err != nil {
		return nil, err
	}
	return claims, d.keepUsedClaims(ctx, claims)
}

// keepUsedClaims adds each PVC's users to its owners, and removes those PVCs from claims.
func (d *deleter) keepUsedClaims(ctx context.Context, claims map[string]*claim) error {
	for _, name := range sets.List(sets.KeySet(claims)) {
		c := claims[name]
		if len(c.users) == 0 {
			continue
		}
		user := c.users[0].Kind + " " + c.users[0].Name
		if err := d.patchClaim(ctx, c, "ownerReferences", c.users); err != nil {
			return fmt.Errorf("%s uses PVC %s, but cannot be made its owner; delete that run too, or get permission to patch PVCs: %w", user, name, err)
		}
		d.Printf("Keeping PVC %s, because %s uses it\n", name, user)
		delete(claims, name)
	}
	return nil
}

// patchClaim merges a value into a field of a PVC's metadata. The UID is a precondition.
func (d *deleter) patchClaim(ctx context.Context, c *claim, field string, value any) error {
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"uid": c.UID, field: value}})
	if err != nil {
		return err
	}
	request := d.client.API.Patch(types.StrategicMergePatchType).Namespace(d.client.Namespace).Resource(cluster.ResourceClaims).Name(c.Name)
	return request.Body(patch).Do(ctx).Error()
}

// awaitClaims waits while the PVCs are going away, and warns about each one that stays.
func (d *deleter) awaitClaims(ctx context.Context, claims map[string]*claim) {
	if len(claims) == 0 {
		return
	}
	d.Printf("Waiting for Kubernetes to delete %s\n", count(len(claims), "PVC"))
	deadline := time.Now().Add(claimPatience)
	for len(claims) > 0 && time.Now().Before(deadline) {
		if sleep.For(ctx, 200*time.Millisecond+time.Duration(len(claims))*time.Millisecond) != nil {
			return
		}
		left := map[string]*claim{}
		err := cluster.Each(ctx, d.list(cluster.ResourceClaims), func(current *metav1.PartialObjectMetadata) {
			if c := claims[current.Name]; c != nil && c.UID == current.UID {
				c.PartialObjectMetadata, left[c.Name] = current, c
			}
		})
		if err != nil {
			d.Warn("cannot check whether the PVCs are gone: " + err.Error())
			return
		}
		if len(left) < len(claims) {
			deadline = time.Now().Add(claimPatience)
		}
		claims = left
		d.releaseReusedClaims(ctx, claims)
	}
	for _, name := range sets.List(sets.KeySet(claims)) {
		state := "has not been deleted yet"
		if claims[name].DeletionTimestamp != nil {
			state = "is still Terminating, probably because a pod mounts it"
		}
		d.Warn(fmt.Sprintf("PVC %s %s; for details, run kubectl describe pvc %[1]s %[3]s", name, state, d.client.ScopeFlags()))
	}
}

// releaseReusedClaims removes the pvc-protection finalizer from each reused PVC that is Terminating and that only completed pods mount.
// Those pods are kept for their logs. After an error, the PVC stays Terminating, which awaitClaims reports.
func (d *deleter) releaseReusedClaims(ctx context.Context, claims map[string]*claim) {
	blocked := sets.New[string]()
	for name, c := range claims {
		if c.reused && c.DeletionTimestamp != nil {
			blocked.Insert(name)
		}
	}
	unfinishedPods := func() *rest.Request {
		return d.list("pods")().Param("fieldSelector", "status.phase!=Succeeded,status.phase!=Failed")
	}
	excludeMounted := func(pod *corev1.Pod) {
		for _, volume := range pod.Spec.Volumes {
			if volume.PersistentVolumeClaim != nil {
				blocked.Delete(volume.PersistentVolumeClaim.ClaimName)
			}
		}
	}
	if len(blocked) == 0 || cluster.Each(ctx, unfinishedPods, excludeMounted) != nil {
		return
	}
	for name := range blocked {
		_ = d.patchClaim(ctx, claims[name], "$deleteFromPrimitiveList/finalizers", []string{"kubernetes.io/pvc-protection"})
	}
}
