package pipelinerun

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile"
	"millrace/test/util/fakeapi"
)

// gate is a fake reconcile.Gate. It records whether reads must bypass a possibly stale cache, and it never blocks.
type gate struct{ doubt bool }

func (g *gate) Wrote(types.NamespacedName, reconcile.Cache, string) {}
func (g *gate) Doubt(types.NamespacedName)                          { g.doubt = true }
func (g *gate) InDoubt(types.NamespacedName) bool                   { return g.doubt }
func (g *gate) Clear(types.NamespacedName)                          { g.doubt = false }

// A cluster is a fake API server and a restartable Reconciler. The test completes TaskRuns by patching their status.
type cluster struct {
	*server
	gate   *gate
	rec    *Reconciler
	done   []Done
	events []string
}

func newCluster(tb testing.TB, documents ...string) *cluster {
	tb.Helper()
	c := &cluster{server: newServer(tb, documents...)}
	c.restart()
	return c
}

func (c *cluster) restart() {
	c.gate = &gate{}
	c.thaw()
	c.rec = New(Config{Alpha: true}, Parts{
		Caches: c.cachesOf(), Client: c.server, Gate: c.gate, Recorder: c,
		Trace: Trace{Done: func(d Done) { c.done = append(c.done, d) }},
	})
}

// Event implements Recorder.
func (c *cluster) Event(_ runtime.Object, eventType, reason, message string) {
	c.events = append(c.events, strings.TrimSpace(fmt.Sprintf("%s %s: %s", eventType, reason, message)))
}

// settle reconciles the run until a reconcile makes no API calls. After a reconcile error, settle calls crash(), if set, and retries.
func (c *cluster) settle(crash func()) {
	c.t.Helper()
	for range 50 {
		before := len(c.Calls)
		result, err := c.rec.Reconcile(context.Background(), runKey)
		c.thaw()
		if err != nil {
			if reconcile.IsTerminal(err) {
				c.t.Fatalf("terminal error: %v", err)
			}
			if crash != nil {
				crash()
			}
			continue
		}
		if len(c.Calls) == before && !result.Requeue {
			return
		}
	}
	c.t.Fatal("the reconciler is still making API calls after 50 reconciles")
}

func (c *cluster) reconcileOnce() {
	c.t.Helper()
	if _, err := c.rec.Reconcile(c.t.Context(), runKey); err != nil {
		c.t.Fatal(err)
	}
}

func (c *cluster) countCalls(call string) int {
	return len(slices.DeleteFunc(slices.Clone(c.Calls), func(other string) bool { return other != call }))
}

// hideFromCache removes a TaskRun from the cache and freezes the caches. The TaskRun stays on the server.
func (c *cluster) hideFromCache(name string) {
	raw := c.Objects[crds.ResourceTaskRuns][name]
	c.Remove(crds.ResourceTaskRuns, name)
	c.frozen = true
	c.Put(crds.ResourceTaskRuns, name, raw)
}

func (c *cluster) run() *crds.PipelineRun { return c.pipelineRun("run") }

func (c *cluster) taskRun(name string) *crds.TaskRun {
	c.t.Helper()
	run := &crds.TaskRun{}
	raw := c.Objects[crds.ResourceTaskRuns][name]
	if raw == nil {
		c.t.Fatalf("there is no TaskRun %s", name)
	}
	mustSucceed(json.Unmarshal(raw, run))
	return run
}

// setCondition sets a TaskRun's Succeeded condition, as the TaskRun reconciler would.
func (c *cluster) setCondition(name string, status corev1.ConditionStatus, reason string) {
	c.t.Helper()
	c.patch(crds.ResourceTaskRuns, name, fmt.Sprintf(`{"status":{"conditions":[{"type":"Succeeded","status":%q,"reason":%q}]}}`, status, reason))
}

const oneTask = `
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - name: a
      taskSpec: {steps: [{image: busybox, script: exit 0}]}
`

const twoTasks = `
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - name: a
      taskSpec:
        results: [{name: r}]
        steps: [{image: busybox, script: exit 0}]
    - name: b
      params: [{name: p, value: $(tasks.a.results.r)}]
      taskSpec:
        params: [{name: p}]
        steps: [{image: busybox, script: echo $(params.p)}]
`

// Guarantee 7: a PipelineRun with one task needs five API writes and no reads.
func TestSingleTaskPipelineRunNeedsFiveWritesAndNoReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneTask)
		c.settle(nil)
		c.setCondition("run-a", corev1.ConditionTrue, "Succeeded")
		time.Sleep(time.Second)
		c.settle(nil)
		want := []string{"patch pipelinerun", "patch pipelinerun/status", "create taskrun run-a", "patch pipelinerun/status", "patch pipelinerun/status"}
		if !slices.Equal(c.Calls, want) {
			t.Errorf("calls:\n%s", strings.Join(c.Calls, "\n"))
		}
		if run := c.run(); !run.IsSuccessful() {
			t.Errorf("unexpected condition %+v", run.Succeeded())
		}
		wantDone := []Done{{Key: runKey, Status: "True", Reason: "Succeeded", Duration: time.Second}}
		if !slices.Equal(c.done, wantDone) {
			t.Errorf("unexpected Trace.Done calls: %+v", c.done)
		}
	})
}

