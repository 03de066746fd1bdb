package taskrun

import (
	"context"
	"errors"
	"fmt"
	"strings"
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
	"millrace/reconcile/internal/beside"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/plan"
	"millrace/reconcile/taskrun/internal/status"
)

// performPlannedRead reads what p requests: image configs, a container's log, the pod's Events, or the pod itself.
func (r *Reconciler) performPlannedRead(ctx context.Context, key types.NamespacedName, o *observation, p plan.Plan,
) (replan bool, result reconcile.Result, err error) {
	if len(p.Lookups) > 0 {
		return true, result, r.lookUpImages(ctx, o, p.Lookups)
	}
	if p.ReadLog {
		return true, result, r.readResultsLog(ctx, o)
	}
	if p.ReadTransferLog != "" {
		r.readTransferLog(ctx, key, o, p.ReadTransferLog)
		return true, result, nil
	}
	if p.Inquire {
		r.readPodEvents(ctx, key, o)
		return true, result, nil
	}
	return r.refreshPod(ctx, key, o)
}

// refreshPod reads the pod from the API server. If the pod is cached but no longer exists, the
// cached run may be stale too, so the next reconcile bypasses both caches.
func (r *Reconciler) refreshPod(ctx context.Context, key types.NamespacedName, o *observation) (replan bool, result reconcile.Result, err error) {
	cached := o.Pod != nil
	o.Pod = nil
	if err := r.readPod(ctx, key, o); err != nil {
		return false, result, err
	}
	if cached && o.Pod == nil {
		r.deps.Gate.Doubt(key)
		return false, reconcile.Result{Requeue: true}, nil
	}
	r.runStates.syncObservation(key, o)
	return true, result, nil
}

// rereadPod reads the pod from the API server after a failed write, and records whether it has started.
func (r *Reconciler) rereadPod(ctx context.Context, key types.NamespacedName, o *observation) error {
	if err := r.readPod(ctx, key, o); err != nil {
		return err
	}
	r.runStates.syncObservation(key, o)
	return nil
}

// readPodEvents polls for the pod's latest warning event. A failed request does not fail the reconcile:
// the previous warning is kept until the next poll.
func (r *Reconciler) readPodEvents(ctx context.Context, key types.NamespacedName, o *observation) {
	warning, err := r.deps.Client.Warning(ctx, o.Pod.Namespace, o.Pod.UID)
	if err != nil {
		klog.FromContext(ctx).V(2).Info("Cannot read the pod's events", "err", err)
		warning = o.Events.WarningFor(o.Pod.UID)
	}
	if o.Pod.Spec.NodeName != "" && strings.HasPrefix(warning, "FailedScheduling: ") {
		warning = "" // the event is outdated
	}
	o.Events = o.Events.Next(o.Pod.UID, time.Now(), warning)
	r.runStates.updateActiveState(key, func(a *activeRun) { a.lastEventCheck = o.Events })
}

func describeAction(action plan.Action) string {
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
	case plan.AdoptPod:
		return "adopt pod"
	case plan.DiscardPod:
		return "delete waiting pod"
	case plan.MarkPodReady, plan.RefreshPod:
		return "mark pod ready"
	case plan.StopPod:
		return "stop pod"
	case plan.UnblockPod:
		return "check the other pods of the coscheduling group"
	default:
		return "fall back to the init container"
	}
}

func (r *Reconciler) executeAction(ctx context.Context, key types.NamespacedName, o *observation, action plan.Action) (replan bool, err error) {
	switch a := action.(type) {
	case plan.PatchMetadata:
		return call.Judged(&o.StoreErr, r.runClient.PatchMetadata(ctx, key, o.Run, a.Labels, a.Annotations))
	case plan.PatchStatus:
		return call.Judged(&o.StoreErr, r.patchStatus(ctx, key, o, a))
	case plan.CreatePod:
		if replan, err := r.checkUpload(ctx, o); replan || err != nil {
			return replan, err
		}
		if err := r.markForeignClaims(ctx, o, a.Pod); err != nil {
			return false, err
		}
		return r.createPod(ctx, key, o, a.Pod)
	case plan.AdoptPod:
		if replan, err := r.checkUpload(ctx, o); replan || err != nil {
			return replan, err
		}
		if err := r.markForeignClaims(ctx, o, o.Waiting); err != nil {
			return false, err
		}
		return adoptPod(ctx, r, key, o, a)
	case plan.RefreshPod:
		return false, refreshPod(ctx, r, key, a)
	case plan.DiscardPod:
		return discardPod(ctx, r, key, o, a)
	case plan.CreateClaim:
		return r.createClaim(ctx, o, a.Claim)
	case plan.FindClaim:
		return r.checkClaimExists(ctx, o, types.NamespacedName{Namespace: key.Namespace, Name: a.Name})
	case plan.CreateRequest:
		return r.createResolutionRequest(ctx, o, a.Request)
	case plan.DeletePod:
		version, err := r.deletePod(ctx, key, o, a)
		if apierrors.IsConflict(err) {
			r.deps.Gate.Doubt(key) // bypass the stale cache in the next reconcile, because it may take long to catch up
		}
		r.deps.Gate.Wrote(key, r.deps.Caches.Pods, version)
		return false, err
	case plan.StopPod:
		version, err := r.deps.Client.StopPod(ctx, types.NamespacedName{Namespace: key.Namespace, Name: a.Name}, a.UID)
		r.deps.Gate.Wrote(key, r.deps.Caches.Pods, version)
		return false, err
	case plan.UnblockPod:
		return r.unblockPod(ctx, key, o, a)
	case plan.RecordCaches:
		r.recordCaches(ctx, o.Run, a.Saved)
		return false, nil
	case plan.MarkPodReady:
		return false, r.markPodReady(ctx, key, a)
	case plan.FallBack:
		r.fallBackToInitContainer(ctx, key, o, a)
		return false, nil
	default:
		panic(fmt.Sprintf("unknown action type %T", action))
	}
}

