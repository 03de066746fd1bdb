package plan

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/reconcile/frozen"
	"millrace/reconcile/internal/pure"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/status"
)

// runClock answers questions about a run's start time, timeout and delays at one instant.
type runClock struct {
	run          *crds.TaskRun
	now          time.Time
	timeout      time.Duration // of one attempt; zero for none
	explainAfter time.Duration
}

func newRunClock(run *crds.TaskRun, now time.Time, c Config) runClock {
	return runClock{run: run, now: now, timeout: attemptTimeout(run, c), explainAfter: c.ExplainPendingAfter}
}

// attemptTimeout is how long one attempt of the run may take; 0 for ever.
func attemptTimeout(run *crds.TaskRun, c Config) time.Duration {
	if run.Spec.Timeout != nil {
		return run.Spec.Timeout.Duration
	}
	return frozen.Timeout(run.Status.Annotations, run.Status.TaskSpec != nil, c.DefaultTimeout)
}

func (c runClock) startTime() *metav1.Time {
	return pure.StartTime(c.now, c.run.CreationTimestamp)
}

// podCreationTime is when the pod was made, by the server's clock, as far as that can be by
// this machine's: not before the run was first said to be under way or an earlier
// attempt had ended, and not in the future. A server that is an hour behind would have the run timed out.
func (c runClock) podCreationTime(pod *corev1.Pod) *metav1.Time {
	created := pod.CreationTimestamp
	if c, ok := c.run.Status.Conditions.Get(crds.ConditionSucceeded); ok && created.Before(&c.LastTransitionTime) {
		created = c.LastTransitionTime
	}
	if n := len(c.run.Status.RetriesStatus); n > 0 {
		if previousEnd := c.run.Status.RetriesStatus[n-1].CompletionTime; previousEnd != nil && created.Before(previousEnd) {
			created = *previousEnd
		}
	}
	if created.After(c.now) {
		created = metav1.NewTime(c.now.Truncate(time.Second))
	}
	return &created
}

// timedOut leaves a pod that had ended in time to be judged by how it ended:
// nobody is to blame for the time that the controller was away.
func (c runClock) timedOut(pod *corev1.Pod) bool {
	if c.timeout == 0 {
		return false
	}
	// A run that waited for quota may not have been told yet that it has begun.
	if podOwnership(pod, c.run) == ownedByRun && exceededPodDeadline(pod, c.timeout) {
		return true
	}
	if !c.run.HasStarted() {
		return false
	}
	deadline := c.run.Status.StartTime.Add(c.timeout)
	if c.now.Before(deadline) {
		return false
	}
	if podOwnership(pod, c.run) != ownedByRun || !status.IsComplete(pod) {
		return true
	}
	// The timeout deletes the pod before it writes the status. If that write failed, the
	// failure seen now is our own doing, even if the node's clock puts it earlier.
	if pod.DeletionTimestamp != nil && status.PodFailed(pod) {
		return true
	}
	// Times of pods are in whole seconds, and a pod that we ended, ended in the
	// second of the deadline at the earliest.
	finished := status.FinishedAt(pod)
	return finished.IsZero() || !finished.Before(deadline)
}

// exceededPodDeadline tells a pod that failed because the kubelet held it to the deadline that
// it was made with, which is later than the run's: the node's clock may tell
// another time, and need not be believed for that.
func exceededPodDeadline(pod *corev1.Pod, limit time.Duration) bool {
	deadline := pod.Spec.ActiveDeadlineSeconds
	return pod.Status.Reason == "DeadlineExceeded" && deadline != nil && *deadline == layout.ActiveDeadline(limit) && status.PodFailed(pod)
}

// untilTimeout is how long the attempt may still take; 0 for ever.
func (c runClock) untilTimeout(runStatus crds.TaskRunStatus) time.Duration {
	if c.timeout == 0 || runStatus.StartTime == nil {
		return 0
	}
	return max(time.Millisecond, runStatus.StartTime.Add(c.timeout).Sub(c.now))
}

// retryDelay is when to try again what was refused for now.
func (c runClock) retryDelay() time.Duration {
	since := c.run.CreationTimestamp.Time
	if condition := c.run.Succeeded(); !condition.LastTransitionTime.IsZero() {
		since = condition.LastTransitionTime.Time
	}
	if start := c.run.Status.StartTime; start != nil && start.After(since) { // of an attempt that is not the first
		since = start.Time
	}
	return pure.Pause(c.now.Sub(since))
}

func (c runClock) inRejectionGrace(runStatus crds.TaskRunStatus) bool {
	return runStatus.StartTime != nil && c.now.Sub(runStatus.StartTime.Time) < rejectionGrace
}

// explainPendingAt is when a run begins to say what it waits for: earlier, every pod
// would cost a write or two for words that nobody has time to read. A server whose clock
// is ahead says that the pod is yet to be made: it was after the attempt had begun, by
// this clock (seed 1446).
func (c runClock) explainPendingAt(pod *corev1.Pod) time.Time {
	created := pod.CreationTimestamp.Time
	if started := c.run.Status.StartTime; started != nil && created.After(c.now) {
		created = started.Time
	}
	return created.Add(c.explainAfter)
}
