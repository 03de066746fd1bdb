package pipelinerun

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/pipelinerun/internal/dag"
	"millrace/reconcile/pipelinerun/internal/runinfo"
)

// A decodedRunCache avoids decoding a large PipelineRun again each time a child completes. A
// reconcile removes its run's entry while it works, so no two workers share an entry.
type decodedRunCache struct {
	mu   sync.Mutex
	runs map[types.NamespacedName]decodedRun
	// controlled holds the running runs that have a scheduling control, also during a reconcile.
	controlled map[types.NamespacedName]bool
}

type decodedRun struct {
	run                  *crds.PipelineRun
	dagIndex             *dag.Index
	childSnapshots       []childSnapshot
	confirmedByAPIServer bool            // this process wrote this version of the run or read it from the API server
	deletedChildren      map[string]bool // children that the API server no longer has; ignored for a child that reappears in the cache
	allChildrenKnown     bool
	// results is kept only for a run with a parallelism limit, whose waiting tasks would otherwise
	// decode their dependencies again in every reconcile.
	results map[string][]crds.TaskRunResult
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
		d.setControlled(key, false)
		return
	}
	entry := decodedRun{o.Run, o.Index, o.childSnapshots, o.Confirmed, o.Gone, o.AllChildrenKnown, nil}
	controls := runinfo.ControlsOf(o.Run)
	if controls.HasLimits() {
		entry.results = o.Results
	}
	d.setControlled(key, controls.FailFast || controls.HasLimits())
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.runs == nil {
		d.runs = map[types.NamespacedName]decodedRun{}
	}
	d.runs[key] = entry
}

func (d *decodedRunCache) setControlled(key types.NamespacedName, controlled bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !controlled {
		delete(d.controlled, key)
		return
	}
	if d.controlled == nil {
		d.controlled = map[types.NamespacedName]bool{}
	}
	d.controlled[key] = true
}

// HasControls reports whether a run had fail fast or a parallelism limit in its last reconcile. It
// decodes nothing and is safe for concurrent use.
func (r *Reconciler) HasControls(key types.NamespacedName) bool {
	r.decodedRuns.mu.Lock()
	defer r.decodedRuns.mu.Unlock()
	return r.decodedRuns.controlled[key]
}
