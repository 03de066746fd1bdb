package pipelinerun

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/call"
	"millrace/reconcile/pipelinerun/internal/dag"
	"millrace/reconcile/pipelinerun/internal/planner"
)

func describe(action planner.Action) string {
	switch a := action.(type) {
	case planner.PatchMetadata:
		return "patch metadata of PipelineRun"
	case planner.PatchStatus:
		return "patch status of PipelineRun"
	case planner.CancelChild:
		return "cancel " + a.Kind
	default:
		return action.String()
	}
}

func (r *Reconciler) perform(ctx context.Context, key types.NamespacedName, o *observation, action planner.Action) (replan bool, err error) {
	switch a := action.(type) {
	case planner.PatchMetadata:
		err := r.runs.PatchMetadata(ctx, key, o.Run, a.Labels, a.Annotations)
		o.Confirmed = o.Confirmed || err == nil
		return call.Judged(&o.Unstorable, err)
	case planner.PatchStatus:
		return call.Judged(&o.Unstorable, r.patchStatus(ctx, key, o, a))
	case planner.CreateClaim:
		return o.recordCreate(a.Claim.Name, r.parts.Client.CreateClaim(ctx, a.Claim))
	case planner.CreateRequest:
		err := r.parts.Client.CreateRequest(ctx, a.Request)
		if apierrors.IsAlreadyExists(err) { // it belongs to an earlier run that had this run's name
			err = errNameInUse(a.Request.Kind, a.Request.Name)
		}
		return o.recordCreate(a.Request.Name, err)
	case planner.CreateTaskRun:
		return r.createChild(ctx, key, o, summarizeTaskRun(a.Run), func() (string, error) { return r.parts.Client.CreateTaskRun(ctx, a.Run) })
	case planner.CreateCustomRun:
		return r.createChild(ctx, key, o, summarizeCustomRun(a.Run), func() (string, error) { return r.parts.Client.CreateCustomRun(ctx, a.Run) })
	case planner.CreatePipelineRun:
		return r.createChild(ctx, key, o, summarizePipelineRun(a.Run), func() (string, error) { return r.parts.Client.CreatePipelineRun(ctx, a.Run) })
	case planner.CancelChild:
		return false, r.cancel(ctx, key, a)
	case planner.CreateAssistant:
		return r.objects.createAssistant(ctx, o, a.Set)
	case planner.CreatePin:
		return o.recordCreate(a.Pin.Name, r.definitions.createPin(ctx, a.Pin))
	case planner.ShareClaim:
		return r.objects.shareClaim(ctx, o, a.Claim)
	case planner.DeleteObject:
		return false, r.cleanUp(ctx, o.Run, a)
	default:
		panic(fmt.Sprintf("action %T", action))
	}
}

// recordCreate records a rejected create. AlreadyExists is a success: the name has the run's UID.
func (o *observation) recordCreate(name string, err error) (replan bool, _ error) {
	switch {
	case err == nil, apierrors.IsAlreadyExists(err):
		return false, nil
	case call.IsAnswer(err), call.WebhookAway(err):
		o.reject(name, err)
		return true, nil
	default:
		return false, err
	}
}

func (o *observation) reject(name string, err error) {
	o.Rejected[name] = planner.Rejection{Err: err, Retryable: call.MayBeLifted(err), WebhookUnavailable: call.WebhookAway(err)}
}

func (r *Reconciler) createChild(ctx context.Context, key types.NamespacedName, o *observation, c dag.Child, create func() (string, error)) (replan bool, _ error) {
	r.unrecorded.recordAttempt(key, o.Run.UID, c) // record first, because the watch event can precede the response
	version, err := create()
	if err != nil && !call.InDoubt(err) {
		r.unrecorded.dropAttempt(key, c.ID())
	}
	switch {
	case err == nil:
		r.parts.Gate.Wrote(key, r.parts.Caches.forKind(c.Kind), version)
		r.unrecorded.confirm(key, o.Run.UID, c.ID())
		o.Children = append(o.Children, &c) // keeps the next plan from creating the child again
		o.ChildrenListed = false            // cancelling this child needs its UID, so list again first
		return false, nil
	case apierrors.IsAlreadyExists(err):
		return true, r.adopt(ctx, key, o, c, err)
	case call.IsAnswer(err) && !call.MayBeLifted(err):
		if exists, getErr := r.alreadyCreated(ctx, key, o, c); exists || getErr != nil {
			return exists, getErr
		}
	}
	return o.recordCreate(c.Name, err)
}

// alreadyCreated checks for an existing child before a rejected create fails the run. Admission
// runs before the API server checks the name, so a webhook can reject a duplicate.
func (r *Reconciler) alreadyCreated(ctx context.Context, key types.NamespacedName, o *observation, c dag.Child) (bool, error) {
	live, err := getChild(ctx, r.parts.Client, siblingKey(key, c.Name), c.Kind)
	switch {
	case apierrors.IsNotFound(err):
		return false, nil
	case err != nil:
		return false, fmt.Errorf("get %s: %w", c.Kind, err)
	case !metav1.IsControlledBy(live.object, o.Run) || !live.MayBelongTo(c.PipelineTask):
		return false, nil
	}
	r.addLiveChild(key, o, live)
	return true, nil
}

