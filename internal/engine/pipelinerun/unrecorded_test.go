package pipelinerun

import (
	"bytes"
	"testing"

	"millrace/crds"
	"millrace/test/util/reconciletest"
	"millrace/wire"
)

// deleteUnrecordedChild reconciles a one-task run and injects fault, so that the child is created but not listed in
// the status. It then deletes the child, and returns the object that the watch event would carry.
func deleteUnrecordedChild(t *testing.T, fault string) (*harness, *wire.Object) {
	t.Helper()
	h := newHarness(t, runOfTasks("", "    - {name: a, taskSpec: {steps: [{image: x}]}}"))
	h.Do(fault)
	h.Do("reconcile once")
	child := must(wire.NewScanner().Scan(wire.JSON, h.Object(crds.KindTaskRun, "run-a")))
	h.Do("delete taskrun run-a")
	return h, child
}

const (
	loseSecondStatusWrite = "fail next patch pipelinerun/status skip=1 error=lost-request"
	failsWithoutACreate   = `pipelinerun run has failed (Failed): Tasks Completed: 1 (Failed: 1, Cancelled 0), Skipped: 0; ` +
		`TaskRun "run-a" was deleted before the PipelineRun completed`
)

// Guarantee 4: a deleted child is not recreated.
func TestChildSeenByTheWatchIsNotRecreatedAfterALostCreateResponse(t *testing.T) {
	h, child := deleteUnrecordedChild(t, "fail next create taskrun error=lost-response")
	h.reconciler().ChildSeen(crds.KindTaskRun, child)
	h.wantOutput("reconcile", failsWithoutACreate)
}

func TestNewControllerDoesNotRecreateAChildWhoseDeletionItObserved(t *testing.T) {
	h, child := deleteUnrecordedChild(t, loseSecondStatusWrite)
	h.Restart()
	NewDeletedChildren(h.reconciler()).Record(crds.KindTaskRun, child)
	h.wantOutput("reconcile", failsWithoutACreate)
}

func TestNewControllerDoesNotRecreateAnUndecodableChild(t *testing.T) {
	h, child := deleteUnrecordedChild(t, loseSecondStatusWrite)
	child = must(wire.NewScanner().Scan(wire.JSON, bytes.Replace(child.Bytes(), []byte(`"spec":{`), []byte(`"spec":{"retries":"many",`), 1)))
	if _, err := wire.Decode[crds.TaskRun](child); err == nil {
		t.Fatal("the damaged child can be decoded")
	}
	h.Restart()
	NewDeletedChildren(h.reconciler()).Record(crds.KindTaskRun, child)
	h.wantOutput("reconcile", failsWithoutACreate)
}

// duringRequest calls event while the n-th request from now is in flight.
func (h *harness) duringRequest(n int, event func()) {
	h.Respond = func(r *reconciletest.Request) ([]byte, error) {
		if n--; n == 0 {
			event()
		}
		return h.Serve(r)
	}
}

func TestChildIsNotRecreatedIfItsDeletionArrivesDuringAReconcile(t *testing.T) {
	h, child := deleteUnrecordedChild(t, loseSecondStatusWrite)
	h.Restart()
	h.duringRequest(1, func() { NewDeletedChildren(h.reconciler()).Record(crds.KindTaskRun, child) })
	h.wantOutput("reconcile", failsWithoutACreate)
	h.wantOutput("memory run", "that the run has completed")
}

func TestChildIsNotRecreatedIfTheRunsDeletionFreesTheRecordDuringAReconcile(t *testing.T) {
	h, child := deleteUnrecordedChild(t, loseSecondStatusWrite)
	h.Restart()
	deleted, uid := NewDeletedChildren(h.reconciler()), h.pipelineRun("run").UID
	deleted.Record(crds.KindTaskRun, child)
	h.Do("cache distrust")
	h.duringRequest(2, func() {
		h.Remove(crds.KindPipelineRun, "run")
		deleted.Forget(runKey, uid)
	})
	h.Do("reconcile")
	h.wantOutput("get taskrun", "there is no taskrun")
	h.wantOutput("memory run", "nothing")
}

func TestFreeingAnOldRunsStateKeepsTheStateOfARecreatedRun(t *testing.T) {
	h, child := deleteUnrecordedChild(t, loseSecondStatusWrite)
	h.Restart()
	deleted := NewDeletedChildren(h.reconciler())
	deleted.Record(crds.KindTaskRun, child)
	deleted.Forget(runKey, "uid-of-an-earlier-run")
	h.wantOutput("memory run", "the child run-a, which the status may not list")
	deleted.Forget(runKey, h.pipelineRun("run").UID)
	h.wantOutput("memory run", "nothing")
}
