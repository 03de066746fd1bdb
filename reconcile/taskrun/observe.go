package taskrun

import (
	"context"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/call"
	"millrace/reconcile/resolution"
)

// observeAndRecall adds what earlier reconciles learned to a new observation.
func (r *Reconciler) observeAndRecall(ctx context.Context, key types.NamespacedName) (*observation, error) {
	o, err := r.observe(ctx, key)
	if err == nil {
		r.memory.exchange(key, o)
	}
	return o, err
}

// observe collects what a plan needs, from the caches where they can be trusted.
// They cannot after a write without an answer, and they are not asked whether
// something is absent when a run is to fail for it. nil means: no such run.
func (r *Reconciler) observe(ctx context.Context, key types.NamespacedName) (*observation, error) {
	doubt := r.parts.Gate.InDoubt(key)
	o := &observation{config: r.configNow(), Images: map[string]imageAnswer{}}
	o.Mode, o.MayFallBack = r.injector.mode(o.config.Mode, key.Namespace, time.Now())
	if err := r.observeRun(ctx, key, doubt, o); err != nil || o.Run == nil {
		return nil, err
	}
	if !o.config.ours(o.Run) {
		return o, nil // not a call for what is another controller's
	}
	if err := r.observePod(ctx, doubt, o); err != nil {
		return nil, err
	}
	if known := r.memory.get(key); o.Pod == nil && !o.Run.IsDone() && known.rejected == currentAttempt(o.Run) {
		o.NotBefore = known.retryAt
	}
	if !doubt && o.waits(time.Now()) {
		return o, nil // there is no pod, and no use in asking
	}
	if !doubt && lacksPod(o) {
		if err := r.makeSure(ctx, key, o); err != nil || o.Run == nil {
			return nil, err
		}
	}
	if doubt {
		r.parts.Gate.Clear(key)
	}
	return o, r.observeInputs(ctx, key, o)
}

// observeInputs collects what a run needs to start and to create a pod.
func (r *Reconciler) observeInputs(ctx context.Context, key types.NamespacedName, o *observation) error {
	if err := r.observeSlot(ctx, o); err != nil || o.Wait != nil {
		return err
	}
	if err := r.observeTask(ctx, o); err != nil {
		return err
	}
	if o.Pod != nil || o.Run.IsDone() {
		return nil
	}
	if err := r.observeTektonClaims(ctx, o); err != nil {
		return err
	}
	r.observePreviousNode(o)
	var err error
	if o.LimitRanges, err = r.parts.Caches.LimitRanges(key.Namespace); err != nil {
		return fmt.Errorf("read LimitRanges: %w", err)
	}
	return r.observeCredentials(ctx, o)
}

// lacksPod tells an attempt that was written down and has no pod. Either its pod is
// still to be made, or it had one.
func lacksPod(o *observation) bool {
	return o.Pod == nil && o.Run.Status.TaskSpec != nil && !o.Run.IsDone() && o.Run.DeletionTimestamp == nil
}

// makeSure asks the server whether the attempt of a run without a pod has begun, or
// the run is there at all. The cache may not know yet: after a restart it can be
// older than what this program's predecessor wrote, and a pod that is made for such
// a run does its steps twice.
func (r *Reconciler) makeSure(ctx context.Context, key types.NamespacedName, o *observation) error {
	if err := r.observeRun(ctx, key, true, o); err != nil || o.Run == nil {
		return err
	}
	return r.observePod(ctx, false, o)
}

func (r *Reconciler) observeRun(ctx context.Context, key types.NamespacedName, fromServer bool, o *observation) (err error) {
	o.Run, o.Unreadable, err = r.runs.Read(ctx, key, fromServer)
	return err
}

func (r *Reconciler) head(key types.NamespacedName) (crds.TaskRun, bool, error) {
	head, ok, err := r.parts.Caches.Head(key)
	return crds.TaskRun{
		ObjectMeta: head.ObjectMeta,
		Spec:       crds.TaskRunSpec{ManagedBy: head.Spec.ManagedBy},
		Status:     crds.TaskRunStatus{Conditions: head.Status.Conditions},
	}, ok, err
}