// The expected event reasons and messages match Tekton's.
func TestEachConditionEmitsAnEvent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneTask)
		c.settle(nil)
		c.setCondition("run-a", corev1.ConditionFalse, "StepFailed")
		c.settle(nil)
		want := []string{
			"Normal Started:",
			"Normal Running: Tasks Completed: 0 (Failed: 0, Cancelled 0), Incomplete: 1, Skipped: 0",
			"Warning Failed: Tasks Completed: 1 (Failed: 1, Cancelled 0), Skipped: 0",
		}
		if !slices.Equal(c.events, want) {
			t.Errorf("events:\n%s", strings.Join(c.events, "\n"))
		}
	})
}

// Guarantee 1: one child per task.
// Child names are deterministic, so a retry after a failed call or a crash finds the existing child and adopts it.
func TestEachTaskGetsExactlyOneTaskRunWhenAnySingleAPICallFails(t *testing.T) {
	faults := map[string]fakeapi.Fault{"lost request": fakeapi.LostRequest, "lost reply": fakeapi.LostReply,
		"conflict": fakeapi.Conflicted, "overload": fakeapi.Overloaded, "forbidden": fakeapi.Forbidden}
	for name, f := range faults {
		for _, crash := range []bool{false, true} {
			for n := range 12 {
				t.Run(fmt.Sprintf("%s of call %d, crash %v", name, n, crash), func(t *testing.T) {
					synctest.Test(t, func(t *testing.T) {
						c := newCluster(t, twoTasks)
						c.Faults[n] = f
						c.OnFault = func() { c.frozen = true }
						again := func() {
							if crash {
								c.restart()
							}
						}
						c.settle(again)
						first := c.taskRun("run-a").UID
						c.succeedsWith("run-a", "x")
						c.settle(again)
						second := c.taskRun("run-b")
						c.setCondition("run-b", corev1.ConditionTrue, "Succeeded")
						c.settle(again)
						if run := c.run(); !run.IsSuccessful() || len(run.Status.ChildReferences) != 2 {
							t.Errorf("unexpected condition %+v and %+v", run.Succeeded(), run.Status.ChildReferences)
						}
						if len(c.Objects[crds.ResourceTaskRuns]) != 2 || c.taskRun("run-a").UID != first {
							t.Errorf("got %d TaskRuns, want the original two", len(c.Objects[crds.ResourceTaskRuns]))
						}
						if got := second.Spec.Params[0].Value.StringVal; got != "x" {
							t.Errorf("the second task was given %q", got)
						}
					})
				})
			}
		}
	}
}

// Guarantee 1: one child per task.
// The child exists on the server, but is in neither the cache nor status.childReferences.
func TestStaleCacheCreatesNoDuplicateChild(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneTask)
		c.settle(nil)
		created := c.taskRun("run-a").UID
		c.patch(crds.ResourcePipelineRuns, "run", `{"status":{"childReferences":null}}`)
		c.hideFromCache("run-a")
		c.settle(nil)
		if c.taskRun("run-a").UID != created || len(c.Objects[crds.ResourceTaskRuns]) != 1 {
			t.Error("the child was created twice")
		}
		if refs := c.run().Status.ChildReferences; len(refs) != 1 || refs[0].Name != "run-a" {
			t.Errorf("children: %+v", refs)
		}
	})
}

// Guarantee 1: one child per task.
// If an unrelated TaskRun already has the child's name, the PipelineRun fails with CreateRunFailed.
func TestUnrelatedTaskRunWithTheChildsNameFailsThePipelineRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneTask, "{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: run-a}, spec: {taskSpec: {steps: [{image: x}]}}}")
		c.settle(nil)
		run := c.run()
		if !run.IsFailed() || run.Succeeded().Reason != string(crds.PipelineRunReasonCreateRunFailed) {
			t.Errorf("unexpected condition %+v", run.Succeeded())
		}
		if len(c.taskRun("run-a").OwnerReferences) != 0 {
			t.Error("the unrelated TaskRun was given an owner")
		}
	})
}

// The TaskRun that has the child's name is about to be deleted, so the name conflict is temporary.
func TestRunWaitsUntilAnOldTaskRunWithItsChildsNameIsDeleted(t *testing.T) {
	for name, owner := range map[string]string{
		"owned by an earlier run with the same name": `ownerReferences: [{apiVersion: tekton.dev/v1, ` +
			`kind: PipelineRun, name: run, uid: before, controller: true}]`,
		"unrelated and terminating": `deletionTimestamp: "2026-01-01T00:00:00Z"`,
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, oneTask,
					"{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: run-a, "+owner+"}, spec: {taskSpec: {steps: [{image: x}]}}}")
				for range 3 {
					result, err := c.rec.Reconcile(t.Context(), runKey)
					if err != nil || result.RequeueAfter == 0 {
						t.Fatalf("%+v %v", result, err)
					}
				}
				if run := c.run(); run.IsDone() || !strings.Contains(run.Succeeded().Message, "waiting for its deletion") {
					t.Errorf("unexpected condition %+v", run.Succeeded())
				}
				before := c.taskRun("run-a").UID
				c.Remove(crds.ResourceTaskRuns, "run-a")
				c.settle(nil)
				if c.taskRun("run-a").UID == before {
					t.Error("the child is the earlier one")
				}
			})
		})
	}
}

