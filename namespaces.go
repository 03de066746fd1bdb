package main

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/indexer"
	"millrace/reconcile"
)

// withNamespaceSettings wraps a reconciler, so that a run starts with every setting that its namespace had when the run was created.
func (a *app) withNamespaceSettings(fn reconcile.Func, runs *indexer.Indexer) reconcile.Func {
	return func(ctx context.Context, key types.NamespacedName) (reconcile.Result, error) {
		if namespaces := a.API.Namespaces; namespaces.Enabled(key.Namespace) {
			if err := namespaces.Load(ctx, key.Namespace, a.isNewTopLevelRun(runs, key)); err != nil {
				return reconcile.Result{}, err
			}
		}
		return fn(ctx, key)
	}
}

// isNewTopLevelRun reports whether a run has no condition yet and no parent. A child's namespace was loaded for its parent.
func (a *app) isNewTopLevelRun(runs *indexer.Indexer, key types.NamespacedName) bool {
	run, ok := runs.Object(key)
	if !ok {
		return false
	}
	succeeded, _ := run.Facet(a.succeededFacet)
	owner, _ := run.Controller()
	return succeeded == "" && owner.Kind != crds.KindPipelineRun
}

// namespaceDefaults returns the default annotations of a run that starts, and the warnings about its namespace's settings.
func (a *app) namespaceDefaults(namespace, kind string) (map[string]string, []string, error) {
	return a.API.Namespaces.Now(namespace).ForNewRun(indexer.Read[corev1.ServiceAccount](a.serviceAccounts.Indexer).Get, namespace, kind)
}
