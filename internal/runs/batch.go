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
	// A TaskRun that has waited minQueueWait for a worker shows that the controller is overloaded.
	minQueueWait  = 100 * time.Millisecond
	delayFactor   = 4
	maxBatchDelay = 20 * time.Second
)

// A Batcher lets one reconcile of a PipelineRun handle several succeeded TaskRuns while
// the controller is overloaded. A PipelineRun's status write can cost the API server more
// than a whole TaskRun, and the next tasks would only join the backlog.
type Batcher struct {
	TaskRuns, PipelineRuns *workqueue.Queue[types.NamespacedName]
	// Succeeded is the status of a TaskRun's Succeeded condition.
	Succeeded wire.Facet
	// Unfinished returns the TaskRuns of a PipelineRun that have not completed.
	Unfinished func(pipelineRun types.UID) []types.NamespacedName
}

// Wrap returns a handler that delays the parent of a TaskRun that just succeeded, if a
// sibling is waiting for a worker. It passes every other change to next, so a failure or
// the completion of the last sibling ends the delay.
func (b Batcher) Wrap(next func(indexer.Change)) func(indexer.Change) {
	return func(c indexer.Change) {
		if c.Old == nil || c.New == nil || b.succeeded(c.Old) || !b.succeeded(c.New) || !b.delayParent(c) {
			next(c)
		}
	}
}

func (b Batcher) succeeded(run *wire.Object) bool {
	status, _ := run.Facet(b.Succeeded)
	return status == "True"
}

func (b Batcher) delayParent(c indexer.Change) bool {
	owner, ok := c.New.Controller()
	if !ok || owner.Kind != crds.KindPipelineRun {
		return false
	}
	parent := types.NamespacedName{Namespace: c.Key.Namespace, Name: owner.Name}
	x := b.PipelineRuns.Explain(parent)
	delay := remainingDelay(x)
	if x.State == workqueue.BackingOff || delay <= 0 && b.TaskRuns.Len() == 0 { // AddAfter does not end a backoff
		return false
	}
	siblings := b.Unfinished(owner.UID)
	if wait := b.longestWait(siblings); delay <= 0 && wait >= minQueueWait {
		delay = min(delayFactor*wait, maxBatchDelay)
	}
	if delay <= 0 || len(siblings) == 0 {
		return false
	}
	cause := workqueue.Cause{Source: crds.ResourceTaskRuns, Event: "update", Name: c.Key.Name}
	b.PipelineRuns.AddAfter(parent, delay, cause)
	if !x.ProcessingSince.IsZero() {
		time.AfterFunc(delay, func() { b.endBackoff(parent, x.ProcessingSince, cause) })
	}
	return true
}

// endBackoff enqueues the parent if the reconcile that began at started, before the child
// succeeded, has failed or still can. Its backoff replaces the delay.
func (b Batcher) endBackoff(parent types.NamespacedName, started time.Time, cause workqueue.Cause) {
	if x := b.PipelineRuns.Explain(parent); x.State == workqueue.BackingOff || x.ProcessingSince.Equal(started) {
		b.PipelineRuns.AddUrgent(parent, cause)
	}
}

// remainingDelay is positive if an earlier child has delayed the parent.
func remainingDelay(x workqueue.Explanation) time.Duration {
	if x.State != workqueue.Waiting || len(x.Causes) == 0 || x.Causes[len(x.Causes)-1].Source != crds.ResourceTaskRuns {
		return 0
	}
	return time.Until(x.Due)
}

func (b Batcher) longestWait(taskRuns []types.NamespacedName) (wait time.Duration) {
	for _, key := range taskRuns {
		if x := b.TaskRuns.Explain(key); x.State == workqueue.Ready && !x.Low {
			wait = max(wait, time.Since(x.ReadySince))
		}
	}
	return wait
}
