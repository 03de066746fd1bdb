package taskrun

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/layout"
)

// An administrator changes the default timeout and ServiceAccount during a run. The run keeps its original timeout,
// even across a controller restart. The pod of its retry uses the new ServiceAccount.
func TestStartedRunKeepsItsTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		byDefault, account := 5*time.Minute, "first"
		c := newCluster(t, "metadata: {name: run}\nspec:\n  retries: 1\n  taskSpec:\n    steps: [{name: a, image: busybox, command: [work]}]\n")
		settings := func(to *Config) { to.DefaultTimeout, to.DefaultServiceAccount = byDefault, account }
		c.rec.deps.Settings = settings
		c.settle(nil)
		if deadline := *c.pod().Spec.ActiveDeadlineSeconds; deadline != layout.ActiveDeadline(5*time.Minute) || c.pod().Spec.ServiceAccountName != "first" {
			t.Fatalf("got a deadline of %ds and ServiceAccount %s", deadline, c.pod().Spec.ServiceAccountName)
		}
		c.kubelet(running())

		byDefault, account = time.Minute, "second"
		time.Sleep(2 * time.Minute)
		c.restart()
		c.rec.deps.Settings = settings
		c.settle(nil)
		if c.server.run.IsDone() {
			t.Fatalf("ended: %+v", c.server.run.Succeeded())
		}

		c.report(ended(1))
		if deadline := *c.pod().Spec.ActiveDeadlineSeconds; deadline != layout.ActiveDeadline(5*time.Minute) || c.pod().Spec.ServiceAccountName != "second" {
			t.Errorf("the second attempt: %d s, as %s", deadline, c.pod().Spec.ServiceAccountName)
		}
		c.kubelet(running())
		byDefault = -1
		time.Sleep(5*time.Minute + time.Second)
		c.settle(nil)
		if got := c.server.run.Succeeded(); got.Reason != string(crds.TaskRunReasonTimedOut) {
			t.Errorf("after five minutes: got %+v, want a timeout", got)
		}
	})
}

// Reading the settings once keeps a reconcile consistent if the configuration changes while it runs.
func TestReconcileReadsSettingsOnce(t *testing.T) {
	asked := 0
	c := newCluster(t, oneStep)
	c.rec.deps.Settings = func(*Config) { asked++ }
	if _, err := c.rec.Reconcile(context.Background(), c.key()); err != nil || len(c.server.Calls) < 2 || asked != 1 {
		t.Errorf("got %d reads of the settings, want 1; calls %q, error %v", asked, c.server.Calls, err)
	}
}
