package taskrun

import (
	"context"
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
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/plan"
)

// PodSelector selects the pods of TaskRuns. A pod cache may be restricted to it.
const PodSelector = layout.LabelTaskRun

// Caches are where a reconcile reads. The functions return private copies that
// the reconcile may change, false for what is not there, and an error for what is
// there and cannot be decoded.
type Caches struct {
	TaskRun func(types.NamespacedName) (crds.TaskRun, bool, error)
	Head    func(types.NamespacedName) (Head, bool, error)
	// Known is which version of a TaskRun there is, without decoding it.
	Known func(types.NamespacedName) (uid types.UID, resourceVersion string, ok bool)
	Task  func(types.NamespacedName) (crds.Task, bool, error)
	Pod   func(types.NamespacedName) (corev1.Pod, bool, error)
	// KnownPod is Known of pods.
	KnownPod func(types.NamespacedName) (uid types.UID, resourceVersion string, ok bool)

	StepAction func(types.NamespacedName) (crds.StepAction, bool, error)
	// LimitRanges are those of a namespace.
	LimitRanges    func(namespace string) ([]corev1.LimitRange, error)
	ServiceAccount func(types.NamespacedName) (corev1.ServiceAccount, bool, error)
	// PreviousNode returns the node that a coscheduling group used last, or "". It may be nil.
	PreviousNode func(namespace, group string) string

	// TaskRuns and Pods are the caches that the functions read, for the gate.
	TaskRuns reconcile.Cache
	Pods     reconcile.Cache
}

// Head is as much of a TaskRun as can be decoded when the whole cannot.
type Head struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		ManagedBy *string `json:"managedBy"`
	} `json:"spec"`
	Status struct {
		Conditions crds.Conditions `json:"conditions"`
	} `json:"status"`
}

// Trace is told what happens; every func may be nil. They are called by the
// worker that did it, after the API server has answered, and hold it up.
type Trace struct {
	// Started: an attempt has been written down. Not called again after a restart.
	Started func(key types.NamespacedName)
	// Done: the run has ended, and this process has written so.
	Done func(Done)
	// Planned: a plan has been made and is about to be acted on.
	Planned func(key types.NamespacedName, p Plan)
	// Noop: that plan had nothing to do.
	Noop func(key types.NamespacedName)
	// FellBack: a pod could not use the image volume.
	FellBack func(key types.NamespacedName, because string)
}

// Done is the end of a run.
type Done struct {
	Key      types.NamespacedName
	Task     string // of spec.taskRef; empty for an embedded task
	Status   corev1.ConditionStatus
	Reason   string
	Duration time.Duration // from start to completion

	PipelineRun string // that the run belongs to; empty for one on its own
}

// Parts are what a Reconciler works with; all are needed but Recorder, Trace and
// Settings.
type Parts struct {
	Caches   Caches
	Client   Client
	Gate     call.Gate
	Images   Images
	Recorder call.Recorder
	Trace    Trace
	// Settings fills in, over the Config that New was given, what an administrator may
	// have changed since. It is asked once in each reconcile, which goes by that to its
	// end. Default: nothing changes.
	Settings func(*Config)
	// Resolution adds the built-in remote resolvers and verification. Optional.
	Resolution resolution.Hooks
	// Groups enforces the limits of concurrency groups. Optional.
	Groups *concurrency.Groups
}

// Reconciler executes TaskRuns.
type Reconciler struct {
	config Config
	parts  Parts
	runs   shell.Runs[crds.TaskRun, *crds.TaskRun]
	memory memory
	modes  modeSelector
}

// New returns a Reconciler, which does nothing by itself.
func New(config Config, parts Parts) *Reconciler {
	r := &Reconciler{config: config, parts: parts}
	tracker := &shell.Tracker{Gate: parts.Gate, Cache: parts.Caches.TaskRuns, Known: parts.Caches.Known}
	r.runs = shell.Runs[crds.TaskRun, *crds.TaskRun]{
		Tracker: tracker, Kind: crds.KindTaskRun, Cached: parts.Caches.TaskRun, Head: r.readHead,
		Recorder: parts.Recorder, Started: parts.Trace.Started, Completed: r.traceCompletion,
	}
	if parts.Client != nil { // a Reconciler that only receives events needs none
		r.runs.Get, r.runs.Patch = parts.Client.GetTaskRun, parts.Client.PatchTaskRun
	}
	return r
}

// A reconcile plans at most this often: for the look-ups of images, for the
// answers to two creations, for the pod of an attempt that is to end, and for what came of
// that.
const maxPlans = 6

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
	defer func() { r.memory.recordRejection(key, o, result) }()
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
		if replan, err = r.execute(ctx, key, o, action); err != nil {
			result, err = r.runs.WriteFailed(key, uid, actionVerb(action), err)
			return false, result, err
		}
		if replan {
			return true, result, nil
		}
	}
	if plan.NeedsRead(p) {
		return r.readMissingInput(ctx, key, o, p)
	}
	return false, reconcile.Result{RequeueAfter: p.Requeue}, nil
}

// plan calls the pure planner and reports the plan to the log and the trace hooks.
func (r *Reconciler) plan(ctx context.Context, key types.NamespacedName, o *observation) Plan {
	p := makePlan(*o, time.Now(), o.config)
	if o.isFinalPlan(p) {
		r.memory.settle(key, o)
	}
	klog.FromContext(ctx).V(4).Info("Planned", "plan", p)
	if r.parts.Trace.Planned != nil {
		r.parts.Trace.Planned(key, p)
	}
	if len(p.Actions) == 0 && !plan.NeedsRead(p) && r.parts.Trace.Noop != nil {
		r.parts.Trace.Noop(key)
	}
	return p
}
