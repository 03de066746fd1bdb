package main

import (
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/fifo"
	"millrace/handler"
	"millrace/indexer"
	"millrace/internal/controller/adopt"
	"millrace/internal/controller/config"
	"millrace/internal/controller/manager"
	"millrace/internal/controller/metrics"
	"millrace/internal/controller/runs"
	"millrace/reconcile"
	"millrace/reflector"
	"millrace/transform"
	"millrace/wire"
	"millrace/workqueue"
)

// ownSelector narrows a label selector to Millrace's objects if Tekton shares the cluster.
func (a *app) ownSelector(selector string) string {
	switch {
	case a.Config.Mode == config.ModeFull:
		return selector
	case selector == "":
		return crds.LabelEngine
	default:
		return selector + "," + crds.LabelEngine
	}
}

// addAdoptionWorkers connects the controller that takes over runs, if Tekton shares the cluster. Its caches hold little more
// than the names of Tekton's runs and workloads.
func (a *app) addAdoptionWorkers(succeeded wire.Facet) {
	if a.Config.Mode == config.ModeFull {
		return
	}
	trace, watch := metrics.Queue[types.NamespacedName](a.Metrics, "adoption")
	queue := workqueue.New(workqueue.Config[types.NamespacedName]{Name: "adoption", Trace: trace})
	watch(queue)

	managedBy, replicas := adopt.ManagedByFacet(), adopt.ReplicaFacets()
	unlabelled := func(resource, kind string) *manager.Informer {
		return a.watchFacets(a.API.Tekton, resource, reflector.Config{Kind: kind, LabelSelector: adopt.Unlabelled, Facets: []wire.Facet{succeeded, managedBy}})
	}
	taskRuns, pipelineRuns := unlabelled(crds.ResourceTaskRuns, crds.KindTaskRun), unlabelled(crds.ResourcePipelineRuns, crds.KindPipelineRun)
	deployments := a.watchFacets(a.API.Apps, "deployments", reflector.Config{Kind: "Deployment", Namespace: a.Config.Namespace, Facets: replicas})
	statefulSets := a.watchFacets(a.API.Apps, "statefulsets", reflector.Config{Kind: "StatefulSet", Namespace: a.Config.Namespace, Facets: replicas})
	tekton := adopt.Workloads{Namespace: a.Config.Namespace, Caches: []*indexer.Indexer{deployments.Indexer, statefulSets.Indexer}, Replicas: replicas}

	c := &adopt.Adopter{
		Tekton: a.API.Tekton, TektonBeta: a.API.TektonBeta, Core: a.API.Core,
		TaskRuns: runs.NewActive(taskRuns.Indexer, succeeded), PipelineRuns: runs.NewActive(pipelineRuns.Indexer, succeeded),
		OwnPipelineRuns: a.activePipelineRuns, ManagedByFacet: managedBy, Queue: queue, ManagedBy: a.Config.ManagedBy,
		DefaultRepository: func() string { return a.API.Settings.Now().WorkspaceRepository },
		TektonStopped: func() bool {
			return a.Config.Mode == config.ModeControllerOnly && tekton.Stopped("tekton-pipelines-controller")
		},
	}
	taskRuns.Handlers = []func(indexer.Change){handler.When(a.Leading, c.Handler(c.TaskRuns))}
	pipelineRuns.Handlers = []func(indexer.Change){handler.When(a.Leading, c.Handler(c.PipelineRuns))}
	enqueueAll := func(change indexer.Change) {
		c.EnqueueAll(workqueue.Cause{Source: "tekton", Event: change.Type.String()})
	}
	deployments.Handlers = []func(indexer.Change){handler.When(a.Leading, enqueueAll)}
	statefulSets.Handlers = deployments.Handlers

	cfg := reconcile.PoolConfig{Workers: 4, DrainTimeout: a.Config.Drain, Trace: a.Metrics.Pool("adoption", 4)}
	for _, cache := range []*manager.Informer{taskRuns, pipelineRuns, deployments, statefulSets, a.pipelineRuns} {
		cfg.Sources = append(cfg.Sources, cache.Source())
	}
	a.AddPool(reconcile.NewPool("adoption", queue, c.Reconcile, cfg), func() { c.EnqueueAll(workqueue.Cause{Source: "tekton", Event: "take-over"}) })
	// Tekton's events controller reports every run, also Millrace's.
	a.OthersSendCloudEvents = func() bool { return !tekton.Stopped("tekton-events-controller") }
}

// watchFacets caches only the metadata and facets of Tekton's objects.
func (a *app) watchFacets(client rest.Interface, resource string, cfg reflector.Config) *manager.Informer {
	name, namespace := "tekton/"+resource, cfg.Namespace
	hooks, store := a.InformerHooks(name), indexer.New(name)
	strip := transform.Cut(wire.Path{"spec"}, wire.Path{"status"}, wire.Path{"metadata", "managedFields"}, wire.Path{"metadata", "annotations"})
	deltas := fifo.New(store, hooks.FIFO(fifo.Config{Transform: strip}))
	cfg = hooks.Reflector(cfg)
	cfg.Namespace, cfg.Format, cfg.Room = namespace, wire.JSON, deltas.Room
	return hooks.Register(reflector.New(client, resource, deltas, cfg), deltas, store)
}
