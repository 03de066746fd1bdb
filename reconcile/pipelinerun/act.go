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
	"millrace/reconcile/internal/beside"
	"millrace/reconcile/pipelinerun/internal/dag"
	"millrace/reconcile/pipelinerun/internal/planner"
)

func describeAction(action planner.Action) string {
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

// performAction performs any action except a cancellation; see cancelChildren.
func (r *Reconciler) performAction(ctx context.Context, key types.NamespacedName, o *observation, action planner.Action) (replan bool, err error) {
	switch a := action.(type) {
	case planner.PatchMetadata:
		err := r.runClient.PatchMetadata(ctx, key, o.Run, a.Labels, a.Annotations)
		o.Confirmed = o.Confirmed || err == nil
		return call.Judged(&o.Unstorable, err)
	case planner.PatchStatus:
		return call.Judged(&o.Unstorable, r.patchStatus(ctx, key, o, a))
	case planner.CreateClaim:
		return r.pvcsAndAssistants.createPVC(ctx, o, a.Claim)
	case planner.CreateRequest:
		err := r.parts.Client.CreateRequest(ctx, a.Request)
		if apierrors.IsAlreadyExists(err) { // the existing request belongs to an earlier PipelineRun of the same name
			err = errNameInUse(a.Request.Kind, a.Request.Name)
		}
		return o.handleCreateResult(a.Request.Name, err)
	case planner.CreateTaskRun:
		return r.createChild(ctx, key, o, summarizeTaskRun(a.Run), func() (string, error) { return r.parts.Client.CreateTaskRun(ctx, a.Run) })
	case planner.CreateCustomRun:
		return r.createChild(ctx, key, o, summarizeCustomRun(a.Run), func() (string, error) { return r.parts.Client.CreateCustomRun(ctx, a.Run) })
	case planner.CreatePipelineRun:
		return r.createChild(ctx, key, o, summarizePipelineRun(a.Run), func() (string, error) { return r.parts.Client.CreatePipelineRun(ctx, a.Run) })
	case planner.CreateAssistant:
		return r.pvcsAndAssistants.createAssistant(ctx, o, a.Set)
	case planner.StoreResolvedDefinition:
		return o.handleCreateResult(a.Request.Name, r.definitions.storeResolvedDefinition(ctx, a.Request))
	case planner.ShareDefinitions:
		return r.shareDefinitions(ctx, key, o, a.Pins)
	case planner.ShareClaim:
		return r.pvcsAndAssistants.addRunAsPVCOwner(ctx, o, a.Claim)
	case planner.ReserveSource:
		return true, r.reserveSource(ctx, o, a)
	case planner.DeleteObject:
		return false, r.cleanUpObject(ctx, o.Run, a)
	default:
		panic(fmt.Sprintf("unknown action type %T", action))
	}
}

// handleCreateResult records a rejected create in the observation. AlreadyExists counts as success,
// because the object's name is derived from the run's UID.
func (o *observation) handleCreateResult(name string, err error) (replan bool, _ error) {
	switch {
	case err == nil, apierrors.IsAlreadyExists(err):
		return false, nil
	case call.IsAnswer(err), call.WebhookAway(err):
		o.recordRejectedCreate(name, err)
		return true, nil
	default:
		return false, err
	}
}

func (o *observation) recordRejectedCreate(name string, err error) {
	o.Rejected[name] = planner.Rejection{Err: err, Retryable: call.MayBeLifted(err), WebhookUnavailable: call.WebhookAway(err)}
}

func (r *Reconciler) createChild(ctx context.Context, key types.NamespacedName, o *observation, c dag.Child, create func() (string, error),
) (replan bool, _ error) {
	// Record the child before creating it, because its watch event can arrive before the create response.
	var existed bool
	r.runStates.with(key, func(record *runRecord) { existed = record.addChild(o.Run.UID, c) })
	if err := r.inFlight.Check(key, o.Run.UID); err != nil {
		return false, err
	}
	// A watch event that arrived after this reconcile read the children may show that the child was already created. Do not run the task twice.
	if existed && !o.hasChild(c.ID()) {
		return true, r.observeUnrecordedChildren(ctx, key, o)
	}
	version, err := create()
	if err != nil && !call.InDoubt(err) {
		rejected := func(attempt createdChild) bool { return !attempt.createConfirmed && attempt.ID() == c.ID() }
		r.runStates.with(key, func(record *runRecord) { record.dropChildren(rejected) })
	}
	switch {
	case err == nil:
		r.parts.Gate.Wrote(key, r.parts.Caches.cacheForKind(c.Kind), version)
		r.runStates.with(key, func(record *runRecord) { record.confirmChild(o.Run.UID, c.ID()) })
		o.Children = append(o.Children, &c) // keeps the next plan from creating the child again
		o.ChildrenListed = false            // the new child's UID is unknown, so the children must be listed again before it can be cancelled
		return false, nil
	case apierrors.IsAlreadyExists(err):
		return true, r.adoptExistingChild(ctx, key, o, c, err)
	case call.IsAnswer(err) && !call.MayBeLifted(err):
		if exists, getErr := r.childAlreadyCreated(ctx, key, o, c); exists || getErr != nil {
			return exists, getErr
		}
	}
	return o.handleCreateResult(c.Name, err)
}

// childAlreadyCreated reports whether a child exists although its create was rejected. Admission
// runs before the API server checks the name, so a webhook can reject a repeated create.
func (r *Reconciler) childAlreadyCreated(ctx context.Context, key types.NamespacedName, o *observation, c dag.Child) (bool, error) {
	live, err := getChild(ctx, r.parts.Client, keyInSameNamespace(key, c.Name), c.Kind)
	switch {
	case apierrors.IsNotFound(err):
		return false, nil
	case err != nil:
		return false, fmt.Errorf("get %s: %w", c.Kind, err)
	case !metav1.IsControlledBy(live.object, o.Run) || !live.MayBelongTo(c.PipelineTask):
		return false, nil
	}
	r.addFetchedChild(key, o, live)
	return true, nil
}

// adoptExistingChild handles AlreadyExists from a create. It adopts an object that the run
// controls. It waits for an object that is being deleted or belongs to an earlier run of the same
// name.
func (r *Reconciler) adoptExistingChild(ctx context.Context, key types.NamespacedName, o *observation, c dag.Child, existsErr error) error {
	live, err := getChild(ctx, r.parts.Client, keyInSameNamespace(key, c.Name), c.Kind)
	switch {
	case apierrors.IsNotFound(err):
		return nil // the object was just deleted, so the next plan creates the child
	case err != nil:
		return fmt.Errorf("get %s: %w", c.Kind, err)
	}
	switch controller := metav1.GetControllerOf(live.object); {
	case controller != nil && controller.UID == o.Run.UID && !live.MayBelongTo(c.PipelineTask):
		o.recordRejectedCreate(c.Name,
			fmt.Errorf("the name is taken by a run created for pipeline task %q; rename one of the two tasks: %w", live.PipelineTask, existsErr))
	case controller != nil && controller.UID == o.Run.UID:
		r.addFetchedChild(key, o, live)
	case live.object.GetDeletionTimestamp() != nil,
		controller != nil && controller.Kind == crds.KindPipelineRun && controller.Name == o.Run.Name:
		o.recordRejectedCreate(c.Name, errNameInUse(c.Kind, c.Name))
	default:
		o.recordRejectedCreate(c.Name, existsErr)
	}
	return nil
}

// errNameInUse returns a retryable error for a name that garbage collection will free.
func errNameInUse(kind, name string) error {
	return apierrors.NewConflict(schema.GroupResource{Group: crds.Group, Resource: kind}, name,
		errors.New("an object of this name belongs to another run; waiting for its deletion"))
}

func (r *Reconciler) patchStatus(ctx context.Context, key types.NamespacedName, o *observation, action planner.PatchStatus) error {
	version, err := r.writeStatus(ctx, key, o.Run, action.Status)
	if err != nil {
		return err
	}
	before := *o.Run
	o.Run.ResourceVersion, o.Confirmed = version, true
	o.AllChildrenKnown = o.AllChildrenKnown || before.Status.PipelineSpec == nil
	o.Run.Status = action.Status
	r.runClient.StatusWritten(key, &before, o.Run, before.Status.Conditions)
	return nil
}

// writeStatus patches the run's status. If it can, it appends to childReferences with a JSON patch,
// to avoid resending the list. A stale JSON patch fails as Invalid, so it then tries a merge patch.
func (r *Reconciler) writeStatus(ctx context.Context, key types.NamespacedName, run *crds.PipelineRun, newStatus crds.PipelineRunStatus,
) (version string, err error) {
	if beside.RejectsStartTime(run) {
		newStatus.StartTime = nil
	}
	appends, err := call.StatusAppend(run.Status, newStatus, run.ResourceVersion)
	if err != nil {
		return "", err
	}
	if appends != nil {
		version, err = r.parts.Client.PatchPipelineRunStatus(ctx, key, types.JSONPatchType, appends)
		if !apierrors.IsInvalid(err) {
			return version, err
		}
	}
	patch, err := call.StatusPatch(run.Status, newStatus, run.ResourceVersion)
	if err != nil {
		return "", err
	}
	return r.parts.Client.PatchPipelineRunStatus(ctx, key, types.MergePatchType, patch)
}

// cleanUpObject deletes a PVC or StatefulSet. If the delete is rejected, it only emits an event.
func (r *Reconciler) cleanUpObject(ctx context.Context, run *crds.PipelineRun, a planner.DeleteObject) error {
	switch err := r.pvcsAndAssistants.delete(ctx, run, a); {
	case err == nil, apierrors.IsNotFound(err):
		return nil
	case call.IsAnswer(err) && !apierrors.IsConflict(err) && !apierrors.IsUnauthorized(err):
		r.runClient.Event(run, corev1.EventTypeWarning, "CleanupFailed", fmt.Sprintf("cannot %s: %v; delete it manually", a, err))
		return nil
	default:
		return err
	}
}