// Guarantee 8: a permanent error fails the run instead of being retried.
// If the status exceeds the API server's size limit, the reconciler writes a smaller status that fails the run.
func TestARunTooLargeForTheServerFailsClearly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, strings.Replace(oneTask, "    tasks:", "    displayName: "+strings.Repeat("x", 3000)+"\n    tasks:", 1))
		c.MaxBytes = len(c.Objects[crds.ResourcePipelineRuns]["run"]) + 2000 // enough for a status without pipelineSpec
		c.settle(nil)
		run := c.run()
		if !run.IsFailed() || !strings.Contains(run.Succeeded().Message, "too large") {
			t.Errorf("unexpected condition %+v", run.Succeeded())
		}
	})
}

// Guarantee 8: a run that cannot be decoded fails immediately, because a retry could not help.
func TestUndecodableRunFailsWithoutRetries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, strings.Replace(oneTask, "spec:", "spec:\n  timeouts: {pipeline: soon}", 1))
		c.settle(nil)
		var head Head
		mustSucceed(json.Unmarshal(c.Objects[crds.ResourcePipelineRuns]["run"], &head))
		if condition, ok := head.Status.Conditions.Get("Succeeded"); !ok || condition.Status != "False" || !strings.Contains(condition.Message, "soon") {
			t.Errorf("unexpected condition %+v", condition)
		}
	})
}

// Guarantee 8: permanent errors fail the run, and transient errors are retried.
// An invalid child fails the run, because only the author can fix it. An exceeded quota is temporary, so the create is retried.
func TestInvalidTaskRunFailsThePipelineRunButAQuotaErrorIsRetried(t *testing.T) {
	for name, c := range map[string]struct {
		createErr error
		failed    bool
	}{
		"invalid":    {apierrors.NewInvalid(schema.GroupKind{}, "run-a", nil), true},
		"over quota": {apierrors.NewForbidden(schema.GroupResource{}, "run-a", errors.New("exceeded quota: count/taskruns.tekton.dev")), false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cluster := newCluster(t, oneTask)
				cluster.createErr = c.createErr
				for range 3 {
					_, _ = cluster.rec.Reconcile(context.Background(), runKey)
				}
				if run := cluster.run(); run.IsFailed() != c.failed {
					t.Errorf("unexpected condition %+v", run.Succeeded())
				}
				if c.failed {
					return
				}
				cluster.createErr = nil
				cluster.settle(nil)
				cluster.taskRun("run-a")
			})
		})
	}
}

func TestCancellingAPipelineRunCancelsItsTaskRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneTask)
		c.settle(nil)
		c.patch(crds.ResourcePipelineRuns, "run", `{"spec":{"status":"Cancelled"}}`)
		c.settle(nil)
		if child := c.taskRun("run-a"); !child.IsCancelled() || child.Spec.StatusMessage == "" {
			t.Errorf("the child has spec.status %q and statusMessage %q, want a cancellation with a message", child.Spec.Status, child.Spec.StatusMessage)
		}
		c.setCondition("run-a", corev1.ConditionFalse, "TaskRunCancelled")
		c.settle(nil)
		if run := c.run(); run.Succeeded().Reason != "Cancelled" || !run.IsDone() {
			t.Errorf("unexpected condition %+v", run.Succeeded())
		}
	})
}

// The stale cache shows the child as running, but it has completed on the server and must not be patched.
func TestCompletedChildIsNotCancelled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneTask)
		c.settle(nil)
		c.patch(crds.ResourcePipelineRuns, "run", `{"spec":{"status":"Cancelled"}}`)
		c.frozen = true
		c.setCondition("run-a", corev1.ConditionTrue, "Succeeded")
		c.settle(nil)
		if child := c.taskRun("run-a"); child.Spec.Status != "" {
			t.Errorf("the completed child has spec.status %q, want none", child.Spec.Status)
		}
		if run := c.run(); !run.IsDone() {
			t.Errorf("unexpected condition %+v", run.Succeeded())
		}
	})
}

// Guarantee 5: a completed run is never processed again. Neither a resync nor the deletion of a child makes the reconciler decode it.
func TestCompletedRunIsNotDecodedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneTask)
		c.settle(nil)
		c.setCondition("run-a", corev1.ConditionTrue, "Succeeded")
		c.settle(nil)
		decodes, calls := c.decodedPRs, len(c.Calls)
		for range 3 {
			c.settle(nil)
		}
		c.Remove(crds.ResourceTaskRuns, "run-a")
		c.settle(nil)
		if c.decodedPRs != decodes || len(c.Calls) != calls {
			t.Errorf("%d decodes and %d calls for a run that is done", c.decodedPRs-decodes, len(c.Calls)-calls)
		}
	})
}

// The decoded run is reused between reconciles until another client modifies the run.
func TestPipelineRunIsNotDecodedAgainOnEveryReconcile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, twoTasks)
		c.settle(nil)
		c.succeedsWith("run-a", "x")
		c.settle(nil)
		if c.decodedPRs != 1 || c.decodedTRs != 1 {
			t.Errorf("the run was decoded %d times, its children %d times", c.decodedPRs, c.decodedTRs)
		}
		c.patch(crds.ResourcePipelineRuns, "run", `{"spec":{"status":"StoppedRunFinally"}}`)
		c.settle(nil)
		c.setCondition("run-b", corev1.ConditionTrue, "Succeeded")
		c.settle(nil)
		if c.decodedPRs != 3 { // at the start, after the user's patch and after completion
			t.Errorf("the run was decoded %d times", c.decodedPRs)
		}
		if got := c.runRecord(); got.decoded != nil {
			t.Errorf("the completed run is still decoded: %+v", got)
		}
	})
}

