package pipelinerun

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/testing/fakeapi"
	"millrace/wire"
)

// Guarantee 4: a deleted child is not recreated.
func TestChildDeletedBeforeTheStatusListsItIsNotRecreated(t *testing.T) {
	c := newCluster(t, oneTask)
	c.Faults[3] = fakeapi.LostRequest // drops the status write that records the child
	c.settle(func() { c.Remove(crds.ResourceTaskRuns, "run-a") })
	if got := c.run().Succeeded(); len(c.created) != 1 || got.Reason != "Failed" || !strings.Contains(got.Message, `"run-a" was deleted`) {
		t.Errorf("created %v: %+v", c.created, got)
	}
	if left := c.runRecord().unrecorded; len(left) > 0 {
		t.Errorf("still remembered: %v", left)
	}
}

func TestChildSeenByTheWatchIsNotRecreatedAfterALostCreateResponse(t *testing.T) {
	c := newCluster(t, oneTask)
	c.Faults[2] = fakeapi.LostReply // drops the response to the TaskRun create
	c.settle(func() {
		c.rec.ChildSeen(crds.KindTaskRun, must(wire.NewScanner().Scan(wire.JSON, c.Objects[crds.ResourceTaskRuns]["run-a"])))
		c.Remove(crds.ResourceTaskRuns, "run-a")
	})
	if got := c.run().Succeeded(); len(c.created) != 1 || got.Reason != "Failed" || !strings.Contains(got.Message, `"run-a" was deleted`) {
		t.Errorf("created %v: %+v", c.created, got)
	}
}

func TestNewControllerDoesNotRecreateAChildWhoseDeletionItObserved(t *testing.T) {
	c := newCluster(t, oneTask)
	c.Faults[3] = fakeapi.LostRequest // drops the status write that records the child
	c.settle(func() {
		c.restart()
		NewDeletedChildren(c.rec).Record(crds.KindTaskRun, must(wire.NewScanner().Scan(wire.JSON, c.Objects[crds.ResourceTaskRuns]["run-a"])))
		c.Remove(crds.ResourceTaskRuns, "run-a")
	})
	if got := c.run().Succeeded(); len(c.created) != 1 || got.Reason != "Failed" || !strings.Contains(got.Message, `"run-a" was deleted`) {
		t.Errorf("created %v: %+v", c.created, got)
	}
}

func TestFreeingAnOldRunsStateKeepsTheStateOfARecreatedRun(t *testing.T) {
	c := newCluster(t, oneTask)
	c.settle(nil)
	NewDeletedChildren(c.rec).Record(crds.KindTaskRun, must(wire.NewScanner().Scan(wire.JSON, c.Objects[crds.ResourceTaskRuns]["run-a"])))
	key := types.NamespacedName{Namespace: c.run().Namespace, Name: c.run().Name}
	if NewDeletedChildren(c.rec).Forget(key, "an earlier run"); len(c.runRecord().unrecorded) != 1 {
		t.Errorf("got %v, want the deleted child", c.runRecord().unrecorded)
	}
	if NewDeletedChildren(c.rec).Forget(key, c.run().UID); len(c.runRecord().unrecorded) > 0 {
		t.Errorf("still remembered: %v", c.runRecord().unrecorded)
	}
}

func TestChildWithALostCreateRequestIsCreatedAgain(t *testing.T) {
	c := newCluster(t, oneTask)
	c.Faults[2] = fakeapi.LostRequest // drops the TaskRun create request
	c.settle(nil)
	if got := c.run().Succeeded(); len(c.created) != 1 || got.Reason != "Running" || len(c.runRecord().unrecorded) > 0 {
		t.Errorf("created %v: %+v, still remembered: %v", c.created, got, c.runRecord().unrecorded)
	}
}
