package pipelinerun

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"millrace/crds"
	"millrace/test/util/fakeapi"
)

const (
	twoAtATime             = `millrace.dev/max-parallel: "2"`
	twoCombinationsAtATime = `millrace.dev/matrix-max-parallel: "2"`
)

func TestTasksStartInDeclaredOrderUnderParallelismLimits(t *testing.T) {
	c := startControlledRun(t, `millrace.dev/max-parallel: "3", millrace.dev/matrix-max-parallel: "m=2"`, `pipelineSpec: {
		tasks: [{name: m, MATRIX, STEPS}, {name: z, STEPS}, {name: a, STEPS}, {name: use, params: [{name: p, value: "$(tasks.m.results.r[*])"}], STEPS}],
		finally: [{name: f, MATRIX, params: [{name: p, value: $(tasks.status)}], STEPS}]}`)
	c.wantUnfinished("m-0 m-1 z")
	c.wantCondition(`Running: Tasks Completed: 0 (Failed: 0, Cancelled 0), Incomplete: 5, Skipped: 0; ` +
		`1 waiting for millrace.dev/max-parallel=3; 2 of task "m" waiting for millrace.dev/matrix-max-parallel=2`)
	c.finish("Succeeded", "m-1")
	c.wantUnfinished("m-0 m-2 z")
	c.finish("Succeeded", "m-0", "m-2")
	c.wantUnfinished("a m-3 z")
	c.finish("Succeeded", "m-3")
	wantText(t, c.firstParam("use"), `["m-0","m-1","m-2","m-3"]`)
	c.finish("Succeeded", "a", "use", "z")
	c.wantUnfinished("f-0 f-1 f-2")
	c.finish("Succeeded", "f-0")
	wantText(t, text(c.taskRun("run-f-3").Spec.Params), `[{"name":"x","value":"s"},{"name":"p","value":"Succeeded"}]`)
	c.finish("Succeeded", "f-1", "f-2", "f-3")
	c.wantCondition("Succeeded: Tasks Completed: 5 (Failed: 0, Cancelled 0), Skipped: 0")
}

func TestRemainingMatrixCombinationsStartAfterOneFailsOrIsDeleted(t *testing.T) {
	c := startControlledRun(t, twoCombinationsAtATime, `pipelineSpec: {tasks: [{name: m, MATRIX, STEPS}]}`)
	c.Remove(crds.ResourceTaskRuns, "run-m-0")
	c.restart()
	c.finish("Failed", "m-1")
	c.wantUnfinished("m-2 m-3")
	c.finish("Succeeded", "m-2", "m-3")
	c.wantCondition(`Failed: Tasks Completed: 1 (Failed: 1, Cancelled 0), Skipped: 0; TaskRun "run-m-0" was deleted before the PipelineRun completed`)
}

// Guarantee 11: a matrix task must not count as succeeded while some of its combinations have not started.
func TestPartlyStartedMatrixNeitherSucceedsNorGivesResults(t *testing.T) {
	stop := func(c *cluster) {
		c.patch(crds.ResourcePipelineRuns, "run", `{"spec":{"status":"StoppedRunFinally"}}`)
	}
	const skipped = "m: %[1]s; use: %[1]s; results: Results were missing"
	for name, tc := range map[string]struct {
		event                          func(*cluster)
		other, second                  string
		reason, statuses, skippedTasks string
	}{
		"other task fails": {func(*cluster) {}, "Failed", "Succeeded", "Failed", "Failed None", fmt.Sprintf(skipped, crds.SkippingReasonStopping)},
		"graceful stop":    {stop, "Succeeded", "Succeeded", "Cancelled", "Completed None", fmt.Sprintf(skipped, crds.SkippingReasonGracefullyStopped)},
		"tasks timeout": {func(*cluster) { time.Sleep(time.Minute) }, "Succeeded", "Succeeded", "PipelineRunTimeout", "Completed None",
			"m: PipelineRun Tasks timeout has been reached; use: Parent Tasks were skipped; results: Results were missing"},
		"ignored failure": {stop, "Succeeded", "FailureIgnored", "Cancelled", "Failed Failed",
			"use: PipelineRun was gracefully stopped; results: Results were missing"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := startControlledRun(t, twoCombinationsAtATime, `timeouts: {pipeline: 1h, tasks: 1m}, pipelineSpec: {
					results: [{name: all, type: array, value: "$(tasks.m.results.r[*])"}],
					tasks: [{name: m, onError: continue, MATRIX, STEPS}, {name: other, STEPS}, `+
					`{name: use, params: [{name: p, value: "$(tasks.m.results.r[*])"}], STEPS}],
					finally: [{name: f, params: [{name: p, value: $(tasks.status) $(tasks.m.status)}], STEPS}, `+
					`{name: results, params: [{name: p, value: "$(tasks.m.results.r[*])"}], STEPS}]}`)
				tc.event(c)
				c.finish(tc.other, "other")
				c.finish("Succeeded", "m-0")
				c.finish(tc.second, "m-1")
				c.wantUnfinished("f")
				wantText(t, c.firstParam("f"), text(tc.statuses))
				c.restart()
				c.finish("Succeeded", "f")
				wantText(t, c.run().Succeeded().Reason, tc.reason)
				wantText(t, c.skips(), tc.skippedTasks)
				wantText(t, text(c.run().Status.Results), "null")
			})
		})
	}
}

