package pipelinerun

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

func (c *cluster) runRecord() (record runRecord) {
	c.rec.runStates.with(runKey, func(r *runRecord) { record = *r })
	return record
}

func TestInMemoryRunStateIsFreedWhenTheRunIsDeleted(t *testing.T) {
	for _, completes := range []bool{false, true} {
		c := newCluster(t, oneTask)
		c.patch(crds.ResourcePipelineRuns, "run", `{"metadata":{"annotations":{"millrace.dev/fail-fast":"true"}}}`)
		c.settle(nil)
		if completes {
			c.setCondition("run-a", corev1.ConditionTrue, "Succeeded")
			c.settle(nil)
		}
		if r := c.runRecord(); r.hasControls == completes || (r.decoded == nil) != completes || (r.completedVersion != "") != completes {
			t.Errorf("completes=%t: unexpected record %+v", completes, r)
		}
		c.Remove(crds.ResourcePipelineRuns, "run")
		if c.settle(nil); len(c.rec.runStates.records) > 0 {
			t.Errorf("completes=%t: got %+v after the deletion, want no record", completes, c.runRecord())
		}
	}
}
