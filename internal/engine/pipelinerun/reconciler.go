package pipelinerun

import (
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/base/notes"
	"millrace/internal/engine/pipelinerun/check"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/runclient"
	"millrace/reconcile"
)

// Reconciler executes PipelineRuns.
type Reconciler struct {
	config   Config
	parts    Parts
	features []Feature
	hooks    planningHooks

	runClient runclient.Runs[crds.PipelineRun, *crds.PipelineRun]
	store     runStore
}

// New returns a Reconciler with these optional features. It starts no goroutines.
func New(config Config, parts Parts, features []Feature) *Reconciler {
	r := &Reconciler{config: config, parts: parts, features: features, hooks: planningHooksOf(features)}
	tracker := &runclient.Tracker{Gate: parts.Gate, Cache: parts.Caches.PipelineRuns, Known: parts.Caches.Known, Store: &r.store}
	r.runClient = runclient.Runs[crds.PipelineRun, *crds.PipelineRun]{
		Tracker: tracker, Kind: crds.KindPipelineRun, Cached: parts.Caches.PipelineRun, Head: r.readPartialRun,
		Recorder: parts.Recorder, Started: parts.Trace.Started, Warned: parts.Trace.Warned, Completed: r.traceCompletion,
	}
	if parts.Client != nil { // the client is optional for a Reconciler that only receives watch events
		r.runClient.Get, r.runClient.Patch = parts.Client.GetPipelineRun, parts.Client.PatchPipelineRun
	}
	return r
}

// MaxPlansPerReconcile bounds replanning. It allows one plan for each kind of lookup, one for each
// rejected create, and a final plan.
const MaxPlansPerReconcile = 12

// Reconcile observes a run, and then plans and acts until the run can advance no further. It is safe for concurrent use with
// different keys. An error means that an API call failed. An invalid run gets a failed condition, not an error.
func (r *Reconciler) Reconcile(ctx context.Context, key types.NamespacedName) (result reconcile.Result, err error) {
	uid, version, _ := r.parts.Caches.Known(key)
	if r.store.completedAt(key, version) && !r.HasUnended(uid) && !r.featureHasWork(uid) {
		return result, nil
	}
	if wait := r.runClient.DeferIfDeleted(key, uid); wait > 0 {
		return reconcile.Result{RequeueAfter: wait}, nil
	}

	p, bypassCache := r.newPass(key)
	if err := p.observe(ctx, bypassCache); err != nil {
		return r.runClient.NotObserved(key, uid), err
	}
	defer r.store.save(key, p)
	if p.Run == nil {
		return r.runClient.NotObserved(key, uid), nil
	}
	for range MaxPlansPerReconcile {
		next := p.planAndTrace(ctx)
		if replan, result, err := p.act(ctx, next); !replan || err != nil {
			return p.afterPlans(ctx, result, err)
		}
	}
	return reconcile.Result{Requeue: true}, nil
}

// A Pass is one reconcile of one run. It holds what the reconcile has read, and gives features what they need to read and write.
type Pass struct {
	planner.Observation
	Key    types.NamespacedName
	Config Config // a snapshot of the settings
	API    Client
	Kept   notes.Set // the features' notes for later reconciles; they are dropped when another client changes the run

	r              *Reconciler
	childSnapshots []childSnapshot  // one snapshot for each entry of Caches.Children
	remaining      []planner.Action // the current action and the later ones of its plan
	unused         submissions      // the stored submissions for which no child has been created
	childRejected  bool             // the API server rejected the latest create of a child
}

