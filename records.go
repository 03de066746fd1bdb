package main

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/handler"
	"millrace/indexer"
	"millrace/wire"
)

// attachRecords adds the handlers that record what a reconciler cannot read from a cache later, such as the last state of
// a deleted pod, and those that free the records. They run on every replica, so that a standby has the records when it takes over.
func (a *app) attachRecords() {
	a.pipelineRuns.EveryReplicaHandlers = handlers{a.recordChildExists(crds.KindPipelineRun), a.forgetCompletedPipelineRun}
	a.taskRuns.EveryReplicaHandlers = handlers{a.recordChildExists(crds.KindTaskRun), a.forgetCompletedTaskRun}
	a.customRuns.EveryReplicaHandlers = handlers{a.recordChildExists(crds.KindCustomRun)}
	a.pods.EveryReplicaHandlers = handlers{handler.When(deleted, a.recordDeletedPod)}
}

// recordDeletedPod passes a pod's last state to the reconciler, which needs it to know whether the pod ran a step.
// It skips the pods of other than running runs, because nothing would free those records.
func (a *app) recordDeletedPod(c indexer.Change) {
	if !a.activeTaskRuns.OwnerRunning(c.Old) {
		return
	}
	if pod, err := wire.Decode[corev1.Pod](c.Old); err == nil {
		a.taskRunReconciler.PodGone(&pod, !c.FinalStateUnknown)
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
