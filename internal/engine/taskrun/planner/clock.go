package planner

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/engine/timing"
	"millrace/internal/formats/frozen"
	"millrace/internal/formats/layout"
)

// Clock computes a run's start time, deadline and delays for a fixed current time.
type Clock struct {
	run                *crds.TaskRun
	Now                time.Time
	Timeout            time.Duration // the timeout of one attempt; zero means no timeout
	extension          time.Duration // see Feature.ExtraTime
	pendingReportDelay time.Duration
}

func newClock(run *crds.TaskRun, now time.Time, c Config) Clock {
	return Clock{run: run, Now: now, Timeout: attemptTimeout(run, c), pendingReportDelay: c.ExplainPendingAfter}
}

func attemptTimeout(run *crds.TaskRun, c Config) time.Duration {
	if run.Spec.Timeout != nil {
		return run.Spec.Timeout.Duration
	}
	return frozen.Timeout(run.Status.Annotations, run.Status.TaskSpec != nil, c.DefaultTimeout)
}

func (c Clock) startTime() *metav1.Time {
	return timing.StartTime(c.Now, c.run.CreationTimestamp)
}

// Deadline returns when an attempt that started at this time times out.
func (c Clock) Deadline(start *metav1.Time) time.Time { return start.Add(c.Timeout + c.extension) }

// podCreationTime returns the pod's creation time, corrected for clock skew so that the run does
// not time out early. The result is not in the future, and otherwise not before the run's last
// condition change or the end of its previous attempt.
func (c Clock) podCreationTime(pod *corev1.Pod) *metav1.Time {
	created := pod.CreationTimestamp
	if local, err := time.Parse(time.RFC3339, pod.Annotations[crds.AnnotationCreatedAt]); err == nil {
		created = metav1.NewTime(local)
	}
	if condition, ok := c.run.Status.Conditions.Get(crds.ConditionSucceeded); ok && created.Before(&condition.LastTransitionTime) {
		created = condition.LastTransitionTime
	}
	if n := len(c.run.Status.RetriesStatus); n > 0 {
		if previousEnd := c.run.Status.RetriesStatus[n-1].CompletionTime; previousEnd != nil && created.Before(previousEnd) {
			created = *previousEnd
		}
	}
	if created.After(c.Now) {
		created = metav1.NewTime(c.Now.Truncate(time.Second))
	}
	return &created
}

// TimedOut reports whether the attempt has exceeded its timeout, as far as the pod's status shows. A pod that completed in time has
// not timed out, even if the controller sees its completion late.
func (c Clock) TimedOut(pod *corev1.Pod) bool {
	if c.Timeout == 0 {
		return false
	}
	// Check the pod's own deadline first, because a run that waited for quota has no start time.
	if podOwnership(pod, c.run) == ownedByRun && exceededPodDeadline(pod, c.Timeout) {
		return true
	}
	if !c.run.HasStarted() {
		return false
	}
	deadline := c.Deadline(c.run.Status.StartTime)
	if c.Now.Before(deadline) {
		return false
	}
	if podOwnership(pod, c.run) != ownedByRun || !status.IsComplete(pod) {
		return true
	}
	// After the deadline, a failed pod that is being deleted counts as timed out. An earlier
	// reconcile may have deleted it for the timeout and then failed to write the status.
	if pod.DeletionTimestamp != nil && status.PodFailed(pod) {
		return true
	}
	// Finishing exactly at the deadline counts as a timeout, because pod times are in whole
	// seconds.
	finished := status.StepsFinishedAt(status.WithContainers(crds.TaskRunStatus{StartTime: c.run.Status.StartTime}, pod).Steps, c.run.Status.StartTime)
	return finished.IsZero() || !finished.Before(deadline)
}

// exceededPodDeadline reports whether the kubelet killed the pod at its original
// activeDeadlineSeconds. That is longer than the run's timeout, so the run has timed out too.
func exceededPodDeadline(pod *corev1.Pod, limit time.Duration) bool {
	deadline := pod.Spec.ActiveDeadlineSeconds
	hasOriginalDeadline := deadline != nil && *deadline == layout.ActiveDeadline(limit)
	return pod.Status.Reason == status.ReasonDeadlineExceeded && hasOriginalDeadline && status.PodFailed(pod)
}

// UntilTimeout returns the attempt's remaining time, or 0 if it has no deadline.
func (c Clock) UntilTimeout(runStatus crds.TaskRunStatus) time.Duration {
	if c.Timeout == 0 || runStatus.StartTime == nil {
		return 0
	}
	return max(time.Millisecond, c.Deadline(runStatus.StartTime).Sub(c.Now))
}

// retryDelay returns the backoff after a transient failure. It grows with the time already waited.
func (c Clock) retryDelay() time.Duration {
	since := c.run.CreationTimestamp.Time
	if condition := c.run.Succeeded(); !condition.LastTransitionTime.IsZero() {
		since = condition.LastTransitionTime.Time
	}
	if start := c.run.Status.StartTime; start != nil && start.After(since) { // each attempt restarts the backoff
		since = start.Time
	}
	return timing.Pause(c.Now.Sub(since))
}

// pendingReportTime returns when the run starts to report why its pod is pending. The delay saves
// status writes for pods that start quickly. It ignores a pod creation time that is in the future,
// and that of an adopted pod.
func (c Clock) pendingReportTime(pod *corev1.Pod) time.Time {
	created := pod.CreationTimestamp.Time
	if started := c.run.Status.StartTime; started != nil && (created.After(c.Now) || layout.WasAdopted(pod)) {
		created = started.Time
	}
	return created.Add(c.pendingReportDelay)
}

// lateStartWait returns how much longer the status can stay unchanged if it already shows the pod as Pending, and the pod has since been
// scheduled. Such a pod usually starts within pendingReportDelay, and reporting its progress would cost status writes and a scan of events.
func (c Clock) lateStartWait(pod *corev1.Pod) time.Duration {
	scheduled := status.ScheduledAt(pod)
	reported := c.run.Status.PodName == pod.Name && c.run.Succeeded().Reason == string(crds.TaskRunReasonPending)
	if !reported || scheduled.Before(c.pendingReportTime(pod)) || scheduled.After(c.Now) {
		return 0
	}
	return max(0, scheduled.Add(c.pendingReportDelay).Sub(c.Now))
}
