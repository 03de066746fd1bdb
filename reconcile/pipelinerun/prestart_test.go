package pipelinerun

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/prestart"
	"millrace/reconcile/variables"
	"millrace/test/util/fakeapi"
)

// oldPrestarter records the last call to Sync.
type oldPrestarter struct {
	upcoming []prestart.Upcoming
	calls    int
	hasPods  bool
	err      error
}

func (f *oldPrestarter) Sync(_ context.Context, _ *crds.PipelineRun, upcoming []prestart.Upcoming) (time.Duration, error) {
	f.upcoming = upcoming
	f.calls++
	return 0, f.err
}

func (f *oldPrestarter) HasPods(types.UID) bool { return f.hasPods }

// String formats each TaskRun that is expected to start next as "NAME<PREDECESSORS PARAMS". "?" marks a param value that is not known yet.
func (f *oldPrestarter) String() string {
	var lines []string
	for _, u := range f.upcoming {
		line := u.Run.Name + "<" + strings.Join(u.After, ",")
		for _, p := range u.Run.Spec.Params {
			line += " " + text(p.Value)
		}
		lines = append(lines, line)
	}
	return strings.NewReplacer("run-", "", variables.Pending, "?", `"`, "").Replace(strings.Join(lines, "; "))
}

// newPrestartCluster starts a run with prestart enabled. In spec, STEPS stands for a task's embedded steps.
func newPrestartCluster(t *testing.T, spec string, documents ...string) (*cluster, *oldPrestarter) {
	t.Helper()
	spec = strings.ReplaceAll(spec, "STEPS",
		"taskSpec: {results: [{name: r}, {name: list, type: array}, {name: obj, properties: {k: {}, l: {}}}], steps: [{image: busybox}]}")
	c := newCluster(t, append(documents,
		`{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: run, annotations: {millrace.dev/prestart: "true"}}, spec: {`+spec+`}}`)...)
	f := &oldPrestarter{}
	c.rec.parts.Prestart, c.rec.config.CEL = f, true
	c.settle(nil)
	if run := c.run(); run.IsDone() {
		t.Fatalf("the run ended at once: %s", run.Succeeded().Message)
	}
	return c, f
}

// storeTaskSpecs writes status.taskSpec, as the TaskRun reconciler does before it creates a pod.
func (c *cluster) storeTaskSpecs() {
	for _, name := range c.created {
		c.patch(crds.ResourceTaskRuns, name, `{"status":{"taskSpec":`+text(c.taskRun(name).Spec.TaskSpec)+`}}`)
	}
}

