package pipelinerun

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/notes"
	"millrace/internal/engine/controls"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/runclient"
	"millrace/internal/formats/runwarning"
)

// A runRecord is all that the reconciler remembers about one PipelineRun. It shrinks to
// completedVersion when the run completes, and is freed when the run has left the cache.
type runRecord struct {
	decoded          *decodedRun // the run as the last reconcile decoded it; nil during a reconcile
	hasControls      bool        // the run has fail fast or a parallelism limit
	unused           submissions // see Pass.unused
	completedVersion string      // the resourceVersion at which the run and its children needed no more work
	deletion         *runclient.Deletion
	warned           types.UID       // the run that warnings belongs to
	warnings         runwarning.List // see Pass.Warn; each status write adds those that the run lacks
}

// A decodedRun avoids decoding a large PipelineRun again each time a child completes.
type decodedRun struct {
	run                  *crds.PipelineRun
	dagIndex             *dag.Index
	childSnapshots       []childSnapshot
	confirmedByAPIServer bool            // this process wrote this version of the run or read it from the API server
	deletedChildren      map[string]bool // children that the API server no longer has; ignored for a child that reappears in the cache
	untraced             []string
	allChildrenKnown     bool
	childRejected        bool
	kept                 notes.Set
	// results is kept only for a run with a parallelism limit, whose waiting tasks would otherwise
	// decode their dependencies again in every reconcile.
	results map[string][]crds.TaskRunResult
}

// A runStore holds the runRecords. It is safe for concurrent use.
type runStore struct {
	mu      sync.Mutex
	records map[types.NamespacedName]*runRecord
}

// with runs a callback on a run's record while holding s.mu. It deletes the record if the record is then empty.
func (s *runStore) with(key types.NamespacedName, use func(*runRecord)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	record := s.records[key]
	if record == nil {
		record = &runRecord{}
	}
	use(record)
	switch {
	case record.isEmpty():
		delete(s.records, key)
	case s.records == nil:
		s.records = map[types.NamespacedName]*runRecord{key: record}
	default:
		s.records[key] = record
	}
}

func (r *runRecord) isEmpty() bool {
	helpsNextReconcile := r.decoded != nil || r.hasControls || r.completedVersion != ""
	hasPendingWrites := len(r.unused) > 0 || len(r.warnings) > 0 || r.deletion != nil
	return !helpsNextReconcile && !hasPendingWrites
}

// updateWarnings replaces a run's warnings with the result of change, and returns that result.
func (s *runStore) updateWarnings(key types.NamespacedName, uid types.UID, change func(runwarning.List) runwarning.List) (warnings runwarning.List) {
	s.with(key, func(record *runRecord) {
		if record.warned != uid {
			record.warned, record.warnings = uid, nil
		}
		record.warnings = change(record.warnings)
		warnings = record.warnings
	})
	return warnings
}

// takeDecoded removes a run's decoded copy, and returns it if the UID and version match.
func (s *runStore) takeDecoded(key types.NamespacedName, uid types.UID, resourceVersion string) (last decodedRun) {
	s.with(key, func(record *runRecord) {
		if d := record.decoded; d != nil && d.run.UID == uid && d.run.ResourceVersion == resourceVersion {
			last = *d
		}
		record.decoded = nil
	})
	return last
}

// unusedSubmissions returns a run's runRecord.unused, which only the run's reconcile may use. The result is not nil.
func (s *runStore) unusedSubmissions(key types.NamespacedName) submissions {
	unused := submissions{}
	s.with(key, func(record *runRecord) {
		if record.unused != nil {
			unused = record.unused
		}
	})
	return unused
}

// save stores what the next reconcile needs. p.Run is nil if the run does not exist.
func (s *runStore) save(key types.NamespacedName, p *Pass) {
	var decoded *decodedRun
	var scheduling controls.Scheduling
	// Keep a decoded copy only if this controller manages the run. Other runs are not reconciled on completion, so their copy would leak.
	isDecoded := p.Run != nil && p.DecodeErr == nil
	if isDecoded && p.isManaged() && !p.Run.IsDone() {
		decoded = &decodedRun{
			run: p.Run, dagIndex: p.Index, childSnapshots: p.childSnapshots, confirmedByAPIServer: p.Confirmed, deletedChildren: p.Gone,
			untraced: p.Untraced, allChildrenKnown: p.AllChildrenKnown, childRejected: p.childRejected, kept: p.Kept,
		}
		scheduling = controls.Of(p.Run)
		if scheduling.HasLimits() {
			decoded.results = p.Results
		}
	}
	s.with(key, func(record *runRecord) {
		record.unused = nil
		if p.Run != nil && len(p.unused) > 0 {
			record.unused = p.unused
		}
		record.decoded, record.hasControls = decoded, scheduling.FailFast || scheduling.HasLimits()
		if decoded == nil {
			record.warnings = nil
		}
	})
}

// completedAt reports whether the run was recorded as needing no more work at this resourceVersion. If not, it clears the recorded version.
func (s *runStore) completedAt(key types.NamespacedName, resourceVersion string) (completed bool) {
	s.with(key, func(record *runRecord) {
		completed = resourceVersion != "" && record.completedVersion == resourceVersion
		if !completed {
			record.completedVersion = ""
		}
	})
	return completed
}

func (s *runStore) Deletion(key types.NamespacedName) (d *runclient.Deletion) {
	s.with(key, func(record *runRecord) { d = record.deletion })
	return d
}

func (s *runStore) SetDeletion(key types.NamespacedName, d *runclient.Deletion) {
	s.with(key, func(record *runRecord) { record.deletion = d })
}

// HasControls reports whether a run had fail fast or a parallelism limit in its last reconcile. It
// decodes nothing and is safe for concurrent use.
func (r *Reconciler) HasControls(key types.NamespacedName) (has bool) {
	r.store.with(key, func(record *runRecord) { has = record.hasControls })
	return has
}

// StepDown drops all that the reconciler remembers. Another leader may change a run, or add children, before the caches show it.
func (r *Reconciler) StepDown() {
	r.store.mu.Lock()
	defer r.store.mu.Unlock()
	r.store.records = nil
}
