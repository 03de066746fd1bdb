package pipelinerun

import (
	"context"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/pipelinerun/children"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/pipelinerun/runstatus"
	"millrace/reconcile"
)

// A Feature attaches an optional feature to the reconciler. Package features lists them. A hook may be nil.
type Feature struct {
	Plan     planner.Feature                             // holds a run
	Children children.Feature                            // adds to child runs
	Tasks    dag.Feature                                 // supplies the children of earlier runs
	Report   func(*runstatus.Builder, *runstatus.Report) // adds to the status

	// The remaining hooks may call the API server. They pass what they read to the pure hooks in Pass.Notes.

	// Observe is called after the run and its children are read. If held is true, the feature's Hold must apply, and nothing more is read.
	Observe func(context.Context, *Pass) (held bool, err error)
	// LoadPipeline replaces the lookup of spec.pipelineRef if it returns true.
	LoadPipeline func(context.Context, *Pass) (loaded bool, err error)
	// Results adds to the results of a completed TaskRun or nested PipelineRun, so that one read of the child yields everything.
	Results func(ctx context.Context, p *Pass, child metav1.Object, results []crds.TaskRunResult) ([]crds.TaskRunResult, error)
	// AfterPlans is called at the end of a reconcile that has succeeded.
	AfterPlans func(context.Context, *Pass) (requeue time.Duration)
	// HasWork keeps a completed run from being skipped.
	HasWork func(run types.UID) bool
}

// An Action is a feature's own step in a plan. If replan is true, the rest of the plan is dropped.
type Action interface {
	planner.Action
	Perform(context.Context, *Pass) (replan bool, err error)
}

// planningHooks holds the features' pure hooks, by the package that calls them.
type planningHooks struct {
	plan     []planner.Feature
	children []children.Feature
	tasks    []dag.Feature
	reports  []func(*runstatus.Builder, *runstatus.Report)
}

func planningHooksOf(features []Feature) (h planningHooks) {
	for _, f := range features {
		h.plan, h.children, h.tasks = append(h.plan, f.Plan), append(h.children, f.Children), append(h.tasks, f.Tasks)
		if f.Report != nil {
			h.reports = append(h.reports, f.Report)
		}
	}
	return h
}

func (r *Reconciler) featureHasWork(run types.UID) bool {
	return slices.ContainsFunc(r.features, func(f Feature) bool { return f.HasWork != nil && f.HasWork(run) })
}

func (p *Pass) afterPlans(ctx context.Context, result reconcile.Result, err error) (reconcile.Result, error) {
	if err != nil || result.Requeue || !p.isManaged() {
		return result, err
	}
	for i := range p.r.features {
		if after := p.r.features[i].AfterPlans; after != nil {
			result.RequeueAfter = pure.Soonest(result.RequeueAfter, after(ctx, p))
		}
	}
	return result, nil
}

func (p *Pass) withFeatureResults(ctx context.Context, child metav1.Object, results []crds.TaskRunResult) (_ []crds.TaskRunResult, err error) {
	for i := range p.r.features {
		if add := p.r.features[i].Results; add != nil && err == nil {
			results, err = add(ctx, p, child, results)
		}
	}
	return results, err
}

// Named returns the key of an object in the run's namespace.
func (p *Pass) Named(name string) types.NamespacedName { return keyInSameNamespace(p.Key, name) }

// Event emits a Kubernetes event about the run.
func (p *Pass) Event(eventType, reason, message string) {
	p.r.runClient.Event(p.Run, eventType, reason, message)
}

// Caches returns the informer caches.
func (p *Pass) Caches() *Caches { return &p.r.parts.Caches }
