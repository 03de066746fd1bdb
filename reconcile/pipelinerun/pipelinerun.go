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
	"millrace/reconcile"
	"millrace/reconcile/call"
	"millrace/reconcile/concurrency"
	"millrace/reconcile/internal/shell"
	"millrace/reconcile/resolution"
)

// Caches are where a reconcile reads. The functions that return an object return a
// private copy that the reconcile may change, false for what is not there, and an
// error for what is there and cannot be decoded.
type Caches struct {
	PipelineRun func(types.NamespacedName) (crds.PipelineRun, bool, error)
	Head        func(types.NamespacedName) (Head, bool, error)
	// Known is which version of a PipelineRun there is, without decoding it.
	Known     func(types.NamespacedName) (uid types.UID, resourceVersion string, ok bool)
	Pipeline  func(types.NamespacedName) (crds.Pipeline, bool, error)
	Task      func(types.NamespacedName) (crds.Task, bool, error)
	TaskRun   func(types.NamespacedName) (crds.TaskRun, bool, error)
	CustomRun func(types.NamespacedName) (crds.CustomRun, bool, error)
	// Children are the runs that PipelineRuns have made, by the kind of the children.
	Children []Children

	// PipelineRuns, TaskRuns and CustomRuns are the caches that all this is read from,
	// for the gate.
	PipelineRuns reconcile.Cache
	TaskRuns     reconcile.Cache
	CustomRuns   reconcile.Cache
}

// Head is as much of a PipelineRun as can be decoded when the whole cannot.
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

// Trace is told what happens; every func may be nil. They are called by the
// worker that did it, after the API server has answered, and hold it up.
type Trace struct {
	// Started: the run has begun, and that has been written down.
	Started func(key types.NamespacedName)
	// Done: the run has ended, and this process has written so.
	Done func(Done)
	// Planned: a plan has been made and is about to be acted on.
	Planned func(key types.NamespacedName, p Plan)
	// Noop: that plan had nothing to do.
	Noop func(key types.NamespacedName)
}

// Done is the end of a run.
type Done struct {
	Key      types.NamespacedName
	Pipeline string // of spec.pipelineRef; empty for an embedded pipeline
	Status   corev1.ConditionStatus
	Reason   string
	Duration time.Duration // from start to completion
}

// Parts are what a Reconciler works with; all are needed but Recorder, Trace and
// Settings.
type Parts struct {
	Caches   Caches
	Client   Client
	Gate     call.Gate
	Recorder call.Recorder
	Trace    Trace
	// Settings fills in, over the Config that New was given, what an administrator may
	// have changed since. It is asked once in each reconcile, which goes by that to its
	// end. Default: nothing changes.
	Settings func(*Config)
	// Resolution adds the built-in remote resolvers and verification. Optional.
	Resolution resolution.Hooks
	// Objects adds PVC cleanup, affinity assistants and takeover from Tekton. Optional.
	Objects ObjectClient
	// Pins makes the children of a run use the remote definitions that it resolved. Optional.
	Pins PinClient
	// Groups enforces the limits of concurrency groups. Optional.
	Groups *concurrency.Groups
}

// Reconciler executes PipelineRuns.
type Reconciler struct {
	config  Config
	parts   Parts
	runs    shell.Runs[crds.PipelineRun, *crds.PipelineRun]
	memory  memory
	settled reconcile.Settled

	unrecorded unrecorded
}

// New returns a Reconciler, which does nothing by itself.
func New(config Config, parts Parts) *Reconciler {
	r := &Reconciler{config: config, parts: parts}
	tracker := &shell.Tracker{Gate: parts.Gate, Cache: parts.Caches.PipelineRuns, Known: parts.Caches.Known}
	r.runs = shell.Runs[crds.PipelineRun, *crds.PipelineRun]{
		Tracker: tracker, Kind: crds.KindPipelineRun, Cached: parts.Caches.PipelineRun, Head: r.head,
		Recorder: parts.Recorder, Started: parts.Trace.Started, Completed: r.completed,
	}
	if parts.Client != nil { // a Reconciler that only receives events needs none
		r.runs.Get, r.runs.Patch = parts.Client.GetPipelineRun, parts.Client.PatchPipelineRun
	}
	return r
}

// configNow is what a reconcile that begins now goes by.
func (r *Reconciler) configNow() Config {
	c := r.config
	c.canFetch = r.parts.Resolution.Fetch != nil
	c.hasObjects, c.canPin = r.parts.Objects != nil, r.parts.Pins != nil
	if r.parts.Settings != nil {
		r.parts.Settings(&c)
	}
	return c
}

