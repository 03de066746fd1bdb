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

// PodSelector is the label selector for TaskRun pods. The pod cache needs no other pods.
const PodSelector = layout.LabelTaskRun

// Caches give a reconcile access to cached objects. The functions return a private copy, false for
// a missing object, or an error for an object that cannot be decoded.
type Caches struct {
	TaskRun func(types.NamespacedName) (crds.TaskRun, bool, error)
	Head    func(types.NamespacedName) (Head, bool, error)
	// Known returns the UID and resource version of a TaskRun without decoding it.
	Known func(types.NamespacedName) (uid types.UID, resourceVersion string, ok bool)
	Task  func(types.NamespacedName) (crds.Task, bool, error)
	Pod   func(types.NamespacedName) (corev1.Pod, bool, error)
	// KnownPod returns the UID and resource version of a pod without decoding it.
	KnownPod func(types.NamespacedName) (uid types.UID, resourceVersion string, ok bool)

	StepAction     func(types.NamespacedName) (crds.StepAction, bool, error)
	LimitRanges    func(namespace string) ([]corev1.LimitRange, error)
	ServiceAccount func(types.NamespacedName) (corev1.ServiceAccount, bool, error)
	// PreviousNode returns the node that a coscheduling group used last, or "". It may be nil.
	PreviousNode func(namespace, group string) string
	// NodeState describes a node that is not ready, such as "is unreachable", or returns "". It may be nil.
	NodeState func(name string) string

	// TaskRuns and Pods are the caches that must reflect a run's writes before its next reconcile.
	TaskRuns reconcile.Cache
	Pods     reconcile.Cache
}

// Head holds the fields that are needed to mark a TaskRun as failed if it cannot be fully decoded.
type Head struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		ManagedBy *string `json:"managedBy"`
	} `json:"spec"`
	Status struct {
		Conditions crds.Conditions `json:"conditions"`
	} `json:"status"`
}

// Trace holds optional hooks. The reconciling worker calls them synchronously.
type Trace struct {
	// Started is called once an attempt's start time is stored, but not again after a restart.
	Started func(key types.NamespacedName)
	// Done is called after this process has stored a run's completion.
	Done func(Done)
	// Planned is called before a plan is executed.
	Planned func(key types.NamespacedName, p Plan)
	// Noop is called for a plan without actions or reads.
	Noop func(key types.NamespacedName)
	// FellBack is called when a pod could not use the image volume.
	FellBack func(key types.NamespacedName, because string)
}

// Done describes a completed run.
type Done struct {
	Key      types.NamespacedName
	Task     string // name in spec.taskRef; empty for an embedded task
	Status   corev1.ConditionStatus
	Reason   string
	Duration time.Duration // from start to completion

	PipelineRun string // name of the parent PipelineRun; empty for a standalone run
}

// Parts are the dependencies of a Reconciler. Recorder, Trace and Settings are optional.
type Parts struct {
	Caches   Caches
	Client   Client
	Gate     call.Gate
	Images   Images
	Recorder call.Recorder
	Trace    Trace
	// Settings applies the current settings to a copy of the Config, once per reconcile.
	Settings func(*Config)
	// Resolution adds the built-in remote resolvers and verification. Optional.
	Resolution resolution.Hooks
	// Groups enforces the limits of concurrency groups. Optional.
	Groups *concurrency.Groups
	// SidecarPolicyInstalled reports whether crds.PolicySidecars is in effect. Only then is a pod
	// without sidecars created as ready. Optional.
	SidecarPolicyInstalled func() bool
	// CountCaches receives crds.StatusCaches of each run that completes. Optional.
	CountCaches func(reports string)
}

// Reconciler executes TaskRuns.
type Reconciler struct {
	config       Config
	deps         Parts
	runClient    shell.Runs[crds.TaskRun, *crds.TaskRun]
	runStates    runStore
	inFlight     shell.InFlight
	modeSelector modeSelector
}

// New returns a Reconciler. It starts no goroutines.
func New(config Config, parts Parts) *Reconciler {
	r := &Reconciler{config: config, deps: parts}
	tracker := &shell.Tracker{Gate: parts.Gate, Cache: parts.Caches.TaskRuns, Known: parts.Caches.Known, Store: &r.runStates}
	r.runClient = shell.Runs[crds.TaskRun, *crds.TaskRun]{
		Tracker: tracker, Kind: crds.KindTaskRun, Cached: parts.Caches.TaskRun, Head: r.readPartialRun,
		Recorder: parts.Recorder, Started: parts.Trace.Started, Completed: r.traceCompletion,
	}
	if parts.Client != nil { // Client is nil for a Reconciler that is used only for PodGone and Forget
		r.runClient.Get, r.runClient.Patch = parts.Client.GetTaskRun, parts.Client.PatchTaskRun
	}
	return r
}

// maxPlansPerReconcile limits how often one reconcile calls the planner. It plans again after each
// new response: eight plans cover the image lookups, four creates, a pod read and the final write.
const maxPlansPerReconcile = 8

// Reconcile advances one run as far as possible. It is safe for concurrent use with different keys.
// An error means that an API call failed and the key should be retried; an invalid run is reported
// in the run's condition instead.
func (r *Reconciler) Reconcile(ctx context.Context, key types.NamespacedName) (result reconcile.Result, err error) {
	r.inFlight.Begin(key)
	defer r.inFlight.End(key)
	uid, version, _ := r.deps.Caches.Known(key)
	if r.needsNoMoreWork(key, uid, version) {
		return result, nil
	}
	if wait := r.runClient.DeferIfDeleted(key, uid); wait > 0 {
		return reconcile.Result{RequeueAfter: wait}, nil
	}
	o, err := r.observe(ctx, key)
	if o == nil || err != nil {
		return r.runClient.NotObserved(key, uid), err
	}
	defer func() { r.runStates.recordCreateBackoff(key, o, result) }()
	for range maxPlansPerReconcile {
		p := r.planAndTrace(ctx, key, o)
		if replan, result, err := r.executePlan(ctx, key, o, p); !replan || err != nil {
			return result, err
		}
	}
	return reconcile.Result{Requeue: true}, nil
}

// executePlan performs a plan's actions in order and then its read, and stops at the first failure.
// replan is true if a response changed the observation, so that the caller must plan again.
func (r *Reconciler) executePlan(ctx context.Context, key types.NamespacedName, o *observation, p plan.Plan) (replan bool, result reconcile.Result, err error) {
	uid := o.Run.UID
	for _, action := range p.Actions {
		if replan, err = r.executeAction(ctx, key, o, action); err != nil {
			result, err = r.runClient.WriteFailed(key, uid, describeAction(action), err)
			return false, result, err
		}
		if replan {
			return true, result, nil
		}
	}
	if plan.NeedsRead(p) {
		return r.performPlannedRead(ctx, key, o, p)
	}
	return false, reconcile.Result{RequeueAfter: p.Requeue}, nil
}

func (r *Reconciler) planAndTrace(ctx context.Context, key types.NamespacedName, o *observation) plan.Plan {
	r.observeNode(o)
	p := makePlan(*o, time.Now(), o.config)
	if o.isFinalPlan(p) {
		r.runStates.markFinished(key, o)
	}
	klog.FromContext(ctx).V(4).Info("Planned", "plan", p)
	if r.deps.Trace.Planned != nil {
		r.deps.Trace.Planned(key, exportPlan(p))
	}
	if len(p.Actions) == 0 && !plan.NeedsRead(p) && r.deps.Trace.Noop != nil {
		r.deps.Trace.Noop(key)
	}
	return p
}
