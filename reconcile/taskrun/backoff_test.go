package taskrun

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"millrace/crds"
)

// wantPodsForTkn checks which pods the tkn CLI would print logs for. tkn needs both status.podName and status.startTime to be set.
func (c *cluster) wantPodsForTkn(want ...string) {
	c.t.Helper()
	var got []string
	if status := c.server.run.Status; status.PodName != "" && status.StartTime != nil {
		for _, attempt := range append(slices.Clip(status.RetriesStatus), status) {
			got = append(got, attempt.PodName)
		}
	}
	if !slices.Equal(got, want) {
		c.t.Errorf("tkn would print the logs of %q, want %q", got, want)
	}
}

func TestFailedAttemptStaysInTheStatusDuringTheBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := backingOff(t)
		failedAt := time.Now()
		c.reconcileAfter(9 * time.Second) // past the attempt's timeout
		c.wantPodsForTkn("run-pod")
		if status := c.server.run.Status; status.CompletionTime != nil || status.Steps[0].Terminated.ExitCode != 1 {
			t.Errorf("status during the backoff: %+v", status)
		}

		c.reconcileAfter(time.Second)
		c.wantPodsForTkn("run-pod", "run-pod-retry1")
		status := c.server.run.Status
		attempt := status.RetriesStatus[0]
		if got := attempt.Conditions[0]; got.Status != "False" || got.Reason != "StepFailed" ||
			got.Message != `"step-a" exited with code 1: Completed` || !attempt.CompletionTime.Time.Equal(failedAt) {
			t.Errorf("the failed attempt: %+v", attempt)
		}
		if len(status.Annotations)+len(attempt.Annotations) > 0 {
			t.Errorf("annotations are left: %v, %v", status.Annotations, attempt.Annotations)
		}
	})
}

func TestRunCancelledDuringTheRetryBackoffKeepsItsLogs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := backingOff(t)
		c.server.userPatch([]byte(`{"spec":{"status":"TaskRunCancelled"}}`))
		c.reconcileAfter(time.Minute)
		c.wantAttempt(0, crds.TaskRunReasonCancelled, "retry 1 of 2 starts at 2000-01-01T00:00:10Z")
		c.wantPodsForTkn("run-pod")
		if c.pod() == nil || len(c.server.run.Status.Annotations) > 0 {
			t.Errorf("pods: %d, annotations: %v", len(c.server.pods), c.server.run.Status.Annotations)
		}
	})
}

func TestDeletingTheFailedPodDoesNotShortenTheRetryBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := backingOff(t)
		clear(c.server.pods)
		c.restart()
		if wait := c.reconcileAfter(time.Second); wait != 9*time.Second || len(c.server.pods) > 0 {
			t.Fatalf("requeued after %v with %d pods", wait, len(c.server.pods))
		}
		c.reconcileAfter(9 * time.Second)
		c.wantPodsForTkn("run-pod", "run-pod-retry1")
		if got := c.server.run.Status.RetriesStatus[0].Conditions[0].Reason; got != "StepFailed" {
			t.Errorf("the first attempt has the reason %s", got)
		}
	})
}

func TestRetryBackoffSurvivesUpgradeAndRollback(t *testing.T) {
	for name, test := range map[string]struct {
		status string
		wait   time.Duration
	}{
		// An older release ignores the status annotation that records the failure, so the backoff starts again.
		"rollback": {`{"annotations":null}`, 10 * time.Second},
		// An older release moves the failed attempt to retriesStatus before the backoff, and leaves the status annotation in place.
		"upgrade": {`{"podName":null,"startTime":null,"steps":null,"retriesStatus":[{"podName":"run-pod","completionTime":"2000-01-01T00:00:00Z"}]}`,
			7 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := backingOff(t)
				c.server.userPatch([]byte(`{"status":` + test.status + `}`))
				c.restart()
				if wait := c.reconcileAfter(3 * time.Second); wait != test.wait || len(c.server.pods) != 1 {
					t.Fatalf("requeued after %v with %d pods", wait, len(c.server.pods))
				}
				c.reconcileAfter(test.wait)
				c.wantPodsForTkn("run-pod", "run-pod-retry1")
			})
		})
	}
}

func TestRetryCountIsSubstitutedInTheStatusOfEachCompletedAttempt(t *testing.T) {
	const script = "echo $(context.task.retry-count)"
	for _, annotations := range []string{"", "millrace.dev/retry-backoff: 1s"} {
		for _, want := range [][]string{{"echo 0"}, {"echo 0", "echo 1"}, {"echo 0", "echo 1", "echo 2"}} {
			synctest.Test(t, func(t *testing.T) {
				c := retryCluster(t, annotations, "taskSpec: {steps: [{name: a, image: busybox, script: "+script+"}]}")
				c.reconcileAfter(0)
				for range len(want) - 1 {
					c.kubelet(ended(1))
					c.reconcileAfter(0)
					c.reconcileAfter(2 * time.Second)
				}
				if got := c.server.run.Status.TaskSpec.Steps[0].Script; got != script {
					t.Errorf("the pod of a later attempt would be built from %q", got)
				}
				c.kubelet(ended(0))
				c.reconcileAfter(0)
				var got []string
				for _, attempt := range append(c.server.run.Status.RetriesStatus, c.server.run.Status) {
					got = append(got, attempt.TaskSpec.Steps[0].Script)
				}
				if !slices.Equal(got, want) {
					t.Errorf("%q: got %q, want %q", annotations, got, want)
				}
			})
		}
	}
}
