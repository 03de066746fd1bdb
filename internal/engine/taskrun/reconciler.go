package taskrun

import (
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"millrace/crds"
	"millrace/internal/engine/placement"
	"millrace/internal/engine/runclient"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/taskrun/workspace"
	"millrace/internal/formats/retrywait"
	"millrace/reconcile"
)

// Reconciler executes TaskRuns. Each reconcile observes one run, asks package planner what to do, and does it.
type Reconciler struct {
	config   Config
	parts    Parts
	features []Feature

	runClient    runclient.Runs[crds.TaskRun, *crds.TaskRun]
	store        runStore
	inFlight     runclient.InFlight
	modeSelector modeSelector
	eventReads   chan struct{} // one item for each worker that is reading pod events
	planHooks    []planner.Feature
	podHooks     []pod.Feature
}

// New returns a Reconciler with these optional features. It starts no goroutines.
func New(config Config, parts Parts, features []Feature) *Reconciler {
	r := &Reconciler{config: config, parts: parts, features: features, eventReads: make(chan struct{}, maxEventReads)}
	for _, f := range features {
		r.planHooks, r.podHooks = append(r.planHooks, f.Plan), append(r.podHooks, f.Pod)
	}
	tracker := &runclient.Tracker{Gate: parts.Gate, Cache: parts.Caches.TaskRuns, Known: parts.Caches.Known, Store: &r.store}
	r.runClient = runclient.Runs[crds.TaskRun, *crds.TaskRun]{
		Tracker: tracker, Kind: crds.KindTaskRun, Cached: parts.Caches.TaskRun, Head: r.readPartialRun,
		Recorder: parts.Recorder, Started: parts.Trace.Started, Warned: parts.Trace.Warned, Completed: r.traceCompletion,
	}
	if parts.Client != nil { // Client is nil for a Reconciler that is used only for PodGone and Forget
		r.runClient.Get, r.runClient.Patch = parts.Client.GetTaskRun, parts.Client.PatchTaskRun
	}
	return r
}

// maxPlansPerReconcile limits how often one reconcile calls the planner. It plans again after each
// new response: nine plans cover the image lookups, a dry run, four creates, a pod read and the final write.
const maxPlansPerReconcile = 9

// Reconcile observes a run, and then plans and acts until the run can advance no further. It is safe for concurrent use with
// different keys. An error means that an API call failed. An invalid run gets a failed condition, not an error.
func (r *Reconciler) Reconcile(ctx context.Context, key types.NamespacedName) (result reconcile.Result, err error) {
	r.inFlight.Begin(key)
	defer r.inFlight.End(key)
	uid, version, _ := r.parts.Caches.Known(key)
	if r.needsNoMoreWork(key, version) {
		return result, nil
	}
	if wait := r.runClient.DeferIfDeleted(key, uid); wait > 0 {
		return reconcile.Result{RequeueAfter: wait}, nil
	}

	p := r.newPass(key)
	if err := p.observe(ctx); err != nil {
		return r.runClient.NotObserved(key, uid), err
	}
	p.SyncMemory()
	if p.Run == nil {
		return r.runClient.NotObserved(key, uid), nil
	}
	defer func() { r.store.recordCreateBackoff(key, p, result) }()
	for range maxPlansPerReconcile {
		next := p.planAndTrace(ctx)
		if replan, result, err := p.act(ctx, next); !replan || err != nil {
			return result, err
		}
	}
	return reconcile.Result{Requeue: true}, nil
}

// A Pass is one reconcile of one run. It holds what the reconcile has read, and gives features what they need to read and write.
type Pass struct {
	planner.Observation
	Key        types.NamespacedName
	Config     Config // a snapshot of the settings
	Workspaces workspace.Config
	API        Client
	DryRun     bool // Run does not exist, so the Pass keeps nothing and records no events

	r              *Reconciler
	store          *runStore
	plannedAt      time.Time
	rejected       attemptID // the attempt whose pod the API server has rejected in this pass
	imageVolumeErr error     // the error with which the API server rejected a pod that had an image volume
	podWasAbsent   bool      // an earlier reconcile found no pod on the API server, and none has been submitted since
	runNotReread   bool      // Run has no pod and comes from the cache, so a write without a precondition must confirm it first
}

