package upload

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/cmd/run/helperpod"
	"millrace/internal/cli/identity"
	"millrace/internal/cli/runspec"
	"millrace/internal/files/uploads"
)

// This file lets an upload start from the PVCs of earlier uploads of the same directory, so that it sends only what has changed.
//
//	a PVC that would be deleted now    the run takes it over, and the helper changes its files in place
//	the previous run's PVC             if the run has not taken it over, it is the seed: the helper mounts it read-only, and copies from it
//
// A run and its PVCs have the same crds.LabelUpload. A takeover changes the PVC's label before any file, which is how the earlier run's
// users learn that its files are gone (crds.UploadReplaced).

// A record is the value of a PVC's crds.AnnotationUploadRecord.
type record struct {
	// Pending holds the sourceKey from the PVC's creation. Key replaces it once the helper has found that the PVC can be reused.
	Pending  string        `json:"pending,omitempty"`
	Key      string        `json:"source"`   // see sourceKey
	Template string        `json:"template"` // a hash of the volumeClaimTemplate
	Blank    uploads.Blank `json:"blank"`
	// Skip is the number of later uploads that attempt no takeover, because a step has left files that the helper's user cannot remove.
	Skip int `json:"skip,omitempty"`
}

// uploader returns the sourceKey of the upload that a PVC holds, or "" if that is unknown.
func (r record) uploader() string { return cmp.Or(r.Key, r.Pending) }

// recordOf returns the zero value if a PVC has no valid record.
func recordOf(claim *metav1.PartialObjectMetadata) (r record) {
	if json.Unmarshal([]byte(claim.Annotations[crds.AnnotationUploadRecord]), &r) != nil {
		return record{}
	}
	return r
}

// skippedTakeovers is the first value of record.Skip. A failed takeover costs an additional pod, and the steps will probably leave such files again.
const skippedTakeovers = 20

// writeAttempts limits how often a takeover or a deletion is tried while something else updates the PVC.
const writeAttempts = 3

// A reuse holds the PVCs of one source.
type reuse struct {
	record

	claim *corev1.PersistentVolumeClaim // an element of Volumes.claims; nil if the files go to a registry
	// taken is the metadata that claim had before the run took it over, or nil if claim is new.
	taken *metav1.PartialObjectMetadata
	seed  string // the name of a PVC, or ""
	dirty bool   // whether a sync has started to change claim
}

func (r *reuse) active() bool { return r.taken != nil || r.seed != "" }

// NewID returns a value for crds.LabelUpload. IDs sort by the time of their creation, which shows whether a later run has taken over a PVC.
func NewID() string { return fmt.Sprintf("%016x", time.Now().UnixNano()) }

func digest(values ...any) string {
	text, _ := json.Marshal(values) //nolint:errchkjson // the values are strings, numbers and API objects
	return fmt.Sprintf("%.16x", sha256.Sum256(text))
}

// sourceKey identifies the user, the machine, the directory and the workspace of an upload.
func sourceKey(s *source) string { return identity.Key(s.Root, s.Workspace, s.Into) }

// reuseClaims chooses the PVCs that an upload starts from, and takes one over if it can.
func (v *Volumes) reuseClaims(ctx context.Context, run metav1.Object, source *source, found *inventory) error {
	for _, claim := range found.claims {
		r := recordOf(claim)
		holdsSource := r.Key != "" && r.Key == source.Key
		isBeingDeleted := claim.DeletionTimestamp != nil || ownerOf(claim, found.runs) == nil // the garbage collector deletes a PVC without an owner
		if !holdsSource || isBeingDeleted || slices.ContainsFunc(found.runs, func(u *claimUser) bool { return u.writesTo(claim.Name) }) {
			continue
		}
		if source.seed == "" {
			source.Skip = max(r.Skip-1, 0)
		}
		// A run must be able to tell that its files are gone. It cannot if it has no upload, or if the clock was set back since.
		hidesTakeover := claim.Labels[crds.LabelUpload] >= run.GetLabels()[crds.LabelUpload] ||
			slices.ContainsFunc(found.runs, func(u *claimUser) bool { return u.uses(claim.Name) && u.Labels[crds.LabelUpload] == "" })
		wantsTakeover := source.Skip == 0 && !v.BindingsFixed && r.Template == source.Template
		mayTakeOver := slices.Contains(found.expired, claim) && !hidesTakeover
		if wantsTakeover && mayTakeOver && !v.isMounted(ctx, claim.Name) {
			if v.takeOver(ctx, run, source, claim) {
				source.taken, source.Blank = claim, r.Blank
				return v.rebind(ctx, run, source, claim.Name)
			}
			continue // another command may be using it
		}
		source.seed = cmp.Or(source.seed, claim.Name)
	}
	return nil
}

