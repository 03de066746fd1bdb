package pipelinerun

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile"
	"millrace/reconcile/call"
)

// answer fetches what a plan lacks. again requests a new plan.
func (r *Reconciler) answer(ctx context.Context, key types.NamespacedName, o *observation, p Plan) (again bool, result reconcile.Result, err error) {
	if p.Confirm {
		return r.confirm(ctx, key, o)
	}
	return true, result, r.find(ctx, key, o, p)
}

func verb(action Action) string {
	switch a := action.(type) {
	case PatchMetadata:
		return "patch metadata of PipelineRun"
	case PatchStatus:
		return "patch status of PipelineRun"
	case CancelChild:
		return "cancel " + a.Kind
	default:
		return action.String()
	}
}

func (r *Reconciler) do(ctx context.Context, key types.NamespacedName, o *observation, action Action) (again bool, err error) {
	switch a := action.(type) {
	case PatchMetadata:
		err := r.runs.PatchMetadata(ctx, key, o.Run, a.Labels, a.Annotations)
		o.Confirmed = o.Confirmed || err == nil
		return call.Judged(&o.Unstorable, err)
	case PatchStatus:
		return call.Judged(&o.Unstorable, r.patchStatus(ctx, key, o, a))
	case CreateClaim:
		return o.created(a.Claim.Name, r.parts.Client.CreateClaim(ctx, a.Claim))
	case CreateRequest:
		err := r.parts.Client.CreateRequest(ctx, a.Request)
		if apierrors.IsAlreadyExists(err) { // and it was not found to be ours: its name says nothing of the UID
			err = notGone(a.Request.Kind, a.Request.Name)
		}
		return o.created(a.Request.Name, err)
	case CreateTaskRun:
		return r.createChild(ctx, key, o, ofTaskRun(a.Run), func() (string, error) { return r.parts.Client.CreateTaskRun(ctx, a.Run) })
	case CreateCustomRun:
		return r.createChild(ctx, key, o, ofCustomRun(a.Run), func() (string, error) { return r.parts.Client.CreateCustomRun(ctx, a.Run) })
	case CreatePipelineRun:
		return r.createChild(ctx, key, o, ofPipelineRun(a.Run), func() (string, error) { return r.parts.Client.CreatePipelineRun(ctx, a.Run) })
	case CancelChild:
		return false, r.cancel(ctx, key, a)
	case createAssistant:
		return r.createAssistant(ctx, o, a.Set)
	case createPin:
		return o.created(a.Pin.Name, r.createPin(ctx, a.Pin))
	case shareClaim:
		return r.shareClaim(ctx, o, a.Claim)
	case deleteObject:
		return false, r.cleanUp(ctx, o.Run, a)
	default:
		panic(fmt.Sprintf("action %T", action))
	}
}

// created takes a refusal to create into the observation, likewise. What is there
// already under a name that has the run's UID in it, the run has made itself.
func (o *observation) created(name string, err error) (again bool, _ error) {
	switch {
	case err == nil, apierrors.IsAlreadyExists(err):
		return false, nil
	case call.IsAnswer(err), call.WebhookAway(err):
		o.Refused[name] = err
		return true, nil
	default:
		return false, err
	}
}

// createChild creates a child, or finds that it already exists. An object of that name
// with another owner is a refusal.
func (r *Reconciler) createChild(ctx context.Context, key types.NamespacedName, o *observation, c child, create func() (string, error)) (again bool, _ error) {
	r.unrecorded.attempt(key, o.Run.UID, c) // first, because the watch event can precede the response
	version, err := create()
	if err != nil && !call.InDoubt(err) {
		r.unrecorded.rejected(key, c.called())
	}
	switch {
	case err == nil:
		r.parts.Gate.Wrote(key, r.cacheOf(c.Kind), version)
		r.unrecorded.confirm(key, o.Run.UID, c.called())
		o.Children = append(o.Children, &c) // another plan of this reconcile does not make it again
		o.ChildrenSought = false            // nobody asks it to stop, should the run end now, without its UID
		return false, nil
	case apierrors.IsAlreadyExists(err):
		return true, r.adopt(ctx, key, o, c, err)
	case call.IsAnswer(err) && !call.MayBeLifted(err):
		if there, trouble := r.madeBefore(ctx, key, o, c); there || trouble != nil {
			return there, trouble
		}
	}
	return o.created(c.Name, err)
}

