package taskrun

import (
	"context"
	"fmt"
	"time"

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

// An observation holds the planner's input and the other state of one reconcile.
type observation struct {
	plan.Observation

	config         Config // fixed for the whole reconcile
	queuePosition  string // the run's queue position if it joins a concurrency group
	previousNode   string // the node that the run's coscheduling group used last
	tektonClaims   bool   // the run's PVCs have Tekton's names
	imageVolumeErr error  // the rejection of a pod with an image volume
}

// inCreateBackoff reports whether the run is waiting to retry a rejected pod creation.
func (o *observation) inCreateBackoff(now time.Time) bool {
	return o.NotBefore.After(now) && o.Run.Status.TaskSpec != nil && !o.Run.IsCancelled()
}

// observe reads the run's state and adds what earlier reconciles recorded.
func (r *Reconciler) observe(ctx context.Context, key types.NamespacedName) (*observation, error) {
	o, err := r.readState(ctx, key)
	if err == nil {
		r.runStates.sync(key, o)
	}
	return o, err
}

// readState returns nil if the run does not exist. It reads from the caches, unless the outcome of
// an earlier write is unknown.
func (r *Reconciler) readState(ctx context.Context, key types.NamespacedName) (*observation, error) {
	bypassCache := r.parts.Gate.InDoubt(key)
	o := &observation{config: r.currentConfig()}
	mode, mayFallBack := r.modeSelector.mode(o.config.Mode, key.Namespace, time.Now())
	o.ImageVolume, o.MayFallBack, o.Images = mode == ModeImageVolume, mayFallBack, map[string]pod.ImageLookup{}
	if err := r.observeRun(ctx, key, bypassCache, o); err != nil || o.Run == nil {
		return nil, err
	}
	if !o.config.manages(o.Run) {
		return o, nil // make no API calls for another controller's run
	}
	if err := r.observePod(ctx, bypassCache, o); err != nil {
		return nil, err
	}
	if state := r.runStates.get(key); o.Pod == nil && !o.Run.IsDone() && state.rejectedAttempt == currentAttempt(o.Run) {
		o.NotBefore = state.retryAt
	}
	if !bypassCache && o.inCreateBackoff(time.Now()) {
		return o, nil // the pod was rejected, so there is nothing more to read
	}
	if !bypassCache && isMissingPod(o) {
		if err := r.rereadRun(ctx, key, o); err != nil || o.Run == nil {
			return nil, err
		}
	}
	if bypassCache {
		r.parts.Gate.Clear(key)
	}
	return o, r.observeInputs(ctx, key, o)
}

// observeInputs collects what a run needs to start and to create a pod.
func (r *Reconciler) observeInputs(ctx context.Context, key types.NamespacedName, o *observation) error {
	if err := r.observeGroupSlot(ctx, o); err != nil || o.GroupWait != nil {
		return err
	}
	if err := (definitionLoader{&r.parts}).observeTask(ctx, o); err != nil {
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
	return r.secretReader().observeCredentials(ctx, o)
}

// isMissingPod reports whether a started, unfinished run has no pod.
func isMissingPod(o *observation) bool {
	return o.Pod == nil && o.Run.Status.TaskSpec != nil && !o.Run.IsDone() && o.Run.DeletionTimestamp == nil
}

// rereadRun reads a run without a pod from the API server. After a restart the cache may predate
// the previous process's writes, and a new pod would then run the steps twice.
func (r *Reconciler) rereadRun(ctx context.Context, key types.NamespacedName, o *observation) error {
	if err := r.observeRun(ctx, key, true, o); err != nil || o.Run == nil {
		return err
	}
	return r.observePod(ctx, false, o)
}

func (r *Reconciler) observeRun(ctx context.Context, key types.NamespacedName, fromServer bool, o *observation) (err error) {
	o.Run, o.DecodeErr, err = r.runs.Read(ctx, key, fromServer)
	return err
}

func (r *Reconciler) readHead(key types.NamespacedName) (crds.TaskRun, bool, error) {
	head, ok, err := r.parts.Caches.Head(key)
	return crds.TaskRun{
		ObjectMeta: head.ObjectMeta,
		Spec:       crds.TaskRunSpec{ManagedBy: head.Spec.ManagedBy},
		Status:     crds.TaskRunStatus{Conditions: head.Status.Conditions},
	}, ok, err
}

func (r *Reconciler) observePod(ctx context.Context, bypassCache bool, o *observation) error {
	key := types.NamespacedName{Namespace: o.Run.Namespace, Name: layout.PodName(o.Run)}
	o.PodFromServer = false
	if !bypassCache {
		pod, ok, err := r.parts.Caches.Pod(key)
		if err != nil {
			return fmt.Errorf("read pod: %w", err)
		}
		if ok && (len(pod.Spec.Containers) > 0 || !metav1.IsControlledBy(&pod, o.Run)) {
			o.Pod = &pod
			return nil
		}
		// The cache holds only labelled pods, so a started pod that is missing may still exist.
		if !ok && (!status.StepsStarted(o.Run.Status.Steps) || o.Run.IsDone()) {
			return nil
		}
		// A cached pod without containers is really an object of another kind, which a protobuf
		// list cannot reveal. A completed pod gets no more events to correct it, so read the real
		// pod.
	}
	if bypassCache {
		// If the API server no longer has the pod, only the cache shows whether it started.
		if pod, ok, err := r.parts.Caches.Pod(key); ok && err == nil {
			r.PodGone(&pod, true)
		}
	}
	return r.readPod(ctx, types.NamespacedName{Namespace: o.Run.Namespace, Name: o.Run.Name}, o)
}

// readPod reads the pod from the API server, and makes the next reconcile wait for the pod cache.
func (r *Reconciler) readPod(ctx context.Context, run types.NamespacedName, o *observation) error {
	pod, err := r.parts.Client.GetPod(ctx, types.NamespacedName{Namespace: run.Namespace, Name: layout.PodName(o.Run)})
	o.PodFromServer = err == nil || apierrors.IsNotFound(err)
	if apierrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("get pod: %w", err)
	}
	o.Pod = pod
	o.PodUncached = pod.Labels[layout.LabelTaskRun] == ""
	if !o.PodUncached {
		r.parts.Gate.Wrote(run, r.parts.Caches.Pods, pod.ResourceVersion)
	}
	return nil
}

// observeGroupSlot requests a slot for a run in a concurrency group, or reads its queue position.
func (r *Reconciler) observeGroupSlot(ctx context.Context, o *observation) error {
	run := o.Run
	canStart := run.Status.TaskSpec == nil && o.Pod == nil && run.Spec.Status == "" && run.DeletionTimestamp == nil && !run.IsDone() && o.DecodeErr == nil
	switch {
	case !canStart, r.parts.Groups == nil:
	case concurrency.Joined(run):
		wait, err := r.parts.Groups.Admit(ctx, run)
		o.GroupWait = (*plan.GroupWait)(wait)
		return err
	default:
		o.queuePosition = r.parts.Groups.Arrival(run, run.Status.Annotations)
	}
	return nil
}

// observeTektonClaims checks whether Tekton created the run's PVCs, which the next pod must mount.
func (r *Reconciler) observeTektonClaims(ctx context.Context, o *observation) (err error) {
	if claims := taskspec.Claims(o.Run, o.config.workspaceConfig(o.Run, true)); len(claims) > 0 {
		o.tektonClaims, err = r.parts.Client.HasClaim(ctx, types.NamespacedName{Namespace: o.Run.Namespace, Name: claims[0].Name})
	}
	return err
}