// takeOver makes run the owner of an expired PVC, and reports whether it has succeeded. The earlier owner stays an owner until the
// upload is complete. So the PVC survives if the run is deleted before it starts, as --watch does after a second edit.
func (v *Volumes) takeOver(ctx context.Context, run metav1.Object, source *source, claim *metav1.PartialObjectMetadata) bool {
	taken := metav1.ObjectMeta{
		Labels: labels.Merge(claim.Labels, source.claim.Labels), OwnerReferences: append(runspec.OwnedBy(run), claim.OwnerReferences...),
	}
	if source.claim.Labels[crds.LabelTemporary] == "" {
		delete(taken.Labels, crds.LabelTemporary)
	}
	return v.unlessTaken(ctx, claim, func(version string) error {
		taken.ResourceVersion = version // only one command can win
		return v.setOwners(ctx, claim.Name, taken)
	}) == nil
}

// unlessTaken calls write with a PVC's resourceVersion. It tries again after a conflict, because Kubernetes updates a PVC soon after its last
// pod has ended. It gives up if another command has taken the PVC, which changes the labels or the owners.
func (v *Volumes) unlessTaken(ctx context.Context, claim *metav1.PartialObjectMetadata, write func(version string) error) error {
	err := write(claim.ResourceVersion)
	for attempt := 1; apierrors.IsConflict(err) && attempt < writeAttempts; attempt++ {
		current, getErr := cluster.Get[metav1.PartialObjectMetadata](ctx, v.Client, cluster.ResourceClaims, claim.Name)
		if getErr != nil || wasTaken(claim, current) {
			break
		}
		err = write(current.ResourceVersion)
	}
	return err
}

// wasTaken reports whether a PVC was recreated, deleted, or taken over by another command between two reads.
func wasTaken(before, after *metav1.PartialObjectMetadata) bool {
	if after.UID != before.UID || !after.DeletionTimestamp.Equal(before.DeletionTimestamp) {
		return true
	}
	return !maps.Equal(after.Labels, before.Labels) || !collect.Same(after.OwnerReferences, before.OwnerReferences)
}

// confirmTakeover returns an error if a rerun or a download has started to use a PVC while run was taking it over. Each of them checks the PVC's
// label after it has created its own run, so either it sees the new label or this function sees that run.
func (v *Volumes) confirmTakeover(ctx context.Context, run metav1.Object, claim string) error {
	runs, err := v.listRuns(ctx)
	for _, u := range runs {
		isOurs := u.UID == run.GetUID() || slices.ContainsFunc(u.OwnerReferences, func(o metav1.OwnerReference) bool { return o.UID == run.GetUID() })
		if !isOurs && u.uses(claim) && u.Status.CompletionTime == nil {
			return fmt.Errorf("the run %s has started to use PVC %s", u.Name, claim)
		}
	}
	return err
}

// isMounted reports whether a pod may still write to a PVC. The pod of a cancelled run can outlive the run.
func (v *Volumes) isMounted(ctx context.Context, claim string) bool {
	request := v.API.Get().Namespace(v.Namespace).Resource("pods").Param("fieldSelector", "status.phase!=Succeeded,status.phase!=Failed")
	pods, err := cluster.List[corev1.Pod](ctx, request)
	return err != nil || slices.ContainsFunc(pods, func(p *corev1.Pod) bool {
		// The phase changes a second or two after the last container has exited, and the user may start the next run sooner.
		containers := slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses)
		exited := p.Spec.RestartPolicy == corev1.RestartPolicyNever && len(p.Status.ContainerStatuses) > 0 &&
			!slices.ContainsFunc(containers, func(c corev1.ContainerStatus) bool { return c.State.Terminated == nil })
		return !exited && slices.ContainsFunc(p.Spec.Volumes, func(v corev1.Volume) bool {
			return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == claim
		})
	})
}

