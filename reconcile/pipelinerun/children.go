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
	"millrace/reconcile/call"
	"millrace/reconcile/pipelinerun/internal/dag"
	"millrace/reconcile/pipelinerun/internal/planner"
	"millrace/reconcile/pipelinerun/internal/runinfo"
	"millrace/wire"
)

// Children reads summaries of the cached child runs of one kind, without decoding them.
type Children struct {
	kind   string
	facets Facets
	cache  *indexer.Indexer
	index  *indexer.Index[types.UID]
	decode func(*wire.Object) (dag.Child, error) // fallback for a child whose facets are unavailable
	list   func(context.Context, Client, *crds.PipelineRun) ([]dag.Child, error)
}

// TaskRunsOf indexes the TaskRun cache by parent. The cache's source must extract the facets.
func TaskRunsOf(cache *indexer.Indexer, facets Facets) Children {
	return childrenOf(crds.KindTaskRun, cache, facets, summarizeTaskRun, Client.ListTaskRuns)
}

// CustomRunsOf is TaskRunsOf for CustomRuns.
func CustomRunsOf(cache *indexer.Indexer, facets Facets) Children {
	return childrenOf(crds.KindCustomRun, cache, facets, summarizeCustomRun, Client.ListCustomRuns)
}

// PipelineRunsOf is TaskRunsOf for nested PipelineRuns.
func PipelineRunsOf(cache *indexer.Indexer, facets Facets) Children {
	return childrenOf(crds.KindPipelineRun, cache, facets, summarizePipelineRun, Client.ListPipelineRuns)
}

type listFunc[T any] func(c Client, ctx context.Context, run types.NamespacedName) ([]T, error)

