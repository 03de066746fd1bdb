package pipelinerun

import (
	"context"
	"encoding/json"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/call"
	"millrace/reconcile/resolution"
)

// A run pins its remote definitions before it writes the status that starts it. Its
// children and reruns read the pins; see resolution.NewPin.

// PinClient completes a pin that Client.CreateRequest has created. *APIClient implements it.
type PinClient interface {
	PatchRequestStatus(ctx context.Context, request *crds.ResolutionRequest) error
}

// PatchRequestStatus writes the status of a ResolutionRequest.
func (c *APIClient) PatchRequestStatus(ctx context.Context, request *crds.ResolutionRequest) error {
	patch, err := json.Marshal(map[string]any{"status": request.Status})
	if err == nil {
		_, err = call.Write(ctx, c.tekton.Patch(types.MergePatchType).AbsPath(resolution.RequestPath(request.Namespace, request.Name), "status"), patch)
	}
	return err
}

// pinnedBy returns the run whose pins hold the definitions of pipeline tasks. A run reads
// its own pins, so that a start that is repeated after a crash sees the same versions.
func (o *observation) pinnedBy() types.UID {
	if !o.config.canPin {
		return ""
	}
	return o.Run.UID
}

// pipelinePinnedBy returns the run whose pin holds the Pipeline: the parent of a nested run.
func (o *observation) pipelinePinnedBy() types.UID {
	if o.config.canPin && isChild(o.Run) {
		return metav1.GetControllerOfNoCopy(o.Run).UID
	}
	return o.pinnedBy()
}

type createPin struct{ Pin *crds.ResolutionRequest }

func (createPin) action()          {}
func (a createPin) String() string { return "pin a definition in ResolutionRequest " + a.Pin.Name }

func (d *decision) pin(ref crds.ResolverRef, doc resolution.Document) createPin {
	return createPin{resolution.NewPin(owner(d.Run), ref, doc, metav1.NewTime(d.now))}
}

// pins plans one pin for each distinct reference that is not pinned yet.
func (d *decision) pins() []Action {
	if !d.config.canPin {
		return nil
	}
	var actions []Action
	var planned []*resolution.Document // tasks with the same reference share one
	add := func(ref crds.ResolverRef, outcome resolution.Outcome) {
		if doc := outcome.Document; doc != nil && !outcome.Pinned && !slices.Contains(planned, doc) {
			actions, planned = append(actions, d.pin(ref, *doc)), append(planned, doc)
		}
	}
	if ref := pipelineRefOf(d.Run); ref != nil && !isChild(d.Run) { // a nested run cannot be rerun
		add(ref.ResolverRef, d.Lookup)
	}
	for _, t := range d.tasks {
		add(d.Remote[t.Name].Ref, d.Remote[t.Name].Outcome)
	}
	return actions
}

// createPin needs two writes, because the API server ignores the status in a create.
func (r *Reconciler) createPin(ctx context.Context, pin *crds.ResolutionRequest) error {
	empty := *pin
	empty.Status = crds.ResolutionRequestStatus{}
	if err := r.parts.Client.CreateRequest(ctx, &empty); err != nil && !apierrors.IsAlreadyExists(err) {
		return err
	}
	return r.parts.Pins.PatchRequestStatus(ctx, pin)
}