// adopt handles AlreadyExists. It accepts an object that the run controls. It waits for one
// that is being deleted, or that belongs to an earlier PipelineRun of the same name.
func (r *Reconciler) adopt(ctx context.Context, key types.NamespacedName, o *observation, c dag.Child, existsErr error) error {
	live, err := getChild(ctx, r.parts.Client, siblingKey(key, c.Name), c.Kind)
	switch {
	case apierrors.IsNotFound(err):
		return nil // deleted meanwhile; the next plan creates it
	case err != nil:
		return fmt.Errorf("get %s: %w", c.Kind, err)
	}
	switch controller := metav1.GetControllerOf(live.object); {
	case controller != nil && controller.UID == o.Run.UID && !live.MayBelongTo(c.PipelineTask):
		o.reject(c.Name, fmt.Errorf("the name collides with a child of pipeline task %q; rename one of the two tasks: %w", live.PipelineTask, existsErr))
	case controller != nil && controller.UID == o.Run.UID:
		r.addLiveChild(key, o, live)
	case live.object.GetDeletionTimestamp() != nil,
		controller != nil && controller.Kind == crds.KindPipelineRun && controller.Name == o.Run.Name:
		o.reject(c.Name, errNameInUse(c.Kind, c.Name))
	default:
		o.reject(c.Name, existsErr)
	}
	return nil
}

// errNameInUse returns a retryable error for a name that garbage collection will free.
func errNameInUse(kind, name string) error {
	return apierrors.NewConflict(schema.GroupResource{Group: crds.Group, Resource: kind}, name,
		errors.New("an object of this name belongs to another run; waiting for its deletion"))
}

func (r *Reconciler) patchStatus(ctx context.Context, key types.NamespacedName, o *observation, to planner.PatchStatus) error {
	version, err := r.writeStatus(ctx, key, o.Run, to.Status)
	if err != nil {
		return err
	}
	before := *o.Run
	o.Run.ResourceVersion, o.Confirmed = version, true
	o.Run.Status = to.Status
	r.runs.StatusWritten(key, &before, o.Run, before.Status.Conditions)
	return nil
}

// writeStatus appends to childReferences with a JSON patch if it can, to avoid resending the list.
// If that fails as Invalid, a merge patch shows whether the version was stale.
func (r *Reconciler) writeStatus(ctx context.Context, key types.NamespacedName, run *crds.PipelineRun, to crds.PipelineRunStatus) (version string, err error) {
	appends, err := call.StatusAppend(run.Status, to, run.ResourceVersion)
	if err != nil {
		return "", err
	}
	if appends != nil {
		version, err = r.parts.Client.PatchPipelineRunStatus(ctx, key, types.JSONPatchType, appends)
		if !apierrors.IsInvalid(err) {
			return version, err
		}
	}
	patch, err := call.StatusPatch(run.Status, to, run.ResourceVersion)
	if err != nil {
		return "", err
	}
	return r.parts.Client.PatchPipelineRunStatus(ctx, key, types.MergePatchType, patch)
}

// cancel ignores a deleted or recreated child. A changed child is a conflict: it may be done.
func (r *Reconciler) cancel(ctx context.Context, key types.NamespacedName, a planner.CancelChild) error {
	patch := r.parts.Client.CancelTaskRun
	switch a.Kind {
	case crds.KindCustomRun:
		patch = r.parts.Client.CancelCustomRun
	case crds.KindPipelineRun:
		patch = func(ctx context.Context, key types.NamespacedName, uid types.UID, version, message string) (string, error) {
			return r.parts.Client.EndPipelineRun(ctx, key, uid, version, a.As, message)
		}
	}
	version, err := patch(ctx, siblingKey(key, a.Name), a.UID, a.Version, a.Message)
	switch {
	case err == nil:
		r.parts.Gate.Wrote(key, r.parts.Caches.forKind(a.Kind), version)
		return nil
	case apierrors.IsConflict(err):
		return err
	default:
		return call.UnlessGone(err)
	}
}

// cleanUp reports a rejected deletion in an event, so that the run still completes.
func (r *Reconciler) cleanUp(ctx context.Context, run *crds.PipelineRun, a planner.DeleteObject) error {
	switch err := r.objects.delete(ctx, run, a); {
	case err == nil, apierrors.IsNotFound(err):
		return nil
	case call.IsAnswer(err) && !apierrors.IsConflict(err) && !apierrors.IsUnauthorized(err):
		r.runs.Event(run, corev1.EventTypeWarning, "CleanupFailed", fmt.Sprintf("cannot %s: %v; delete it manually", a, err))
		return nil
	default:
		return err
	}
}