func (r *Reconciler) deletePod(ctx context.Context, key types.NamespacedName, o *observation, a plan.DeletePod) (resourceVersion string, err error) {
	if err := r.confirmRunUnchanged(ctx, key, o); err != nil {
		return "", err
	}
	return r.deps.Client.DeletePod(ctx, types.NamespacedName{Namespace: key.Namespace, Name: a.Name}, a.UID, a.Version)
}

// confirmRunUnchanged returns a Conflict if the run has changed on the API server. It is called
// before a pod is deleted, because a deletion that was based on a stale run cannot be undone.
func (r *Reconciler) confirmRunUnchanged(ctx context.Context, key types.NamespacedName, o *observation) error {
	current, err := r.deps.Client.GetTaskRun(ctx, key)
	if err != nil {
		return fmt.Errorf("cannot get the latest TaskRun, so its pod was not deleted: %w", err)
	}
	if current.ResourceVersion != o.Run.ResourceVersion {
		return apierrors.NewConflict(schema.GroupResource{Group: crds.Group, Resource: crds.ResourceTaskRuns},
			key.Name, errors.New("the TaskRun has changed since this reconcile read it"))
	}
	return nil
}

func (r *Reconciler) patchStatus(ctx context.Context, key types.NamespacedName, o *observation, action plan.PatchStatus) error {
	sent := beside.WithContainerTimes(o.Run, action.Status)
	if beside.RejectsStartTime(o.Run) {
		sent.StartTime = nil
	}
	version, err := r.writeStatus(ctx, key, o.Run, sent)
	if beside.IsUnknownField(o.Run, err) {
		sent.RetriesStatus = beside.WithoutFeatureFlags(sent.RetriesStatus)
		version, err = r.writeStatus(ctx, key, o.Run, sent)
	}
	if err != nil {
		return err
	}
	before := *o.Run
	o.Run.ResourceVersion = version
	o.Run.Status = action.Status
	r.runClient.StatusWritten(key, &before, o.Run, before.Status.Conditions)
	return nil
}

func (r *Reconciler) writeStatus(ctx context.Context, key types.NamespacedName, run *crds.TaskRun, newStatus crds.TaskRunStatus) (version string, _ error) {
	patch, err := call.StatusPatch(run.Status, newStatus, run.ResourceVersion)
	if err != nil {
		return "", err
	}
	return r.deps.Client.PatchTaskRunStatus(ctx, key, patch)
}

// createPod creates the pod, and records any rejection for the next plan. After a rejection it
// checks whether the pod already exists, because the API server runs admission before it detects a
// duplicate name.
func (r *Reconciler) createPod(ctx context.Context, key types.NamespacedName, o *observation, pod *corev1.Pod) (replan bool, err error) {
	// Do not run the steps twice: a pod may have started and been deleted during this reconcile.
	if r.runStates.syncObservation(key, o); o.StartObserved {
		return true, nil
	}
	if err := r.inFlight.Check(key, o.Run.UID); err != nil {
		return false, err
	}
	created, err := submitPod(ctx, &r.deps, pod)
	switch {
	case err == nil:
		r.deps.Gate.Wrote(key, r.deps.Caches.Pods, created.ResourceVersion)
		o.Pod = created
		if o.imageVolumeErr != nil {
			r.fallBackToInitContainer(ctx, key, o, plan.FallBack{Because: o.imageVolumeErr.Error()})
		}
		if status.NeedsReadyAnnotation(created) {
			return false, r.markPodReady(ctx, key, plan.MarkPodReady{Name: created.Name, UID: created.UID})
		}
		return false, nil
	case apierrors.IsAlreadyExists(err):
		return true, r.rereadPod(ctx, key, o)
	case call.IsAnswer(err), call.WebhookAway(err):
		if readErr := r.rereadPod(ctx, key, o); readErr != nil {
			return false, readErr
		}
		switch {
		case o.Pod != nil, o.Waiting != nil:
		case o.MayFallBack && status.UsesImageVolume(pod) && plan.MayRejectImageVolume(err):
			o.ImageVolume, o.imageVolumeErr = false, err
		case !call.WebhookAway(err) && plan.MayRejectCaches(pod, err):
			o.dropCaches(err)
		default:
			o.CreateErr = err
		}
		return true, nil
	default:
		return false, err
	}
}

