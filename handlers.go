package main

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/handler"
	"millrace/indexer"
	"millrace/internal/controller/runs"
	"millrace/internal/engine/features/prestart"
	"millrace/internal/engine/pipelinerun"
	"millrace/predicate"
	"millrace/wire"
)

// enqueueParent returns a handler that enqueues a run's owning PipelineRun. It does so if the event
// affects the task graph, or if the run was created after the PipelineRun completed.
func (a *app) enqueueParent(resource string, facets pipelinerun.Facets) func(indexer.Change) {
	enqueue := func(q handler.Queue) func(indexer.Change) {
		return handler.EnqueueOwner(resource, tektonKind(crds.KindPipelineRun), q, facets.IsNews)
	}
	return handler.WhenElse(predicate.Or(facets.IsNews, a.activePipelineRuns.CreatedLate),
		enqueue(a.pipelineRunController.queue), enqueue(a.pipelineRunController.hooks.Dropped("no relevant change in a child")))
}

func (a *app) newPipelineRunBatcher(succeeded wire.Facet) runs.Batcher {
	return runs.Batcher{
		TaskRuns: a.taskRunController.queue, PipelineRuns: a.pipelineRunController.queue, Succeeded: succeeded,
		Unfinished:  func(run types.UID) []types.NamespacedName { return a.pipelineRunReconciler.UnfinishedTaskRuns(run) },
		HasControls: func(run types.NamespacedName) bool { return a.pipelineRunReconciler.HasControls(run) },
	}
}

// completedWithRunningChild matches the update in which a PipelineRun completes while a child is
// still running. The PipelineRun needs another reconcile, because the last one may have read the
// cache before that child was in it.
func (a *app) completedWithRunningChild(c indexer.Change) bool {
	return a.activePipelineRuns.Completed(c) && a.pipelineRunReconciler.HasUnended(c.New.UID())
}

// runOrOwnerActive reports whether a run, or the PipelineRun that owns it, is running.
func (a *app) runOrOwnerActive(run *wire.Object) bool {
	return a.activePipelineRuns.Running(run) || a.activePipelineRuns.OwnerRunning(run)
}

// recordDeletedPod passes a pod's last state to the reconciler, which would otherwise miss a pod
// that started and was deleted between two reconciles. A standby replica skips the pods of
// completed runs, because nothing would free those records.
func (a *app) recordDeletedPod(c indexer.Change) {
	cached := a.activeTaskRuns.OwnerCached(c.Old)
	if cached && !a.Leading(c) && !a.activeTaskRuns.OwnerRunning(c.Old) {
		return
	}
	if pod, err := wire.Decode[corev1.Pod](c.Old); err == nil {
		a.taskRunReconciler.PodGone(&pod, cached)
	}
}

// recordChildExists returns a handler that reports each child run's events to the PipelineRun
// reconciler. An event proves that the child was created, even if it is deleted before a reconcile.
func (a *app) recordChildExists(kind string) func(indexer.Change) {
	return func(c indexer.Change) {
		a.pipelineRunReconciler.ChildSeen(kind, cmp.Or(c.New, c.Old))
		if deleted(c) && a.parentMayBeRunning(c.Old) {
			a.deletedChildren.Record(kind, c.Old)
		}
	}
}

func (a *app) parentMayBeRunning(child *wire.Object) bool {
	select {
	case <-a.pipelineRuns.Synced():
		return a.activePipelineRuns.OwnerRunning(child)
	default:
		return true
	}
}

func (a *app) forgetCompletedPipelineRun(c indexer.Change) {
	if c.New == nil || !a.activePipelineRuns.Running(c.New) {
		a.deletedChildren.Forget(c.Key, cmp.Or(c.New, c.Old).UID())
	}
}

func (a *app) forgetCompletedTaskRun(c indexer.Change) {
	if c.New == nil || !a.activeTaskRuns.Running(c.New) {
		a.taskRunReconciler.Forget(c.Key, cmp.Or(c.New, c.Old).UID())
	}
}

func deleted(c indexer.Change) bool { return c.Type == indexer.Deleted }

// podCompleted matches the event in which a pod reaches a terminal phase.
func podCompleted(phase wire.Facet) predicate.Func {
	terminal := func(pod *wire.Object) bool {
		value, _ := pod.Facet(phase)
		return value == string(corev1.PodSucceeded) || value == string(corev1.PodFailed)
	}
	return func(c indexer.Change) bool {
		return c.New != nil && terminal(c.New) && (c.Old == nil || !terminal(c.Old))
	}
}

// podLeftPending matches the event in which a pod leaves the phase Pending. A waiting pod counts as
// pending until it is adopted, because it has no TaskRun before that.
func podLeftPending(phase wire.Facet) predicate.Func {
	pending := func(pod *wire.Object) bool {
		value, _ := pod.Facet(phase)
		return value == "" || value == string(corev1.PodPending) || prestart.IsWaiting(pod)
	}
	return func(c indexer.Change) bool {
		return !c.Initial && c.New != nil && !pending(c.New) && (c.Old == nil || pending(c.Old))
	}
}

func tektonKind(kind string) schema.GroupKind { return schema.GroupKind{Group: crds.Group, Kind: kind} }
