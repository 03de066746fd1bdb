package pipelinerun

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/reconcile/call"
	"millrace/reconcile/coschedule"
)

// claimProtection keeps a deleted PVC for as long as a pod refers to it, even a completed one.
const claimProtection = "kubernetes.io/pvc-protection"

// deleteObject deletes a PVC or StatefulSet, unless it has an owner other than the run.
type deleteObject struct {
	Kind, Name string
	Unprotect  bool // also remove claimProtection
}

func (deleteObject) action()          {}
func (a deleteObject) String() string { return "delete " + a.Kind + " " + a.Name }

// withCleanup deletes assistants and PVCs just before the write that completes the run.
// After a crash the run repeats both, and a completed run never needs an API call.
func (d *decision) withCleanup(p Plan) Plan {
	last := slices.IndexFunc(p.Actions, func(a Action) bool {
		patch, ok := a.(PatchStatus)
		return ok && patch.Status.CompletionTime != nil
	})
	if last < 0 || !d.config.hasObjects || d.Run.Status.PipelineSpec == nil {
		return p
	}
	var deletions []Action
	for _, name := range assistantsOf(d.Run) {
		deletions = append(deletions, deleteObject{Kind: kindStatefulSet, Name: name})
	}
	// A stopped run does not wait for its children, and nothing would unprotect the PVC later.
	unprotect := !d.awaitsChildren() || d.Run.IsCancelled() || d.late || d.tasksLate
	_, perRun := d.assistantFor("")
	requested := d.Run.Annotations[crds.AnnotationAutoCleanupPVC] == "true" && d.config.Coschedule.Mode != coschedule.Disabled
	for _, b := range d.Run.Spec.Workspaces {
		if b.VolumeClaimTemplate != nil && (perRun || requested) {
			deletions = append(deletions, deleteObject{kindClaim, claimName(d.Run, b), unprotect})
		}
	}
	if len(deletions) > 0 && !d.Confirmed {
		return Plan{Why: "the run needs cleanup but the cached run may be stale", Confirm: true}
	}
	p.Actions = slices.Insert(p.Actions, last, deletions...)
	return p
}

// cleanUp reports a rejected deletion in an event, so that the run still completes.
func (r *Reconciler) cleanUp(ctx context.Context, run *crds.PipelineRun, a deleteObject) error {
	switch err := r.deleteObject(ctx, run, a); {
	case err == nil, apierrors.IsNotFound(err):
		return nil
	case call.IsAnswer(err) && !apierrors.IsConflict(err) && !apierrors.IsUnauthorized(err):
		r.runs.Event(run, corev1.EventTypeWarning, "CleanupFailed", fmt.Sprintf("cannot %s: %v; delete it manually", a, err))
		return nil
	default:
		return err
	}
}

func (r *Reconciler) deleteObject(ctx context.Context, run *crds.PipelineRun, a deleteObject) error {
	object, found, err := r.findObject(ctx, a.Kind, run.Namespace, a.Name)
	if !found || slices.ContainsFunc(object.OwnerReferences, func(owner metav1.OwnerReference) bool { return owner.UID != run.UID }) {
		return err
	}
	if a.Kind == kindStatefulSet && !metav1.IsControlledBy(object, run) {
		return nil // unlike a PVC's name, its name does not depend on the run's UID
	}
	if object.DeletionTimestamp == nil {
		if err := r.parts.Objects.DeleteObject(ctx, object); err != nil || !a.Unprotect {
			return err
		}
		if object, found, err = r.findObject(ctx, a.Kind, run.Namespace, a.Name); !found {
			return err
		}
	}
	at := slices.Index(object.Finalizers, claimProtection)
	if at < 0 || !a.Unprotect || object.DeletionTimestamp == nil {
		return nil
	}
	return r.parts.Objects.PatchObject(ctx, object, map[string]any{"finalizers": slices.Delete(object.Finalizers, at, at+1)})
}