func TestMatrixTaskFailsIfAnUpstreamTaskRunIsDeletedBeforeAllCombinationsStart(t *testing.T) {
	c := startControlledRun(t, twoCombinationsAtATime, `pipelineSpec: {tasks: [
		{name: a, onError: continue, STEPS}, {name: m, MATRIX, params: [{name: p, value: $(tasks.a.results.r)}], STEPS}]}`)
	c.finish("Succeeded", "a")
	c.Remove(crds.ResourceTaskRuns, "run-a")
	c.finish("Succeeded", "m-0", "m-1")
	c.wantCondition(`CreateRunFailed: pipeline task "m": cannot start the remaining combinations, ` +
		`because a result that they use was deleted or the limit on combinations was lowered`)
}

// The leader creates task c's TaskRun and crashes before recording it. The next leader's cache lacks that TaskRun,
// but it must still count towards max-parallel.
func TestUncachedChildOfAPreviousLeaderCountsTowardsMaxParallel(t *testing.T) {
	c := startControlledRun(t, twoAtATime, `pipelineSpec: {tasks: [
		{name: first, runAfter: [b], STEPS}, {name: second, runAfter: [b], STEPS}, {name: a, STEPS}, {name: b, STEPS}, {name: c, STEPS}]}`)
	c.setCondition("run-a", corev1.ConditionTrue, "Succeeded")
	c.Faults[len(c.Calls)] = fakeapi.LostReply
	c.frozen = true
	if _, err := c.rec.Reconcile(t.Context(), runKey); err == nil {
		t.Fatal("the reply to the create was not lost")
	}
	c.frozen, c.late = false, nil // drop the pending watch events, so task c's TaskRun never reaches the cache
	c.restart()
	c.setCondition("run-b", corev1.ConditionTrue, "Succeeded")
	must(c.rec.Reconcile(t.Context(), runKey))
	c.wantUnfinished("c first")
}

