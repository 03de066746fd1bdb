package pipelinerun

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/test/util/fakeapi"
)

// insertChild stores a child of task a, as if a crashed controller's create request had just reached the server.
func (c *cluster) insertChild(resource, kind, name string) {
	c.Insert(resource, name, []byte(`{"kind":"`+kind+`","metadata":{"name":"`+name+`","labels":{"tekton.dev/pipelineTask":"a"},
		"ownerReferences":[{"controller":true,"kind":"PipelineRun","name":"run","uid":"`+string(c.run().UID)+`"}]}}`))
}

// Guarantee 5: a completed PipelineRun leaves no child run running.
// A crashed controller's create request takes effect after the next controller has completed the PipelineRun.
// The late child must be cancelled once, with no other writes.
func TestChildCreatedAfterCompletionIsCancelled(t *testing.T) {
	for kind, resource := range map[string]string{
		crds.KindTaskRun: crds.ResourceTaskRuns, crds.KindCustomRun: crds.ResourceCustomRuns, crds.KindPipelineRun: crds.ResourcePipelineRuns,
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, oneTask)
			c.patch(crds.ResourcePipelineRuns, "run", `{"spec":{"status":"Cancelled"}}`)
			c.settle(nil)
			if !c.run().IsDone() || !c.rec.runStates.completedAt(runKey, c.run().ResourceVersion) || c.rec.HasUnended(c.run().UID) {
				t.Fatalf("unexpected condition %+v", c.run().Succeeded())
			}
			calls := len(c.Calls)
			c.insertChild(resource, kind, "run-a")
			if !c.rec.HasUnended(c.run().UID) {
				t.Errorf("%s: HasUnended = false, want true", kind)
			}
			for range 3 {
				c.settle(nil)
			}
			if created := c.Calls[calls:]; len(created) != 1 || !strings.HasPrefix(created[0], "cancel "+resource) {
				t.Errorf("%s: got calls %q, want one cancellation", kind, created)
			}
			c.patch(resource, "run-a", `{"status":{"conditions":[{"type":"Succeeded","status":"False","reason":"Cancelled"}]}}`)
			decodes := c.decodedPRs
			for range 3 {
				c.settle(nil)
			}
			if c.decodedPRs-decodes > 1 || len(c.Calls) != calls+1 {
				t.Errorf("%s: got %d decodes and calls %q, want at most one of each", kind, c.decodedPRs-decodes, c.Calls[calls:])
			}
		})
	}
}

func TestCompletedChildThatAppearsAfterTheRunEndsIsIgnored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneTask)
		c.settle(nil)
		c.setCondition("run-a", corev1.ConditionTrue, "Succeeded")
		c.settle(nil)
		decodes, calls := c.decodedPRs, slices.Clone(c.Calls)
		c.frozen = true
		c.insertChild(crds.ResourceTaskRuns, crds.KindTaskRun, "run-b")
		c.setCondition("run-b", corev1.ConditionTrue, "Succeeded")
		c.thaw()
		c.settle(nil)
		if c.decodedPRs != decodes || !slices.Equal(c.Calls, calls) {
			t.Errorf("%d decodes, and %q", c.decodedPRs-decodes, c.Calls[len(calls):])
		}
	})
}

// A previous leader created task b's TaskRun and did not record it, and the new leader's cache lacks it too.
func TestFinallyWaitsForAnUncachedChildOfAStoppingRun(t *testing.T) {
	for stop, want := range map[string]string{"": "b", "StoppedRunFinally": "b", "CancelledRunFinally": "b!"} {
		c := startControlledRun(t, "", `pipelineSpec: {tasks: [{name: a, STEPS}, {name: b, runAfter: [a], STEPS}, {name: c, STEPS}],
			finally: [{name: f, STEPS}]}`)
		c.setCondition("run-a", corev1.ConditionTrue, "Succeeded")
		c.Faults[len(c.Calls)], c.frozen = fakeapi.LostReply, true
		if _, err := c.rec.Reconcile(t.Context(), runKey); err == nil {
			t.Fatal("the reply to the create was not lost")
		}
		c.frozen, c.late = false, nil
		c.restart()
		if stop == "" {
			c.setCondition("run-c", corev1.ConditionFalse, "Failed")
		} else {
			c.setCondition("run-c", corev1.ConditionTrue, "Succeeded")
			c.patch(crds.ResourcePipelineRuns, "run", `{"spec":{"status":"`+stop+`"}}`)
		}
		must(c.rec.Reconcile(t.Context(), runKey))
		c.wantUnfinished(want)
	}
}
