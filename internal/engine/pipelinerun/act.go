package pipelinerun

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/kubetext"
	"millrace/internal/engine/beside"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/rejection"
	"millrace/internal/engine/runclient"
	"millrace/reconcile"
	"millrace/reconcile/call"
)

// act performs a plan's actions in order, then its lookups. It stops at the first error.
// Adjacent actions that cancel children run concurrently, and all finish before the next action starts.
// The result replan is true if an API response changed the observation, so that a new plan is needed.
func (p *Pass) act(ctx context.Context, next planner.Plan) (replan bool, result reconcile.Result, err error) {
	for actions := next.Actions; len(actions) > 0; {
		action, cancels := actions[0], leadingCancels(actions)
		p.remaining = actions
		if len(cancels) > 0 {
			if wait := p.showFirstFailure(cancels); wait > 0 {
				return false, reconcile.Result{RequeueAfter: wait}, nil
			}
			action, err = p.cancelChildren(ctx, cancels, p.Run.Status.Annotations[crds.StatusFailedFirst] != "")
		} else {
			replan, err = p.perform(ctx, action)
		}
		actions, p.remaining = actions[max(len(cancels), 1):], nil
		if err != nil {
			result, err = p.r.runClient.ActionFailed(p.Key, p.Run, describeAction(action), err)
			return false, result, err
		}
		if replan {
			return true, result, nil
		}
	}
	if planner.HasLookups(next) {
		return p.performLookups(ctx, next)
	}
	if len(p.unused) > 0 { // withdraw those submissions, so that a long wait for quota does not depend on this process
		return p.act(ctx, planner.Plan{Actions: []planner.Action{planner.PatchStatus{Status: p.Run.Status}}, Requeue: next.Requeue})
	}
	return false, reconcile.Result{RequeueAfter: next.Requeue}, nil
}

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

// perform performs any action except a cancellation; see cancelChildren.
func (p *Pass) perform(ctx context.Context, action planner.Action) (replan bool, err error) {
	switch a := action.(type) {
	case planner.PatchMetadata:
		err := p.r.runClient.PatchMetadata(ctx, p.Key, p.Run, a.Labels, a.Annotations)
		p.Confirmed = p.Confirmed || err == nil
		return runclient.KeepStoreError(&p.StoreErr, err)
	case planner.PatchStatus:
		return runclient.KeepStoreError(&p.StoreErr, p.patchStatus(ctx, a))
	case planner.CreateClaim:
		return p.createPVC(ctx, a.Claim)
	case planner.CreateRequest:
		err := p.API.CreateRequest(ctx, a.Request)
		if apierrors.IsAlreadyExists(err) { // the existing request belongs to an earlier PipelineRun of the same name
			err = errNameInUse(a.Request.Kind, a.Request.Name)
		}
		return p.handleCreateResult(a.Request.Name, err)
	case planner.CreateTaskRun:
		return p.createChild(ctx, summarizeTaskRun(a.Run), a.Run, func() (string, error) { return p.API.CreateTaskRun(ctx, a.Run) })
	case planner.CreateCustomRun:
		return p.createChild(ctx, summarizeCustomRun(a.Run), a.Run, func() (string, error) { return p.API.CreateCustomRun(ctx, a.Run) })
	case planner.CreatePipelineRun:
		return p.createChild(ctx, summarizePipelineRun(a.Run), a.Run, func() (string, error) { return p.API.CreatePipelineRun(ctx, a.Run) })
	case planner.CreateAssistant:
		return p.createAssistant(ctx, a.Set)
	case planner.StoreResolvedDefinition:
		return p.handleCreateResult(a.Request.Name, p.storeResolvedDefinition(ctx, a.Request))
	case planner.ShareDefinitions:
		return p.shareDefinitions(ctx, a.Pins)
	case planner.DeleteObject:
		return false, p.cleanUpObject(ctx, a)
	case Action:
		return a.Perform(ctx, p)
	default:
		panic(fmt.Sprintf("unknown action type %T", action))
	}
}