// Guarantee 2 of package controls: despite lost requests and restarts, parallelism limits hold and every matrix combination runs.
func TestParallelismLimitsHoldDespiteLostRequestsAndRestarts(t *testing.T) {
	const spec = `pipelineSpec: {tasks: [
		{name: m, displayName: $(params.x), matrix: {params: [{name: x, value: "$(tasks.list.results.list[*])"}]}, STEPS},
		{name: a, STEPS}, {name: list, STEPS}, {name: k, MATRIX, STEPS}, {name: b, runAfter: [a], STEPS}],
		finally: [{name: f, displayName: $(params.x), MATRIX, STEPS}]}`
	for seed := range uint64(15) {
		r := rand.New(rand.NewPCG(seed, 0))
		c := newCluster(t, controlledRun(`millrace.dev/max-parallel: "3", millrace.dev/matrix-max-parallel: "2"`, spec))
		for range 12 {
			c.Faults[r.IntN(70)] = []fakeapi.Fault{fakeapi.LostReply, fakeapi.LostRequest}[r.IntN(2)]
		}
		for step := 0; !c.run().IsDone(); step++ {
			if _, err := c.rec.Reconcile(t.Context(), runKey); err != nil && r.IntN(2) == 0 {
				c.restart()
			}
			running := c.unfinished()
			list := " " + strings.Join(running, " ")
			if step > 200 || len(running) > 3 || max(strings.Count(list, " m-"), strings.Count(list, " k-"), strings.Count(list, " f-")) > 2 {
				t.Fatalf("seed %d, step %d: unfinished are %v", seed, step, running)
			}
			if len(running) > 0 && r.IntN(4) > 0 {
				c.emitsList("run-" + running[r.IntN(len(running))])
			}
		}
		c.wantCondition("Succeeded: Tasks Completed: 6 (Failed: 0, Cancelled 0), Skipped: 0")
		var refs []string
		for _, ref := range c.run().Status.ChildReferences {
			refs = append(refs, strings.TrimPrefix(ref.Name, "run-")+ref.DisplayName)
		}
		wantText(t, strings.Join(refs, " "), "m-01 m-12 m-23 m-34 m-45 a list k-0 k-1 k-2 k-3 b f-0p f-1q f-2r f-3s")
	}
}

func TestMatrixCombinationOverQuotaIsRetriedBeforeLaterOnes(t *testing.T) {
	c := startControlledRun(t, twoCombinationsAtATime, `pipelineSpec: {tasks: [{name: m, MATRIX, STEPS}]}`)
	c.setCondition("run-m-0", corev1.ConditionTrue, "Succeeded")
	c.createErr = apierrors.NewForbidden(schema.GroupResource{Resource: crds.ResourceTaskRuns}, "run-m-2", errors.New("exceeded quota"))
	must(c.rec.Reconcile(t.Context(), runKey))
	wantText(t, text(len(c.run().Status.ChildReferences)), "2")
	c.createErr = nil
	c.settle(nil)
	c.wantUnfinished("m-1 m-2")
}

func TestFinallyTimeoutSkipsTasksQueuedByMaxParallel(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startControlledRun(t, twoAtATime,
			`timeouts: {pipeline: 1h, finally: 1m}, pipelineSpec: {tasks: [{name: a, STEPS}], finally: [{name: f, MATRIX, STEPS}, {name: g, STEPS}]}`)
		c.finish("Succeeded", "a")
		time.Sleep(time.Minute)
		c.settle(nil)
		c.wantUnfinished("f-0! f-1!")
		c.finish("Succeeded", "f-0", "f-1")
		c.wantCondition(`Failed: Tasks Completed: 1 (Failed: 0, Cancelled 0), Skipped: 2; timeouts.finally: finally tasks failed to finish within "1m0s"`)
	})
}

// BenchmarkLimitedMatrix is like BenchmarkReconciles, for a matrix that runs 8 combinations at a time.
func BenchmarkLimitedMatrix(b *testing.B) {
	for _, n := range []int{32, 256} {
		b.Run(strconv.Itoa(n), func(b *testing.B) {
			runtime.LockOSThread()
			defer runtime.UnlockOSThread()
			var spent time.Duration
			for b.Loop() {
				spent += reconcilerCPUTime(b, wideMatrix(n), n+1)
			}
			b.ReportMetric(float64(spent.Microseconds())/float64(b.N*n), "cpu-µs/combination")
		})
	}
}

// wideMatrix returns a run whose matrix has n combinations, which use the result of task a.
func wideMatrix(n int) string {
	values := make([]string, n)
	for i := range values {
		values[i] = fmt.Sprintf("v%d", i)
	}
	return controlledRun(`millrace.dev/matrix-max-parallel: "8"`, `pipelineSpec: {tasks: [{name: a, STEPS},
		{name: m, params: [{name: p, value: $(tasks.a.results.r)}], matrix: {params: [{name: x, value: `+text(values)+`}]}, STEPS}]}`)
}