// newPass starts from what the last reconcile decoded. bypassCache is true if the caches may lack one of its writes.
func (r *Reconciler) newPass(key types.NamespacedName) (p *Pass, bypassCache bool) {
	uid, version, _ := r.parts.Caches.Known(key)
	last := r.store.takeDecoded(key, uid, version)
	bypassCache = r.parts.Gate.InDoubt(key)
	if bypassCache {
		last.results, last.kept = nil, nil
	}
	p = &Pass{Key: key, Config: r.currentConfig(key.Namespace), API: r.parts.Client, Kept: last.kept, r: r, childSnapshots: last.childSnapshots}
	p.unused, p.childRejected = r.store.unusedSubmissions(key), last.childRejected
	p.Observation = planner.Observation{
		Run: last.run, Index: last.dagIndex, Gone: last.deletedChildren, Confirmed: last.confirmedByAPIServer, AllChildrenKnown: last.allChildrenKnown,
		Untraced: last.untraced, Results: last.results, Rejected: planner.Rejections{},
		Definitions: check.Definitions{Tasks: map[string]check.LocalTask{}, Remote: map[string]check.Remote{}, Pipelines: map[types.NamespacedName]error{}},
	}
	if p.Gone == nil {
		p.Gone = map[string]bool{}
	}
	if p.Results == nil {
		p.Results = map[string][]crds.TaskRunResult{}
	}
	return p, bypassCache
}

// PlannerConfig returns the planner's settings, with the features' hooks.
func (p *Pass) PlannerConfig() *planner.Config {
	c, hooks := p.Config.plannerConfig(), &p.r.hooks
	c.Features, c.Tasks, c.Children.Features, c.Reports = hooks.plan, hooks.tasks, hooks.children, hooks.reports
	return c
}

// planAndTrace calls the planner and reports the plan to the log and the trace hooks.
func (p *Pass) planAndTrace(ctx context.Context) planner.Plan {
	p.UpdateIndex()
	p.prefetchResults(ctx)
	config := p.PlannerConfig()
	config.Check.Rules.IgnoreInvalidAnnotations = validation.InFlight(p.Run)
	next := planner.Next(p.Observation, time.Now(), config)
	noop := len(next.Actions) == 0 && !planner.HasLookups(next)
	isIdle := noop && next.Requeue == 0
	if isIdle && p.Run.IsDone() && !p.HasRunningChildren() {
		p.r.store.with(p.Key, func(record *runRecord) { record.completedVersion = p.Run.ResourceVersion })
	}
	klog.FromContext(ctx).V(4).Info("Planned", "plan", next)
	trace := p.r.parts.Trace
	if trace.Planned != nil {
		trace.Planned(p.Key, next)
	}
	if noop && trace.Noop != nil {
		trace.Noop(p.Key)
	}
	return next
}

func (r *Reconciler) currentConfig(namespace string) Config {
	c := r.config
	c.hasRemoteResolvers, c.sharesDefinitions = r.parts.Resolution.Fetch != nil, r.parts.Resolution.SharedPins != nil
	if r.parts.Settings != nil {
		r.parts.Settings(namespace, &c)
	}
	return c
}

// HasUnended reports whether a run has a cached child that has not completed, such as one that a
// crashed process created late. It decodes nothing and is safe for concurrent use.
func (r *Reconciler) HasUnended(run types.UID) bool {
	return slices.ContainsFunc(r.parts.Caches.Children, func(c Children) bool { return c.anyRunning(run) })
}

// UnfinishedTaskRuns returns the cached TaskRuns of a PipelineRun that have not completed.
// It decodes none of them and is safe for concurrent use.
func (r *Reconciler) UnfinishedTaskRuns(run types.UID) (keys []types.NamespacedName) {
	for _, c := range r.parts.Caches.Children {
		if c.kind != crds.KindTaskRun {
			continue
		}
		for _, g := range c.byParentUID.ListMetadata(run) {
			if summary, known := c.extractedFields.summarizeChild(c.kind, g); known && !summary.Done() {
				keys = append(keys, g.Key())
			}
		}
	}
	return keys
}

func (r *Reconciler) readPartialRun(key types.NamespacedName) (crds.PipelineRun, bool, error) {
	head, ok, err := r.parts.Caches.Head(key)
	return crds.PipelineRun{
		ObjectMeta: head.ObjectMeta,
		Spec:       crds.PipelineRunSpec{ManagedBy: head.Spec.ManagedBy, Status: head.Spec.Status},
		Status:     crds.PipelineRunStatus{StartTime: head.Status.StartTime, Conditions: head.Status.Conditions, ChildReferences: head.Status.ChildReferences},
	}, ok, err
}