// madeBefore looks for a child before its refusal ends the run: who judges a creation,
// a webhook say, does so before the server knows whether the name is taken.
func (r *Reconciler) madeBefore(ctx context.Context, key types.NamespacedName, o *observation, c child) (bool, error) {
	there, err := r.getChild(ctx, beside(key, c.Name), c.Kind)
	switch {
	case apierrors.IsNotFound(err):
		return false, nil
	case err != nil:
		return false, fmt.Errorf("get %s: %w", c.Kind, err)
	case !metav1.IsControlledBy(there.object, o.Run) || !there.mayBeOf(c.PipelineTask):
		return false, nil
	}
	r.found(key, o, there)
	return true, nil
}

// adopt looks at a child that is there already: by the owner's UID it is the one that
// was to be made, or it is not. One that is about to go leaves its name to us, and so
// does the child of a deleted PipelineRun of our name, once the garbage collector comes
// to it: that is waited for.
func (r *Reconciler) adopt(ctx context.Context, key types.NamespacedName, o *observation, c child, exists error) error {
	there, err := r.getChild(ctx, beside(key, c.Name), c.Kind)
	switch {
	case apierrors.IsNotFound(err):
		return nil // it has gone meanwhile: the next plan makes it
	case err != nil:
		return fmt.Errorf("get %s: %w", c.Kind, err)
	}
	switch controller := metav1.GetControllerOf(there.object); {
	case controller != nil && controller.UID == o.Run.UID && !there.mayBeOf(c.PipelineTask):
		o.Refused[c.Name] = fmt.Errorf("the name collides with a child of pipeline task %q; rename one of the two tasks: %w", there.PipelineTask, exists)
	case controller != nil && controller.UID == o.Run.UID:
		r.found(key, o, there)
	case there.object.GetDeletionTimestamp() != nil,
		controller != nil && controller.Kind == crds.KindPipelineRun && controller.Name == o.Run.Name:
		o.Refused[c.Name] = notGone(c.Kind, c.Name)
	default:
		o.Refused[c.Name] = exists
	}
	return nil
}

// notGone is for a name that will be free, and is not yet.
func notGone(kind, name string) error {
	return apierrors.NewConflict(schema.GroupResource{Group: crds.Group, Resource: kind}, name,
		errors.New("an object of this name belongs to another run; waiting for its deletion"))
}

func (r *Reconciler) patchStatus(ctx context.Context, key types.NamespacedName, o *observation, to PatchStatus) error {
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

// writeStatus sends references to new children without those that the server has, where
// it can: else a chain of two hundred tasks would send its list two hundred times. One
// refusal has two meanings then, of which the other patch tells which.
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

// cancel asks a child to stop. That it is gone, or another by now, is no error: then
// there is nothing to stop, and the cache will say so. That it has changed is a
// conflict, after which it is looked at again.
func (r *Reconciler) cancel(ctx context.Context, key types.NamespacedName, a CancelChild) error {
	patch := r.parts.Client.CancelTaskRun
	switch a.Kind {
	case crds.KindCustomRun:
		patch = r.parts.Client.CancelCustomRun
	case crds.KindPipelineRun:
		patch = func(ctx context.Context, key types.NamespacedName, uid types.UID, version, message string) (string, error) {
			return r.parts.Client.EndPipelineRun(ctx, key, uid, version, a.As, message)
		}
	}
	version, err := patch(ctx, beside(key, a.Name), a.UID, a.Version, a.Message)
	switch {
	case err == nil:
		r.parts.Gate.Wrote(key, r.cacheOf(a.Kind), version)
		return nil
	case apierrors.IsConflict(err):
		return err
	default:
		return call.UnlessGone(err)
	}
}

func (r *Reconciler) completed(key types.NamespacedName, after *crds.PipelineRun) {
	if now := after.Succeeded(); r.parts.Trace.Done != nil {
		r.parts.Trace.Done(Done{
			Key:      key,
			Pipeline: refName(after),
			Status:   now.Status,
			Reason:   now.Reason,
			Duration: after.Status.CompletionTime.Sub(after.Status.StartTime.Time),
		})
	}
}

func refName(run *crds.PipelineRun) string {
	if run.Spec.PipelineRef == nil {
		return ""
	}
	return run.Spec.PipelineRef.Name
}
