package taskrun

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/internal/testing/fakeapi"
	"millrace/reconcile/taskrun/internal/plan"
)

// scheduled is a pod that is on a node, and does not say why it has not started.
func (c *cluster) scheduled() {
	c.pod().Spec.NodeName = "node"
	c.kubelet(corev1.PodStatus{Phase: corev1.PodPending})
}

// A pod takes longer to start than is usual. What the run says of it comes back as news of
// the run, and somebody writes to it 20 times a second besides: the events are read when
// there is something to say, and then at growing intervals, and the run says once
// what they tell.
func TestRunUpdatesDoNotRereadPodEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep)
		c.server.warning = "FailedMount: no such thing"
		c.settle(nil)
		c.scheduled()
		c.settle(nil)
		begun := len(c.server.Calls)
		time.Sleep(8 * time.Second)
		c.settle(nil) // until its own writes are no news
		if got, want := verbs(c.server.Calls[begun:]), "list events, patch taskrun/status"; got != want {
			t.Fatalf("a pod that takes its time costs %s, and not %s", got, want)
		}
		for range 44 * 20 {
			time.Sleep(50 * time.Millisecond)
			c.reconcile()
		}
		if got, want := verbs(c.server.Calls[begun+2:]), "list events"; got != want {
			t.Errorf("in 44 seconds it costs %s, and not %s", got, want)
		}
		if said := c.server.run.Succeeded().Message; !strings.Contains(said, c.server.warning) {
			t.Errorf("the run says %q", said)
		}
		begun = len(c.server.Calls)
		c.kubelet(running())
		c.settle(nil)
		c.kubelet(ended(0))
		c.settle(nil)
		if got, want := verbs(c.server.Calls[begun:]), "patch taskrun/status, patch taskrun/status"; got != want || c.rec.runStates.getActiveState(c.key()).lastEventCheck != (plan.EventCheck{}) {
			t.Errorf("then it costs %s, and not %s, and remembered are %v", got, want, c.rec.runStates.getActiveState(c.key()))
		}
	})
}

func TestSurfacePodEventsSelectsTheMessage(t *testing.T) {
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

func TestFailedEventReadKeepsTheWarningAndIsNotRetriedEarly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := clusterWithReportedWarning(t)
		time.Sleep(15 * time.Second)
		c.server.Faults[len(c.server.Calls)] = fakeapi.LostRequest
		if again := c.reconcile().RequeueAfter; again != 30*time.Second {
			t.Errorf("got a requeue after %s, want 30s", again)
		}
		if message := c.server.run.Succeeded().Message; c.asked("list events") != 2 || !strings.Contains(message, c.server.warning) {
			t.Errorf("got %d reads and the message %q, want 2 reads and the earlier warning", c.asked("list events"), message)
		}
	})
}

func TestSilentPodListsEventsEightTimesInFirstHour(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep)
		c.settle(nil)
		c.scheduled()
		for range 59 * 4 {
			time.Sleep(15 * time.Second)
			c.settle(nil)
		}
		if got := c.asked("list events"); got != 8 {
			t.Errorf("events were listed %d times, want 8", got)
		}
	})
}

// Nobody looks while another trouble comes up: the run is looked at when it is time to ask
// again, which is not the whole time after each piece of news.
func TestRunUpdatesDoNotDelayNextEventCheck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep)
		c.settle(nil)
		c.scheduled()
		time.Sleep(8 * time.Second)
		c.settle(nil)
		time.Sleep(10 * time.Second)
		if again := c.reconcile().RequeueAfter; again != 5*time.Second {
			t.Fatalf("ten seconds after events were read the run is to be looked at in %s", again)
		}
		c.server.warning = "FailedCreatePodSandBox: no address"
		time.Sleep(5 * time.Second)
		c.settle(nil)
		if said := c.server.run.Succeeded().Message; c.asked("list events") != 2 || !strings.Contains(said, c.server.warning) {
			t.Errorf("events were read %d times, and the run says %q", c.asked("list events"), said)
		}
	})
}

// The pod that events were read of is deleted before it has begun, and another made: what
// was the matter with the one is not said of the other.
func TestWarningDoesNotCarryOverToNewPod(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := clusterWithReportedWarning(t)
		first := c.pod()
		delete(c.server.pods, first.Name)
		c.settle(nil)
		c.server.warning = ""
		c.pod().CreationTimestamp = first.CreationTimestamp // an inquiry is due at once
		c.scheduled()
		c.settle(nil)
		if said := c.server.run.Succeeded().Message; c.asked("list events") != 2 || strings.Contains(said, "FailedMount") {
			t.Errorf("events were read %d times for two pods, and the run says %q", c.asked("list events"), said)
		}
	})
}

// A run that ends while its pod waits, and is not reconciled here any more, leaves nothing.
func TestEventCheckIsFreedWithItsRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep)
		c.settle(nil)
		c.scheduled()
		time.Sleep(8 * time.Second)
		c.settle(nil)
		if c.rec.runStates.getActiveState(c.key()).lastEventCheck == (plan.EventCheck{}) {
			t.Fatalf("remembered are %v", c.rec.runStates.getActiveState(c.key()))
		}
		c.rec.RunEnded(c.key())
		if c.rec.runStates.getActiveState(c.key()).lastEventCheck != (plan.EventCheck{}) {
			t.Errorf("remembered are %v", c.rec.runStates.getActiveState(c.key()))
		}
	})
}

func verbs(calls []string) string { return strings.Join(calls, ", ") }
