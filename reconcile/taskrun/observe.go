package taskrun

import (
	"cmp"
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/concurrency"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/plan"
	"millrace/reconcile/taskrun/internal/pod"
	"millrace/reconcile/taskrun/internal/status"
	"millrace/reconcile/taskrun/internal/taskspec"
)

// An observation holds everything that one reconcile has read, including the planner's input.
type observation struct {
	plan.Observation

	config             Config // a snapshot of the settings, used for the whole reconcile
	queuePosition      string // the run's position in the queue of its concurrency group
	previousNode       string // the node that the run's coscheduling group used last
	usesTektonPVCNames bool   // Tekton created the run's PVCs, so they follow Tekton's naming scheme
	imageVolumeErr     error  // the error with which the API server rejected a pod that had an image volume
}

// inCreateBackoff reports whether the run is waiting to retry a rejected pod creation.
func (o *observation) inCreateBackoff(now time.Time) bool {
	return o.NotBefore.After(now) && o.Run.Status.TaskSpec != nil && !o.Run.IsCancelled()
}

// setPod records the pod that has the attempt's pod name, as either Pod or Waiting.
func (o *observation) setPod(pod *corev1.Pod) {
	o.Pod, o.Waiting, o.PodVanished = pod, nil, false
	if layout.IsWaiting(pod) {
		o.Pod, o.Waiting = nil, pod
	}
}

// observe reads the run and its related objects, and adds the state that runStore holds for it.
func (r *Reconciler) observe(ctx context.Context, key types.NamespacedName) (*observation, error) {
	o, err := r.readClusterState(ctx, key)
	if err == nil {
		r.runStates.syncObservation(key, o)
	}
	return o, err
}

// readClusterState reads the run and its related objects, or returns nil if the run does not exist.
// It uses the caches, unless the outcome of an earlier write is unknown.
func (r *Reconciler) readClusterState(ctx context.Context, key types.NamespacedName) (*observation, error) {
	bypassCache := r.deps.Gate.InDoubt(key)
	o := &observation{config: r.currentConfig()}
	mode, mayFallBack := r.modeSelector.selectMode(o.config.Mode, key.Namespace, time.Now())
	o.ImageVolume, o.MayFallBack, o.Images = mode == ModeImageVolume, mayFallBack, map[string]pod.ImageLookup{}
	if err := r.observeRun(ctx, key, bypassCache, o); err != nil || o.Run == nil {
		return nil, err
	}
	if !o.config.managesRun(o.Run) {
		return o, nil // make no API calls for another controller's run
	}
	if err := r.observePod(ctx, bypassCache, o); err != nil {
		return nil, err
	}
	if state := r.runStates.getActiveState(key); o.Pod == nil && !o.Run.IsDone() && state.rejectedAttempt == currentAttempt(o.Run) &&
		state.retryCreateAt.After(time.Now()) {
		o.NotBefore = state.retryCreateAt
	}
	if !bypassCache && o.inCreateBackoff(time.Now()) {
		return o, nil // the run is waiting to retry a rejected pod, so skip the remaining reads
	}
	if !bypassCache && isMissingPod(o) {
		if err := r.rereadRun(ctx, key, o); err != nil || o.Run == nil {
			return nil, err
		}
	}
	if bypassCache {
		r.deps.Gate.Clear(key)
	}
	return o, r.observePodInputs(ctx, key, o)
}

// observePodInputs reads the concurrency slot, definitions, LimitRanges and Secrets that a pod needs.
func (r *Reconciler) observePodInputs(ctx context.Context, key types.NamespacedName, o *observation) error {
	if err := r.observeConcurrencySlot(ctx, o); err != nil || o.GroupWait != nil {
		return err
	}
	if err := (definitionLoader{&r.deps, r.runClient.Event}).observeTask(ctx, o); err != nil {
		return err
	}
	if o.Pod != nil || o.Run.IsDone() {
		return nil
	}
	if err := r.detectTektonPVCs(ctx, o); err != nil {
		return err
	}
	if err := r.observeCaches(ctx, o); err != nil {
		return err
	}
	r.observePreviousNode(o)
	var err error
	if o.LimitRanges, err = r.deps.Caches.LimitRanges(key.Namespace); err != nil {
		return fmt.Errorf("read LimitRanges: %w", err)
	}
	return r.secretReader().observeCredentials(ctx, o)
}

func isMissingPod(o *observation) bool {
	return o.Pod == nil && o.Run.Status.TaskSpec != nil && !o.Run.IsDone() && o.Run.DeletionTimestamp == nil
}

// rereadRun reads the run from the API server before its missing pod is recreated. After a
// controller restart the cached run may be stale, and a new pod could run the steps twice.
func (r *Reconciler) rereadRun(ctx context.Context, key types.NamespacedName, o *observation) error {
	if err := r.observeRun(ctx, key, true, o); err != nil || o.Run == nil {
		return err
	}
	return r.observePod(ctx, false, o)
}

func (r *Reconciler) observeRun(ctx context.Context, key types.NamespacedName, fromServer bool, o *observation) (err error) {
	o.Run, o.DecodeErr, err = r.runClient.Read(ctx, key, fromServer)
	return err
}

