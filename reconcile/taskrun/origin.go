package taskrun

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/pac"
	"millrace/internal/buildcache"
)

// cacheScope returns the scope of the run's top-level PipelineRun, or else its own.
func (r *Reconciler) cacheScope(ctx context.Context, run metav1.Object) (buildcache.Scope, error) {
	unknown := buildcache.Scope{Kind: buildcache.Unknown}
	client, ok := r.deps.Client.(CacheClient)
	if !ok {
		return unknown, errNoCacheClient
	}
	const maxAncestors = 16
	for range maxAncestors {
		owner := metav1.GetControllerOf(run)
		if owner == nil || owner.Kind != crds.KindPipelineRun {
			return buildcache.ScopeOf(run), nil
		}
		parent, err := client.GetPipelineRunMetadata(ctx, types.NamespacedName{Namespace: run.GetNamespace(), Name: owner.Name})
		if err != nil || parent.UID != owner.UID {
			return unknown, err
		}
		if run = parent; parent.Labels[pac.Repository] != "" { // a nested run lacks this label, and a pull request's YAML can name any owner
			return buildcache.ScopeOf(run), nil
		}
	}
	return unknown, nil
}
