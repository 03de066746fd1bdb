package taskrun

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"millrace/crds"
	"millrace/internal/base/kubetext"
	"millrace/internal/engine/beside"
	"millrace/internal/engine/coschedule"
	"millrace/internal/engine/runclient"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/status"
	"millrace/reconcile"
	"millrace/reconcile/call"
)

// act performs a plan's actions in order and then its read, and stops at the first failure.
// replan is true if a response changed the observation, so that the caller must plan again.
func (p *Pass) act(ctx context.Context, next planner.Plan) (replan bool, result reconcile.Result, err error) {
	for _, action := range next.Actions {
		replan, err = p.perform(ctx, action)
		if err != nil {
			if p.Pod == nil && p.Waiting == nil && p.rejected == currentAttempt(p.Run) {
				p.store.extendCreateBackoff(p.Key, p.rejected)
			}
			result, err = p.r.runClient.ActionFailed(p.Key, p.Run, describeAction(action), err)
			return false, result, err
		}
		if replan {
			return true, result, nil
		}
	}
	switch {
	case len(next.Images) > 0:
		return true, result, p.LookUpImages(ctx, next.Images)
	case next.ReadLog:
		return true, result, p.readResultsLog(ctx)
	case next.Inquire:
		replan, result = p.readPodEventsOrRequeue(ctx)
		return replan, result, nil
	case next.FindPod:
		return p.refreshPod(ctx)
	default:
		return false, reconcile.Result{RequeueAfter: next.Requeue}, nil
	}
}

func (p *Pass) perform(ctx context.Context, action planner.Action) (replan bool, err error) {
	switch a := action.(type) {
	case planner.PatchMetadata:
		return runclient.KeepStoreError(&p.StoreErr, p.r.runClient.PatchMetadata(ctx, p.Key, p.Run, a.Labels, a.Annotations))
	case planner.PatchStatus:
		return runclient.KeepStoreError(&p.StoreErr, p.patchStatus(ctx, a))
	case planner.CreatePod:
		if replan, err := p.BeforePodStarts(ctx, a.Pod); replan || err != nil {
			return replan, err
		}
		return p.createPod(ctx, a.Pod)
	case planner.TryPod:
		return p.tryPod(ctx, a.Pod)
	case planner.MarkPodReady:
		return false, p.releasePod(ctx, a)
	case planner.RefreshPod:
		return false, p.touchPod(ctx, a)
	case planner.CreateClaim:
		return p.createClaim(ctx, a.Claim)
	case planner.FindClaim:
		return p.checkClaimExists(ctx, a.Name)
	case planner.CreateRequest:
		return p.createResolutionRequest(ctx, a.Request)
	case planner.DeletePod:
		version, err := p.deletePod(ctx, a)
		if apierrors.IsConflict(err) {
			p.r.parts.Gate.Doubt(p.Key) // bypass the stale cache in the next reconcile, because it may take long to catch up
		}
		p.WrotePod(version)
		return false, err
	case planner.StopPod:
		version, err := p.API.StopPod(ctx, p.Named(a.Name), a.UID)
		p.WrotePod(version)
		return false, err
	case planner.UnblockPod:
		return p.unblockPod(ctx, a)
	case planner.FallBack:
		p.fallBackToInitContainer(ctx, a)
		return false, nil
	case Action:
		return a.Perform(ctx, p)
	default:
		panic(fmt.Sprintf("unknown action type %T", action))
	}
}

func describeAction(action planner.Action) string {
	switch action.(type) {
	case planner.PatchMetadata:
		return "patch metadata of TaskRun"
	case planner.PatchStatus:
		return "patch status of TaskRun"
	case planner.CreatePod, planner.TryPod:
		return "create pod"
	case planner.CreateClaim:
		return "create PersistentVolumeClaim"
	case planner.FindClaim:
		return "look for PersistentVolumeClaim"
	case planner.CreateRequest:
		return "create ResolutionRequest"
	case planner.DeletePod:
		return "delete pod"
	case planner.MarkPodReady:
		return "mark pod ready"
	case planner.RefreshPod:
		return "refresh pod"
	case planner.StopPod:
		return "stop pod"
	case planner.UnblockPod:
		return "check the other pods of the coscheduling group"
	default:
		return action.String()
	}
}

func (p *Pass) unblockPod(ctx context.Context, a planner.UnblockPod) (replan bool, err error) {
	recreate, err := coschedule.Unblock(ctx, p.API.Core(), p.Pod)
	if !recreate {
		return false, err
	}
	return p.perform(ctx, a.Recreate)
}