// setOwners gives a PVC the owners and labels in meta, and removes the dropped owners. Other owners stay. The resourceVersion in meta
// is a precondition, unless it is empty.
func (v *Volumes) setOwners(ctx context.Context, claim string, meta metav1.ObjectMeta, dropped ...metav1.OwnerReference) error {
	owners := make([]any, 0, len(meta.OwnerReferences)+len(dropped))
	for _, owner := range meta.OwnerReferences {
		owners = append(owners, owner)
	}
	for _, owner := range dropped {
		owners = append(owners, map[string]any{"$patch": "delete", "uid": owner.UID})
	}
	changed := map[string]any{crds.LabelTemporary: nil}
	for name, value := range meta.Labels {
		changed[name] = value
	}
	patch := map[string]any{"labels": changed, "ownerReferences": owners}
	if meta.ResourceVersion != "" {
		patch["resourceVersion"] = meta.ResourceVersion
	}
	return v.patchClaimMetadata(ctx, claim, patch)
}

func (v *Volumes) patchClaimMetadata(ctx context.Context, claim string, metadata map[string]any) error {
	patch, err := json.Marshal(map[string]any{"metadata": metadata})
	if err != nil {
		return err
	}
	return v.patchClaim(ctx, claim, types.StrategicMergePatchType, string(patch))
}

// rebind binds a source's workspace to the PVC with the given name.
func (v *Volumes) rebind(ctx context.Context, run metav1.Object, source *source, name string) error {
	source.claim.Name = name
	v.setClaim(run, source.Workspace, name)
	return v.patchBindings(ctx, run)
}

// recordBlank inspects a source's new PVC, and marks it for later uploads. It reports whether the helper in c can sync the PVC. An older
// helper cannot, and neither can one that finds files in the new volume.
func (v *Volumes) recordBlank(ctx context.Context, c cluster.Container, source *source) bool {
	described := &cluster.LimitedBuffer{}
	if source.claim == nil || v.Call(ctx, c, nil, described, "blank", helperpod.WorkspacePath(source.Workspace)) != nil ||
		json.Unmarshal([]byte(described.String()), &source.Blank) != nil {
		return false
	}
	if text, err := json.Marshal(source.record); err == nil { // without the annotation, the next upload sends all files
		_ = v.patchClaimMetadata(ctx, source.claim.Name, map[string]any{"annotations": map[string]string{crds.AnnotationUploadRecord: string(text)}})
	}
	return true
}

// reuseLess is called after an upload has failed with the error cause. It replaces each PVC that the run has taken over or partly
// filled with a new one. A PVC that was taken over becomes the seed if only its files were the problem. Other seeds are dropped.
func (v *Volumes) reuseLess(ctx context.Context, run metav1.Object, cause error) error {
	_, inPod := errors.AsType[cluster.PodError](cause)
	for i := range v.sources {
		source := &v.sources[i]
		if !source.active() {
			continue
		}
		old, taken := source.claim.Name, source.taken
		if taken == nil || !inPod {
			source.seed = ""
		} else if source.seed = cmp.Or(source.seed, old); cluster.DeniedInPod(cause) {
			source.Skip = skippedTakeovers
		}
		switch {
		case taken != nil: // return the PVC to its earlier owner
			returned := taken.Labels
			if source.dirty {
				returned = labels.Merge(returned, labels.Set{crds.LabelUpload: run.GetLabels()[crds.LabelUpload], crds.LabelTemporary: released})
			}
			restored := metav1.ObjectMeta{Labels: returned, OwnerReferences: taken.OwnerReferences}
			_ = v.setOwners(ctx, old, restored, runspec.OwnedBy(run)...) // at worst, it stays as long as run
		case !source.dirty || v.BindingsFixed: // the PVC is still empty, or Tekton's webhook would reject another one
			continue
		default:
			_ = v.deleteClaim(ctx, &metav1.PartialObjectMetadata{Name: old}) // likewise
		}
		source.taken, source.dirty, v.needsSweep = nil, false, true
		if err := v.rebind(ctx, run, source, newClaimName(run)); err != nil {
			return err
		}
		if err := v.createClaim(ctx, run, source.claim, true); err != nil {
			return err
		}
	}
	return nil
}