func TestThrottledMatrixNeedsOneCreateAndOneStatusPatchPerCombination(t *testing.T) {
	const n = 64
	c := newCluster(t, wideMatrix(n))
	c.settle(nil)
	c.finish("Succeeded", "a")
	calls, appends := len(c.Calls), c.appends
	for i := range n {
		c.finish("Succeeded", fmt.Sprintf("m-%d", i))
	}
	c.wantCondition("Succeeded: Tasks Completed: 2 (Failed: 0, Cancelled 0), Skipped: 0")
	// Expect 56 creates, 56 status writes and the final status write.
	wantText(t, fmt.Sprintf("%d calls, %d decoded", len(c.Calls)-calls, c.decodedTRs), "113 calls, 1 decoded")
	if got := c.appends - appends; got < 52 { // childReferences is sent in full only when the slice is reallocated
		t.Errorf("only %d of 56 status writes append to childReferences", got)
	}
}

func TestRerunStartsMatrixCombinationsThatTheOriginalRunNeverStarted(t *testing.T) {
	for name, stop := range map[string]func(objectCluster){
		"failure": func(c objectCluster) { c.finish("Failed", "other") },
		"cancellation": func(c objectCluster) {
			c.patch(crds.ResourcePipelineRuns, "run", `{"spec":{"status":"Cancelled"}}`)
			c.settle(nil)
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newObjectCluster(t, "", controlledRun(twoCombinationsAtATime+", "+failFast, `pipelineSpec: {tasks: [
				{name: list, STEPS}, {name: m, matrix: {params: [{name: x, value: "$(tasks.list.results.list[*])"}]}, STEPS},
				{name: other, STEPS}, {name: use, params: [{name: p, value: "$(tasks.m.results.r[*])"}], STEPS}]}`))
			c.settle(nil)
			c.emitsList("run-list")
			c.settle(nil)
			stop(c)
			c.finish("Succeeded", "m-0", "m-1") // both TaskRuns complete before the cancellation takes effect
			c.rerun("run", "again")
			wantText(t, c.step("again"), "again-m-2 again-m-3 again-other")
			c.succeeds("again-m-2", "r")
			c.succeeds("again-m-3", "r")
			wantText(t, c.step("again"), "again-m-4")
			c.succeeds("again-m-4", "r")
			wantText(t, c.step("again"), "again-use")
			wantText(t, text(c.taskRun("again-use").Spec.Params[0].Value), `["m-0","m-1","again-m-2","again-m-3","again-m-4"]`)
		})
	}
}

func TestPrestartRespectsParallelismLimits(t *testing.T) {
	for _, tc := range []struct{ annotations, tasks, want string }{
		{`millrace.dev/max-parallel: "1"`, `{name: b, runAfter: [a], STEPS}, {name: c, runAfter: [a], STEPS}`, "b"},
		{`millrace.dev/max-parallel: "1"`, `{name: held, STEPS}, {name: b, runAfter: [a], STEPS}`, ""},
		{`millrace.dev/max-parallel: "1"`,
			`{name: custom, runAfter: [a], taskRef: {apiVersion: example.dev/v1, kind: Wait}}, {name: b, runAfter: [a], STEPS}`, ""},
		{twoAtATime, `{name: running, STEPS}, {name: m, runAfter: [a], MATRIX, STEPS}`, "m-0"},
		{twoCombinationsAtATime, `{name: m, runAfter: [a], MATRIX, STEPS}, {name: b, runAfter: [a], STEPS}`, "m-0 m-1 b"},
		{twoCombinationsAtATime, `{name: m, MATRIX, STEPS}, {name: b, runAfter: [m], STEPS}`, ""},
	} {
		c, f := newCluster(t, controlledRun(tc.annotations+`, millrace.dev/prestart: "true"`, `pipelineSpec: {tasks: [{name: a, STEPS}, `+tc.tasks+`]}`)),
			&oldPrestarter{}
		c.rec.parts.Prestart = f
		c.settle(nil)
		got := make([]string, 0, len(f.upcoming))
		for _, u := range f.upcoming {
			got = append(got, strings.TrimPrefix(u.Run.Name, "run-"))
		}
		if !slices.Equal(got, strings.Fields(tc.want)) || c.run().IsDone() {
			t.Errorf("%s, %s: got %v, want %q; the run has %+v", tc.annotations, tc.tasks, got, tc.want, c.run().Succeeded())
		}
	}
}