// refreshPod reads the pod from the API server. If the pod is cached but no longer exists, the
// cached run may be stale too, so the next reconcile bypasses both caches.
func (p *Pass) refreshPod(ctx context.Context) (replan bool, result reconcile.Result, err error) {
	cached := p.Pod != nil
	p.Pod = nil
	if err := p.readPod(ctx); err != nil {
		return false, result, err
	}
	if cached && p.Pod == nil {
		p.r.parts.Gate.Doubt(p.Key)
		return false, reconcile.Result{Requeue: true}, nil
	}
	p.SyncMemory()
	return true, result, nil
}

// RereadPod reads the pod from the API server after a failed write.
func (p *Pass) RereadPod(ctx context.Context) error {
	if err := p.readPod(ctx); err != nil {
		return err
	}
	p.SyncMemory()
	return nil
}

func (p *Pass) deletePod(ctx context.Context, a planner.DeletePod) (resourceVersion string, err error) {
	if err := p.confirmRunUnchanged(ctx); err != nil {
		return "", err
	}
	return p.API.DeletePod(ctx, p.Named(a.Name), a.UID, a.Version)
}

// confirmRunUnchanged returns a Conflict if the run has changed on the API server. It is called
// before a pod is deleted or a PVC is created, because those requests cannot have a precondition on the run.
func (p *Pass) confirmRunUnchanged(ctx context.Context) error {
	current, err := p.API.GetTaskRun(ctx, p.Key)
	if err != nil {
		return fmt.Errorf("get the latest TaskRun: %w", err)
	}
	if current.ResourceVersion != p.Run.ResourceVersion {
		return apierrors.NewConflict(schema.GroupResource{Group: crds.Group, Resource: crds.ResourceTaskRuns},
			p.Key.Name, errors.New("the TaskRun has changed since this reconcile read it"))
	}
	return nil
}

func (p *Pass) patchStatus(ctx context.Context, action planner.PatchStatus) error {
	if p.Run.Status.TaskSpec == nil && action.Status.TaskSpec != nil {
		p.r.runClient.WarnAtStart(p.Run, nil, p.Defaults, p.Warn)
	}
	action.Status.Annotations = runclient.WithWarnings(p.Run.Status.Annotations, action.Status.Annotations, p.store.getActiveState(p.Key).warnings)
	sent := beside.WithContainerTimes(p.Run, action.Status)
	if beside.RejectsStartTime(p.Run) {
		sent.StartTime = nil
	}
	if next := submissionOf(p.Run, sent); next.version != "" && next != submissionOf(p.Run, p.Run.Status) {
		p.store.updateActiveState(p.Key, func(a *activeRun) { a.unused = next }) // even if the response is lost
	}
	version, err := p.writeStatus(ctx, sent)
	if beside.IsUnknownField(p.Run, err) {
		sent.RetriesStatus = beside.WithoutUnknownFields(sent.RetriesStatus)
		version, err = p.writeStatus(ctx, sent)
	}
	if err != nil {
		return err
	}
	before := *p.Run
	p.Run.ResourceVersion = version
	p.Run.Status = action.Status
	p.SyncMemory()
	p.r.runClient.WarningsWritten(p.Run, before.Status.Annotations, p.Run.Status.Annotations)
	p.r.runClient.StatusWritten(p.Key, &before, p.Run, before.Status.Conditions)
	p.r.traceFailedAttempt(p.Key, before.Status, p.Run.Status)
	return nil
}

func (p *Pass) writeStatus(ctx context.Context, newStatus crds.TaskRunStatus) (version string, _ error) {
	patch, err := runclient.StatusPatch(p.Run.Status, newStatus, p.Run.ResourceVersion)
	if err != nil {
		return "", err
	}
	return p.API.PatchTaskRunStatus(ctx, p.Key, patch)
}

func (p *Pass) createPod(ctx context.Context, pod *corev1.Pod) (replan bool, err error) {
	if err := p.CheckStillActive(); err != nil {
		return false, err
	}
	var created *corev1.Pod
	err = p.Submit(func() (err error) {
		created, err = p.submitPod(ctx, pod)
		return err
	})
	if err != nil {
		return p.podNotCreated(ctx, pod, err)
	}
	p.WrotePod(created.ResourceVersion)
	p.Pod = created
	if p.imageVolumeErr != nil {
		p.fallBackToInitContainer(ctx, planner.FallBack{Because: p.imageVolumeErr.Error()})
	}
	if status.NeedsReadyAnnotation(created) {
		return false, p.markPodReady(ctx, created.Name, created.UID)
	}
	return false, nil
}

func (p *Pass) tryPod(ctx context.Context, pod *corev1.Pod) (replan bool, err error) {
	if err := p.API.TryPod(ctx, pod); err != nil {
		return p.podNotCreated(ctx, pod, err)
	}
	p.PodAdmitted = true
	return true, nil
}

