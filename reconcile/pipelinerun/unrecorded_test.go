package pipelinerun

import (
	"strings"
	"testing"

	"millrace/crds"
)

func TestChildDeletedBeforeItIsRecordedIsNotRepeated(t *testing.T) {
	c := newCluster(t, oneTask)
	c.faults[3] = lostRequest // the status write after the create
	c.settle(func() { c.remove(crds.ResourceTaskRuns, "run-a") })
	if got := c.run().Succeeded(); len(c.made) != 1 || got.Reason != "Failed" || !strings.Contains(got.Message, `"run-a" was deleted`) {
		t.Errorf("created %v: %+v", c.made, got)
	}
	if left := c.rec.unrecorded.runs; len(left) > 0 {
		t.Errorf("still remembered: %v", left)
	}
}
