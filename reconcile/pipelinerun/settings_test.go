package pipelinerun

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

const oneAfterTheOther = `
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: a, taskSpec: {steps: [{image: busybox, script: exit 0}]}}
    - {name: b, runAfter: [a], taskSpec: {steps: [{image: busybox, script: exit 0}]}}
`

// An administrator shortens the default timeout during a run. The run keeps its original timeout, even across a
// controller restart. A task that starts later gets the new default, as in Tekton.
func TestStartedRunKeepsItsTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		byDefault := 2 * time.Hour
		settings := func(to *Config) { to.DefaultTimeout = byDefault }
		c := newCluster(t, oneAfterTheOther)
		c.rec.parts.Settings = settings
		c.settle(nil)
		if given := c.taskRun("run-a").Spec.Timeout; given == nil || given.Duration != 2*time.Hour {
			t.Errorf("the first task has %v, want the default", given)
		}

		byDefault = time.Minute
		time.Sleep(10 * time.Minute)
		c.restart()
		c.rec.parts.Settings = settings
		c.setCondition("run-a", corev1.ConditionTrue, "Succeeded")
		c.settle(nil)
		if c.run().IsDone() {
			t.Fatalf("ended: %+v", c.run().Succeeded())
		}
		if given := c.taskRun("run-b").Spec.Timeout; given == nil || given.Duration != time.Minute {
			t.Errorf("the second task has %v", given)
		}

		time.Sleep(2 * time.Hour)
		c.settle(nil)
		c.setCondition("run-b", corev1.ConditionFalse, "TaskRunCancelled")
		c.settle(nil)
		if got := c.run().Succeeded(); got.Reason != string(crds.PipelineRunReasonTimedOut) {
			t.Errorf("after two hours: got %+v, want a timeout", got)
		}
	})
}

// Reading the settings once keeps a reconcile consistent if the configuration changes while it runs.
func TestReconcileReadsSettingsOnce(t *testing.T) {
	asked := 0
	c := newCluster(t, oneTask)
	c.rec.parts.Settings = func(*Config) { asked++ }
	_, err := c.rec.Reconcile(context.Background(), runKey)
	if err != nil || len(c.Calls) < 2 || asked != 1 {
		t.Errorf("got %d reads of the settings, want 1; calls %q, error %v", asked, c.Calls, err)
	}
}

func TestTaskRunIsAnnotatedWithTheControllersRelease(t *testing.T) {
	c := newCluster(t, oneAfterTheOther)
	c.rec.parts.Settings = func(to *Config) { to.Release = "abc1234" }
	c.settle(nil)
	if got := c.taskRun("run-a").Annotations[crds.AnnotationRelease]; got != "abc1234" {
		t.Errorf("got %q, want abc1234", got)
	}
}
