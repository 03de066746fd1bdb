package taskrun

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/reconcile/taskrun/internal/plan"
	"millrace/test/util/fakeapi"
)

// scheduled binds the pod to a node and leaves it Pending, with no reason in its status.
func (c *cluster) scheduled() {
	c.pod().Spec.NodeName = "node"
	c.kubelet(corev1.PodStatus{Phase: corev1.PodPending})
}

// The run of a slow-starting pod is reconciled 20 times a second. The pod's Events must be listed only at growing
// intervals, and the warning must be written to the status only once.
func TestPodEventsAreNotListedOnEveryReconcile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep)
		c.server.warning = "FailedMount: no such thing"
		c.settle(nil)
		c.scheduled()
		c.settle(nil)
		begun := len(c.server.Calls)
		time.Sleep(8 * time.Second)
		c.settle(nil)
		if got, want := verbs(c.server.Calls[begun:]), "list events, patch taskrun/status"; got != want {
			t.Fatalf("got calls %s, want %s", got, want)
		}
		for range 44 * 20 {
			time.Sleep(50 * time.Millisecond)
			c.reconcile()
		}
		if got, want := verbs(c.server.Calls[begun+2:]), "list events"; got != want {
			t.Errorf("in the next 44s: got calls %s, want %s", got, want)
		}
		if reported := c.server.run.Succeeded().Message; !strings.Contains(reported, c.server.warning) {
			t.Errorf("the run reports %q", reported)
		}
		begun = len(c.server.Calls)
		c.report(running())
		c.report(ended(0))
		if got, want := verbs(c.server.Calls[begun:]), "patch taskrun/status, patch taskrun/status"; got != want ||
			c.rec.runStates.getActiveState(c.key()).lastEventCheck != (plan.EventCheck{}) {
			t.Errorf("after the pod started: got calls %s, want %s; state: %v", got, want, c.rec.runStates.getActiveState(c.key()))
		}
	})
}

func TestSurfacePodEventsSettingChangesThePendingMessagePrefix(t *testing.T) {
	for enabled, prefix := range map[bool]string{true: "Last observed Pod warning: ", false: `pod "POD" has not started: `} {
		synctest.Test(t, func(t *testing.T) {
			c := configuredCluster(t, Config{SurfacePodEvents: enabled}, inlineTask)
			c.server.warning = `FailedMount: secret "missing" not found`
			c.settle(nil)
			c.scheduled()
			time.Sleep(8 * time.Second)
			c.settle(nil)
			want := strings.Replace(prefix, "POD", c.pod().Name, 1) + c.server.warning
			if got := c.server.run.Succeeded(); got.Reason != "Pending" || got.Message != want {
				t.Errorf("got %s: %q, want Pending: %q", got.Reason, got.Message, want)
			}
		})
	}
}

// clusterWithReportedWarning returns a run that has read its pending pod's warning once. Call it in
// a synctest bubble.
func clusterWithReportedWarning(t *testing.T) *cluster {
	t.Helper()
	c := newCluster(t, oneStep)
	c.server.warning = "FailedMount: no such thing"
	c.settle(nil)
	c.scheduled()
	time.Sleep(8 * time.Second)
	c.settle(nil)
	return c
}

func TestRunKeepsPodWarningAndBacksOffIfListingEventsFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := clusterWithReportedWarning(t)
		time.Sleep(15 * time.Second)
		c.server.Faults[len(c.server.Calls)] = fakeapi.LostRequest
		if again := c.reconcile().RequeueAfter; again != 30*time.Second {
			t.Errorf("got a requeue after %s, want 30s", again)
		}
		if message := c.server.run.Succeeded().Message; c.countCalls("list events") != 2 || !strings.Contains(message, c.server.warning) {
			t.Errorf("got %d reads and the message %q, want 2 reads and the earlier warning", c.countCalls("list events"), message)
		}
	})
}

func TestEventsOfAStuckPendingPodAreListedEightTimesInTheFirstHour(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep)
		c.settle(nil)
		c.scheduled()
		for range 59 * 4 {
			time.Sleep(15 * time.Second)
			c.settle(nil)
		}
		if got := c.countCalls("list events"); got != 8 {
			t.Errorf("events were listed %d times, want 8", got)
		}
	})
}

// A reconcile between two checks of the pod's Events requeues for the remaining time, not for a full interval.
func TestExtraReconcileDoesNotDelayPollingForPodEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep)
		c.settle(nil)
		c.scheduled()
		time.Sleep(8 * time.Second)
		c.settle(nil)
		time.Sleep(10 * time.Second)
		if again := c.reconcile().RequeueAfter; again != 5*time.Second {
			t.Fatalf("got a requeue after %s, want 5s", again)
		}
		c.server.warning = "FailedCreatePodSandBox: no address"
		time.Sleep(5 * time.Second)
		c.settle(nil)
		if reported := c.server.run.Succeeded().Message; c.countCalls("list events") != 2 || !strings.Contains(reported, c.server.warning) {
			t.Errorf("events were read %d times, and the run reports %q", c.countCalls("list events"), reported)
		}
	})
}

func TestWarningEventOfAPreviousPodIsNotReportedForTheNewPod(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := clusterWithReportedWarning(t)
		first := c.pod()
		delete(c.server.pods, first.Name)
		c.settle(nil)
		c.server.warning = ""
		c.pod().CreationTimestamp = first.CreationTimestamp // makes the new pod old enough for an Event check
		c.scheduled()
		c.settle(nil)
		if reported := c.server.run.Succeeded().Message; c.countCalls("list events") != 2 || strings.Contains(reported, "FailedMount") {
			t.Errorf("events were read %d times for two pods, and the run reports %q", c.countCalls("list events"), reported)
		}
	})
}

func TestPodEventPollingStateIsFreedWithItsRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := clusterWithReportedWarning(t)
		if c.rec.runStates.getActiveState(c.key()).lastEventCheck == (plan.EventCheck{}) {
			t.Fatalf("the stored state is %v", c.rec.runStates.getActiveState(c.key()))
		}
		c.rec.RunEnded(c.key())
		if c.rec.runStates.getActiveState(c.key()).lastEventCheck != (plan.EventCheck{}) {
			t.Errorf("the stored state is %v", c.rec.runStates.getActiveState(c.key()))
		}
	})
}

func verbs(calls []string) string { return strings.Join(calls, ", ") }