// A restart empties the cache of decoded runs, so the test compares the final status with and without restarts.
func TestCachedDecodedRunMatchesAFreshDecode(t *testing.T) {
	end := func(restart bool) (run *crds.PipelineRun) {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, twoTasks)
			for _, task := range []string{"run-a", "run-b"} {
				c.settle(nil)
				if restart {
					c.restart()
				}
				c.succeedsWith(task, "x")
			}
			c.settle(nil)
			run = c.run()
			run.ManagedFields = nil
		})
		return run
	}
	if diff := cmp.Diff(end(true).Status, end(false).Status); diff != "" {
		t.Errorf("with restarts (-), without (+):\n%s", diff)
	}
}

var runKey = types.NamespacedName{Namespace: "default", Name: "run"}

func overQuota(what string) error {
	return apierrors.NewForbidden(schema.GroupResource{Resource: what}, "x", errors.New("exceeded quota: "+what))
}

const withClaim = `
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: run}
spec:
  workspaces: [{name: w, volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce]}}}]
  pipelineSpec:
    workspaces: [{name: w}]
    tasks:
    - name: a
      workspaces: [{name: w}]
      taskSpec: {workspaces: [{name: w}], steps: [{image: busybox}]}
`

func TestPVCOverQuotaIsReportedAndRetried(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, withClaim)
		c.ClaimError = overQuota("persistentvolumeclaims")
		result, err := c.rec.Reconcile(t.Context(), runKey)
		if err != nil || result.RequeueAfter == 0 {
			t.Errorf("%+v, %v", result, err)
		}
		if message := c.run().Succeeded().Message; !strings.Contains(message, "exceeded quota: persistentvolumeclaims") {
			t.Errorf("unexpected message %q", message)
		}
		if n := c.countCalls("create claim"); n != 1 {
			t.Errorf("got %d PVC creates, want 1", n)
		}
		if len(c.created) > 0 {
			t.Errorf("%v were created without their volume", c.created)
		}
		c.ClaimError = nil
		c.settle(nil)
		if len(c.created) != 1 || len(c.Claims) != 1 {
			t.Errorf("made %v with claims %v", c.created, c.Claims)
		}
	})
}

const sameName = `
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - name: a
      matrix: {params: [{name: p, value: [one, two]}]}
      taskSpec: {params: [{name: p}], steps: [{image: busybox}]}
    - name: a-0
      taskSpec: {steps: [{image: busybox}]}
`

// The first combination of matrix task a and the task a-0 both need the child name run-a-0.
func TestPipelineRunFailsIfTwoTasksNeedTheSameTaskRunName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, sameName)
		c.settle(nil)
		for _, name := range c.created {
			c.setCondition(name, corev1.ConditionTrue, "Succeeded")
		}
		c.settle(nil)
		run := c.run()
		if run.IsSuccessful() {
			t.Errorf("the run has succeeded with %v: %+v", c.created, run.Status.ChildReferences)
		}
		if condition := run.Succeeded(); condition.Reason != string(crds.PipelineRunReasonCreateRunFailed) || !strings.Contains(condition.Message, "run-a-0") {
			t.Errorf("unexpected condition %+v", condition)
		}
	})
}

// A live read shows that the child completed, while the cache returns an older version that has no results.
func TestResultsComeFromTheLiveReadWhenTheCachedChildIsStale(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, twoTasks)
		c.settle(nil)
		old := *c.taskRun("run-a")
		c.hideFromCache("run-a")
		c.succeedsWith("run-a", "x")
		c.rec.parts.Caches.TaskRun = func(types.NamespacedName) (crds.TaskRun, bool, error) { return old, true, nil }
		c.reconcileOnce()
		if run := c.run(); run.IsDone() {
			t.Errorf("unexpected condition %+v", run.Succeeded())
		}
		if c.Objects[crds.ResourceTaskRuns]["run-b"] == nil {
			t.Errorf("the second task has not begun: %v", c.Calls)
		}
	})
}

// When the cache may be stale, the reconciler must read both the list of child runs and their results from the API server.
func TestResultsAreNotReadFromAStaleCache(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, twoTasks)
		c.settle(nil)
		c.frozen = true
		c.succeedsWith("run-a", "x")
		c.gate.doubt = true
		c.reconcileOnce()
		if run := c.run(); run.IsDone() || c.Objects[crds.ResourceTaskRuns]["run-b"] == nil {
			t.Errorf("unexpected condition %+v: %v", run.Succeeded(), c.Calls)
		}
	})
}

// The TaskRun's labels were removed before childReferences listed it. Unless the reconciler gets it by name, every create fails with AlreadyExists.
func TestUnlabelledMatrixChildIsFoundByName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: run}, "+
			"spec: {pipelineSpec: {tasks: [{name: a, matrix: {params: [{name: p, value: [v, w]}]}, taskSpec: {params: [{name: p}], steps: [{image: x}]}}]}}}")
		c.settle(nil)
		c.patch(crds.ResourceTaskRuns, "run-a-0", `{"metadata":{"labels":null}}`)
		c.patch(crds.ResourcePipelineRuns, "run", `{"status":{"childReferences":null}}`)
		c.restart()
		before := len(c.Calls)
		c.settle(nil)
		if refs := c.run().Status.ChildReferences; len(refs) != 2 || refs[0].Name != "run-a-0" || len(c.Calls)-before > 1 {
			t.Errorf("%+v after %v", refs, c.Calls[before:])
		}
	})
}