// observePod looks for the pod under the one name that the attempt's pod can have.
func (r *Reconciler) observePod(ctx context.Context, doubt bool, o *observation) error {
	key := types.NamespacedName{Namespace: o.Run.Namespace, Name: podName(o.Run)}
	o.PodSought = false
	if !doubt {
		pod, ok, err := r.parts.Caches.Pod(key)
		if err != nil {
			return fmt.Errorf("read pod: %w", err)
		}
		if ok && (len(pod.Spec.Containers) > 0 || whose(&pod, o.Run) != ours) {
			o.Pod = &pod
			return nil
		}
		// The cache holds pods with our label only: one whose label was taken away
		// looks deleted.
		if !ok && (!begun(o.Run.Status.Steps) || o.Run.IsDone()) {
			return nil
		}
		// No server stores a pod without containers: that is an object of another kind,
		// which nothing tells apart within a list in protobuf. Nobody tells the cache of
		// the pod again that has ended, so it would look for ever like one that waits
		// (seed 2047).
	}
	if doubt {
		// The server may have it no more, and the cache be behind: then that it had
		// begun is known from there alone.
		if pod, ok, err := r.parts.Caches.Pod(key); ok && err == nil {
			r.PodGone(&pod, true)
		}
	}
	return r.readPod(ctx, types.NamespacedName{Namespace: o.Run.Namespace, Name: o.Run.Name}, o)
}

// readPod asks the server for the pod, and has the next reconcile wait for the
// cache to be where the server was, if the cache will ever have the pod.
func (r *Reconciler) readPod(ctx context.Context, run types.NamespacedName, o *observation) error {
	pod, err := r.parts.Client.GetPod(ctx, types.NamespacedName{Namespace: run.Namespace, Name: podName(o.Run)})
	o.PodSought = err == nil || apierrors.IsNotFound(err)
	if apierrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("get pod: %w", err)
	}
	o.Pod = pod
	o.PodUncached = pod.Labels[labelTaskRun] == ""
	if !o.PodUncached {
		r.parts.Gate.Wrote(run, r.parts.Caches.Pods, pod.ResourceVersion)
	}
	return nil
}

// observeTask fetches the Task of a run that has not resolved it yet. A Task
// that was created together with its run may reach its cache later than the run
// did, so the server is asked before a run fails for the want of one.
func (r *Reconciler) observeTask(ctx context.Context, o *observation) error {
	run := o.Run
	if run.Status.TaskSpec != nil || run.IsDone() {
		return nil
	}
	if ref := run.Spec.TaskRef; ref != nil && ref.Name == "" && ref.Resolver == "" { // admission may not have run
		ref.Resolver = o.config.DefaultResolver
	}
	_, refused := source(run, o.config)
	if refused != nil || o.Pod == nil && (run.IsPending() && !run.HasStarted() || run.IsCancelled()) {
		return nil //nolint:nilerr // the plan reports it, or needs no Task
	}
	scope := r.resolutionScope(o)
	task, outcome, err := resolution.Load(ctx, scope, crds.KindTask, taskReference(run), r.task)
	if o.Lookup = outcome; task == nil {
		return err
	}
	if run.Spec.TaskRef == nil {
		run.Spec.TaskSpec = &task.Spec
	} else {
		o.Task = task
	}
	return r.observeActions(ctx, o, scope)
}

func (r *Reconciler) observeActions(ctx context.Context, o *observation, scope *resolution.Scope) error {
	o.Actions = map[string]actionAnswer{}
	for _, name := range actionNames(taskSpec(o.Run, o.Task)) {
		action, outcome, err := resolution.Load(ctx, scope, crds.KindStepAction, resolution.Reference[crds.StepAction]{Name: name}, r.stepAction)
		if err != nil {
			return err
		}
		o.Actions[name] = actionAnswer{action, outcome}
	}
	return r.observeRemoteActions(ctx, o, scope)
}

func (r *Reconciler) stepAction(ctx context.Context, key types.NamespacedName) (action *crds.StepAction, none, err error) {
	if action, none, err = call.Find(ctx, key, r.parts.Caches.StepAction, r.parts.Client.GetStepAction); err != nil {
		err = fmt.Errorf("get StepAction: %w", err)
	}
	return action, none, err
}

// task returns the Task, or why there is none, or trouble with finding out.
func (r *Reconciler) task(ctx context.Context, key types.NamespacedName) (task *crds.Task, none, trouble error) {
	task, none, trouble = call.Find(ctx, key, r.parts.Caches.Task, r.parts.Client.GetTask)
	if trouble != nil {
		trouble = fmt.Errorf("get Task: %w", trouble)
	}
	return task, none, trouble
}