func childrenOf[T any, P interface {
	*T
	metav1.Object
}](kind string, cache *indexer.Indexer, facets Facets, summary func(*T) dag.Child, list listFunc[T]) Children {
	return Children{
		kind: kind, facets: facets, cache: cache,
		index: indexer.AddIndex(cache, "controller", controllerUID),
		decode: func(o *wire.Object) (dag.Child, error) {
			run, err := wire.Decode[T](o)
			if err != nil {
				return dag.Child{}, err
			}
			return summary(&run), nil
		},
		list: func(ctx context.Context, client Client, run *crds.PipelineRun) (children []dag.Child, err error) {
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

// listLive returns the children on the API server, plus the cached ones that it did not list
// because they were deleted, lost their label or cannot be decoded.
func (c Children) listLive(ctx context.Context, client Client, run *crds.PipelineRun, cached []*dag.Child) ([]*dag.Child, error) {
	live, err := c.list(ctx, client, run)
	if unreadable := new(call.UnreadableError); err != nil && !errors.As(err, &unreadable) {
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

func controllerUID(o *wire.Object, add func(types.UID)) {
	for _, owner := range o.Owners() {
		if owner.Controller && owner.Kind == crds.KindPipelineRun {
			add(owner.UID)
		}
	}
}

// A childSnapshot holds a run's cached children of one kind, in name order.
type childSnapshot struct {
	glances  []indexer.Glance
	children []*dag.Child
}

// snapshot returns the run's cached children, reusing the summaries that have not changed.
func (c Children) snapshot(run types.UID, before childSnapshot) (childSnapshot, error) {
	current := childSnapshot{glances: c.index.Glances(run)}
	current.children = make([]*dag.Child, len(current.glances))
	old := 0
	for i, g := range current.glances {
		if old < len(before.glances) && before.glances[old] == g {
			current.children[i] = before.children[old]
			old++
			continue
		}
		summary, err := c.summary(g)
		if err != nil {
			return childSnapshot{}, err
		}
		current.children[i] = &summary
		for old < len(before.children) && before.children[old].Name <= summary.Name {
			old++
		}
	}
	return current, nil
}

// anyRunning reports whether a cached child has not completed or has unavailable facets.
func (c Children) anyRunning(run types.UID) bool {
	return slices.ContainsFunc(c.index.Glances(run), func(g indexer.Glance) bool {
		summary, known := c.facets.summary(c.kind, g)
		return !known || !summary.Done()
	})
}

func (c Children) summary(g indexer.Glance) (dag.Child, error) {
	if summary, known := c.facets.summary(c.kind, g); known {
		return summary, nil
	}
	o, ok := c.cache.Object(g.Key())
	if !ok { // deleted since the index was read
		return dag.Child{Kind: c.kind, Name: g.Key().Name, UID: g.UID(), Deleting: true}, nil
	}
	summary, err := c.decode(o)
	if err != nil {
		return dag.Child{}, fmt.Errorf("read %s: %w", c.kind, err)
	}
	return summary, nil
}

func summarizeTaskRun(run *crds.TaskRun) dag.Child {
	return summarize(crds.KindTaskRun, run, run.Succeeded(), string(run.Spec.Status), string(run.Spec.StatusMessage))
}

func summarizeCustomRun(run *crds.CustomRun) dag.Child {
	return summarize(crds.KindCustomRun, run, run.Succeeded(), string(run.Spec.Status), string(run.Spec.StatusMessage))
}

func summarizePipelineRun(run *crds.PipelineRun) dag.Child {
	return summarize(crds.KindPipelineRun, run, run.Succeeded(), string(run.Spec.Status), run.Annotations[runinfo.AnnotationStatusMessage])
}

func summarize(kind string, run metav1.Object, succeeded crds.Condition, specStatus, message string) dag.Child {
	return dag.Child{
		Kind: kind, Name: run.GetName(), UID: run.GetUID(), Version: run.GetResourceVersion(), PipelineTask: run.GetLabels()[runinfo.LabelPipelineTask],
		Status: succeeded.Status, Reason: succeeded.Reason,
		Cancelled: isCancel(specStatus), TimedOut: isTimeout(specStatus, message), Deleting: run.GetDeletionTimestamp() != nil,
		SpecStatus: nestedSpecStatus(kind, specStatus),
	}
}

func isCancel(specStatus string) bool {
	switch specStatus {
	case string(crds.TaskRunSpecStatusCancelled), string(crds.CustomRunSpecStatusCancelled), string(crds.PipelineRunSpecStatusCancelled):
		return true
	default:
		return false
	}
}

func isTimeout(specStatus, message string) bool {
	return isCancel(specStatus) && strings.HasSuffix(message, planner.TimedOutSuffix)
}

func nestedSpecStatus(kind, specStatus string) crds.PipelineRunSpecStatus {
	if kind != crds.KindPipelineRun {
		return ""
	}
	return crds.PipelineRunSpecStatus(specStatus)
}

// Facets are the fields of a child run that the scanner extracts for its parent. They have few
// distinct values, so children share their storage. A timestamp would double the cost.
type Facets struct {
	list []wire.Facet // indexed by facetStatus and the other facet constants
}

const (
	facetStatus = iota
	facetReason
	facetSpecStatus
	facetMessage
	facetTask
	facetDeleting
	facetCount
)

// TaskRunFacets returns the facets of TaskRuns.
func TaskRunFacets() Facets {
	return Facets{[]wire.Facet{
		facetStatus:     wire.NewFacet("status.conditions[type=Succeeded].status"),
		facetReason:     wire.NewFacet("status.conditions[type=Succeeded].reason"),
		facetSpecStatus: wire.NewFacet("spec.status"),
		facetMessage:    wire.NewFacet("spec.statusMessage"),
		facetTask:       wire.NewFacet(`metadata.labels["tekton.dev/pipelineTask"]`),
		facetDeleting:   wire.NewFacet("metadata.deletionTimestamp"),
	}}
}

// CustomRunFacets returns the facets of CustomRuns.
func CustomRunFacets() Facets { return TaskRunFacets() }

// InnerFacets returns the facets of nested PipelineRuns, which have no spec.statusMessage.
func InnerFacets() Facets {
	list := TaskRunFacets().list
	list[facetMessage] = wire.NewFacet(`metadata.annotations["` + runinfo.AnnotationStatusMessage + `"]`)
	return Facets{list}
}

// List returns the facets to pass to the scanner.
func (f Facets) List() []wire.Facet { return slices.Clone(f.list) }

// summary returns known false if the facets are too long or the object is malformed.
func (f Facets) summary(kind string, g indexer.Glance) (c dag.Child, known bool) {
	var v [facetCount]string
	if !g.Facets(f.list, v[:]) {
		return c, false
	}
	return dag.Child{
		Kind: kind, Name: g.Key().Name, UID: g.UID(), Version: g.ResourceVersion(), PipelineTask: v[facetTask],
		Status: corev1.ConditionStatus(v[facetStatus]), Reason: v[facetReason],
		Cancelled: isCancel(v[facetSpecStatus]), TimedOut: isTimeout(v[facetSpecStatus], v[facetMessage]), Deleting: v[facetDeleting] != "",
		SpecStatus: nestedSpecStatus(kind, v[facetSpecStatus]),
	}, true
}

// IsNews is a predicate that passes only a child's completion and deletion, because other updates
// do not affect the task graph. For a child created after its parent's end, see HasUnended.
func (f Facets) IsNews(c indexer.Change) bool {
	if c.New == nil {
		return true
	}
	if c.Old == nil {
		return f.progressOf(c.New) != progress{}
	}
	return f.progressOf(c.Old) != f.progressOf(c.New)
}

// progress is the part of a child's state that matters to the task graph.
type progress struct {
	outcome            string
	deleting, noFacets bool
}

func (f Facets) progressOf(o *wire.Object) progress {
	var v [facetCount]string
	if !o.Facets(f.list, v[:]) {
		return progress{outcome: o.ResourceVersion(), noFacets: true} // without facets, treat every update as progress
	}
	p := progress{deleting: v[facetDeleting] != ""}
	if v[facetStatus] == "True" || v[facetStatus] == "False" {
		p.outcome = v[facetStatus]
	}
	return p
}