// The reconciler frees a decoded run when it completes that run. It never completes another controller's run, so caching one would leak memory.
func TestRunManagedByAnotherControllerIsNotKeptInTheDecodeCache(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, strings.Replace(oneTask, "spec:", "spec:\n  managedBy: example.dev/other", 1))
		c.settle(nil)
		if n := len(c.rec.runStates.records); n > 0 || len(c.Calls) > 0 {
			t.Errorf("%d runs are remembered, after %v", n, c.Calls)
		}
	})
}

const finallyOfMany = `
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: a, taskSpec: {results: [{name: r}], steps: [{image: x}]}}
    - {name: b, taskSpec: {results: [{name: r}], steps: [{image: x}]}}
    - {name: c, onError: continue, taskSpec: {steps: [{image: x}]}}
    finally:
    - {name: f1, when: [{input: $(tasks.a.results.r), operator: in, values: [x]}], ` +
	`params: [{name: p, value: $(tasks.b.results.r)}], taskSpec: {params: [{name: p}], steps: [{image: x}]}}
    - {name: f2, when: [{input: $(tasks.a.results.r), operator: in, values: [x]}], ` +
	`params: [{name: p, value: $(tasks.b.results.r)}], taskSpec: {params: [{name: p}], steps: [{image: x}]}}
    - {name: f3, when: [{input: $(tasks.a.results.r), operator: in, values: [x]}], ` +
	`params: [{name: p, value: $(tasks.b.results.r)}], taskSpec: {params: [{name: p}], steps: [{image: x}]}}
`

// One reconcile calls the planner again after each lookup or rejected create, up to a fixed limit. The limit must cover this worst case:
// a deleted child, a result in a when expression, a result in a param, and three creates over quota.
func TestQuotaErrorIsReportedEvenIfTheReconcileFirstNeedsSeveralLookups(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, finallyOfMany)
		c.settle(nil)
		for _, name := range []string{"run-a", "run-b"} {
			c.succeedsWith(name, "x")
		}
		c.Remove(crds.ResourceTaskRuns, "run-c")
		c.createErr = overQuota("taskruns")
		result, err := c.rec.Reconcile(t.Context(), runKey)
		if err != nil || result.RequeueAfter == 0 {
			t.Errorf("%+v, %v, after %v", result, err, c.Calls)
		}
		if message := c.run().Succeeded().Message; !strings.Contains(message, "exceeded quota: taskruns") {
			t.Errorf("unexpected message %q", message)
		}
	})
}

// A deleted run with the same name left an orphaned ResolutionRequest. The new run reports the conflict and retries with backoff.
func TestRunWaitsWhileADeletedRunsResolutionRequestHasTheSameName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t,
			"{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: run}, spec: {pipelineRef: {resolver: git, params: [{name: url, value: x}]}}}")
		c.rec.config.Resolver = func(string) bool { return true }
		c.reconcileOnce()
		var left string
		for left = range c.Objects[crds.ResourceResolutionRequests] {
			c.patch(crds.ResourceResolutionRequests, left, `{"metadata":{"ownerReferences":null}}`)
		}
		time.Sleep(time.Minute)
		result, err := c.rec.Reconcile(t.Context(), runKey)
		if err != nil || result.RequeueAfter < 10*time.Second {
			t.Errorf("after a minute: %+v, %v", result, err)
		}
		if message := c.run().Succeeded().Message; !strings.Contains(message, "waiting for its deletion") {
			t.Errorf("unexpected message %q", message)
		}
		c.Remove(crds.ResourceResolutionRequests, left)
		if _, err := c.rec.Reconcile(t.Context(), runKey); err != nil || c.Objects[crds.ResourceResolutionRequests][left] == nil {
			t.Errorf("%v, after %v", err, c.Calls)
		}
	})
}

const chain = `
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: a, taskSpec: {steps: [{image: busybox}]}}
    - {name: b, runAfter: [a], taskSpec: {steps: [{image: busybox}]}}
    - {name: c, runAfter: [b], taskSpec: {steps: [{image: busybox}]}}
`

// Child references are appended with a JSON patch. A concurrent write must not lose or duplicate a reference, or fail the run.
func TestConcurrentWriteNeitherLosesNorDuplicatesAChildReference(t *testing.T) {
	for name, concurrentPatch := range map[string]string{
		"no concurrent write": "",
		"annotation added":    `{"metadata":{"annotations":{"a":"b"}}}`,
		"references erased":   `{"status":{"childReferences":null}}`,
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, chain)
			c.settle(nil)
			for _, child := range []string{"run-a", "run-b", "run-c"} {
				before := len(c.Calls)
				c.setCondition(child, corev1.ConditionTrue, "Succeeded")
				if c.frozen = concurrentPatch != ""; c.frozen {
					c.patch(crds.ResourcePipelineRuns, "run", concurrentPatch)
				}
				c.settle(nil)
				writes := 0
				for _, call := range c.Calls[before:] {
					if call == "patch pipelinerun/status" {
						writes++
					}
				}
				if concurrentPatch == "" && writes != 1 {
					t.Errorf("%d writes of the status after %s", writes, child)
				}
			}
			var names []string
			for _, ref := range c.run().Status.ChildReferences {
				names = append(names, ref.Name)
			}
			slices.Sort(names)
			want := []string{"run-a", "run-b", "run-c"}
			if !slices.Equal(names, want) || len(c.done) != 1 || c.done[0].Status != corev1.ConditionTrue || c.appends == 0 {
				t.Errorf("%s: %v, %+v, %d appends", name, names, c.done, c.appends)
			}
		})
	}
}

