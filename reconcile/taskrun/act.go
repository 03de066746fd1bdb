package taskrun

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"millrace/crds"
	"millrace/reconcile"
	"millrace/reconcile/call"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/plan"
	"millrace/reconcile/taskrun/internal/status"
)

const maxLogBytes = 4 << 20

// logRetryPeriod limits the retries of a log read after the steps finish; the node may come back.
const logRetryPeriod = time.Hour

// readMissingInput performs the read that a plan requested.
func (r *Reconciler) readMissingInput(ctx context.Context, key types.NamespacedName, o *observation, p plan.Plan) (replan bool, result reconcile.Result, err error) {
	if len(p.Lookups) > 0 {
		return true, result, r.lookUpImages(ctx, o, p.Lookups)
	}
	if p.ReadLog {
		return true, result, r.readLog(ctx, o)
	}
	if p.Inquire {
		return true, result, r.readPodEvents(ctx, key, o)
	}
	return r.refreshPod(ctx, key, o)
}

// refreshPod reads the pod from the API server. If only the cache has the pod, the cached run may
// be stale too, so the next reconcile bypasses both caches.
func (r *Reconciler) refreshPod(ctx context.Context, key types.NamespacedName, o *observation) (replan bool, result reconcile.Result, err error) {
	cached := o.Pod != nil
	o.Pod = nil
	if err := r.readPod(ctx, key, o); err != nil {
		return false, result, err
	}
	if cached && o.Pod == nil {
		r.parts.Gate.Doubt(key)
		return false, reconcile.Result{Requeue: true}, nil
	}
	r.runStates.sync(key, o)
	return true, result, nil
}

// readPodEvents reads the pod's latest warning event. A rejected read counts as no warning.
func (r *Reconciler) readPodEvents(ctx context.Context, key types.NamespacedName, o *observation) error {
	warning, err := r.parts.Client.Warning(ctx, o.Pod.Namespace, o.Pod.UID)
	if err != nil && !call.IsAnswer(err) {
		return fmt.Errorf("read the events of the pod: %w", err)
	}
	o.Events = o.Events.Next(o.Pod.UID, time.Now(), warning)
	r.runStates.update(key, func(a *activeRun) { a.events = o.Events })
	return nil
}

// readLog reads the collector's log. A permanent or lasting error means that the results are lost.
func (r *Reconciler) readLog(ctx context.Context, o *observation) error {
	log, err := r.parts.Client.ReadLog(ctx, types.NamespacedName{Namespace: o.Pod.Namespace, Name: o.Pod.Name}, layout.CollectorName, maxLogBytes)
	transient := err != nil && (!call.IsAnswer(err) || apierrors.IsForbidden(err))
	if transient && time.Since(status.FinishedAt(o.Pod)) < logRetryPeriod {
		return fmt.Errorf("read the log of the results: %w", err)
	}
	o.ResultsLogErr = err
	o.ResultsLog = append([]byte{}, log...)
	return nil
}

func actionVerb(action plan.Action) string {
	switch action.(type) {
	case plan.PatchMetadata:
		return "patch metadata of TaskRun"
	case plan.PatchStatus:
		return "patch status of TaskRun"
	case plan.CreatePod:
		return "create pod"
	case plan.CreateClaim:
		return "create PersistentVolumeClaim"
	case plan.FindClaim:
		return "look for PersistentVolumeClaim"
	case plan.CreateRequest:
		return "create ResolutionRequest"
	case plan.DeletePod:
		return "delete pod"
	case plan.MarkPodReady:
		return "mark pod ready"
	case plan.StopPod:
		return "stop pod"
	case plan.UnblockPod:
		return "check the peers of the pod"
	default:
		return "fall back"
	}
}