// handleCreateResult records a rejected create in the observation. AlreadyExists counts as success,
// because the object's name is derived from the run's UID.
func (p *Pass) handleCreateResult(name string, err error) (replan bool, _ error) {
	switch {
	case err == nil, apierrors.IsAlreadyExists(err):
		return false, nil
	case call.IsAnswer(err), kubetext.IsWebhookUnavailable(err):
		p.Rejected[name] = err
		return true, nil
	default:
		return false, err
	}
}

// createChild submits a child and creates it; see submission.go.
func (p *Pass) createChild(ctx context.Context, c dag.Child, object metav1.Object, create func() (string, error)) (replan bool, _ error) {
	if _, isSubmitted := p.unused[c.ID()]; !isSubmitted {
		if i := slices.IndexFunc(p.Children, func(o *dag.Child) bool { return o.ID() == c.ID() && !o.MayBelongTo(c.PipelineTask) }); i >= 0 {
			p.Rejected[c.Name] = errNameOfOtherTask(p.Children[i])
			return true, nil
		}
		if p.childRejected { // without a dry run, each further rejection would cost two status writes
			if err := p.API.TryChild(ctx, c.Kind, object); err != nil {
				return p.handleFailedChild(ctx, c, err)
			}
		}
		if replan, err := p.perform(ctx, planner.PatchStatus{Status: p.Run.Status}); replan || err != nil {
			return replan, err
		}
	}
	submitted, isUnused := p.unused[c.ID()]
	if !isUnused { // an earlier create may have succeeded
		return true, p.observeSubmissions(ctx)
	}
	delete(p.unused, c.ID())
	version, createErr := create()
	if createErr == nil {
		p.r.parts.Gate.Wrote(p.Key, p.r.parts.Caches.cacheForKind(c.Kind), version)
		p.Children = append(p.Children, &c) // keeps the next plan from creating the child again
		p.ChildrenListed = false            // the new child's UID is unknown, so the children must be listed again before it can be cancelled
		p.childRejected = false
		return false, nil
	}
	replan, err := p.handleFailedChild(ctx, c, createErr)
	mayExist := call.InDoubt(createErr) || apierrors.IsAlreadyExists(createErr) || p.hasChild(c.ID())
	if p.Rejected[c.Name] != nil || !mayExist {
		p.unused[c.ID()] = submitted
	}
	return replan, err
}

func (p *Pass) handleFailedChild(ctx context.Context, c dag.Child, err error) (replan bool, _ error) {
	defer func() { p.childRejected = p.childRejected || p.Rejected[c.Name] != nil }()
	switch {
	case apierrors.IsAlreadyExists(err):
		return true, p.adoptExistingChild(ctx, c, err)
	case call.IsAnswer(err) && !rejection.MayBeLifted(err):
		if exists, getErr := p.childAlreadyCreated(ctx, c); exists || getErr != nil {
			return exists, getErr
		}
	}
	return p.handleCreateResult(c.Name, err)
}

// childAlreadyCreated reports whether a child exists although its create was rejected. Admission
// runs before the API server checks the name, so a webhook can reject a repeated create.
func (p *Pass) childAlreadyCreated(ctx context.Context, c dag.Child) (bool, error) {
	live, err := p.GetChild(ctx, c.Kind, c.Name)
	switch {
	case apierrors.IsNotFound(err):
		return false, nil
	case err != nil:
		return false, fmt.Errorf("get %s: %w", c.Kind, err)
	case !metav1.IsControlledBy(live.Object, p.Run) || !live.MayBelongTo(c.PipelineTask):
		return false, nil
	}
	p.addFetchedChild(live)
	return true, nil
}

// adoptExistingChild handles AlreadyExists from a create. It adopts an object that the run
// controls. It waits for an object that is being deleted or belongs to an earlier run of the same
// name.
func (p *Pass) adoptExistingChild(ctx context.Context, c dag.Child, existsErr error) error {
	live, err := p.GetChild(ctx, c.Kind, c.Name)
	switch {
	case apierrors.IsNotFound(err):
		return p.observeSubmissions(ctx) // the object was just deleted, and may have been the run's own
	case err != nil:
		return fmt.Errorf("get %s: %w", c.Kind, err)
	}
	switch controller := metav1.GetControllerOf(live.Object); {
	case controller != nil && controller.UID == p.Run.UID && !live.MayBelongTo(c.PipelineTask):
		p.Rejected[c.Name] = errNameOfOtherTask(&live.Child)
	case controller != nil && controller.UID == p.Run.UID:
		p.addFetchedChild(live)
	case live.Object.GetDeletionTimestamp() != nil,
		controller != nil && controller.Kind == crds.KindPipelineRun && controller.Name == p.Run.Name:
		p.Rejected[c.Name] = errNameInUse(c.Kind, c.Name)
	default:
		p.Rejected[c.Name] = existsErr
	}
	return nil
}

