package pipelinerun

import (
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"millrace/crds"
	"millrace/crds/validation"
	"millrace/internal/base/pure"
	"millrace/reconcile"
	"millrace/reconcile/call"
	"millrace/reconcile/concurrency"
	"millrace/reconcile/internal/shell"
	"millrace/reconcile/pipelinerun/internal/planner"
	"millrace/reconcile/resolution"
)

// Caches are the informer caches that a reconcile reads. Each getter returns a private copy,
// false if the object does not exist, or an error if it cannot be decoded.
type Caches struct {
	PipelineRun func(types.NamespacedName) (crds.PipelineRun, bool, error)
	Head        func(types.NamespacedName) (Head, bool, error)
	Known       func(types.NamespacedName) (uid types.UID, resourceVersion string, ok bool)
	Pipeline    func(types.NamespacedName) (crds.Pipeline, bool, error)
	Task        func(types.NamespacedName) (crds.Task, bool, error)
	TaskRun     func(types.NamespacedName) (crds.TaskRun, bool, error)
	CustomRun   func(types.NamespacedName) (crds.CustomRun, bool, error)
	Children    []Children

	// ServiceAccount supplies the default annotations of a namespace. Optional.
	ServiceAccount func(types.NamespacedName) (corev1.ServiceAccount, bool, error)

	// The Gate uses these three caches to delay a reconcile until they show this process's writes.
	PipelineRuns reconcile.Cache
	TaskRuns     reconcile.Cache
	CustomRuns   reconcile.Cache
}

func (c *Caches) cacheForKind(kind string) reconcile.Cache {
	switch kind {
	case crds.KindCustomRun:
		return c.CustomRuns
	case crds.KindPipelineRun:
		return c.PipelineRuns
	default:
		return c.TaskRuns
	}
}

// Head is the subset of a PipelineRun that is decoded as a fallback if the whole object is
// malformed.
type Head struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		ManagedBy *string `json:"managedBy"`
	} `json:"spec"`
	Status struct {
		Conditions      crds.Conditions             `json:"conditions"`
		ChildReferences []crds.ChildStatusReference `json:"childReferences"`
	} `json:"status"`
}

// Parts are the dependencies of a Reconciler. Caches, Client and Gate are required.
type Parts struct {
	Caches   Caches
	Client   Client
	Gate     call.Gate
	Recorder call.Recorder
	Trace    Trace
	// Settings overrides the Config passed to New. It is called once per reconcile. Optional.
	Settings func(*Config)
	// Resolution adds the built-in remote resolvers and verification. Optional.
	Resolution resolution.Hooks
	// Objects enables PVC cleanup, affinity assistants and migration from Tekton. Optional.
	Objects ObjectClient
	// Pins stores each resolved remote Task and Pipeline, so that child runs use the same version.
	// Optional.
	Pins PinClient
	// Reuse enables crds.AnnotationReuseKey, together with Objects. Optional.
	Reuse ReuseClient
	// RegistryLacks reports whether a run's workspace repository is known to lack one of these manifests. Optional.
	RegistryLacks func(ctx context.Context, run *crds.PipelineRun, digests []string) bool
	// Groups enforces the limits of concurrency groups. Optional.
	Groups *concurrency.Groups
	// Prestart creates pods early for runs with the annotation crds.AnnotationPrestart. Optional.
	Prestart Prestarter
	// ConcurrentCancels is the number of children that one reconcile may cancel at a time. Default: 1.
	// If it is greater than 1, Client must be safe for concurrent use.
	ConcurrentCancels int
}

// Reconciler executes PipelineRuns.
type Reconciler struct {
	config    Config
	parts     Parts
	runClient shell.Runs[crds.PipelineRun, *crds.PipelineRun]

	definitions       definitionLoader
	pvcsAndAssistants pvcAndAssistantManager
	runStates         runStore
	inFlight          shell.InFlight
}

// New returns a Reconciler. It starts no goroutines.
func New(config Config, parts Parts) *Reconciler {
	r := &Reconciler{config: config, parts: parts}
	r.definitions, r.pvcsAndAssistants = definitionLoader{&r.parts, r.runClient.Event}, pvcAndAssistantManager{&r.parts}
	tracker := &shell.Tracker{Gate: parts.Gate, Cache: parts.Caches.PipelineRuns, Known: parts.Caches.Known, Store: &r.runStates}
	r.runClient = shell.Runs[crds.PipelineRun, *crds.PipelineRun]{
		Tracker: tracker, Kind: crds.KindPipelineRun, Cached: parts.Caches.PipelineRun, Head: r.readPartialRun,
		Recorder: parts.Recorder, Started: parts.Trace.Started, Completed: r.traceDone,
	}
	if parts.Client != nil { // the client is optional for a Reconciler that only receives watch events
		r.runClient.Get, r.runClient.Patch = parts.Client.GetPipelineRun, parts.Client.PatchPipelineRun
	}
	return r
}

