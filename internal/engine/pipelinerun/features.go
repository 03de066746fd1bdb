package pipelinerun

import (
	"context"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun/children"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/pipelinerun/runstatus"
	"millrace/internal/engine/timing"
	"millrace/internal/formats/runwarning"
	"millrace/reconcile"
)

// A Feature attaches an optional feature to the reconciler. A hook may be nil. Package features lists the features, and
// its README shows the order in which the hooks are called.
type Feature struct {
	Plan     planner.Feature  // the pure hooks of the planner
	Children children.Feature // the pure hooks that add to child runs
	Tasks    dag.Feature      // the pure hooks that supply the children of earlier runs

	// Report is called when the planner has computed a status from the run's tasks, before the condition is set. It may
	// change the report's status and condition. It must be pure.
	Report func(*runstatus.Builder, *runstatus.Report)

	// The hooks that take a context may call the API server. They pass what they read to the pure hooks in Pass.Notes.
	// An error ends the reconcile, which is then retried.

	// Observe is called after the run and its children are read. It may set Pass.ForFeatures and Pass.Kept. If held is true,
	// no later feature observes and the Pipeline is not read, so the feature's Hold must return a plan.
	Observe func(context.Context, *Pass) (held bool, err error)

	// LoadPipeline is called after Observe, if the run can still start and has not stored its pipeline. It may set
	// Pass.Pipeline and Pass.Lookup. If loaded is true, spec.pipelineRef is not looked up, and no later feature is called.
	LoadPipeline func(context.Context, *Pass) (loaded bool, err error)

	// Results is called when a completed TaskRun or nested PipelineRun is decoded for its results. It returns those results
	// with the feature's additions, so that one read of the child yields everything. It must not change the child.
	Results func(ctx context.Context, p *Pass, child metav1.Object, results []crds.TaskRunResult) ([]crds.TaskRunResult, error)

	// AfterPlans is called at the end of a reconcile that has neither failed nor asked for a backoff. It may write other
	// objects, and handles its own errors. If requeue is not zero, the run is reconciled again after at most that time.
	AfterPlans func(context.Context, *Pass) (requeue time.Duration)

	// HasWork is called before a completed run is skipped. It must not block or decode. If it returns true, the run is
	// reconciled, so that AfterPlans can clean up.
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
			result.RequeueAfter = timing.Soonest(result.RequeueAfter, after(ctx, p))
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

// Warn says that something had no effect. The run's next status write stores the warning.
func (p *Pass) Warn(reason runwarning.Reason, message string) {
	if w, keep := p.r.runClient.Warn(p.Run, reason, message); keep {
		p.r.store.updateWarnings(p.Key, p.Run.UID, func(l runwarning.List) runwarning.List { return l.With(w) })
	}
}

// Caches returns the informer caches.
func (p *Pass) Caches() *Caches { return &p.r.parts.Caches }