// errNameOfOtherTask returns the error for a child whose name equals that of another task's child.
func errNameOfOtherTask(other *dag.Child) error {
	return fmt.Errorf("the name is taken by a run created for pipeline task %q; rename one of the two tasks: %w", other.PipelineTask,
		apierrors.NewAlreadyExists(schema.GroupResource{Group: crds.Group, Resource: strings.ToLower(other.Kind) + "s"}, other.Name))
}

// errNameInUse returns a retryable error for a name that garbage collection will free.
func errNameInUse(kind, name string) error {
	return apierrors.NewConflict(schema.GroupResource{Group: crds.Group, Resource: kind}, name,
		errors.New("an object of this name belongs to another run; waiting for its deletion"))
}

func (p *Pass) patchStatus(ctx context.Context, action planner.PatchStatus) error {
	if p.Run.Status.PipelineSpec == nil && action.Status.PipelineSpec != nil {
		p.r.runClient.WarnAtStart(p.Run, action.Status.PipelineSpec, p.Defaults, p.Warn)
	}
	warnings := p.r.store.updateWarnings(p.Key, p.Run.UID, slices.Clip)
	action.Status.Annotations = runclient.WithWarnings(p.Run.Status.Annotations, action.Status.Annotations, warnings)
	submitted, unused := p.nextSubmissions(&action.Status)
	action.Status.Annotations = submitted.storedIn(action.Status.Annotations)
	version, err := p.writeStatus(ctx, action.Status)
	if err != nil {
		if call.InDoubt(err) {
			maps.Copy(p.unused, unused) // the next reconcile keeps those that the status has
		}
		return err
	}
	p.unused = unused
	before := *p.Run
	p.Run.ResourceVersion, p.Confirmed = version, true
	p.AllChildrenKnown = p.AllChildrenKnown || before.Status.PipelineSpec == nil
	p.Run.Status = action.Status
	p.r.runClient.WarningsWritten(p.Run, before.Status.Annotations, p.Run.Status.Annotations)
	p.r.runClient.StatusWritten(p.Key, &before, p.Run, before.Status.Conditions)
	return nil
}

// writeStatus patches the run's status. If it can, it appends to childReferences with a JSON patch,
// to avoid resending the list. A stale JSON patch fails as Invalid, so it then tries a merge patch.
func (p *Pass) writeStatus(ctx context.Context, newStatus crds.PipelineRunStatus) (version string, err error) {
	run := p.Run
	if beside.RejectsStartTime(run) {
		newStatus.StartTime = nil
	}
	appends, err := runclient.StatusAppend(run.Status, newStatus, run.ResourceVersion)
	if err != nil {
		return "", err
	}
	if appends != nil {
		version, err = p.API.PatchPipelineRunStatus(ctx, p.Key, types.JSONPatchType, appends)
		if !apierrors.IsInvalid(err) {
			return version, err
		}
	}
	patch, err := runclient.StatusPatch(run.Status, newStatus, run.ResourceVersion)
	if err != nil {
		return "", err
	}
	return p.API.PatchPipelineRunStatus(ctx, p.Key, types.MergePatchType, patch)
}

// cleanUpObject deletes a PVC or StatefulSet. If the delete is rejected, it only emits an event.
func (p *Pass) cleanUpObject(ctx context.Context, a planner.DeleteObject) error {
	switch err := p.deleteObject(ctx, a); {
	case err == nil, apierrors.IsNotFound(err):
		return nil
	case call.IsAnswer(err) && !apierrors.IsConflict(err) && !apierrors.IsUnauthorized(err):
		p.r.runClient.Event(p.Run, corev1.EventTypeWarning, "CleanupFailed", fmt.Sprintf("cannot %s: %v; delete it manually", a, err))
		return nil
	default:
		return err
	}
}
