package pipelinerun

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/util/fakeapi"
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

// A previous leader created the child and did not record it. The watch events arrive while the new leader reads from the API server.
func TestChildDeletedAroundAReconcileIsNotRecreated(t *testing.T) {
	for name, test := range map[string]struct {
		before, during func(c *cluster, child *wire.Object)
		call           int // which of the new leader's API calls is in flight during the event
	}{
		"the child's deletion arrives during the reconcile": {
			before: func(*cluster, *wire.Object) {},
			during: func(c *cluster, child *wire.Object) { NewDeletedChildren(c.rec).Record(crds.KindTaskRun, child) },
		},
		"the run's deletion frees the record during the reconcile": {
			before: func(c *cluster, child *wire.Object) {
				NewDeletedChildren(c.rec).Record(crds.KindTaskRun, child)
				c.rec.parts.Gate.Doubt(runKey)
			},
			during: func(c *cluster, _ *wire.Object) {
				uid := c.run().UID
				c.Remove(crds.ResourcePipelineRuns, "run")
				NewDeletedChildren(c.rec).Forget(runKey, uid)
			},
			call: 1,
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, oneTask)
			c.Faults[3] = fakeapi.LostRequest // drops the status write that records the child
			c.settle(func() {
				child := must(wire.NewScanner().Scan(wire.JSON, c.Objects[crds.ResourceTaskRuns]["run-a"]))
				c.Remove(crds.ResourceTaskRuns, "run-a")
				c.restart()
				test.before(c, child)
				c.Faults[len(c.Calls)+test.call] = fakeapi.Delayed
				c.OnFault = func() { test.during(c, child) }
			})
			if len(c.created) != 1 || len(c.runRecord().unrecorded) > 0 {
				t.Errorf("created %v, still remembered: %v, calls: %q", c.created, c.runRecord().unrecorded, c.Calls)
			}
		})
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
