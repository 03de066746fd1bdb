package runs

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/indexer"
	"millrace/wire"
	"millrace/workqueue"
)

const (
	minBacklog    = 100
	delayPerKey   = 10 * time.Millisecond
	maxBatchDelay = 5 * time.Second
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
// sibling is in the backlog. It passes every other change to next.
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
	backlog := b.TaskRuns.Len()
	if backlog < minBacklog {
		return false
	}
	for _, owner := range c.New.Owners() {
		if owner.Controller && owner.Kind == crds.KindPipelineRun && slices.ContainsFunc(b.Unfinished(owner.UID), b.inBacklog) {
			b.PipelineRuns.AddAfter(types.NamespacedName{Namespace: c.Key.Namespace, Name: owner.Name},
				min(time.Duration(backlog)*delayPerKey, maxBatchDelay),
				workqueue.Cause{Source: crds.ResourceTaskRuns, Event: "update", Name: c.Key.Name})
			return true
		}
	}
	return false
}

func (b Batcher) inBacklog(key types.NamespacedName) bool {
	state := b.TaskRuns.Explain(key).State
	return state == workqueue.Ready || state == workqueue.Processing || state == workqueue.Dirty
}
