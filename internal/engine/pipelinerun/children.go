package pipelinerun

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/indexer"
	"millrace/internal/base/partial"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/wire"
)

// Children reads summaries of the cached child runs of one kind, without decoding them.
type Children struct {
	kind              string
	extractedFields   Facets
	cache             *indexer.Indexer
	byParentUID       *indexer.Index[types.UID]
	decodeSummary     func(*wire.Object) (dag.Child, error) // fallback for a child whose fields could not be extracted on arrival
	listFromAPIServer func(context.Context, Client, *crds.PipelineRun) ([]dag.Child, error)
}

// TaskRunsOf indexes the TaskRun cache by parent. The informer must extract the fields in facets.
func TaskRunsOf(cache *indexer.Indexer, facets Facets) Children {
	return newChildren(crds.KindTaskRun, cache, facets, summarizeTaskRun, Client.ListTaskRuns)
}

// CustomRunsOf is like TaskRunsOf, but for CustomRuns.
func CustomRunsOf(cache *indexer.Indexer, facets Facets) Children {
	return newChildren(crds.KindCustomRun, cache, facets, summarizeCustomRun, Client.ListCustomRuns)
}

// PipelineRunsOf is like TaskRunsOf, but for nested PipelineRuns.
func PipelineRunsOf(cache *indexer.Indexer, facets Facets) Children {
	return newChildren(crds.KindPipelineRun, cache, facets, summarizePipelineRun, Client.ListPipelineRuns)
}

type listFunc[T any] func(c Client, ctx context.Context, run types.NamespacedName) ([]T, error)

func newChildren[T any, P interface {
	*T
	metav1.Object
}](kind string, cache *indexer.Indexer, facets Facets, summary func(*T) dag.Child, list listFunc[T]) Children {
	return Children{
		kind: kind, extractedFields: facets, cache: cache,
		byParentUID: indexer.AddIndex(cache, "controller", indexByControllerUID),
		decodeSummary: func(o *wire.Object) (dag.Child, error) {
			run, err := wire.Decode[T](o)
			if err != nil {
				return dag.Child{}, err
			}
			return summary(&run), nil
		},
		listFromAPIServer: func(ctx context.Context, client Client, run *crds.PipelineRun) (children []dag.Child, err error) {
			all, err := list(client, ctx, types.NamespacedName{Namespace: run.Namespace, Name: run.Name})
			for i := range all {
				if metav1.IsControlledBy(P(&all[i]), run) {
					children = append(children, summary(&all[i]))
				}
			}
			return children, err
		},
	}
}

// listAndMergeCached lists a run's children from the API server. It adds the cached children that
// the list lacks because they were deleted, lost their label or cannot be decoded. An undecodable
// child that is not cached counts as running, so that it is not created again.
func (c Children) listAndMergeCached(ctx context.Context, client Client, run *crds.PipelineRun, cached []*dag.Child) ([]*dag.Child, error) {
	live, err := c.listFromAPIServer(ctx, client, run)
	if incomplete, ok := errors.AsType[*partial.ListError](err); ok {
		for _, item := range incomplete.Omitted {
			if metav1.IsControlledBy(&item, run) && !slices.ContainsFunc(cached, func(c *dag.Child) bool { return c.Name == item.Name }) {
				live = append(live, summarizeRun(c.kind, &item, crds.Condition{}, "", ""))
			}
		}
	} else if err != nil {
		return nil, fmt.Errorf("list %ss: %w", c.kind, err)
	}
	all, listed := make([]*dag.Child, len(live), len(live)+len(cached)), map[string]bool{}
	for i := range live {
		all[i], listed[live[i].Name] = &live[i], true
	}
	for _, summary := range cached {
		if !listed[summary.Name] {
			all = append(all, summary)
		}
	}
	slices.SortFunc(all, func(a, b *dag.Child) int { return strings.Compare(a.Name, b.Name) })
	return all, nil
}