// Admission runs before the name check, so creating an existing child can return an error other than AlreadyExists.
func TestRejectedCreateOfAnExistingChildDoesNotFailTheRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneTask)
		c.settle(nil)
		c.patch(crds.ResourcePipelineRuns, "run", `{"status":{"childReferences":null}}`)
		c.hideFromCache("run-a")
		c.createErr = apierrors.NewBadRequest("the webhook wants a label")
		c.settle(nil)
		if run := c.run(); run.IsDone() || len(run.Status.ChildReferences) != 1 {
			t.Errorf("%+v", run.Status)
		}
		if n := len(c.created); n != 1 {
			t.Errorf("%d were created", n)
		}
	})
}

// The TaskRun cache is stalled, so the reconciler lists the children from the API server before it cancels them.
func TestUncachedChildIsCancelled(t *testing.T) {
	for name, label := range map[string]string{"with its label": `{}`, "without its label": `{"metadata":{"labels":{"tekton.dev/pipelineRun":null}}}`} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, oneTask)
				c.settle(nil)
				seen := label != `{}` // a list by label misses an unlabelled child, so that child must be in the cache
				raw := must(jsonpatch.MergePatch(c.Objects[crds.ResourceTaskRuns]["run-a"], []byte(label)))
				c.Remove(crds.ResourceTaskRuns, "run-a")
				c.frozen = !seen
				c.Put(crds.ResourceTaskRuns, "run-a", raw)
				// The user's cancellation caused a conflict on the status write that would have recorded the child.
				c.patch(crds.ResourcePipelineRuns, "run", `{"spec":{"status":"Cancelled"},"status":{"childReferences":null}}`)
				c.gate.doubt = true
				c.reconcileOnce()
				if child := c.taskRun("run-a"); child.Spec.Status != crds.TaskRunSpecStatusCancelled {
					t.Errorf("the child was not asked to stop: %v", c.Calls)
				}
				if c.gate.doubt {
					t.Error("the cache is still marked as untrusted")
				}
				if run := c.run(); !run.IsFailed() || run.Succeeded().Reason != "Cancelled" || len(run.Status.ChildReferences) != 1 {
					t.Errorf("status: %+v", run.Status)
				}
			})
		})
	}
}

// Guarantee 5: a completed PipelineRun leaves no child run running.
// A restarted controller cannot tell that its TaskRun cache is stale. Before it completes a cancelled, stopped or failed run,
// it lists the children from the API server, and cancels or waits for any that the status does not record.
func TestChildrenAreListedFromTheAPIServerBeforeARunEndsEarly(t *testing.T) {
	const (
		one    = `{name: a, taskSpec: {steps: [{image: x}]}}`
		matrix = `{name: a, matrix: {params: [{name: p, value: [v, w]}]}, taskSpec: {params: [{name: p}], steps: [{image: x}]}}`
		failed = one + `, {name: b, taskSpec: {steps: [{image: x}]}}`
	)
	cancelled := func(how string) string { return `{"spec":{"status":"` + how + `"},"status":{"childReferences":null}}` }
	for name, tc := range map[string]struct{ tasks, child, change string }{
		"cancelled":                          {one, "run-a", cancelled("Cancelled")},
		"stopped":                            {one, "run-a", cancelled("StoppedRunFinally")},
		"stopped, half of a matrix is known": {matrix, "run-a-0", cancelled("StoppedRunFinally")},
		"cancelled, one cannot be read":      {failed, "run-b", cancelled("Cancelled")},
		"another task has failed": {failed, "run-b", `{"status":{"childReferences":[{"apiVersion":"tekton.dev/v1","kind":"TaskRun",` +
			`"name":"run-a","pipelineTaskName":"a"}],"skippedTasks":[{"name":"b","reason":"PipelineRun was stopping"}]}}`},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, "{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: run}, spec: {pipelineSpec: {tasks: ["+tc.tasks+"]}}}")
				c.settle(nil)
				raw, others := c.Objects[crds.ResourceTaskRuns][tc.child], len(c.Objects[crds.ResourceTaskRuns])-1
				c.Remove(crds.ResourceTaskRuns, tc.child)
				c.patch(crds.ResourcePipelineRuns, "run", tc.change)
				if others == 1 {
					other := "run-a"
					if tc.tasks == matrix {
						other = "run-a-1"
					}
					c.setCondition(other, corev1.ConditionFalse, "Failed")
				}
				if strings.Contains(name, "cannot be read") {
					c.patch(crds.ResourceTaskRuns, "run-a", `{"spec":{"retries":"many"}}`)
				}
				c.restart()
				c.frozen = true
				c.Put(crds.ResourceTaskRuns, tc.child, raw)
				for range 5 {
					c.reconcileOnce()
				}
				atOnce := c.run().IsCancelled()
				if got := c.taskRun(tc.child).IsCancelled(); got != atOnce {
					t.Errorf("the child is cancelled: %t, want %t", got, atOnce)
				}
				if run := c.run(); run.IsDone() != atOnce || len(run.Status.ChildReferences) != 1+others || len(run.Status.SkippedTasks) != 0 {
					t.Errorf("before the child has ended: %+v\n%s", run.Status, strings.Join(c.Calls, "\n"))
				}
				c.thaw()
				c.setCondition(tc.child, corev1.ConditionFalse, "TaskRunCancelled")
				c.settle(nil)
				if run := c.run(); !run.IsDone() || len(run.Status.ChildReferences) != 1+others {
					t.Errorf("unexpected status after the child completed: %+v", run.Status)
				}
			})
		})
	}
}

