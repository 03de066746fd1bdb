package plan

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/pure"
	"millrace/reconcile/taskrun/internal/failure"
	"millrace/reconcile/taskrun/internal/status"
)

// rejectionGracePeriod is how long a new attempt retries a pod rejection that may be transient.
const rejectionGracePeriod = 5 * time.Second

// A ClaimError is the API server's rejection of a workspace's PVC.
type ClaimError struct {
	Name string
	Err  error
}

func (e *ClaimError) Error() string {
	return fmt.Sprintf("PVC creation error for %s: %v", e.Name, e.Err)
}
func (e *ClaimError) Unwrap() error { return e.Err }

// handlePodRejection handles a rejected pod or PVC. As in Tekton, the run waits if the pod exceeds
// a quota. Other rejections fail the attempt, unless they may be transient.
func (pl planner) handlePodRejection(runStatus crds.TaskRunStatus) Plan {
	err := pl.CreateErr
	_, isClaim := errors.AsType[*ClaimError](err)
	switch {
	case isQuotaConflict(err):
		p := pl.patchStatus("the quota is being updated", pl.withCondition(runStatus, status.InProgress(crds.TaskRunReasonPending, "tried to create pod, but it failed with ResourceQuotaConflictError")))
		p.Requeue = time.Second
		return p
	case isQuotaExceeded(err) && !isClaim:
		return pl.awaitQuota(runStatus, err)
	case apierrors.IsUnauthorized(err): // the controller's token is invalid, which is not the run's fault
		return pl.retryRejectedCreate("pod", runStatus, pl.clock.retryDelay())
	case rejectionMayBeTransient(err, pl.WebhookUnavailable) && pl.clock.inRejectionGracePeriod(runStatus):
		return pl.retryRejectedCreate("pod", runStatus, time.Second)
	case isClaim:
		return pl.failAttempt(failure.Newf(crds.TaskRunReasonCouldntCreateWorkspacePVC, "failed to create PVC for TaskRun %s/%s workspaces correctly: %v", pl.Run.Namespace, pl.Run.Name, err))
	case isPodSecurityViolation(err):
		return pl.failAttempt(&failure.Error{Reason: crds.TaskRunReasonPodAdmissionFailed, Message: err.Error()})
	default:
		return pl.failAttempt(failure.PodCreation(pl.Run, err))
	}
}

func (pl planner) handleResolutionRequestRejection() Plan {
	if pl.CreateErrRetriable {
		return pl.retryRejectedCreate("ResolutionRequest", pl.Run.Status, pl.clock.retryDelay())
	}
	return pl.failAttempt(failure.Unresolved("error requesting remote resource: %v", pl.CreateErr))
}

const createRejectedText = " creation was rejected and will be retried: "

func (pl planner) reportsRejectedRequest() bool {
	return strings.HasPrefix(pl.Run.Succeeded().Message, "ResolutionRequest"+createRejectedText)
}

func (pl planner) retryRejectedCreate(kind string, runStatus crds.TaskRunStatus, after time.Duration) Plan {
	message := kind + createRejectedText + pl.CreateErr.Error()
	p := pl.patchStatus("the "+kind+" is refused for now", pl.withCondition(runStatus, status.InProgress(crds.TaskRunReasonPending, message)))
	p.Requeue = pure.Soonest(pl.clock.untilTimeout(runStatus), after)
	return p
}

// rejectionMayBeTransient reports whether a pod or PVC was rejected because something is missing
// that may appear soon: a ServiceAccount, PriorityClass, RuntimeClass, quota status, RBAC
// permission or webhook server.
func rejectionMayBeTransient(err error, webhookUnavailable bool) bool {
	if !apierrors.IsForbidden(err) {
		return webhookUnavailable || apierrors.IsNotFound(err) || apierrors.IsConflict(err)
	}
	return slices.ContainsFunc([]string{"not found", "was found", "status unknown for quota", "cannot create resource"},
		func(phrase string) bool { return strings.Contains(err.Error(), phrase) })
}

// awaitQuota clears the start time, so that waiting for quota does not count against the timeout.
// This is the only case in which an attempt's start time changes.
func (pl planner) awaitQuota(runStatus crds.TaskRunStatus, err error) Plan {
	runStatus.StartTime = nil
	runStatus.PodName = ""
	p := pl.patchStatus("the pod exceeds the quota", pl.withCondition(runStatus, status.InProgress(crds.TaskRunReasonExceededResourceQuota, fmt.Sprintf("TaskRun Pod exceeded available resources: %v", err))))
	p.Requeue = pl.clock.retryDelay()
	return p
}

// isQuotaConflict detects the conflict that concurrent pod creations cause on a ResourceQuota.
func isQuotaConflict(err error) bool {
	var apiErr apierrors.APIStatus
	if !errors.As(err, &apiErr) {
		return false
	}
	s := apiErr.Status()
	return s.Reason == metav1.StatusReasonConflict && s.Details != nil && s.Details.Kind == "resourcequotas"
}

func isQuotaExceeded(err error) bool {
	return apierrors.IsForbidden(err) && strings.Contains(err.Error(), "exceeded quota")
}

func isPodSecurityViolation(err error) bool {
	return apierrors.IsForbidden(err) &&
		(strings.Contains(err.Error(), "violates PodSecurity") || strings.Contains(err.Error(), "security context constraint"))
}

// MayRejectImageVolume reports whether the image volume could be why a pod was rejected. Policy
// messages are free text, so the caller must confirm by creating a pod without that volume.
func MayRejectImageVolume(err error) bool {
	if isQuotaExceeded(err) || apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) ||
		strings.Contains(err.Error(), "error looking up service account") {
		return false
	}
	return apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) ||
		strings.Contains(err.Error(), "denied the request")
}