func indexByControllerUID(o *wire.Object, add func(types.UID)) {
	for _, owner := range o.Owners() {
		if owner.Controller && owner.Kind == crds.KindPipelineRun {
			add(owner.UID)
		}
	}
}

// A childSnapshot holds a run's cached children of one kind, in name order.
type childSnapshot struct {
	cacheEntries []indexer.Metadata
	children     []*dag.Child
}

// snapshot returns the run's cached children, reusing the summaries that have not changed.
func (c Children) snapshot(run types.UID, previous childSnapshot) (childSnapshot, error) {
	current := childSnapshot{cacheEntries: c.byParentUID.ListMetadata(run)}
	current.children = make([]*dag.Child, len(current.cacheEntries))
	old := 0
	for i, g := range current.cacheEntries {
		if old < len(previous.cacheEntries) && previous.cacheEntries[old] == g {
			current.children[i] = previous.children[old]
			old++
			continue
		}
		summary, err := c.summarizeChild(g)
		if err != nil {
			return childSnapshot{}, err
		}
		current.children[i] = &summary
		for old < len(previous.children) && previous.children[old].Name <= summary.Name {
			old++
		}
	}
	return current, nil
}

// anyRunning reports whether any cached child of a run has not completed or has an unknown status.
func (c Children) anyRunning(run types.UID) bool {
	return slices.ContainsFunc(c.byParentUID.ListMetadata(run), func(g indexer.Metadata) bool {
		summary, known := c.extractedFields.summarizeChild(c.kind, g)
		return !known || !summary.Done()
	})
}

func (c Children) summarizeChild(g indexer.Metadata) (dag.Child, error) {
	if summary, known := c.extractedFields.summarizeChild(c.kind, g); known {
		return summary, nil
	}
	o, ok := c.cache.Object(g.Key())
	if !ok { // deleted since the index was read
		return dag.Child{Kind: c.kind, Name: g.Key().Name, UID: g.UID(), Deleting: true}, nil
	}
	summary, err := c.decodeSummary(o)
	if err != nil {
		return dag.Child{}, fmt.Errorf("read %s: %w", c.kind, err)
	}
	return summary, nil
}

func summarizeTaskRun(run *crds.TaskRun) dag.Child {
	return summarizeRun(crds.KindTaskRun, run, run.Succeeded(), string(run.Spec.Status), string(run.Spec.StatusMessage))
}

func summarizeCustomRun(run *crds.CustomRun) dag.Child {
	return summarizeRun(crds.KindCustomRun, run, run.Succeeded(), string(run.Spec.Status), string(run.Spec.StatusMessage))
}

func summarizePipelineRun(run *crds.PipelineRun) dag.Child {
	return summarizeRun(crds.KindPipelineRun, run, run.Succeeded(), string(run.Spec.Status), run.Annotations[crds.AnnotationStatusMessage])
}

func summarizeRun(kind string, run metav1.Object, succeeded crds.Condition, specStatus, message string) dag.Child {
	return dag.Child{
		Kind: kind, Name: run.GetName(), UID: run.GetUID(), Version: run.GetResourceVersion(), PipelineTask: run.GetLabels()[crds.LabelPipelineTask],
		Status: succeeded.Status, Reason: succeeded.Reason,
		Cancelled: isCancelStatus(specStatus), TimedOut: isCancelledByTimeout(specStatus, message), Deleting: run.GetDeletionTimestamp() != nil,
		SpecStatus: nestedSpecStatus(kind, specStatus),
	}
}

func isCancelStatus(specStatus string) bool {
	switch specStatus {
	case string(crds.TaskRunSpecStatusCancelled), string(crds.CustomRunSpecStatusCancelled), string(crds.PipelineRunSpecStatusCancelled):
		return true
	default:
		return false
	}
}

func isCancelledByTimeout(specStatus, message string) bool {
	return isCancelStatus(specStatus) && crds.CancelledByTimeout(message)
}