func (r *Reconciler) currentConfig() Config {
	c := r.config
	c.canFetchRemote, c.sharesDefinitions = r.parts.Resolution.Fetch != nil, r.parts.Resolution.SharedPins != nil
	c.hasObjectClient, c.canStoreDefinitions = r.parts.Objects != nil, r.parts.Pins != nil
	if r.parts.Settings != nil {
		r.parts.Settings(&c)
	}
	return c
}

// maxPlansPerReconcile bounds replanning. It allows one plan for each kind of lookup, one for each
// rejected create, and a final plan.
const maxPlansPerReconcile = 10

// Reconcile advances one run as far as it can. It is safe for concurrent use with different keys.
// An error means that an API call failed. An invalid run gets a failed condition, not an error.
func (r *Reconciler) Reconcile(ctx context.Context, key types.NamespacedName) (result reconcile.Result, err error) {
	r.inFlight.Begin(key)
	defer r.inFlight.End(key)
	uid, version, _ := r.parts.Caches.Known(key)
	if r.runStates.completedAt(key, version) && !r.HasUnended(uid) && !r.hasWaitingPods(uid) {
		return result, nil
	}
	if wait := r.runClient.DeferIfDeleted(key, uid); wait > 0 {
		return reconcile.Result{RequeueAfter: wait}, nil
	}
	o, err := r.observe(ctx, key)
	if o == nil || err != nil {
		return r.runClient.NotObserved(key, uid), err
	}
	defer r.runStates.save(key, o)
	if result, err = r.planAndAct(ctx, key, o); err == nil && !result.Requeue {
		result.RequeueAfter = pure.Soonest(result.RequeueAfter, r.syncWaitingPods(ctx, key, o))
	}
	return result, err
}

// planAndAct executes plans until one needs no further information.
func (r *Reconciler) planAndAct(ctx context.Context, key types.NamespacedName, o *observation) (reconcile.Result, error) {
	for range maxPlansPerReconcile {
		p := r.computePlan(ctx, key, o)
		if replan, result, err := r.executePlan(ctx, key, o, p); !replan || err != nil {
			return result, err
		}
	}
	return reconcile.Result{Requeue: true}, nil
}

// executePlan performs a plan's actions in order, then its lookups. It stops at the first error.
// Adjacent actions that cancel children run concurrently, and all finish before the next action starts.
// The result replan is true if an API response changed o, so that a new plan is needed.
func (r *Reconciler) executePlan(ctx context.Context, key types.NamespacedName, o *observation, p planner.Plan,
) (replan bool, result reconcile.Result, err error) {
	uid := o.Run.UID
	for actions := p.Actions; len(actions) > 0; {
		action, cancels := actions[0], leadingCancels(actions)
		if len(cancels) > 0 {
			if wait := r.showFirstFailure(key, o, cancels); wait > 0 {
				return false, reconcile.Result{RequeueAfter: wait}, nil
			}
			action, err = r.cancelChildren(ctx, key, cancels, o.Run.Status.Annotations[crds.StatusFailedFirst] != "")
		} else {
			replan, err = r.performAction(ctx, key, o, action)
		}
		actions = actions[max(len(cancels), 1):]
		if err != nil {
			result, err = r.runClient.WriteFailed(key, uid, describeAction(action), err)
			return false, result, err
		}
		if replan {
			return true, result, nil
		}
	}
	if p.HasLookups() {
		return r.performLookups(ctx, key, o, p)
	}
	return false, reconcile.Result{RequeueAfter: p.Requeue}, nil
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
		for _, g := range c.byParentUID.Glances(run) {
			if summary, known := c.extractedFields.summarizeChild(c.kind, g); known && !summary.Done() {
				keys = append(keys, g.Key())
			}
		}
	}
	return keys
}

// computePlan calls the planner and reports the plan to the log and the trace hooks.
func (r *Reconciler) computePlan(ctx context.Context, key types.NamespacedName, o *observation) planner.Plan {
	o.updateIndex()
	r.prefetchResults(key, o)
	config := o.config.plannerConfig()
	config.Check.Rules.IgnoreInvalidAnnotations = o.Run != nil && validation.InFlight(o.Run)
	p := planner.Next(o.Observation, time.Now(), config)
	noop := len(p.Actions) == 0 && !p.HasLookups()
	if noop && p.Requeue == 0 && o.Run.IsDone() && !o.HasRunningChildren() {
		r.runStates.with(key, func(record *runRecord) { record.completedVersion = o.Run.ResourceVersion })
	}
	klog.FromContext(ctx).V(4).Info("Planned", "plan", p)
	if r.parts.Trace.Planned != nil {
		r.parts.Trace.Planned(key, toTracePlan(p))
	}
	if noop && r.parts.Trace.Noop != nil {
		r.parts.Trace.Noop(key)
	}
	return p
}
