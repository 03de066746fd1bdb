package taskrun

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/reconcile"
	"millrace/reconcile/call"
)

// rejectionGrace is how long after the start of an attempt a rejection is retried if an
// object that is about to be created could lift it.
const rejectionGrace = 5 * time.Second

// A claimError is the API server's rejection of a workspace's PVC.
type claimError struct {
	name string
	err  error
}

func (e *claimError) Error() string {
	return fmt.Sprintf("PVC creation error for %s: %v", e.name, e.err)
}
func (e *claimError) Unwrap() error { return e.err }

// refusedPod plans for a pod or PVC that the API server rejected. As in Tekton, the
// attempt waits if the pod exceeds a quota, and fails for other rejections.
func (d decision) refusedPod(status crds.TaskRunStatus) Plan {
	err := d.Refused
	_, isClaim := errors.AsType[*claimError](err)
	switch {
	case isQuotaConflict(err):
		p := d.write("the quota is being updated", d.set(status, ongoing(crds.TaskRunReasonPending, "tried to create pod, but it failed with ResourceQuotaConflictError")))
		p.Requeue = time.Second
		return p
	case isQuotaExceeded(err) && !isClaim:
		return d.awaitQuota(status, err)
	case apierrors.IsUnauthorized(err): // with that token, Tekton cannot store a failure either
		return d.retryRejected("pod", status, d.soon())
	case mayPassSoon(err) && d.inGrace(status):
		return d.retryRejected("pod", status, time.Second)
	case isClaim:
		return d.refuse(&refusal{crds.TaskRunReasonCouldntCreateWorkspacePVC, fmt.Sprintf("failed to create PVC for TaskRun %s/%s workspaces correctly: %v", d.Run.Namespace, d.Run.Name, err)})
	case isPodSecurity(err):
		return d.refuse(&refusal{crds.TaskRunReasonPodAdmissionFailed, err.Error()})
	default:
		return d.refuse(&refusal{crds.TaskRunReasonPodCreationFailed, creationFailed(d.Run, err)})
	}
}

// refusedRequest plans for a ResolutionRequest that the API server rejected.
func (d decision) refusedRequest() Plan {
	if call.MayBeLifted(d.Refused) {
		return d.retryRejected("ResolutionRequest", d.Run.Status, d.soon())
	}
	return d.refuse(unresolved("error requesting remote resource: %v", d.Refused))
}

func (d decision) retryRejected(kind string, status crds.TaskRunStatus, after time.Duration) Plan {
	message := fmt.Sprintf("%s creation was rejected and will be retried: %v", kind, d.Refused)
	p := d.write("the "+kind+" is refused for now", d.set(status, ongoing(crds.TaskRunReasonPending, message)))
	p.Requeue = reconcile.Soonest(d.untilTimeout(status), after)
	return p
}

func (d decision) inGrace(status crds.TaskRunStatus) bool {
	return status.StartTime != nil && d.now.Sub(status.StartTime.Time) < rejectionGrace
}

// mayPassSoon reports whether a rejection is for something that is not there yet: a
// ServiceAccount, PriorityClass or RuntimeClass, the status of a new quota, the
// controller's RBAC permission, or a webhook's server.
func mayPassSoon(err error) bool {
	if !apierrors.IsForbidden(err) {
		return call.WebhookAway(err) || apierrors.IsNotFound(err) || apierrors.IsConflict(err)
	}
	return slices.ContainsFunc([]string{"not found", "was found", "status unknown for quota", "cannot create resource"},
		func(phrase string) bool { return strings.Contains(err.Error(), phrase) })
}

// awaitQuota takes the start back: a run that waits for its turn does not use up
// its time. It is the one thing for which a start time ever changes, and it
// happens only while the attempt has had no pod.
func (d decision) awaitQuota(status crds.TaskRunStatus, err error) Plan {
	status.StartTime = nil
	status.PodName = ""
	p := d.write("the pod exceeds the quota", d.set(status, ongoing(crds.TaskRunReasonExceededResourceQuota, fmt.Sprintf("TaskRun Pod exceeded available resources: %v", err))))
	p.Requeue = d.soon()
	return p
}

func creationFailed(run *crds.TaskRun, err error) string {
	maybe := "invalid TaskSpec"
	if run.Spec.TaskRef != nil {
		maybe = fmt.Sprintf("missing or invalid Task %s/%s", run.Namespace, run.Spec.TaskRef.Name)
	}
	return fmt.Sprintf("failed to create task run pod %q: %v. Maybe %s", run.Name, err, maybe)
}

// isQuotaConflict is kubernetes issue 67761: two pods were counted at once.
func isQuotaConflict(err error) bool {
	var status apierrors.APIStatus
	if !errors.As(err, &status) {
		return false
	}
	s := status.Status()
	return s.Reason == metav1.StatusReasonConflict && s.Details != nil && s.Details.Kind == "resourcequotas"
}

func isQuotaExceeded(err error) bool {
	return apierrors.IsForbidden(err) && strings.Contains(err.Error(), "exceeded quota")
}

// isPodSecurity is a refusal by a profile that the pod will never meet.
func isPodSecurity(err error) bool {
	return apierrors.IsForbidden(err) &&
		(strings.Contains(err.Error(), "violates PodSecurity") || strings.Contains(err.Error(), "security context constraint"))
}