// podNotCreated records a rejection for the next plan. It first checks whether the pod already exists, because the API server runs
// admission before it detects a duplicate name. One such check is enough for a run that only repeats a dry run while it waits for quota.
func (p *Pass) podNotCreated(ctx context.Context, pod *corev1.Pod, err error) (replan bool, _ error) {
	switch {
	case apierrors.IsAlreadyExists(err):
		return true, p.RereadPod(ctx)
	case call.IsAnswer(err), kubetext.IsWebhookUnavailable(err):
		p.rejected = currentAttempt(p.Run)
		if keepsWaiting := p.podWasAbsent && !planner.PodSubmitted(p.Run) && kubetext.IsQuotaExceeded(err); !keepsWaiting {
			if readErr := p.RereadPod(ctx); readErr != nil {
				return false, readErr
			}
		}
		if p.Pod == nil && p.Waiting == nil {
			p.recordRejectedPod(pod, err)
		}
		return true, nil
	default:
		return false, err
	}
}

// recordRejectedPod prepares the next plan. That plan tries a simpler pod, if there is one.
func (p *Pass) recordRejectedPod(pod *corev1.Pod, err error) {
	switch {
	case p.MayFallBack && status.UsesImageVolume(pod) && planner.MayRejectImageVolume(err):
		p.ImageVolume, p.imageVolumeErr = false, err
	case !slices.ContainsFunc(p.r.features, func(f Feature) bool { return f.Rejected != nil && f.Rejected(p, pod, err) }):
		p.CreateErr = err
	case p.imageVolumeErr != nil: // the pod was rejected without the image volume too, so that is not shown to be a cause
		p.ImageVolume, p.imageVolumeErr = true, nil
	}
}

// createClaim creates a PVC. An existing PVC counts as success, because the name derives from the
// run's UID. After a rejection it checks whether the PVC already exists, because the API server
// checks quota before it detects a duplicate name.
func (p *Pass) createClaim(ctx context.Context, claim *corev1.PersistentVolumeClaim) (replan bool, err error) {
	if p.runNotReread {
		if err := p.confirmRunUnchanged(ctx); err != nil {
			return false, err
		}
		p.runNotReread = false
	}
	err = p.API.CreateClaim(ctx, claim)
	switch {
	case err == nil, apierrors.IsAlreadyExists(err):
		return false, nil
	case call.IsAnswer(err), kubetext.IsWebhookUnavailable(err):
		exists, readErr := p.API.HasClaim(ctx, types.NamespacedName{Namespace: claim.Namespace, Name: claim.Name})
		if readErr != nil || exists {
			return false, readErr
		}
		p.CreateErr = &planner.ClaimError{Name: claim.Name, Err: err}
		return true, nil
	default:
		return false, err
	}
}

func (p *Pass) checkClaimExists(ctx context.Context, name string) (replan bool, err error) {
	exists, err := p.API.HasClaim(ctx, p.Named(name))
	if err != nil || exists {
		return false, err
	}
	p.LostClaim = name
	return true, nil
}

// createResolutionRequest creates a ResolutionRequest. A request that already exists belongs to an earlier
// run with the same name, so the run waits until that request is deleted.
func (p *Pass) createResolutionRequest(ctx context.Context, request *crds.ResolutionRequest) (replan bool, err error) {
	err = p.API.CreateRequest(ctx, request)
	switch {
	case err == nil:
		return false, nil
	case apierrors.IsAlreadyExists(err):
		p.CreateErr = apierrors.NewConflict(schema.GroupResource{Group: crds.GroupResolution, Resource: crds.ResourceResolutionRequests}, request.Name,
			errors.New("an earlier run's ResolutionRequest is still being deleted"))
		return true, nil
	case call.IsAnswer(err), kubetext.IsWebhookUnavailable(err):
		p.CreateErr = fmt.Errorf("create ResolutionRequest %q: %w", request.Name, err)
		return true, nil
	default:
		return false, err
	}
}

func (p *Pass) fallBackToInitContainer(ctx context.Context, a planner.FallBack) {
	klog.FromContext(ctx).Info("A pod cannot get the entrypoint binary from an image volume; new pods in its namespace will temporarily use an init container",
		"because", a.Because, "for", initContainerFallbackPeriod)
	p.r.modeSelector.recordImageVolumeFailure(p.Key.Namespace, time.Now())
	p.ImageVolume = false
	if p.r.parts.Trace.FellBack != nil {
		p.r.parts.Trace.FellBack(p.Key, a.Because)
	}
}