// Guarantee 5: a completed PipelineRun leaves no child run running.
// The run completes immediately after a fatal error, so it must first cancel its children, including those not yet cached.
func TestFailingRunCancelsUncachedChildren(t *testing.T) {
	for name, damage := range map[string]string{
		"stored pipeline has a cycle": `{"status":{"pipelineSpec":{"tasks":[{"name":"a","runAfter":["a"],"taskSpec":{"steps":[{"image":"x"}]}}]}}}`,
		"undecodable spec":            `{"spec":{"params":"x"}}`,
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, oneTask)
				c.settle(nil)
				raw := c.Objects[crds.ResourceTaskRuns]["run-a"]
				c.Remove(crds.ResourceTaskRuns, "run-a")
				c.patch(crds.ResourcePipelineRuns, "run", damage)
				c.restart()
				c.frozen = true
				c.Put(crds.ResourceTaskRuns, "run-a", raw)
				c.Calls = nil
				c.reconcileOnce()
				if child := c.taskRun("run-a"); child.Spec.Status != crds.TaskRunSpecStatusCancelled {
					t.Errorf("the child was not cancelled; calls:\n%s", strings.Join(c.Calls, "\n"))
				}
				if end := slices.Index(c.Calls, "patch pipelinerun/status"); end < slices.Index(c.Calls, "cancel taskruns run-a") {
					t.Errorf("got calls %v, want the cancellation before the final status write", c.Calls)
				}
			})
		})
	}
}

func TestInvalidChildFailsTheRunAndLeavesItsSiblingRunning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, `{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: run}, `+
			`spec: {pipelineSpec: {tasks: [{name: a, taskSpec: {steps: [{image: x}]}}, {name: b, taskSpec: {steps: [{image: x}]}}]}}}`)
		c.Faults[7] = fakeapi.BadRequest // fails the create request for run-b
		for range 3 {
			c.gate.doubt = true // makes the reconciler list children before it creates one
			c.reconcileOnce()
			if c.run().IsDone() {
				break
			}
		}
		if reason := c.run().Succeeded().Reason; reason != string(crds.PipelineRunReasonCreateRunFailed) {
			t.Fatalf("unexpected condition %q:\n%s", reason, strings.Join(c.Calls, "\n"))
		}
		if child := c.taskRun("run-a"); child.Spec.Status != "" {
			t.Errorf("run-a was cancelled:\n%s", strings.Join(c.Calls, "\n"))
		}
	})
}

// Guarantee 1: one child per task.
// After a restart, the cached run may predate its cancellation or completion. The reconciler therefore reads the run
// from the API server once, just before it first creates a child.
func TestNoTaskStartsFromAStaleCachedRun(t *testing.T) {
	const (
		run = `{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: run}, spec: {pipelineSpec: {tasks: [{name: a, taskSpec: ` +
			`{steps: [{image: x}]}}, {name: b, runAfter: [a], taskSpec: {steps: [{image: x}]}}], finally: [{name: c, taskSpec: {steps: [{image: x}]}}]}}}`
		ended = `{"spec":{"status":"Cancelled"},"status":{"completionTime":"2000-01-01T00:00:09Z",` +
			`"conditions":[{"type":"Succeeded","status":"False","reason":"Cancelled"}]}}`
	)
	for name, tc := range map[string]struct {
		change  func(*cluster) // modifies the run on the server while the cache is frozen
		created int
	}{
		"unchanged": {func(*cluster) {}, 3},
		"completed": {func(c *cluster) { c.patch(crds.ResourcePipelineRuns, "run", ended) }, 1},
		"cancelled": {func(c *cluster) {
			c.patch(crds.ResourcePipelineRuns, "run", `{"spec":{"status":"Cancelled"}}`)
		}, 1},
		"stopped": {func(c *cluster) {
			c.patch(crds.ResourcePipelineRuns, "run", `{"spec":{"status":"StoppedRunFinally"}}`)
		}, 2},
		"deleted": {func(c *cluster) { c.Remove(crds.ResourcePipelineRuns, "run") }, 1},
		"recreated": {func(c *cluster) {
			c.Remove(crds.ResourcePipelineRuns, "run")
			c.apply(run)
		}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, run)
				c.settle(nil)
				c.restart()
				c.settle(nil) // task a is still running, so no task can start
				if slices.Contains(c.Calls, "get pipelineruns run") {
					t.Errorf("the run was read although no task can start: %v", c.Calls)
				}
				c.Calls = nil
				c.setCondition("run-a", corev1.ConditionTrue, "Succeeded")
				c.frozen = true
				tc.change(c)
				c.reconcileOnce()
				if asked := slices.Index(c.Calls, "get pipelineruns run"); asked != 0 {
					t.Errorf("got calls %v, want a read of the run first", c.Calls)
				}
				if name == "deleted" || name == "recreated" {
					if len(c.Calls) != 1 {
						t.Errorf("got calls %v, want only the read", c.Calls)
					}
					return
				}
				c.thaw()
				for _, child := range []string{"run-b", "run-c"} {
					c.settle(nil)
					if c.Objects[crds.ResourceTaskRuns][child] != nil {
						c.setCondition(child, corev1.ConditionTrue, "Succeeded")
					}
				}
				c.settle(nil)
				if run := c.run(); len(c.created) != tc.created || !run.IsDone() || len(run.Status.ChildReferences) != tc.created {
					t.Errorf("%v were created, %+v", c.created, run.Status)
				}
				if n := c.countCalls("get pipelineruns run"); n != 1 {
					t.Errorf("got %d reads of the run, want 1: %v", n, c.Calls)
				}
			})
		})
	}
}

