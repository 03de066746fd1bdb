package pipelinerun

import (
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

// UnfinishedTaskRuns returns the cached TaskRuns of a PipelineRun that have not completed.
// It decodes none of them and is safe for concurrent use.
func (r *Reconciler) UnfinishedTaskRuns(run types.UID) (keys []types.NamespacedName) {
	for _, c := range r.parts.Caches.Children {
		if c.kind != crds.KindTaskRun {
			continue
		}
		for _, g := range c.index.Glances(run) {
			if one, known := c.facets.summary(c.kind, g); known && !one.done() {
				keys = append(keys, g.Key())
			}
		}
	}
	return keys
}
