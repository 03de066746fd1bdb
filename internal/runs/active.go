// Package runs tracks which cached TaskRuns and PipelineRuns are still running,
// without decoding them, and enqueues those first after a start or a failover.
package runs

import (
	"iter"

	"k8s.io/apimachinery/pkg/types"

	"millrace/indexer"
	"millrace/wire"
)

// Active tells which runs of a kind have not ended, by a facet of them: nothing is
// decoded for it.
type Active struct {
	succeeded wire.Facet // the status of a run's condition
	runs      *indexer.Indexer
	byEnd     *indexer.Index[bool]
}

// NewActive adds its index to the cache of runs, whose source has to be given the
// facet.
func NewActive(runs *indexer.Indexer, succeeded wire.Facet) Active {
	w := Active{succeeded: succeeded, runs: runs}
	w.byEnd = indexer.AddIndex(runs, "ended", func(o *wire.Object, add func(bool)) { add(!w.Running(o)) })
	return w
}

// Store returns the cache of runs.
func (w Active) Store() *indexer.Indexer { return w.runs }

// Count is how many are at work.
func (w Active) Count() int { return w.byEnd.Len(false) }

// Unfinished returns the runs that have not completed, in key order.
func (w Active) Unfinished() []indexer.Glance { return w.byEnd.Glances(false) }

// Running says whether a run has not ended. One of which that is not known is taken for one
// that has not: of one that has come past the scanner, or has conditions by the thousand.
func (w Active) Running(o interface {
	Facet(wire.Facet) (string, bool)
},
) bool {
	status, _ := o.Facet(w.succeeded)
	return status != "True" && status != "False"
}

// OwnerRunning says whether a run that owns the object is known, and has not ended. While the
// first lists come, one may not be known yet: then what it owns is packed, and plain again
// when it is read for the third time. The other way round, all pods of a cluster would be
// plain at once if they are there before the runs.
func (w Active) OwnerRunning(o *wire.Object) bool {
	for run := range w.owners(o) {
		if w.Running(run) {
			return true
		}
	}
	return false
}

// OwnerCached says whether a run that owns the object is in the cache. One that is not is
// gone, or the cache has not come to it yet.
func (w Active) OwnerCached(o *wire.Object) bool {
	for range w.owners(o) {
		return true
	}
	return false
}

// CreatedLate is a predicate: it passes a run that was made for another one that has ended,
// and has not ended itself. Who was to make it died, and the server did as it had been
// told all the same, when the next one had ended what it was for.
func (w Active) CreatedLate(c indexer.Change) bool {
	return c.Old == nil && c.New != nil && w.Running(c.New) && w.OwnerCached(c.New) && !w.OwnerRunning(c.New)
}

// Completed is a predicate: it passes the end of a run.
func (w Active) Completed(c indexer.Change) bool {
	return c.Old != nil && c.New != nil && w.Running(c.Old) && !w.Running(c.New)
}

// owners are the runs in the cache that own an object. They are in the namespace of
// what they own, so their names find them, and their UIDs tell them from others of
// those names.
func (w Active) owners(o *wire.Object) iter.Seq[indexer.Glance] {
	return func(yield func(indexer.Glance) bool) {
		for _, owner := range o.Owners() {
			key := types.NamespacedName{Namespace: o.Key().Namespace, Name: owner.Name}
			if run, ok := w.runs.Glance(key); ok && run.UID() == owner.UID && !yield(run) {
				return
			}
		}
	}
}