func nestedSpecStatus(kind, specStatus string) crds.PipelineRunSpecStatus {
	if kind != crds.KindPipelineRun {
		return ""
	}
	return crds.PipelineRunSpecStatus(specStatus)
}

// Facets are the fields of a child run that the informer extracts, so that the parent need not
// decode the child. Children with equal values share memory, so a field with many distinct values,
// such as a timestamp, would double the memory that facets use.
type Facets struct {
	fields []wire.Facet // indexed by fieldStatus and the constants that follow it
}

const (
	fieldStatus = iota
	fieldReason
	fieldSpecStatus
	fieldStatusMessage
	fieldPipelineTask
	fieldDeletionTimestamp
	numFields
)

// TaskRunFacets returns the fields to extract from TaskRuns and CustomRuns.
func TaskRunFacets() Facets {
	return Facets{[]wire.Facet{
		fieldStatus:            wire.NewFacet("status.conditions[type=Succeeded].status"),
		fieldReason:            wire.NewFacet("status.conditions[type=Succeeded].reason"),
		fieldSpecStatus:        wire.NewFacet("spec.status"),
		fieldStatusMessage:     wire.NewFacet("spec.statusMessage"),
		fieldPipelineTask:      wire.NewFacet(`metadata.labels["` + crds.LabelPipelineTask + `"]`),
		fieldDeletionTimestamp: wire.NewFacet("metadata.deletionTimestamp"),
	}}
}

// InnerFacets returns the fields to extract from nested PipelineRuns.
func InnerFacets() Facets {
	list := TaskRunFacets().fields
	list[fieldStatusMessage] = wire.NewFacet(`metadata.annotations["` + crds.AnnotationStatusMessage + `"]`)
	return Facets{list}
}

// List returns the fields in the form that the wire scanner takes.
func (f Facets) List() []wire.Facet { return slices.Clone(f.fields) }

// summarizeChild builds a child's summary from its extracted fields. known is false if extraction
// failed because a value is too long or the object is malformed.
func (f Facets) summarizeChild(kind string, g indexer.Metadata) (c dag.Child, known bool) {
	var v [numFields]string
	if !g.Facets(f.fields, v[:]) {
		return c, false
	}
	return dag.Child{
		Kind: kind, Name: g.Key().Name, UID: g.UID(), Version: g.ResourceVersion(), PipelineTask: v[fieldPipelineTask],
		Status: corev1.ConditionStatus(v[fieldStatus]), Reason: v[fieldReason],
		Cancelled: isCancelStatus(v[fieldSpecStatus]),
		TimedOut:  isCancelledByTimeout(v[fieldSpecStatus], v[fieldStatusMessage]), Deleting: v[fieldDeletionTimestamp] != "",
		SpecStatus: nestedSpecStatus(kind, v[fieldSpecStatus]),
	}, true
}

// IsNews is a predicate that passes only a child's completion and deletion, because other updates
// do not affect the task graph. It drops the creation of a running child; see HasUnended.
func (f Facets) IsNews(c indexer.Change) bool {
	if c.New == nil {
		return true
	}
	if c.Old == nil {
		return f.progressOf(c.New) != childProgress{}
	}
	return f.progressOf(c.Old) != f.progressOf(c.New)
}

// childProgress is the part of a child's state that affects the task graph.
type childProgress struct {
	finalStatus                string
	deleting, extractionFailed bool
}

func (f Facets) progressOf(o *wire.Object) childProgress {
	var v [numFields]string
	if !o.Facets(f.fields, v[:]) {
		// The status is unknown, so use the resourceVersion, which makes every update count as a change.
		return childProgress{finalStatus: o.ResourceVersion(), extractionFailed: true}
	}
	p := childProgress{deleting: v[fieldDeletionTimestamp] != ""}
	if v[fieldStatus] == "True" || v[fieldStatus] == "False" {
		p.finalStatus = v[fieldStatus]
	}
	return p
}
