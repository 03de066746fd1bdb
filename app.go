package main

import (
	"millrace/internal/controller/adopt"
	"millrace/internal/controller/manager"
	"millrace/internal/controller/runs"
	"millrace/internal/engine/features/concurrency"
	"millrace/internal/engine/features/prestart"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/taskrun"
	"millrace/wire"
)

// app holds the informers, queues and reconcilers. newApp in main.go fills it.
type app struct {
	*manager.Scope // the flags, the API clients and this replica's namespaces

	transformsEnabled bool // the setting enable-informer-cache-transforms

	// The informers whose handlers enqueue runs.
	pods, taskRuns, pipelineRuns, customRuns *manager.Informer
	// The informers that are only caches.
	pipelines, tasks, stepActions, serviceAccounts, limitRanges *manager.Informer

	// Facets are fields that can be read without decoding the object.
	succeededFacet                                    wire.Facet         // the status of a run's Succeeded condition
	nodeFacets                                        runs.NodeFacets    // a pod's phase and node, and a node's readiness
	taskRunFacets, pipelineRunFacets, customRunFacets pipelinerun.Facets // what a PipelineRun reads of each kind of child

	// Views of the caches.
	activeTaskRuns, activePipelineRuns runs.Active
	nodeState                          func(name string) string // nil if Nodes are not watched
	avoidImageVolumes                  func() bool              // likewise

	taskRunController, pipelineRunController controller
	taskRunReconciler                        *taskrun.Reconciler
	pipelineRunReconciler                    *pipelinerun.Reconciler

	conflicts         *adopt.Conflicts   // takeover.go
	concurrencyGroups concurrency.Groups // concurrency.go
	waitingPods       *prestart.Manager  // prestart.go
}

// emptyApp returns an app without informers, queues or reconcilers. It defines the facets, because a reflector needs them when it is created.
func emptyApp(scope *manager.Scope) *app {
	return &app{
		Scope:             scope,
		transformsEnabled: scope.API.Settings.Now().CacheTransforms,
		succeededFacet:    wire.NewFacet("status.conditions[type=Succeeded].status"),
		nodeFacets:        runs.NewNodeFacets(),
		taskRunFacets:     pipelinerun.TaskRunFacets(),
		pipelineRunFacets: pipelinerun.InnerFacets(),
		customRunFacets:   pipelinerun.TaskRunFacets(),
		conflicts:         adopt.NewConflicts(scope.Config.ManagedBy, scope.API.Recorder),
	}
}

// podFacets returns the fields that handlers read from pods.
func (a *app) podFacets() []wire.Facet {
	return append(prestart.PodFacets(), a.nodeFacets.PodPhase, a.nodeFacets.PodNode)
}