// A reconcile plans at most this often: for the Tasks of the pipeline, for children
// that are missed, for those that no cache shows, for the run itself, for results of
// conditions, of parameters and of the pipeline, for the answers to creations (see
// maxRefused), and for what came of all that.
const maxPlans = 10

// Reconcile brings one run forward by as much as can be done now. It may be
// called by many workers at once, for different keys.
//
// An error is trouble with the API server or the network, and asks for the key to
// be tried again; a run that is wrong is no error but a condition of that run.
func (r *Reconciler) Reconcile(ctx context.Context, key types.NamespacedName) (result reconcile.Result, err error) {
	uid, version, _ := r.parts.Caches.Known(key)
	if r.isSettled(key, uid, version) {
		return result, nil
	}
	if wait := r.runs.DeferIfDeleted(key, uid); wait > 0 {
		return reconcile.Result{RequeueAfter: wait}, nil
	}
	o, err := r.observe(ctx, key)
	if o == nil || err != nil {
		return r.runs.NotObserved(key, uid), err
	}
	defer func() { r.finish(key, o, result) }()
	for range maxPlans {
		p := r.plan(ctx, key, o)
		if replan, result, err := r.act(ctx, key, o, p); !replan || err != nil {
			return result, err
		}
	}
	return reconcile.Result{Requeue: true}, nil
}

// act performs a plan's actions in order, then its lookups, and stops at the first failure.
// It returns replan if a response changed the observation.
func (r *Reconciler) act(ctx context.Context, key types.NamespacedName, o *observation, p Plan) (replan bool, result reconcile.Result, err error) {
	uid := o.Run.UID
	for _, action := range p.Actions {
		if replan, err = r.do(ctx, key, o, action); err != nil {
			result, err = r.runs.WriteFailed(key, uid, verb(action), err)
			return false, result, err
		}
		if replan {
			return true, result, nil
		}
	}
	if p.asks() {
		return r.answer(ctx, key, o, p)
	}
	return false, reconcile.Result{RequeueAfter: p.Requeue}, nil
}

func (r *Reconciler) finish(key types.NamespacedName, o *observation, result reconcile.Result) {
	r.unrecorded.prune(key, o.Run)
	r.memory.keep(key, o, result)
}

func (r *Reconciler) isSettled(key types.NamespacedName, uid types.UID, resourceVersion string) bool {
	return r.settled.Is(key, resourceVersion) && !r.HasUnended(uid)
}

// plan calls the pure planner and reports the plan to the log and the trace hooks.
func (r *Reconciler) plan(ctx context.Context, key types.NamespacedName, o *observation) Plan {
	o.draw()
	p := plan(*o, time.Now(), o.config)
	if o.settles(p) {
		r.settled.Add(key, o.Run.ResourceVersion)
	}
	klog.FromContext(ctx).V(4).Info("Planned", "plan", p)
	if r.parts.Trace.Planned != nil {
		r.parts.Trace.Planned(key, p)
	}
	if len(p.Actions) == 0 && !p.asks() && r.parts.Trace.Noop != nil {
		r.parts.Trace.Noop(key)
	}
	return p
}

// draw takes the pipeline of a run that has begun apart, once for all of its plans, and
// ties its runs to it. One that cannot be is for the plan to tell.
func (o *observation) draw() {
	spec := o.Run.Status.PipelineSpec
	if spec == nil || o.Run.IsDone() {
		return
	}
	if o.Graph == nil || o.Graph.of != spec {
		o.Graph, _ = draw(spec)
	}
	if o.Graph != nil {
		o.Tally = o.Tally.upToDate(o.Graph, o.Run.Status.ChildReferences, o.Children)
	}
}

// HasUnended tells whether the caches have a child of the PipelineRun of that UID that has
// not ended. Of one that is settled it has come since: who made it died of that, and the
// server acted when the run had ended. It looks at each child, decodes none, and may be
// called from anywhere.
func (r *Reconciler) HasUnended(run types.UID) bool {
	return slices.ContainsFunc(r.parts.Caches.Children, func(c Children) bool { return c.someGoOn(run) })
}

// settles tells whether a plan is the last one for its run: it has ended, and so
// have its children.
func (o *observation) settles(p Plan) bool {
	return o.Run.IsDone() && len(p.Actions) == 0 && !p.asks() && p.Requeue == 0 && !o.awaitsChildren()
}

func (o *observation) awaitsChildren() bool {
	for _, c := range o.Children {
		if !c.done() {
			return true
		}
	}
	return false
}