func TestPrestartPredictsUpcomingTaskRuns(t *testing.T) {
	const chain = `{name: a, STEPS}, {name: b, runAfter: [a], STEPS}, {name: c, runAfter: [b], STEPS}`
	// Each case lists events, each followed by the TaskRuns then expected to start next. The event "a" means that task a succeeds with
	// the result r=A, "!a" that it fails, and anything in braces is a patch of the run.
	tests := map[string]struct {
		tasks, finally string
		want           string
		then           [][2]string
	}{
		"one level ahead": {tasks: chain, want: "b<a", then: [][2]string{{"a", "c<b"}, {"b", ""}}},
		"join uses the results that exist": {
			tasks: `{name: a, STEPS}, {name: b, STEPS}, {name: c, params: [{name: p, value: "$(tasks.a.results.r)+$(tasks.b.results.r)"}], STEPS}`,
			want:  "c<a,b ?+?", then: [][2]string{{"a", "c<b A+?"}},
		},
		"result that was not emitted": {
			tasks: `{name: a, onError: continue, STEPS}, {name: b, STEPS}, {name: c, runAfter: [b], ` +
				`params: [{name: p, value: "$(tasks.a.results.r)"}], STEPS}, {name: d, runAfter: [a, b], STEPS}`,
			want: "c<a,b ?; d<a,b", then: [][2]string{{"!a", "d<b"}},
		},
		"arrays and objects": {
			tasks: `{name: a, STEPS}, {name: b, STEPS, params: [{name: o, value: "$(tasks.a.results.obj[*])"}, ` +
				`{name: k, value: "$(tasks.a.results.obj.k)"}, {name: l, value: "$(tasks.a.results.list[*])"}]},
				{name: c, STEPS, params: [{name: i, value: "$(tasks.a.results.list[2]) $(tasks.a.results.list[0])"}]},
				{name: d, STEPS, params: [{name: i, value: "$(tasks.a.results.list[999999999999])"}]}`,
			want: "b<a {k:?,l:?} ? [?,?,?]; c<a ? ?",
		},
		"when on a pending result": {
			tasks: `{name: a, STEPS}, {name: b, STEPS}, {name: c, runAfter: [b], when: [{input: "$(tasks.a.results.r)", operator: in, values: [other]}], STEPS},
				{name: d, runAfter: [b], when: [{cel: "'$(tasks.a.results.r)' == 'A'"}], STEPS}`,
			want: "c<a,b; d<a,b", then: [][2]string{{"a", "d<b"}},
		},
		"a task that will be skipped is passed over": {
			tasks: `{name: a, STEPS}, {name: b, runAfter: [a], when: [{input: x, operator: in, values: [z]}], STEPS}, {name: c, runAfter: [b], STEPS},
				{name: d, params: [{name: p, value: "$(tasks.b.results.r)"}], STEPS}`,
			want: "c<a",
		},
		"matrices": {
			tasks: `{name: a, matrix: {params: [{name: m, value: [u, v]}]}, taskSpec: {params: [{name: m}], results: [{name: r}], steps: [{image: busybox}]}},
				{name: b, runAfter: [a], matrix: {params: [{name: m, value: [u, v]}]}, STEPS},
				{name: c, matrix: {params: [{name: m, value: "$(tasks.a.results.r[*])"}]}, STEPS},
				{name: d, params: [{name: p, value: "$(tasks.a.results.r[*])"}, {name: q, value: "$(tasks.a.matrix.length)"}], STEPS}`,
			want: "b-0<a-0,a-1 u; b-1<a-0,a-1 v; d<a-0,a-1 [?,?] 2", then: [][2]string{{"a-0", "b-0<a-1 u; b-1<a-1 v; d<a-1 [?,?] 2"}},
		},
		"custom tasks and nested pipelines": {
			tasks: `{name: a, STEPS}, {name: custom, taskRef: {apiVersion: example.dev/v1, kind: Wait}}, {name: b, runAfter: [a, custom], STEPS},
				{name: c, runAfter: [a], taskRef: {apiVersion: example.dev/v1, kind: Wait}}, ` +
				`{name: d, runAfter: [a], pipelineSpec: {tasks: [{name: x, STEPS}]}}`,
		},
		"concurrency group": {
			tasks: `{name: a, STEPS}, {name: b, runAfter: [a], ` +
				`taskSpec: {metadata: {annotations: {millrace.dev/concurrency-group: g}}, steps: [{image: busybox}]}}`,
		},
		"reference that needs a result": {
			tasks: `{name: a, STEPS}, {name: b, taskRef: {resolver: cluster, params: [{name: name, value: "$(tasks.a.results.r)"}]}}`,
		},
		"finally": {
			tasks: `{name: a, STEPS}, {name: b, runAfter: [a], STEPS}`,
			finally: `{name: f, params: [{name: p, value: "$(tasks.a.status) $(tasks.b.status) $(tasks.status)"}], STEPS}, ` +
				`{name: g, when: [{input: "$(tasks.a.status)", operator: in, values: [Failed]}], STEPS}`,
			want: "b<a", then: [][2]string{{"a", "f<b Succeeded ? ?"}, {"b", ""}},
		},
		"a failure leaves only finally": {
			tasks: chain + `, {name: x, STEPS}`, finally: `{name: f, STEPS}`, want: "b<a", then: [][2]string{{"!x", "f<a"}},
		},
		"graceful stop": {tasks: chain, finally: `{name: f, STEPS}`, want: "b<a", then: [][2]string{{`{"spec":{"status":"StoppedRunFinally"}}`, "f<a"}}},
		"cancellation":  {tasks: chain, finally: `{name: f, STEPS}`, want: "b<a", then: [][2]string{{`{"spec":{"status":"Cancelled"}}`, ""}}},
		"opting out":    {tasks: chain, want: "b<a", then: [][2]string{{`{"metadata":{"annotations":{"millrace.dev/prestart":"false"}}}`, ""}}},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, f := newPrestartCluster(t, "pipelineSpec: {tasks: ["+test.tasks+"], finally: ["+test.finally+"]}")
				f.hasPods = true
				expect := func(event, want string) {
					c.storeTaskSpecs()
					c.settle(nil)
					if got := f.String(); got != want {
						t.Fatalf("after %s: upcoming = %q, want %q", event, got, want)
					}
				}
				expect("the start", test.want)
				for _, step := range test.then {
					switch event := step[0]; event[0] {
					case '{':
						c.patch(crds.ResourcePipelineRuns, "run", event)
					case '!':
						c.setCondition("run-"+event[1:], corev1.ConditionFalse, "Failed")
					default:
						c.succeedsWith("run-"+event, strings.ToUpper(event))
					}
					expect(step[0], step[1])
				}
			})
		})
	}
}