// createClaim creates a PVC. An existing PVC counts as success, because the name derives from the
// run's UID. After a rejection it checks whether the PVC already exists, because the API server
// checks quota before it detects a duplicate name.
func (r *Reconciler) createClaim(ctx context.Context, o *observation, claim *corev1.PersistentVolumeClaim) (replan bool, err error) {
	err = r.deps.Client.CreateClaim(ctx, claim)
	switch {
	case err == nil, apierrors.IsAlreadyExists(err):
		return false, nil
	case call.IsAnswer(err), call.WebhookAway(err):
		exists, readErr := r.deps.Client.HasClaim(ctx, types.NamespacedName{Namespace: claim.Namespace, Name: claim.Name})
		if readErr != nil || exists {
			return false, readErr
		}
		o.CreateErr = &plan.ClaimError{Name: claim.Name, Err: err}
		return true, nil
	default:
		return false, err
	}
}

func (r *Reconciler) checkClaimExists(ctx context.Context, o *observation, key types.NamespacedName) (replan bool, err error) {
	exists, err := r.deps.Client.HasClaim(ctx, key)
	if err != nil || exists {
		return false, err
	}
	o.LostClaim = key.Name
	return true, nil
}

// createResolutionRequest creates a ResolutionRequest. A request that already exists belongs to an earlier
// run with the same name, so the run waits until that request is deleted.
func (r *Reconciler) createResolutionRequest(ctx context.Context, o *observation, request *crds.ResolutionRequest) (replan bool, err error) {
	err = r.deps.Client.CreateRequest(ctx, request)
	switch {
	case err == nil:
		return false, nil
	case apierrors.IsAlreadyExists(err):
		o.CreateErr = apierrors.NewConflict(schema.GroupResource{Group: crds.GroupResolution, Resource: crds.ResourceResolutionRequests}, request.Name,
			errors.New("an earlier run's ResolutionRequest is still being deleted"))
		return true, nil
	case call.IsAnswer(err), call.WebhookAway(err):
		o.CreateErr = fmt.Errorf("create ResolutionRequest %q: %w", request.Name, err)
		return true, nil
	default:
		return false, err
	}
}

func (r *Reconciler) fallBackToInitContainer(ctx context.Context, key types.NamespacedName, o *observation, a plan.FallBack) {
	klog.FromContext(ctx).Info("A pod cannot get the entrypoint binary from an image volume; new pods will temporarily use an init container",
		"because", a.Because, "for", initContainerFallbackPeriod)
	namespace := key.Namespace
	if status.UsesImageVolume(o.Pod) { // the pod passed admission but its image volume failed, so the node lacks support in every namespace
		namespace = metav1.NamespaceAll
	}
	r.modeSelector.recordImageVolumeFailure(namespace, time.Now())
	o.ImageVolume = false
	if r.deps.Trace.FellBack != nil {
		r.deps.Trace.FellBack(key, a.Because)
	}
}

func (r *Reconciler) traceCompletion(key types.NamespacedName, run *crds.TaskRun) {
	if reports := run.Status.Annotations[crds.StatusCaches]; reports != "" && r.deps.CountCaches != nil {
		r.deps.CountCaches(reports)
	}
	if condition := run.Succeeded(); r.deps.Trace.Done != nil {
		r.deps.Trace.Done(Done{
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

func (r *Reconciler) markPodReady(ctx context.Context, key types.NamespacedName, a plan.MarkPodReady) error {
	marker, ok := r.deps.Client.(ReadyMarker)
	if !ok {
		return errors.New("cannot set the pod's ready annotation: the Client must implement ReadyMarker")
	}
	if client, ok := marker.(*APIClient); ok && a.ReleasedAt != "" { // any other ReadyMarker must still be called
		refresh := plan.RefreshPod{Name: a.Name, UID: a.UID, ReleasedAt: &a.ReleasedAt}
		return r.annotatePod(ctx, client, key, refresh, map[string]*string{crds.AnnotationReady: new(crds.ReadyValue)})
	}
	version, err := marker.MarkPodReady(ctx, types.NamespacedName{Namespace: key.Namespace, Name: a.Name}, a.UID)
	r.deps.Gate.Wrote(key, r.deps.Caches.Pods, version)
	return err
}
