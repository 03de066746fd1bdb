package main

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/handler"
	"millrace/indexer"
	"millrace/internal/controller/runs"
	"millrace/internal/engine/pipelinerun"
	"millrace/predicate"
	"millrace/wire"
)

// podCompleted matches the event in which a pod reaches a terminal phase.
func (a *app) podCompleted(c indexer.Change) bool {
	terminal := func(pod *wire.Object) bool {
		phase, _ := pod.Facet(a.nodeFacets.PodPhase)
		return phase == string(corev1.PodSucceeded) || phase == string(corev1.PodFailed)
	}
	return c.New != nil && terminal(c.New) && (c.Old == nil || !terminal(c.Old))
}

// enqueuePipelineRun returns a handler that enqueues a PipelineRun when its spec changes. It drops most
// other updates, because only the run's own reconciler writes its status. `millrace why` shows what was dropped.
func (a *app) enqueuePipelineRun() func(indexer.Change) {
	const resource = crds.ResourcePipelineRuns
	c := a.pipelineRunController
	needsReconcile := predicate.Or(
		predicate.GenerationChanged,
		runs.WaitChanged,
		runs.SkipsFinally,
		a.activePipelineRuns.Reopened,
		a.completedWithRunningChild,
	)
	return handler.WhenElse(needsReconcile,
		runs.Enqueue(resource, a.activePipelineRuns, c.queue),
		handler.Enqueue(resource, c.hooks.Dropped("its spec has not changed")))
}

// enqueueParent returns a handler that enqueues a run's owning PipelineRun. It does so if the event
// affects the task graph, or if the run was created after the PipelineRun completed.
func (a *app) enqueueParent(resource string, facets pipelinerun.Facets) func(indexer.Change) {
	enqueue := func(q handler.Queue) func(indexer.Change) {
		return handler.EnqueueOwner(resource, tektonKind(crds.KindPipelineRun), q, facets.IsNews)
	}
	return handler.WhenElse(predicate.Or(facets.IsNews, a.activePipelineRuns.CreatedLate),
		enqueue(a.pipelineRunController.queue), enqueue(a.pipelineRunController.hooks.Dropped("no relevant change in a child")))
}

// enqueueParentOfTaskRun is like enqueueParent, but lets TaskRuns that complete together share one reconcile of their PipelineRun.
func (a *app) enqueueParentOfTaskRun() func(indexer.Change) {
	batcher := runs.Batcher{
		TaskRuns:     a.taskRunController.queue,
		PipelineRuns: a.pipelineRunController.queue,
		Succeeded:    a.succeededFacet,
		// These are closures because the reconciler is built after the informers.
		Unfinished:  func(run types.UID) []types.NamespacedName { return a.pipelineRunReconciler.UnfinishedTaskRuns(run) },
		HasControls: func(run types.NamespacedName) bool { return a.pipelineRunReconciler.HasControls(run) },
	}
	return batcher.Wrap(a.enqueueParent(crds.ResourceTaskRuns, a.taskRunFacets))
}

// completedWithRunningChild matches the update in which a PipelineRun completes while a child is
// still running. The PipelineRun needs another reconcile, because the last one may have read the
// cache before that child was in it.
func (a *app) completedWithRunningChild(c indexer.Change) bool {
	return a.activePipelineRuns.Completed(c) && a.pipelineRunReconciler.HasUnended(c.New.UID())
}

func deleted(c indexer.Change) bool { return c.Type == indexer.Deleted }

func tektonKind(kind string) schema.GroupKind { return schema.GroupKind{Group: crds.Group, Kind: kind} }
