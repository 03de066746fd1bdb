package taskrun

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/origin"
	"millrace/reconcile/call"
	"millrace/reconcile/taskrun/internal/plan"
)

// An ancestor is the part of a PipelineRun that its origin is read from.
type ancestor struct {
	metav1.ObjectMeta `json:"metadata"`

	Status struct {
		Annotations map[string]string `json:"annotations"`
	} `json:"status"`
}

// An ancestorClient also reads the status, which CacheClient does not return.
type ancestorClient interface {
	getAncestor(ctx context.Context, key types.NamespacedName) (*ancestor, error)
}

func (c *APIClient) getAncestor(ctx context.Context, key types.NamespacedName) (*ancestor, error) {
	request := c.tektonClient.Get().Namespace(key.Namespace).Resource(crds.ResourcePipelineRuns).Name(key.Name)
	return call.Get[ancestor](ctx, request, crds.KindPipelineRun)
}

func getAncestor(ctx context.Context, client CacheClient, key types.NamespacedName) (*ancestor, error) {
	if client, ok := client.(ancestorClient); ok {
		return client.getAncestor(ctx, key)
	}
	run, err := client.GetPipelineRunMetadata(ctx, key)
	if err != nil {
		return nil, err
	}
	return &ancestor{ObjectMeta: run.ObjectMeta}, nil
}

// findOrigin returns the origin of the run's top-level PipelineRun, or else its own. A child's metadata does not count,
// because its Task and taskRunSpecs can supply it.
func (r *Reconciler) findOrigin(ctx context.Context, o *observation) (origin.Origin, error) {
	client, ok := r.deps.Client.(CacheClient)
	if !ok {
		return origin.Orphan(), errNoCacheClient
	}
	owner := origin.Parent(crds.KindTaskRun, o.Run)
	if owner == nil {
		return plan.Origin(&o.Observation), nil
	}
	const maxAncestors = 16
	for range maxAncestors {
		parent, err := getAncestor(ctx, client, types.NamespacedName{Namespace: o.Run.Namespace, Name: owner.Name})
		if err != nil || parent.UID != owner.UID {
			return origin.Orphan(), err
		}
		if owner = origin.Parent(crds.KindPipelineRun, parent); owner == nil {
			return origin.Of(parent, parent.Status.Annotations), nil
		}
	}
	return origin.Orphan(), nil
}