func (r *Reconciler) execute(ctx context.Context, key types.NamespacedName, o *observation, action plan.Action) (replan bool, err error) {
	switch a := action.(type) {
	case plan.PatchMetadata:
		return call.Judged(&o.StoreErr, r.runs.PatchMetadata(ctx, key, o.Run, a.Labels, a.Annotations))
	case plan.PatchStatus:
		return call.Judged(&o.StoreErr, r.patchStatus(ctx, key, o, a))
	case plan.CreatePod:
		return r.createPod(ctx, key, o, a.Pod)
	case plan.CreateClaim:
		return r.createClaim(ctx, o, a.Claim)
	case plan.FindClaim:
		return r.findClaim(ctx, o, types.NamespacedName{Namespace: key.Namespace, Name: a.Name})
	case plan.CreateRequest:
		return r.createRequest(ctx, o, a.Request)
	case plan.DeletePod:
		version, err := r.deletePod(ctx, key, o, a)
		if apierrors.IsConflict(err) {
			r.parts.Gate.Doubt(key) // the cache may take a long time to catch up
		}
		r.parts.Gate.Wrote(key, r.parts.Caches.Pods, version)
		return false, err
	case plan.StopPod:
		version, err := r.parts.Client.StopPod(ctx, types.NamespacedName{Namespace: key.Namespace, Name: a.Name}, a.UID)
		r.parts.Gate.Wrote(key, r.parts.Caches.Pods, version)
		return false, err
	case plan.UnblockPod:
		return r.unblockPod(ctx, key, o, a)
	case plan.MarkPodReady:
		return false, r.markReady(ctx, key, a)
	case plan.FallBack:
		r.fallBack(ctx, key, o, a)
		return false, nil
	default:
		panic(fmt.Sprintf("action %T", action))
	}
}

func (r *Reconciler) deletePod(ctx context.Context, key types.NamespacedName, o *observation, a plan.DeletePod) (resourceVersion string, err error) {
	if err := r.confirmRunUnchanged(ctx, key, o); err != nil {
		return "", err
	}
	return r.parts.Client.DeletePod(ctx, types.NamespacedName{Namespace: key.Namespace, Name: a.Name}, a.UID, a.Version)
}

// confirmRunUnchanged reads the run from the API server before its pod is deleted. A conflict on
// the later status write cannot undo a deletion that was based on a stale run.
func (r *Reconciler) confirmRunUnchanged(ctx context.Context, key types.NamespacedName, o *observation) error {
	current, err := r.parts.Client.GetTaskRun(ctx, key)
	if err != nil {
		return fmt.Errorf("read the run before its pod is deleted: %w", err)
	}
	if current.ResourceVersion != o.Run.ResourceVersion {
		return apierrors.NewConflict(schema.GroupResource{Group: crds.Group, Resource: crds.ResourceTaskRuns}, key.Name, errors.New("the run has changed since it was observed"))
	}
	return nil
}

func (r *Reconciler) patchStatus(ctx context.Context, key types.NamespacedName, o *observation, action plan.PatchStatus) error {
	patch, err := call.StatusPatch(o.Run.Status, action.Status, o.Run.ResourceVersion)
	if err != nil {
		return err
	}
	version, err := r.parts.Client.PatchTaskRunStatus(ctx, key, patch)
	if err != nil {
		return err
	}
	before := *o.Run
	o.Run.ResourceVersion = version
	o.Run.Status = action.Status
	r.runs.StatusWritten(key, &before, o.Run, before.Status.Conditions)
	return nil
}

// createPod creates the pod, and records a rejection for the next plan. Admission runs before the
// name check, so a rejected pod may already exist, uncached because its labels were removed.
func (r *Reconciler) createPod(ctx context.Context, key types.NamespacedName, o *observation, pod *corev1.Pod) (replan bool, err error) {
	// The watch may have reported a started and deleted pod since this reconcile began.
	if r.runStates.sync(key, o); o.StartObserved {
		return true, nil
	}
	created, err := r.parts.Client.CreatePod(ctx, pod)
	switch {
	case err == nil:
		r.parts.Gate.Wrote(key, r.parts.Caches.Pods, created.ResourceVersion)
		o.Pod = created
		if o.imageVolumeErr != nil {
			r.fallBack(ctx, key, o, plan.FallBack{Because: o.imageVolumeErr.Error()})
		}
		if status.NeedsReadyMark(created) {
			return false, r.markReady(ctx, key, plan.MarkPodReady{Name: created.Name, UID: created.UID})
		}
		return false, nil
	case apierrors.IsAlreadyExists(err):
		return true, r.readPod(ctx, key, o)
	case call.IsAnswer(err), call.WebhookAway(err):
		if readErr := r.readPod(ctx, key, o); readErr != nil {
			return false, readErr
		}
		switch {
		case o.Pod != nil:
		case o.MayFallBack && status.UsesImageVolume(pod) && plan.MayRejectImageVolume(err):
			o.ImageVolume, o.imageVolumeErr = false, err
		default:
			o.CreateErr = err
		}
		return true, nil
	default:
		return false, err
	}
}