// After the status is erased, the reconciler resolves the Pipeline again and adopts the existing children.
func TestRunWithErasedStatusAdoptsItsExistingTaskRunsAndSucceeds(t *testing.T) {
	const (
		pipeline = `{apiVersion: tekton.dev/v1, kind: Pipeline, metadata: {name: p}, ` +
			`spec: {tasks: [{name: a, taskSpec: {steps: [{image: x}]}}, {name: b, runAfter: [a], taskSpec: {steps: [{image: x}]}}]}}`
		run = `{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: run}, spec: {pipelineRef: {name: p}}}`
	)
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, pipeline, run)
		c.settle(nil)
		c.restart()
		c.setCondition("run-a", corev1.ConditionTrue, "Succeeded")
		c.frozen = true
		c.patch(crds.ResourcePipelineRuns, "run", `{"status":null}`)
		c.settle(nil)
		if run := c.run(); run.IsDone() || !slices.Equal(c.created, []string{"run-a", "run-b"}) {
			t.Fatalf("%v were created, %+v", c.created, run.Succeeded())
		}
		c.setCondition("run-b", corev1.ConditionTrue, "Succeeded")
		c.settle(nil)
		if run := c.run(); run.Succeeded().Status != corev1.ConditionTrue || len(run.Status.ChildReferences) != 2 {
			t.Errorf("%+v", run.Status)
		}
	})
}

// Guarantee 1: one child per task.
// If the live read of a run returns a corrupt response, the reconciler retries it before creating a child.
func TestNoChildIsCreatedWhileTheAPIServerReturnsACorruptPipelineRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, `{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: run}, `+
			`spec: {pipelineSpec: {tasks: [{name: a, taskSpec: {steps: [{image: x}]}}, {name: b, runAfter: [a], taskSpec: {steps: [{image: x}]}}]}}}`)
		c.settle(nil)
		c.restart()
		c.setCondition("run-a", corev1.ConditionTrue, "Succeeded")
		c.frozen = true
		c.patch(crds.ResourcePipelineRuns, "run", `{"spec":{"status":"Cancelled"}}`)
		c.Calls, c.Faults = nil, map[int]fakeapi.Fault{0: fakeapi.Garbled}
		if _, err := c.rec.Reconcile(t.Context(), runKey); err == nil || reconcile.IsTerminal(err) {
			t.Errorf("got %v, want a retryable error", err)
		}
		if !slices.Equal(c.Calls, []string{"get pipelineruns run"}) {
			t.Errorf("got calls %v, want only the read", c.Calls)
		}
		c.Faults = nil
		c.settle(nil)
		if run := c.run(); run.Succeeded().Reason != "Cancelled" || len(c.created) != 1 {
			t.Errorf("%v were created, %+v", c.created, run.Succeeded())
		}
	})
}

// The stalled cache still holds the deleted run. Children that the garbage collector removed must not be recreated.
func TestNoChildIsCreatedForADeletedRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneTask)
		c.settle(nil)
		c.frozen = true
		c.Remove(crds.ResourcePipelineRuns, "run")
		c.frozen = false
		c.Remove(crds.ResourceTaskRuns, "run-a")
		c.frozen = true
		c.gate.doubt = true
		asked := len(c.Calls)
		for range 10 {
			result, err := c.rec.Reconcile(t.Context(), runKey)
			if err != nil || result.RequeueAfter <= 0 {
				t.Fatalf("%+v %v", result, err)
			}
			time.Sleep(result.RequeueAfter / 2)
		}
		if len(c.Objects[crds.ResourceTaskRuns]) != 0 {
			t.Errorf("%v were created for it: %v", c.Objects[crds.ResourceTaskRuns], c.Calls)
		}
		for _, call := range c.Calls[asked:] {
			if call != "get pipelineruns run" {
				t.Errorf("unexpected call for a deleted run: %s", call)
			}
		}
		c.thaw()
		if result, err := c.rec.Reconcile(t.Context(), runKey); err != nil || result != (reconcile.Result{}) {
			t.Errorf("after the cache caught up: got %+v, %v; want no requeue", result, err)
		}
	})
}

func TestDeletedTaskRunIsRequestedFromTheAPIServerOnlyOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, `
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: a, onError: continue, taskSpec: {steps: [{image: busybox}]}}
    - {name: b, taskSpec: {steps: [{image: busybox}]}}
    - {name: c, runAfter: [b], taskSpec: {steps: [{image: busybox}]}}
`)
		c.settle(nil)
		c.Remove(crds.ResourceTaskRuns, "run-a")
		for _, name := range []string{"run-b", "run-c"} {
			c.settle(nil)
			c.setCondition(name, corev1.ConditionTrue, "Succeeded")
			c.settle(nil)
		}
		if n := c.countCalls("get taskruns run-a"); n != 1 {
			t.Errorf("got %d reads of the child, want 1: %v", n, c.Calls)
		}
		if got := c.run().Succeeded(); got.Status != corev1.ConditionTrue {
			t.Errorf("%+v", got)
		}
	})
}
