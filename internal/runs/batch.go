package runs

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/indexer"
	"millrace/wire"
	"millrace/workqueue"
)

const (
	// The controller counts as overloaded once a TaskRun has waited this long for a worker.
	overloadThreshold = 100 * time.Millisecond
	batchDelayFactor  = 4
	maxBatchDelay     = 20 * time.Second
)

// A Batcher delays a PipelineRun's reconcile while the controller is overloaded, so that one
// reconcile handles several succeeded TaskRuns. This saves status writes, each of which can cost
// more than a whole TaskRun. Little time is lost, because new tasks would only join the backlog.
type Batcher struct {
	TaskRuns, PipelineRuns *workqueue.Queue[types.NamespacedName]
	// Succeeded is the status of a TaskRun's Succeeded condition.
	Succeeded wire.Facet
	// Unfinished returns the TaskRuns of a PipelineRun that have not completed.
	Unfinished func(pipelineRun types.UID) []types.NamespacedName
}

// Wrap returns a handler for TaskRun events. If a TaskRun succeeds while a sibling waits for a
// worker, the handler enqueues their PipelineRun with a delay. It passes every other change to
// next, so a failure or the completion of the last sibling ends the delay.
func (b Batcher) Wrap(next func(indexer.Change)) func(indexer.Change) {
	return func(c indexer.Change) {
		if c.Old == nil || c.New == nil || b.hasSucceeded(c.Old) || !b.hasSucceeded(c.New) || !b.delayPipelineRun(c) {
			next(c)
		}
	}
}

func (b Batcher) hasSucceeded(run *wire.Object) bool {
	status, _ := run.Facet(b.Succeeded)
	return status == "True"
}

func (b Batcher) delayPipelineRun(c indexer.Change) bool {
	owner, ok := c.New.Controller()
	if !ok || owner.Kind != crds.KindPipelineRun {
		return false
	}
	parent := types.NamespacedName{Namespace: c.Key.Namespace, Name: owner.Name}
	x := b.PipelineRuns.Explain(parent)
	delay := remainingDelay(x)
	// Do not delay a PipelineRun that is in backoff, because AddAfter does not end a backoff.
	if x.State == workqueue.BackingOff || delay <= 0 && b.TaskRuns.Len() == 0 {
		return false
	}
	siblings := b.Unfinished(owner.UID)
	if wait := b.longestQueueWait(siblings); delay <= 0 && wait >= overloadThreshold {
		delay = min(batchDelayFactor*wait, maxBatchDelay)
	}
	if delay <= 0 || len(siblings) == 0 {
		return false
	}
	cause := workqueue.Cause{Source: crds.ResourceTaskRuns, Event: "update", Name: c.Key.Name}
	b.PipelineRuns.AddAfter(parent, delay, cause)
	if !x.ProcessingSince.IsZero() {
		time.AfterFunc(delay, func() { b.enqueueIfBackingOff(parent, x.ProcessingSince, cause) })
	}
	return true
}

// enqueueIfBackingOff runs when a PipelineRun's batching delay ends. A reconcile was in flight when
// the delay began, and its failure replaces the delay with a backoff. So the PipelineRun is enqueued
// again if it is in backoff, or if that reconcile is still running.
func (b Batcher) enqueueIfBackingOff(parent types.NamespacedName, started time.Time, cause workqueue.Cause) {
	if x := b.PipelineRuns.Explain(parent); x.State == workqueue.BackingOff || x.ProcessingSince.Equal(started) {
		b.PipelineRuns.AddUrgent(parent, cause)
	}
}

// remainingDelay returns how much is left of a PipelineRun's batching delay, if it has one.
func remainingDelay(x workqueue.Explanation) time.Duration {
	if x.State != workqueue.Waiting || len(x.Causes) == 0 || x.Causes[len(x.Causes)-1].Source != crds.ResourceTaskRuns {
		return 0
	}
	return time.Until(x.Due)
}

func (b Batcher) longestQueueWait(taskRuns []types.NamespacedName) (wait time.Duration) {
	for _, key := range taskRuns {
		if x := b.TaskRuns.Explain(key); x.State == workqueue.Ready && !x.Low {
			wait = max(wait, time.Since(x.ReadySince))
		}
	}
	return wait
}
