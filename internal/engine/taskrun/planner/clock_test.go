package planner

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/engine/timing"
)

func newPlanner(o Observation, now time.Time) *Planner {
	c := Config{ExplainPendingAfter: 5 * time.Second}
	return &Planner{Observation: o, Clock: newClock(o.Run, now, c), Config: c}
}

// Timeouts use the controller's clock, even if the API server's clock is an hour off.
func TestStartTimeToleratesServerClockSkew(t *testing.T) {
	now := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	for _, off := range []time.Duration{-time.Hour, -time.Second, 30 * time.Second, time.Hour} {
		run := &crds.TaskRun{Namespace: "ci", Name: "build", UID: "u1", CreationTimestamp: metav1.NewTime(now.Add(off))}
		d := newPlanner(Observation{Run: run}, now)
		if late := d.Clock.startTime().Sub(now); late < 0 || late > timing.MaxSkew {
			t.Errorf("the server is %s ahead: the run starts in %s", off, late)
		}

		// A run that waited for quota gets its startTime when its pod is first observed.
		waited := now.Add(-20 * time.Second)
		run.Status.Conditions.Set(status.InProgress(crds.TaskRunReasonExceededResourceQuota, "full"), waited)
		d.Pod = &corev1.Pod{Namespace: "ci", Name: "build-pod", CreationTimestamp: metav1.NewTime(now.Add(off))}
		if at := d.StatusForPod().StartTime; at.Time.Before(waited) || at.After(now) {
			t.Errorf("the server is %s ahead: a run that waited for quota until now starts at %s", off, at)
		}
	}
}

// The controller sees the pod 20 seconds after it created it, at the end of a 10-minute wait for quota.
func TestRunThatWaitedForQuotaStartsWhenItsPodIsCreated(t *testing.T) {
	created := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	for _, off := range []time.Duration{-time.Hour, 0, time.Hour} {
		run := &crds.TaskRun{}
		run.Status.Conditions.Set(status.InProgress(crds.TaskRunReasonExceededResourceQuota, "full"), created.Add(-10*time.Minute))
		pod := &corev1.Pod{
			CreationTimestamp: metav1.NewTime(created.Add(off)), Annotations: map[string]string{crds.AnnotationCreatedAt: "2026-01-01T12:00:00Z"}}
		d := newPlanner(Observation{Run: run, Pod: pod}, created.Add(20*time.Second))
		if at := d.StatusForPod().StartTime; !at.Time.Equal(created) {
			t.Errorf("the server is %s ahead: the run starts at %s, want %s", off, at, created)
		}
	}
}

// The retry's pod has a skewed creationTimestamp. Its startTime must not precede the previous attempt's completionTime.
func TestRetryStartsAfterPreviousAttempt(t *testing.T) {
	now := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	run := &crds.TaskRun{Namespace: "ci", Name: "build", UID: "u1"}
	run.Status.Conditions.Set(status.InProgress(crds.TaskRunReasonStarted, ""), now.Add(-time.Minute))
	ended := metav1.NewTime(now.Add(-30 * time.Second))
	run.Status.RetriesStatus = []crds.TaskRunStatus{{}}
	run.Status.RetriesStatus[0].CompletionTime = &ended
	pod := &corev1.Pod{Namespace: "ci", Name: "build-pod", CreationTimestamp: metav1.NewTime(now.Add(-time.Hour))}
	d := newPlanner(Observation{Run: run, Pod: pod}, now)
	if at := d.StatusForPod().StartTime; at.Before(&ended) {
		t.Errorf("it began at %s, and the first ended at %s", at, ended)
	}
}

// A pod creationTimestamp in the future must not delay the message that explains why the pod is pending.
func TestPendingPodMessageIsNotDelayedByServerClockSkew(t *testing.T) {
	now := time.Unix(10_000, 0)
	run := &crds.TaskRun{}
	run.Status.StartTime = &metav1.Time{Time: now.Add(-time.Minute)}
	for made, want := range map[time.Time]time.Time{
		now.Add(-time.Second):               now.Add(4 * time.Second),
		now.Add(time.Hour - 59*time.Second): now.Add(-55 * time.Second),
	} {
		pod := &corev1.Pod{CreationTimestamp: metav1.NewTime(made)}
		d := newPlanner(Observation{Run: run, Pod: pod}, now)
		if got := d.Clock.pendingReportTime(d.Pod); !got.Equal(want) {
			t.Errorf("pod created at %s: got report time %s, want %s", made, got, want)
		}
	}
}
