// Package runs tracks which cached TaskRuns and PipelineRuns are still running,
// without decoding them, and enqueues those first after a start or a failover.
package runs

import (
	"iter"

	"k8s.io/apimachinery/pkg/types"

	"millrace/indexer"
	"millrace/wire"
)

// Active tracks the unfinished runs of one kind. It reads only a field that was extracted when each
// run was cached, so it decodes nothing.
type Active struct {
	succeededFacet  wire.Facet // the status of the Succeeded condition
	runs            *indexer.Indexer
	completionIndex *indexer.Index[bool]
}

// NewActive adds an index to the cache of runs. The cache's reflector must extract the succeeded
// facet.
func NewActive(runs *indexer.Indexer, succeeded wire.Facet) Active {
	w := Active{succeededFacet: succeeded, runs: runs}
	w.completionIndex = indexer.AddIndex(runs, "ended", func(o *wire.Object, add func(bool)) { add(!w.Running(o)) })
	return w
}

// Store returns the cache of runs.
func (w Active) Store() *indexer.Indexer { return w.runs }

// Count returns the number of unfinished runs.
func (w Active) Count() int { return w.completionIndex.Len(false) }

// Unfinished returns the runs that have not completed, in key order.
func (w Active) Unfinished() []indexer.Metadata { return w.completionIndex.ListMetadata(false) }

// Running reports whether a run is unfinished. If the run's Succeeded status was not extracted, the
// run counts as unfinished.
func (w Active) Running(o interface {
	Facet(wire.Facet) (string, bool)
},
) bool {
	status, _ := o.Facet(w.succeededFacet)
	return status != "True" && status != "False"
}

// OwnerRunning reports whether a cached, unfinished run owns the object. The cache does not
// compress such objects. An owner that is not cached counts as finished; otherwise all pods listed
// before their runs would stay uncompressed. A pod compressed too early is decompressed on its
// third read.
func (w Active) OwnerRunning(o *wire.Object) bool {
	for run := range w.owningRuns(o) {
		if w.Running(run) {
			return true
		}
	}
	return false
}

// OwnerCached reports whether a run that owns the object is in the cache.
func (w Active) OwnerCached(o *wire.Object) bool {
	for range w.owningRuns(o) {
		return true
	}
	return false
}

// CreatedLate is a predicate that matches a new, unfinished child of a completed run. This happens
// if an old leader's create request arrives after the new leader has completed the owning run.
func (w Active) CreatedLate(c indexer.Change) bool {
	return c.Old == nil && c.New != nil && w.Running(c.New) && w.OwnerCached(c.New) && !w.OwnerRunning(c.New)
}

// Completed is a predicate that matches the update in which a run completes.
func (w Active) Completed(c indexer.Change) bool {
	return c.Old != nil && c.New != nil && w.Running(c.Old) && !w.Running(c.New)
}

// Reopened is a predicate that matches the update in which a completed run becomes unfinished, because a restore writes its old status.
func (w Active) Reopened(c indexer.Change) bool {
	return c.Old != nil && c.New != nil && !w.Running(c.Old) && w.Running(c.New)
}

// owningRuns yields the cached runs that own an object, matched by name and UID.
func (w Active) owningRuns(o *wire.Object) iter.Seq[indexer.Metadata] {
	return func(yield func(indexer.Metadata) bool) {
		for _, owner := range o.Owners() {
			key := types.NamespacedName{Namespace: o.Key().Namespace, Name: owner.Name}
			if run, ok := w.runs.Metadata(key); ok && run.UID() == owner.UID && !yield(run) {
				return
			}
		}
	}
}
