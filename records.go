package main

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"

	"millrace/handler"
	"millrace/indexer"
	"millrace/wire"
)

// attachRecords adds the handlers that record what a reconciler cannot read from a cache later, such as the last state of
// a deleted pod, and those that free the records. They run on every replica, so that a standby has the records when it takes over.
func (a *app) attachRecords() {
	a.taskRuns.EveryReplicaHandlers = handlers{a.forgetCompletedTaskRun}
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

func (a *app) forgetCompletedTaskRun(c indexer.Change) {
	if c.New == nil || !a.activeTaskRuns.Running(c.New) {
		a.taskRunReconciler.Forget(c.Key, cmp.Or(c.New, c.Old).UID())
	}
}
