package planner

import (
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/kubetext"
	"millrace/internal/engine/rejection"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/engine/timing"
	"millrace/internal/formats/runmessage"
)

// rejectionGracePeriod is how long an attempt waits after the API server rejects its pod or PVC. It gives a user time to fix the cause, for
// example by creating a missing ServiceAccount. The wait is limited, because the cause is often a mistake in the run.
const rejectionGracePeriod = time.Minute

// A ClaimError is the API server's rejection of a workspace's PVC.
type ClaimError struct {
	Name string
	Err  error
}

func (e *ClaimError) Error() string {
	return fmt.Sprintf("PVC creation error for %s: %v", e.Name, e.Err)
}
func (e *ClaimError) Unwrap() error { return e.Err }

// handlePodRejection handles a rejected pod or PVC. The run waits for quota and for the end of an
// outage. Any other rejection fails the attempt, after a grace period if it may be lifted.
func (pl *Planner) handlePodRejection(runStatus crds.TaskRunStatus) Plan {
	err, kind := pl.CreateErr, "pod"
	_, isClaim := errors.AsType[*ClaimError](err)
	if isClaim {
		kind = "PVC"
	}
	failAt := pl.Clock.rejectionDeadline()
	switch {
	case isQuotaConflict(err):
		p := pl.PatchStatus("the quota is being updated",
			pl.WithCondition(runStatus, status.InProgress(crds.TaskRunReasonPending, "tried to create pod, but it failed with ResourceQuotaConflictError")))
		p.Requeue = time.Second
		return p
	case kubetext.IsQuotaExceeded(err):
		return pl.awaitQuota(runStatus, err)
	case kubetext.IsWebhookUnavailable(err), IsOutage(err):
		return pl.retryRejectedCreate(kind, runStatus, pl.Clock.retryDelay())
	case kubetext.IsPodSecurityViolation(err):
		return pl.failAttempt(&failure.Error{Reason: crds.TaskRunReasonPodAdmissionFailed, Message: err.Error()})
	case rejection.MayBeLifted(err) && !apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) && pl.Clock.Now.Before(failAt):
		message := runmessage.CreateRetriedUntil(kind, failAt, err)
		return pl.reportRejectedCreate(kind, message, runStatus, min(pl.Clock.retryDelay(), failAt.Sub(pl.Clock.Now)))
	case isClaim:
		return pl.failAttempt(failure.Newf(crds.TaskRunReasonCouldntCreateWorkspacePVC,
			"failed to create PVC for TaskRun %s/%s workspaces correctly: %v", pl.Run.Namespace, pl.Run.Name, err))
	default:
		return pl.failAttempt(failure.PodCreation(pl.Run, err))
	}
}

const kindResolutionRequest = "ResolutionRequest"

func (pl *Planner) reportsRejectedRequest() bool {
	cause := runmessage.Parse(pl.Run.Succeeded().Message)
	return cause.Kind == runmessage.CreateRetried && cause.Subject == kindResolutionRequest
}

func (pl *Planner) retryRejectedCreate(kind string, runStatus crds.TaskRunStatus, after time.Duration) Plan {
	return pl.reportRejectedCreate(kind, runmessage.CreateRetried.Format(kind, pl.CreateErr), runStatus, after)
}

func (pl *Planner) reportRejectedCreate(kind, message string, runStatus crds.TaskRunStatus, after time.Duration) Plan {
	p := pl.PatchStatus("the "+kind+" is refused for now", pl.WithCondition(runStatus, status.InProgress(crds.TaskRunReasonPending, message)))
	p.Requeue = timing.Soonest(pl.Clock.UntilTimeout(runStatus), after)
	return p
}

// rejectionDeadline returns the time at which rejectionGracePeriod ends, counted from the first rejection. The deadline is stored in the
// message of the run's condition, so a controller restart does not move it.
func (c Clock) rejectionDeadline() time.Time {
	if condition := c.run.Succeeded(); condition.Reason == string(crds.TaskRunReasonPending) {
		if deadline, ok := runmessage.RetryDeadline(condition.Message); ok {
			return deadline
		}
	}
	return c.Now.Add(rejectionGracePeriod + time.Second - 1).Truncate(time.Second)
}

// IsOutage reports whether the API server rejected a create because of the cluster's state or the controller's
// permissions, rather than because of the run.
func IsOutage(err error) bool {
	clusterIsBusy := apierrors.IsConflict(err) || kubetext.IsQuotaUnknown(err) || kubetext.IsAdmissionNotReady(err)
	controllerLacksAccess := apierrors.IsUnauthorized(err) || kubetext.LacksCreatePermission(err)
	return clusterIsBusy || controllerLacksAccess
}

// awaitQuota clears the start time, so that waiting for quota does not count against the timeout.
// This is the only case in which an attempt's start time changes.
func (pl *Planner) awaitQuota(runStatus crds.TaskRunStatus, err error) Plan {
	runStatus.StartTime = nil
	p := pl.PatchStatus("the pod exceeds the quota", pl.WithCondition(runStatus,
		status.InProgress(crds.TaskRunReasonExceededResourceQuota, fmt.Sprintf("TaskRun Pod exceeded available resources: %v", err))))
	p.Requeue = pl.Clock.retryDelay()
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

// MayRejectImageVolume reports whether the image volume could be why a pod was rejected. Policy
// messages are free text, so the caller must confirm by creating a pod without that volume.
func MayRejectImageVolume(err error) bool {
	if kubetext.IsQuotaExceeded(err) || kubetext.IsServiceAccountMissing(err) || apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) {
		return false
	}
	mayBeFromPolicy := apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err)
	return mayBeFromPolicy || kubetext.IsDeniedByWebhook(err)
}
