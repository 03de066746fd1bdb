package adopt

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/klog/v2"

	"millrace/crds"
	"millrace/indexer"
	"millrace/internal/base/collect"
	"millrace/reconcile/call"
	"millrace/wire"
)

// Conflicts warns when another controller writes to a run that --managed-by assigns to Millrace. Tekton ignores spec.managedBy when a
// pod or child run triggers its reconcile, so it writes to such runs unless an admission policy stops it.
type Conflicts struct {
	managers             []string
	managedBy, ownedPart wire.Facet
	recorder             call.Recorder
}

// NewConflicts returns a Conflicts for the given values of --managed-by. It returns nil if the only value is the default, crds.ManagedBy.
func NewConflicts(managedBy []string, recorder call.Recorder) *Conflicts {
	managers := collect.Filter(managedBy, func(name string) bool { return name != crds.ManagedBy })
	if len(managers) == 0 {
		return nil
	}
	return &Conflicts{managers, ManagedByFacet(), wire.NewFacet("metadata.managedFields[].subresource"), recorder}
}

// Facets returns the fields that the TaskRun and PipelineRun caches must extract for c. The receiver may be nil.
func (c *Conflicts) Facets() []wire.Facet {
	if c == nil {
		return nil
	}
	return []wire.Facet{c.managedBy, c.ownedPart}
}

// Handler returns the event handler for a kind of run. c may be nil.
func (c *Conflicts) Handler(kind string) func(indexer.Change) {
	const message = "Another controller writes to this run, so it may hang or repeat a task. To keep Tekton from doing so, " +
		"install Millrace with the trial overlay; see docs/operate/migration.md"
	return func(change indexer.Change) {
		if c == nil || change.Old == nil || change.New == nil || c.hasTwoWriters(change.Old) || !c.hasTwoWriters(change.New) {
			return
		}
		key := change.New.Key()
		klog.Background().Info("Warning: "+message, "kind", kind, "run", key)
		run := &corev1.ObjectReference{APIVersion: crds.APIVersion, Kind: kind, Namespace: key.Namespace, Name: key.Name, UID: change.New.UID()}
		c.recorder.Event(run, corev1.EventTypeWarning, "AnotherController", message)
	}
}

// hasTwoWriters reports whether two programs have written the run's status. metadata.managedFields has a status entry for each writer.
func (c *Conflicts) hasTwoWriters(run *wire.Object) bool {
	if manager, _ := run.Facet(c.managedBy); !slices.Contains(c.managers, manager) {
		return false
	}
	parts, _ := run.FacetValues(c.ownedPart)
	first := slices.Index(parts, "status")
	return first >= 0 && slices.Contains(parts[first+1:], "status")
}
