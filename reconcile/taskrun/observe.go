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
	arrival        string // the run's queue position if it joins a concurrency group
	previousNode   string // the node that the run's coscheduling group used last
	tektonClaims   bool   // the run's PVCs have Tekton's names
	imageVolumeErr error  // the rejection of a pod with an image volume
}

// inCreateBackoff tells whether nothing is to be done now but to wait. A run that is to end
// does not wait for its pod.
func (o *observation) inCreateBackoff(now time.Time) bool {
	return o.NotBefore.After(now) && o.Run.Status.TaskSpec != nil && !o.Run.IsCancelled()
}

// observe adds what earlier reconciles learned to a new observation.
func (r *Reconciler) observe(ctx context.Context, key types.NamespacedName) (*observation, error) {
	o, err := r.readState(ctx, key)
	if err == nil {
		r.memory.sync(key, o)
	}
	return o, err
}

// readState collects what a plan needs, from the caches where they can be trusted.
// They cannot after a write without an answer, and they are not asked whether
// something is absent when a run is to fail for it. nil means: no such run.
func (r *Reconciler) readState(ctx context.Context, key types.NamespacedName) (*observation, error) {
	bypassCache := r.parts.Gate.InDoubt(key)
	o := &observation{config: r.currentConfig()}
	mode, mayFallBack := r.modes.mode(o.config.Mode, key.Namespace, time.Now())
	o.ImageVolume, o.MayFallBack, o.Images = mode == ModeImageVolume, mayFallBack, map[string]pod.ImageLookup{}
	if err := r.observeRun(ctx, key, bypassCache, o); err != nil || o.Run == nil {
		return nil, err
	}
	if !o.config.manages(o.Run) {
		return o, nil // not a call for what is another controller's
	}
	if err := r.observePod(ctx, bypassCache, o); err != nil {
		return nil, err
	}
	if state := r.memory.get(key); o.Pod == nil && !o.Run.IsDone() && state.rejectedAttempt == currentAttempt(o.Run) {
		o.NotBefore = state.retryAt
	}
	if !bypassCache && o.inCreateBackoff(time.Now()) {
		return o, nil // there is no pod, and no use in asking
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
	return r.secrets().observeCredentials(ctx, o)
}

// isMissingPod tells an attempt that was written down and has no pod. Either its pod is
// still to be made, or it had one.
func isMissingPod(o *observation) bool {
	return o.Pod == nil && o.Run.Status.TaskSpec != nil && !o.Run.IsDone() && o.Run.DeletionTimestamp == nil
}

// rereadRun asks the server whether the attempt of a run without a pod has begun, or
// the run is there at all. The cache may not know yet: after a restart it can be
// older than what this program's predecessor wrote, and a pod that is made for such
// a run does its steps twice.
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

// observePod looks for the pod under the one name that the attempt's pod can have.
func (r *Reconciler) observePod(ctx context.Context, bypassCache bool, o *observation) error {
	key := types.NamespacedName{Namespace: o.Run.Namespace, Name: podName(o.Run)}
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
		// The cache holds pods with our label only: one whose label was taken away
		// looks deleted.
		if !ok && (!status.StepsStarted(o.Run.Status.Steps) || o.Run.IsDone()) {
			return nil
		}
		// No server stores a pod without containers: that is an object of another kind,
		// which nothing tells apart within a list in protobuf. Nobody tells the cache of
		// the pod again that has ended, so it would look for ever like one that waits
		// (seed 2047).
	}
	if bypassCache {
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

// observeGroupSlot requests a slot for a run that has joined a concurrency group, and reads
// the arrival of any other.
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
		o.arrival = r.parts.Groups.Arrival(run, run.Status.Annotations)
	}
	return nil
}

// A workspace that is bound to a template gets a PersistentVolumeClaim of its own,
// which is the run's and goes with it. Its name follows from the run, as that of the
// pod does, so that making it twice is making it once; all attempts share it.

// observeTektonClaims finds out whether Tekton created the PVCs of a started run, so
// that the next pod mounts them too.
func (r *Reconciler) observeTektonClaims(ctx context.Context, o *observation) (err error) {
	if claims := taskspec.Claims(o.Run, o.config.workspaceConfig(o.Run, true)); len(claims) > 0 {
		o.tektonClaims, err = r.parts.Client.HasClaim(ctx, types.NamespacedName{Namespace: o.Run.Namespace, Name: claims[0].Name})
	}
	return err
}