func (c *cluster) succeedsWith(taskRun, result string) {
	c.patch(crds.ResourceTaskRuns, taskRun, fmt.Sprintf(`{"status":{"results":[{"name":"r","type":"string","value":%q}]}}`, result))
	c.setCondition(taskRun, corev1.ConditionTrue, "Succeeded")
}

// Guarantee 10: a TaskRun predicted for prestart equals the one created later, except for results that were not yet known.
func TestTaskRunPredictedForPrestartEqualsTheOneCreatedLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, f := newPrestartCluster(t, `taskRunSpecs: [{pipelineTaskName: b, serviceAccountName: builder}], workspaces: [{name: w, emptyDir: {}}],
			pipelineSpec: {workspaces: [{name: w}], tasks: [{name: a, STEPS}, {name: b, retries: 2, timeout: 5m, workspaces: [{name: w}],
			params: [{name: p, value: "$(tasks.a.results.r) $(context.pipelineTask.retries)"}],
			taskSpec: {params: [{name: p}], workspaces: [{name: w}], steps: [{image: busybox, script: "echo $(params.p)"}]}}]}`)
		predicted := f.upcoming[0].Run
		c.succeedsWith("run-a", "value")
		c.settle(nil)
		created := c.taskRun("run-b")
		created.UID, created.ResourceVersion, created.CreationTimestamp, created.Generation = "", "", predicted.CreationTimestamp, 0
		delete(created.Annotations, variables.LiteralsAnnotation) // pods do not inherit this annotation, so it cannot affect prestart
		if diff := cmp.Diff(text(created), strings.ReplaceAll(text(predicted), variables.Pending, "value")); diff != "" {
			t.Errorf("(-created +predicted):\n%s", diff)
		}
	})
}

// Guarantee 10: an error in prestart neither fails nor delays the run.
func TestPrestartErrorRequeuesTheRunWithoutFailingIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, f := newPrestartCluster(t, `pipelineSpec: {tasks: [{name: a, STEPS}, {name: b, runAfter: [a], STEPS}]}`)
		f.err = errors.New("unavailable")
		c.succeedsWith("run-a", "")
		result, err := c.rec.Reconcile(t.Context(), runKey)
		if err != nil || result.RequeueAfter != prestartRetry || len(c.created) != 2 {
			t.Errorf("Reconcile = %+v, %v, and created %v; want a requeue after %v and both TaskRuns", result, err, c.created, prestartRetry)
		}
	})
}

