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
	// With a scheduling control, a success can free a slot or make the run fail fast.
	maxControlledBatchDelay = 250 * time.Millisecond
)

// A Batcher delays a PipelineRun's reconcile while the controller is overloaded, so that one
// reconcile handles several succeeded TaskRuns. This saves PipelineRun status writes, each of which
// can cost more than a whole TaskRun. The delay costs little: new TaskRuns would wait in the queue.
type Batcher struct {
	TaskRuns, PipelineRuns *workqueue.Queue[types.NamespacedName]
	// Succeeded is the status of a TaskRun's Succeeded condition.
	Succeeded wire.Facet
	// Unfinished returns the TaskRuns of a PipelineRun that have not completed.
	Unfinished func(pipelineRun types.UID) []types.NamespacedName
	// HasControls reports whether a PipelineRun has fail fast or a parallelism limit. Optional.
	HasControls func(pipelineRun types.NamespacedName) bool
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
	// Skip batching if no delay is pending and no TaskRun is queued. Also skip it during a backoff:
	// the TaskRun's success must end the backoff, which takes the normal handler's urgent add.
	if x.State == workqueue.BackingOff || delay <= 0 && b.TaskRuns.Len() == 0 {
		return false
	}
	siblings := b.Unfinished(owner.UID)
	if wait := b.longestQueueWait(siblings); delay <= 0 && wait >= overloadThreshold {
		delay = min(batchDelayFactor*wait, maxBatchDelay)
	}
	if b.HasControls != nil && b.HasControls(parent) {
		delay = min(delay, maxControlledBatchDelay)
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

// enqueueIfBackingOff runs when a batching delay ends, if the PipelineRun was being reconciled when
// the delay began. If that reconcile fails, its backoff replaces the delay and can be much longer.
// So enqueue the PipelineRun urgently if it is in backoff, or if that reconcile is still running.
func (b Batcher) enqueueIfBackingOff(parent types.NamespacedName, reconcileStart time.Time, cause workqueue.Cause) {
	if x := b.PipelineRuns.Explain(parent); x.State == workqueue.BackingOff || x.ProcessingSince.Equal(reconcileStart) {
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