func (r *Reconciler) newPass(key types.NamespacedName) *Pass {
	p := &Pass{Key: key, Config: r.currentConfig(key.Namespace), API: r.parts.Client, r: r, store: &r.store}
	p.Workspaces = workspace.Config{DefaultBinding: p.Config.WorkspaceBinding, ClaimName: placement.ClaimName}
	mode, mayFallBack := r.modeSelector.selectMode(p.Config.Mode, key.Namespace, time.Now())
	if avoid := r.parts.Caches.AvoidImageVolumes; mayFallBack && avoid != nil && avoid() {
		mode = ModeInitContainer
	}
	p.ImageVolume, p.MayFallBack, p.Images = mode == ModeImageVolume, mayFallBack, map[string]pod.ImageLookup{}
	return p
}

// Plan returns the next step for what has been observed so far. It makes no API calls.
func (p *Pass) Plan(now time.Time) planner.Plan {
	config := p.Config.plannerConfig(p.Workspaces)
	config.Features, config.Pod.Features = p.r.planHooks, p.r.podHooks
	return planner.Next(p.Observation, now, config)
}

func (p *Pass) planAndTrace(ctx context.Context) planner.Plan {
	p.observeNode()
	p.plannedAt = time.Now()
	next := p.Plan(p.plannedAt)
	if p.isFinalPlan(next) {
		p.store.markFinished(p.Key, p)
	}
	klog.FromContext(ctx).V(4).Info("Planned", "plan", next)
	trace := p.r.parts.Trace
	if trace.Planned != nil {
		trace.Planned(p.Key, next)
	}
	if len(next.Actions) == 0 && !planner.HasLookups(next) && trace.Noop != nil {
		trace.Noop(p.Key)
	}
	return next
}

func (r *Reconciler) readPartialRun(key types.NamespacedName) (crds.TaskRun, bool, error) {
	head, ok, err := r.parts.Caches.Head(key)
	return crds.TaskRun{
		ObjectMeta: head.ObjectMeta,
		Spec:       crds.TaskRunSpec{ManagedBy: head.Spec.ManagedBy, Status: head.Spec.Status},
		Status:     crds.TaskRunStatus{StartTime: head.Status.StartTime, Conditions: head.Status.Conditions},
	}, ok, err
}

func (r *Reconciler) traceCompletion(key types.NamespacedName, run *crds.TaskRun) {
	for _, f := range r.features {
		if f.Completed != nil {
			f.Completed(run)
		}
	}
	if condition := run.Succeeded(); r.parts.Trace.Done != nil {
		r.parts.Trace.Done(Done{
			Key:      key,
			Task:     taskRefName(run),
			Status:   condition.Status,
			Reason:   condition.Reason,
			Duration: run.Status.CompletionTime.Sub(run.Status.StartTime.Time),

			PipelineRun: run.Labels[crds.LabelPipelineRun],
		})
	}
}

func (r *Reconciler) traceFailedAttempt(key types.NamespacedName, before, after crds.TaskRunStatus) {
	if reasons := failureReasons(after); r.parts.Trace.AttemptFailed != nil && len(reasons) > len(failureReasons(before)) {
		r.parts.Trace.AttemptFailed(key, reasons[len(reasons)-1])
	}
}

// failureReasons returns the reason of each failed attempt, in order.
func failureReasons(s crds.TaskRunStatus) (reasons []crds.TaskRunReason) {
	if failed, waits := retrywait.FailedAttempt(s); waits {
		s = failed
	}
	for _, attempt := range append(slices.Clip(s.RetriesStatus), s) {
		if condition, _ := attempt.Conditions.Get(crds.ConditionSucceeded); condition.Status == corev1.ConditionFalse {
			reasons = append(reasons, crds.TaskRunReason(condition.Reason))
		}
	}
	return reasons
}

func taskRefName(run *crds.TaskRun) string {
	if run.Spec.TaskRef == nil {
		return ""
	}
	return run.Spec.TaskRef.Name
}