func (r *Reconciler) readPartialRun(key types.NamespacedName) (crds.TaskRun, bool, error) {
	head, ok, err := r.deps.Caches.Head(key)
	return crds.TaskRun{
		ObjectMeta: head.ObjectMeta,
		Spec:       crds.TaskRunSpec{ManagedBy: head.Spec.ManagedBy},
		Status:     crds.TaskRunStatus{Conditions: head.Status.Conditions},
	}, ok, err
}

func (r *Reconciler) observePod(ctx context.Context, bypassCache bool, o *observation) error {
	key := types.NamespacedName{Namespace: o.Run.Namespace, Name: layout.PodName(o.Run)}
	o.PodFromServer, o.Waiting = false, nil
	if !bypassCache {
		pod, ok, err := r.deps.Caches.Pod(key)
		if err != nil {
			return fmt.Errorf("read pod: %w", err)
		}
		if ok && layout.IsWaiting(&pod) { // the attempt has no pod, unless the cache has yet to show the adoption
			o.Waiting, ok = &pod, false
		}
		if ok && (len(pod.Spec.Containers) > 0 || !metav1.IsControlledBy(&pod, o.Run)) {
			o.Pod = &pod
			return nil
		}
		// Trust a cache miss unless the steps are running. A running pod that lost its label is not
		// cached, so it is read from the API server below.
		if !ok && (!status.StepsStarted(o.Run.Status.Steps) || o.Run.IsDone()) {
			return nil
		}
		// A cached pod without containers is corrupt: an object of another kind was decoded as a
		// pod. Read the pod from the API server, because no watch event may come to correct the
		// cache.
	}
	if bypassCache {
		// The pod may be gone from the API server, so record now whether its cached copy had
		// started.
		if pod, ok, err := r.deps.Caches.Pod(key); ok && err == nil {
			r.PodGone(&pod, true)
			if layout.IsWaiting(&pod) {
				o.Waiting = &pod
			}
			o.PodVanished = metav1.IsControlledBy(&pod, o.Run) // readPod clears this if the pod exists
		}
	}
	return r.readPod(ctx, types.NamespacedName{Namespace: o.Run.Namespace, Name: o.Run.Name}, o)
}

// readPod reads the pod from the API server, and makes the next reconcile wait for the pod cache.
func (r *Reconciler) readPod(ctx context.Context, run types.NamespacedName, o *observation) error {
	pod, err := r.deps.Client.GetPod(ctx, types.NamespacedName{Namespace: run.Namespace, Name: layout.PodName(o.Run)})
	o.PodFromServer = err == nil || apierrors.IsNotFound(err)
	if apierrors.IsNotFound(err) {
		o.Waiting, o.PodVanished = nil, o.PodVanished || o.Waiting != nil
		return nil
	}
	if err != nil {
		return fmt.Errorf("get pod: %w", err)
	}
	o.setPod(pod)
	// In a cluster shared with Tekton, only pods with the label crds.LabelEngine are cached. A pod lacks it if Tekton created the pod just
	// before the run got that label.
	cached := pod.Labels[layout.LabelTaskRun] != "" && (pod.Labels[crds.LabelEngine] != "" || o.Run.Labels[crds.LabelEngine] == "")
	o.PodUncached = !cached && o.Pod != nil
	if cached {
		r.deps.Gate.Wrote(run, r.deps.Caches.Pods, pod.ResourceVersion)
	}
	return nil
}

// observeNode reads the state of the node that the attempt's pod is bound to. That may be a prestarted pod that the run has not adopted yet.
func (r *Reconciler) observeNode(o *observation) {
	o.NodeState = ""
	if pod := cmp.Or(o.Pod, o.Waiting); pod != nil && pod.Spec.NodeName != "" && r.deps.Caches.NodeState != nil {
		o.NodeState = r.deps.Caches.NodeState(pod.Spec.NodeName)
	}
}

// observeConcurrencySlot requests a slot for a run in a concurrency group, or reads its queue position.
func (r *Reconciler) observeConcurrencySlot(ctx context.Context, o *observation) error {
	run := o.Run
	canStart := run.Status.TaskSpec == nil && o.Pod == nil && run.Spec.Status == "" && run.DeletionTimestamp == nil && !run.IsDone() && o.DecodeErr == nil
	switch {
	case !canStart, r.deps.Groups == nil:
	case concurrency.Joined(run):
		wait, err := r.deps.Groups.Admit(ctx, run)
		o.GroupWait = (*plan.GroupWait)(wait)
		return err
	default:
		o.queuePosition = r.deps.Groups.Arrival(run, run.Status.Annotations)
	}
	return nil
}

// detectTektonPVCs checks whether Tekton created the run's PVCs. If so, new pods mount those.
func (r *Reconciler) detectTektonPVCs(ctx context.Context, o *observation) (err error) {
	run := *o.Run
	if run.Status.TaskSpec == nil && run.Status.Annotations[crds.StatusTakenOver] != "" { // the task is being resolved again
		run.Status.TaskSpec = taskspec.Written(o.Run, o.Task)
	}
	if claims := taskspec.Claims(&run, o.config.workspaceConfig(true)); len(claims) > 0 {
		o.usesTektonPVCNames, err = r.deps.Client.HasClaim(ctx, types.NamespacedName{Namespace: o.Run.Namespace, Name: claims[0].Name})
	}
	return err
}
