package main

import (
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/indexer"
	"millrace/internal/controller/adopt"
	"millrace/internal/controller/config"
	"millrace/internal/controller/manager"
	"millrace/internal/controller/runs"
	"millrace/internal/engine/features/concurrency"
	"millrace/reconcile"
	"millrace/reflector"
	"millrace/transform"
	"millrace/wire"
	"millrace/workqueue"
)

// ownSelector extends a label selector to require crds.LabelEngine, which Tekton's objects lack. In config.ModeFull, where Millrace
// handles all runs, it returns selector unchanged.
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

// attachConflictWarnings warns when Tekton writes to a run that --managed-by assigns to Millrace.
func (a *app) attachConflictWarnings() {
	a.pipelineRuns.AddLeaderHandler(a.conflicts.Handler(crds.KindPipelineRun))
	a.taskRuns.AddLeaderHandler(a.conflicts.Handler(crds.KindTaskRun))
}

// addTakeoverWorkers sets up the controller that takes over runs from Tekton. It does nothing in config.ModeFull.
// That controller watches Tekton's runs, Deployments and StatefulSets, but caches little more than their names.
func (a *app) addTakeoverWorkers() {
	if a.Config.Mode == config.ModeFull {
		return
	}
	trace, watch := a.Metrics.Queue("adoption")
	queue := workqueue.New(workqueue.Config[types.NamespacedName]{Name: "adoption", Trace: trace})
	watch(queue)

	succeeded, managedBy, replicas := a.succeededFacet, adopt.ManagedByFacet(), adopt.ReplicaFacets()
	unlabelled := func(resource, kind string) *manager.Informer {
		return a.watchFacets(a.API.Tekton, resource, reflector.Config{Kind: kind, LabelSelector: adopt.Unlabelled, Facets: []wire.Facet{succeeded, managedBy}})
	}
	taskRuns, pipelineRuns := unlabelled(crds.ResourceTaskRuns, crds.KindTaskRun), unlabelled(crds.ResourcePipelineRuns, crds.KindPipelineRun)
	deployments := a.watchFacets(a.API.Apps, "deployments", reflector.Config{Kind: "Deployment", Namespace: a.Config.Namespace, Facets: replicas})
	statefulSets := a.watchFacets(a.API.Apps, "statefulsets", reflector.Config{Kind: "StatefulSet", Namespace: a.Config.Namespace, Facets: replicas})
	tekton := adopt.Workloads{Namespace: a.Config.Namespace, Caches: []*indexer.Indexer{deployments.Indexer, statefulSets.Indexer}, Replicas: replicas}

	c := &adopt.Adopter{
		Tekton: a.API.Tekton, TektonBeta: a.API.TektonBeta, Core: a.API.Core, Apps: a.API.Apps, Recorder: a.API.Recorder,
		TaskRuns: runs.NewActive(taskRuns.Indexer, succeeded), PipelineRuns: runs.NewActive(pipelineRuns.Indexer, succeeded),
		OwnPipelineRuns: a.activePipelineRuns, ManagedByFacet: managedBy, Queue: queue, ManagedBy: a.Config.ManagedBy,
		DefaultRepository: func() string { return a.API.Settings.Now().WorkspaceRepository },
		TektonNamespace:   a.Config.Namespace,
		TektonStopped: func() bool {
			return a.Config.Mode == config.ModeControllerOnly && tekton.Stopped("tekton-pipelines-controller")
		},
	}
	a.concurrencyGroups.AwaitsRun = func(namespace, label string) bool {
		for _, informer := range []*manager.Informer{taskRuns, pipelineRuns, deployments, statefulSets} {
			select {
			case <-informer.Synced():
			default:
				return true
			}
		}
		return c.WillAdopt(namespace, concurrency.Label, label)
	}
	taskRuns.LeaderHandlers = handlers{c.Handler(c.TaskRuns)}
	pipelineRuns.LeaderHandlers = handlers{c.Handler(c.PipelineRuns)}
	enqueueAll := func(change indexer.Change) {
		c.EnqueueAll(workqueue.Cause{Source: "tekton", Event: change.Type.String()})
	}
	deployments.LeaderHandlers = handlers{enqueueAll}
	statefulSets.LeaderHandlers = deployments.LeaderHandlers

	a.AddPool(queue, c.Reconcile, reconcile.PoolConfig{
		Sources: manager.Sources(taskRuns, pipelineRuns, deployments, statefulSets, a.pipelineRuns),
		Workers: 4, DrainTimeout: a.Config.Drain, Trace: a.Metrics.Pool("adoption", 4), ThrottleHotLoops: true,
	}, func() { c.EnqueueAll(workqueue.Cause{Source: "tekton", Event: "take-over"}) })
	// Tekton's events controller sends CloudEvents for Millrace's runs too. To avoid duplicates, Millrace sends none while that controller runs.
	a.OthersSendCloudEvents = func() bool { return !tekton.Stopped("tekton-events-controller") }
}

// watchFacets adds an informer for Tekton's objects. It caches only their metadata and the few fields ("facets") listed in source.Facets.
func (a *app) watchFacets(client rest.Interface, resource string, source reflector.Config) *manager.Informer {
	source.Format = wire.JSON
	return a.newInformer(client, resource, stages{
		Reflector: source,
		Transform: transform.Cut(wire.Path{"spec"}, wire.Path{"status"}, wire.Path{"metadata", "managedFields"}, wire.Path{"metadata", "annotations"}),
		Indexer:   indexer.New("tekton/" + resource),
	})
}