// createClaim creates a PVC. The name derives from the run's UID, so an existing PVC is the run's.
// A rejected PVC may also exist: a full quota rejects the repeated create of a retry.
func (r *Reconciler) createClaim(ctx context.Context, o *observation, claim *corev1.PersistentVolumeClaim) (replan bool, err error) {
	err = r.parts.Client.CreateClaim(ctx, claim)
	switch {
	case err == nil, apierrors.IsAlreadyExists(err):
		return false, nil
	case call.IsAnswer(err), call.WebhookAway(err):
		exists, readErr := r.parts.Client.HasClaim(ctx, types.NamespacedName{Namespace: claim.Namespace, Name: claim.Name})
		if readErr != nil || exists {
			return false, readErr
		}
		o.CreateErr = &plan.ClaimError{Name: claim.Name, Err: err}
		return true, nil
	default:
		return false, err
	}
}

func (r *Reconciler) findClaim(ctx context.Context, o *observation, key types.NamespacedName) (replan bool, err error) {
	exists, err := r.parts.Client.HasClaim(ctx, key)
	if err != nil || exists {
		return false, err
	}
	o.LostClaim = key.Name
	return true, nil
}

// createRequest creates a ResolutionRequest. A request that already exists belongs to an earlier
// run with the same name, so the run waits until that request is deleted.
func (r *Reconciler) createRequest(ctx context.Context, o *observation, request *crds.ResolutionRequest) (replan bool, err error) {
	err = r.parts.Client.CreateRequest(ctx, request)
	switch {
	case err == nil:
		return false, nil
	case apierrors.IsAlreadyExists(err):
		o.CreateErr = apierrors.NewConflict(schema.GroupResource{Group: crds.GroupResolution, Resource: crds.ResourceResolutionRequests}, request.Name,
			errors.New("a request of an earlier run is still being deleted"))
		return true, nil
	case call.IsAnswer(err), call.WebhookAway(err):
		o.CreateErr = fmt.Errorf("create ResolutionRequest %q: %w", request.Name, err)
		return true, nil
	default:
		return false, err
	}
}

func (r *Reconciler) fallBack(ctx context.Context, key types.NamespacedName, o *observation, a plan.FallBack) {
	klog.FromContext(ctx).Info("A pod cannot use the image volume of the entrypoint; new pods get an init container for a while",
		"because", a.Because, "for", fallbackPeriod)
	namespace := key.Namespace
	if status.UsesImageVolume(o.Pod) { // admission accepted the image volume, so the node is the cause
		namespace = metav1.NamespaceAll
	}
	r.modeSelector.fallBack(namespace, time.Now())
	o.ImageVolume = false
	if r.parts.Trace.FellBack != nil {
		r.parts.Trace.FellBack(key, a.Because)
	}
}

func (r *Reconciler) traceCompletion(key types.NamespacedName, run *crds.TaskRun) {
	if condition := run.Succeeded(); r.parts.Trace.Done != nil {
		r.parts.Trace.Done(Done{
			Key:      key,
			Task:     taskRefName(run),
			Status:   condition.Status,
			Reason:   condition.Reason,
			Duration: run.Status.CompletionTime.Sub(run.Status.StartTime.Time),

			PipelineRun: run.Labels[layout.LabelPipelineRun],
		})
	}
}

func taskRefName(run *crds.TaskRun) string {
	if run.Spec.TaskRef == nil {
		return ""
	}
	return run.Spec.TaskRef.Name
}

func (r *Reconciler) markReady(ctx context.Context, key types.NamespacedName, a plan.MarkPodReady) error {
	marker, ok := r.parts.Client.(ReadyMarker)
	if !ok {
		return errors.New("the pod waits for the ready annotation: implement ReadyMarker in the Client")
	}
	version, err := marker.MarkPodReady(ctx, types.NamespacedName{Namespace: key.Namespace, Name: a.Name}, a.UID)
	r.parts.Gate.Wrote(key, r.parts.Caches.Pods, version)
	return err
}