func TestRunWithPrestartDisabledOnlyCleansUpLeftoverPrestartedPods(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, f := newCluster(t, oneTask), &oldPrestarter{}
		c.rec.parts.Prestart = f
		c.settle(nil)
		c.succeedsWith("run-a", "")
		c.settle(nil)
		if f.calls != 0 || !c.run().IsDone() {
			t.Fatalf("Sync was called %d times, and the run is done: %v; want 0 and true", f.calls, c.run().IsDone())
		}
		f.hasPods = true // a pod appears after the run has completed
		c.settle(nil)
		if f.calls != 1 || f.String() != "" {
			t.Errorf("Sync was called %d times, with %q; want once, with nothing upcoming", f.calls, f)
		}
	})
}

func TestNumberOfTasksConsideredForPrestartIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		values := strings.Repeat("v,", 49) + "v"
		wide := `runAfter: [a], matrix: {params: [{name: m, value: [` + values + `]}]}, STEPS`
		_, f := newPrestartCluster(t, `pipelineSpec: {tasks: [{name: a, STEPS}, {name: b, `+wide+`}, {name: c, `+wide+`}, {name: d, `+wide+`}]}`)
		if n := len(f.upcoming); n != 64 || f.upcoming[n-1].Run.Name != "run-c-13" {
			t.Errorf("upcoming = %s; want 64 TaskRuns, ending with c-13", f)
		}
	})
}

func TestPrestartAnnotationPassesFromPipelineToRunToNestedRun(t *testing.T) {
	const pipeline = `{apiVersion: tekton.dev/v1, kind: Pipeline, metadata: {name: p, annotations: {%s}}, spec: {tasks: [
		{name: a, taskSpec: {steps: [{image: busybox}]}}, {name: b, runAfter: [a], taskSpec: {steps: [{image: busybox}]}},
		{name: nested, pipelineSpec: {tasks: [{name: x, taskSpec: {steps: [{image: busybox}]}}]}}]}}`
	const on, off = `millrace.dev/prestart: "true"`, `millrace.dev/prestart: "false"`
	for _, test := range []struct{ pipeline, run, upcoming, nested, failure string }{
		{pipeline: on, upcoming: "b<a", nested: "true"},
		{pipeline: on, run: off, nested: "false"},
		{pipeline: off, run: on, upcoming: "b<a", nested: "true"},
		{pipeline: `millrace.dev/prestart: "yes"`},
		{run: `millrace.dev/prestart: "yes"`, failure: `metadata.annotations[millrace.dev/prestart]`},
		{run: `milrace.dev/prestart: "true"`},
		{run: `tekton.dev/prestart: "true"`},
	} {
		c := newCluster(t, fmt.Sprintf(pipeline, test.pipeline),
			`{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: run, annotations: {`+test.run+`}}, spec: {pipelineRef: {name: p}}}`)
		f := &oldPrestarter{}
		c.rec.parts.Prestart = f
		c.settle(nil)
		if test.failure != "" {
			if run := c.run(); !run.IsDone() || !strings.Contains(run.Succeeded().Message, test.failure) {
				t.Errorf("%+v: the run's condition is %+v", test, run.Succeeded())
			}
			continue
		}
		nested := fakeapi.Metadata(c.Objects[crds.ResourcePipelineRuns]["run-nested"]).Annotations[crds.AnnotationPrestart]
		if _, onTaskRun := c.taskRun("run-a").Annotations[crds.AnnotationPrestart]; f.String() != test.upcoming || nested != test.nested || onTaskRun {
			t.Errorf("%+v: upcoming = %q, the nested run has %q, and the TaskRun has the annotation: %v", test, f, nested, onTaskRun)
		}
	}
}
