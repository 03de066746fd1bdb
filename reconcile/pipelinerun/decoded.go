package pipelinerun

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/pipelinerun/internal/dag"
)

// decodedRuns saves decoding a large PipelineRun again each time a child completes. A reconcile
// takes its entry out of the map, so no two workers share one.
type decodedRuns struct {
	mu   sync.Mutex
	runs map[types.NamespacedName]decodedRun
}

type decodedRun struct {
	run            *crds.PipelineRun
	index          *dag.Index
	childSnapshots []childSnapshot
	confirmed      bool            // Observation.Confirmed; valid until the version changes
	gone           map[string]bool // Observation.Gone; the cache overrides it for a recreated child
}

// take removes a run's entry, and returns it if the UID and version match.
func (d *decodedRuns) take(key types.NamespacedName, uid types.UID, resourceVersion string) decodedRun {
	d.mu.Lock()
	defer d.mu.Unlock()
	entry := d.runs[key]
	delete(d.runs, key)
	if entry.run == nil || entry.run.UID != uid || entry.run.ResourceVersion != resourceVersion {
		return decodedRun{}
	}
	return entry
}

func (d *decodedRuns) put(key types.NamespacedName, o *observation) {
	// Another controller's run would leak, because no reconcile sees it complete.
	if !o.isManaged() || o.Run.IsDone() || o.Unreadable != nil {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.runs == nil {
		d.runs = map[types.NamespacedName]decodedRun{}
	}
	d.runs[key] = decodedRun{o.Run, o.Index, o.childSnapshots, o.Confirmed, o.Gone}
}
