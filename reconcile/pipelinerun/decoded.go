package pipelinerun

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/pipelinerun/internal/dag"
)

// A decodedRunCache avoids decoding a large PipelineRun again each time a child completes. A
// reconcile removes its run's entry while it works, so no two workers share an entry.
type decodedRunCache struct {
	mu   sync.Mutex
	runs map[types.NamespacedName]decodedRun
}

type decodedRun struct {
	run                  *crds.PipelineRun
	dagIndex             *dag.Index
	childSnapshots       []childSnapshot
	confirmedByAPIServer bool            // this process wrote this version of the run or read it from the API server
	deletedChildren      map[string]bool // children that the API server no longer has; ignored for a child that reappears in the cache
}

// take removes a run's entry, and returns it if the UID and version match.
func (d *decodedRunCache) take(key types.NamespacedName, uid types.UID, resourceVersion string) decodedRun {
	d.mu.Lock()
	defer d.mu.Unlock()
	entry := d.runs[key]
	delete(d.runs, key)
	if entry.run == nil || entry.run.UID != uid || entry.run.ResourceVersion != resourceVersion {
		return decodedRun{}
	}
	return entry
}

func (d *decodedRunCache) put(key types.NamespacedName, o *observation) {
	// No reconcile happens when another controller's run completes, so its entry would leak.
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
