package describe

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/cli/command"
	"millrace/internal/formats/retrywait"
	"millrace/internal/formats/secretfiles"
	"millrace/test/util/golden"
	"millrace/test/util/require"
)

// Each scenario creates a PipelineRun named "run". The tests run describe on it 100 seconds after its start.
var scenarios = map[string]func(c *fakeCluster){
	"failed": func(c *fakeCluster) {
		p := c.pipelineRun("run", `{tasks: [{name: clone}, {name: lint, runAfter: [clone], onError: continue}, {name: build, runAfter: [clone]},
			{name: test, runAfter: [build], `+shards(2)+`}, {name: docs}, {name: deploy, runAfter: [test]}], finally: [{name: notify}]}`)
		p.Spec.PipelineRef = &crds.PipelineRef{Name: "release"}
		p.task("clone", 0).scheduled(0).ran(3, 10, 0)
		p.task("lint", 10).scheduled(10).ran(12, 20, 2).podDeleted()
		p.task("build", 10).scheduled(22).ran(26, 50, 0)
		p.task("test#0", 50).scheduled(50).ran(53, 62, 0)
		p.task("test#1", 50).scheduled(50).ran(53, 75, 1)
		p.task("notify", 75).scheduled(75).ran(78, 80, 0)
		p.Status.SkippedTasks = []crds.SkippedTask{{Name: "deploy", Reason: crds.SkippingReasonStopping}, {Name: "docs", Reason: crds.SkippingReasonStopping,
			WhenExpressions: crds.WhenExpressions{{Input: "a", Operator: "notin", Values: []string{"b"}},
				{Input: "fix", Operator: "in", Values: []string{"main"}}}}}
		p.complete(80, "False", "Failed", "Tasks Completed: 5 (Failed: 2 (Ignored: 1), Cancelled 0), Skipped: 2")
	},
	"waiting": func(c *fakeCluster) {
		p := c.pipelineRun("run", `{tasks: [{name: compile}, {name: huge}, {name: pull}, {name: sidecar}, {name: quota}, {name: flaky}, {name: resolve},
			{name: approve}, {name: held}, {name: deploy, runAfter: [compile, huge]}], finally: [{name: notify}]}`)
		p.Status.Annotations = map[string]string{crds.AnnotationMaxParallel: "8"}
		p.task("compile", 0).scheduled(1).running(5)
		pod := p.task("huge", 0).scheduled(0).pod
		pod.Spec.NodeName, pod.Status.Conditions[0].Message = "", "0/3 nodes are available: 3 Insufficient cpu."
		p.task("pull", 0).scheduled(2).Status.Steps = []crds.StepState{{Name: "main",
			Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff", Message: `Back-off pulling image "golang:9"`}}}
		p.task("sidecar", 0).scheduled(0).running(4).pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "sidecar-db"}}
		p.task("quota", 0).reports("Unknown", "ExceededResourceQuota", "exceeded quota: compute")
		p.task("flaky", 0).scheduled(0).ran(4, 40, 75).toBeRetried(`"step-main" exited with code 75; retry 1 of 2 starts at 2026-03-02T09:02:40Z`)
		p.task("resolve", 0).reports("Unknown", "ResolvingTaskRef", "awaiting remote resource")
		p.custom("approve", 0)
	},
	"fail-fast": func(c *fakeCluster) {
		p := c.pipelineRun("run", `{tasks: [{name: slow}, {name: also}, {name: unit}], finally: [{name: notify}]}`)
		p.Status.Annotations = map[string]string{crds.StatusFailedFirst: "unit"}
		p.task("slow", 0).scheduled(0).cancelled(2, 31, `TaskRun cancelled as task "unit" failed (millrace.dev/fail-fast).`)
		p.task("also", 0).scheduled(0).ran(2, 30, 2)
		p.task("unit", 0).scheduled(0).ran(2, 30, 1)
		p.task("notify", 31).scheduled(31).ran(33, 35, 0)
		p.complete(35, "False", "Failed", `Tasks Completed: 4 (Failed: 2, Cancelled 1), Skipped: 0; fail-fast: task "unit" failed first`)
	},
	"limited-matrix": func(c *fakeCluster) {
		p := c.pipelineRun("run", `{tasks: [{name: test, matrix: {params: [{name: shard, value: "$(params.shards[*])"}]}}]}`)
		p.Status.Annotations = map[string]string{crds.AnnotationMatrixMaxParallel: "9, test=2", crds.StatusCombinations + "test": "256"}
		for i := range 18 {
			start := i / 2 * 10
			p.task(fmt.Sprint("test#", i), start).scheduled(start).ran(start+3, start+10, map[int]int32{11: 1}[i])
		}
		p.task("test#18", 90).scheduled(90).running(93)
		p.task("test#19", 90).scheduled(90)
	},
	"stopped-matrix": func(c *fakeCluster) {
		p := c.pipelineRun("run", `{tasks: [{name: test, `+shards(4)+`}]}`)
		p.task("test#0", 0).scheduled(0).ran(1, 9, 0)
		p.Status.SkippedTasks = []crds.SkippedTask{{Name: "test", Reason: crds.SkippingReasonGracefullyStopped}}
		p.complete(9, "False", "Cancelled", `PipelineRun "run" was cancelled`)
	},
	"nested": func(c *fakeCluster) {
		p := c.pipelineRun("run", `{tasks: [{name: approve}, {name: deploy, runAfter: [approve]}, {name: broken}]}`)
		cr := p.custom("approve", 0)
		cr.Status = crds.CustomRunStatus{StartTime: new(at(2)), CompletionTime: new(at(20)), Conditions: condition("True", "Approved", "")}
		p.nested("broken", 0, "null").complete(0, "False", "CouldntGetPipeline", `Pipeline "missing" not found`)
		inner := p.nested("deploy", 20, `{tasks: [{name: apply}, {name: warm}, {name: smoke, runAfter: [apply]}]}`)
		inner.task("apply", 20).scheduled(20).ran(24, 40, 0)
		inner.task("warm", 20).scheduled(20).ran(24, 30, 0)
		inner.task("smoke", 40).scheduled(10).ran(40, 60, 7) // With prestart, the pod is scheduled before its TaskRun is created.
		inner.complete(60, "False", "Failed", "")
		p.complete(60, "False", "Failed", "Tasks Completed: 3 (Failed: 2, Cancelled 0), Skipped: 0")
	},
	"rerun": func(c *fakeCluster) {
		p := c.pipelineRun("run",
			`{tasks: [{name: build}, {name: test, runAfter: [build], `+shards(2)+`}, {name: sign, params: [{name: d, value: $(tasks.build.results.digest)}]},
			{name: push, runAfter: [sign]}, {name: cel}]}`)
		p.CreationTimestamp = at(-3600)
		p.Status.Annotations = map[string]string{crds.StatusOrigin: "old/uid",
			crds.StatusReused: `{"build":[{"pipelineRun":"old","name":"old-build"}],` +
				`"test":[{"pipelineRun":"old","name":"old-test-0","matrix":{"shard":"0"}}]}`}
		p.task("test#1", 0).scheduled(0).ran(2, 10, 75).toBeRetried("").scheduled(30).ran(32, 40, 0)
		p.Status.SkippedTasks = []crds.SkippedTask{{Name: "sign", Reason: crds.SkippingReasonMissingResults},
			{Name: "push", Reason: crds.SkippingReasonParentTasks},
			{Name: "cel", Reason: crds.SkippingReasonWhen, WhenExpressions: crds.WhenExpressions{{CEL: "'a' == 'b'"}}}}
		p.complete(40, "True", "Completed", "Tasks Completed: 2 (Failed: 0, Cancelled 0), Skipped: 3")
	},
	"timed-out": func(c *fakeCluster) {
		p := c.pipelineRun("run", `{tasks: [{name: approve}]}`)
		p.custom("approve", 0).Spec.Status = crds.CustomRunSpecStatusCancelled
		p.complete(5, "False", "PipelineRunTimeout", `PipelineRun "run" failed to finish within "5s"`)
	},
	"results": func(c *fakeCluster) {
		p := c.pipelineRun("run", `{tasks: [{name: build}]}`)
		p.task("build", 0).scheduled(0).ran(1, 9, 0).Status.Results = []crds.TaskRunResult{{Name: "version", Value: crds.NewString("1.0")}}
		p.Status.Results = []crds.PipelineRunResult{
			{Name: "version", Value: crds.NewString("1.0\n")},
			{Name: "report", Value: crds.NewString("2 passed\n\n\t\x1b[31m1 skipped\n")},
			{Name: "tags", Value: crds.NewArray("v1", "", "two\nlines")},
			{Name: "image", Value: crds.NewObject(map[string]string{"url": "example.com/app", "digest": "sha256:0a"})},
			{Name: "no-text", Value: crds.NewString("")},
			{Name: "no-elements", Value: crds.NewArray()},
			{Name: "no-keys", Value: crds.NewObject(nil)},
		}
		p.complete(9, "True", "Succeeded", "")
	},
	"deleted": func(c *fakeCluster) {
		p := c.pipelineRun("run", `{tasks: [{name: build}, {name: test, runAfter: [build]}]}`)
		p.task("build", 0).scheduled(0).ran(1, 2, 1).OwnerReferences[0].UID = "an earlier run with this name"
		p.task("test", 30).scheduled(35).ran(38, 50, 0).podDeleted()
		p.complete(50, "True", "Succeeded", "")
	},
	"invalid": func(c *fakeCluster) {
		c.pipelineRun("run", `{tasks: [{name: a, runAfter: [b]}, {name: b, runAfter: [a, missing]}]}`).
			complete(0, "False", "PipelineInvalidGraph", "a and b form a cycle")
	},
	"queued": func(c *fakeCluster) {
		p := c.pipelineRun("run", `{tasks: [{name: a}]}`)
		p.Status.StartTime, p.Status.Conditions = nil, condition("Unknown", crds.ReasonQueued, `group "prod" is held by PipelineRun "other"`)
	},
	"pending": func(c *fakeCluster) {
		p := c.pipelineRun("run", "null")
		p.Spec.Status, p.Status = crds.PipelineRunSpecStatusPending, crds.PipelineRunStatus{}
	},
	"kueue": func(c *fakeCluster) {
		p := c.pipelineRun("run", "null")
		p.Spec.Status, p.Status = crds.PipelineRunSpecStatusPending, crds.PipelineRunStatus{}
		p.Labels = map[string]string{"kueue.x-k8s.io/queue-name": "pipelines-queue"}
		p.Annotations = map[string]string{crds.AnnotationLocalSource: "source"}
	},
	"uploading": func(c *fakeCluster) {
		p := c.pipelineRun("run", "null")
		p.Spec.Status, p.Status = crds.PipelineRunSpecStatusPending, crds.PipelineRunStatus{}
		p.Annotations = map[string]string{crds.AnnotationLocalSource: "source"}
	},
	"paused": func(c *fakeCluster) {
		c.log = "entrypoint: paused for debugging after exit code 1\n"
		p := c.pipelineRun("run", `{tasks: [{name: debugged}, {name: other}]}`)
		p.task("debugged", 0).scheduled(0).running(1).Annotations = map[string]string{crds.AnnotationDebug: "true"}
		p.task("other", 0).scheduled(0).running(1)
	},
	"resolving": func(c *fakeCluster) {
		c.pipelineRun("run", "null").Status.Conditions = condition("Unknown", "ResolvingPipelineRef", "awaiting remote resource")
	},
}

func scenario(t *testing.T, name string) *fakeCluster {
	t.Helper()
	c := newCluster(t)
	scenarios[name](c)
	return c
}

func TestTextMatchesGoldenFiles(t *testing.T) {
	for name := range scenarios {
		t.Run(name, func(t *testing.T) { golden.Compare(t, "testdata/"+name+".txt", scenario(t, name).text("run", 100)) })
	}
	golden.Compare(t, "testdata/taskrun.txt", scenario(t, "failed").text("run-test-1", 100)+"\n"+scenario(t, "waiting").text("run-compile", 100))
}

func TestJSONMatchesGoldenFile(t *testing.T) {
	var out strings.Builder
	require.NoError(t, Print(t.Context(), scenario(t, "fail-fast").store(), Target{Namespace: "ci", Name: "run"}, Options{Format: "json", LogLines: 1}, &out))
	golden.Compare(t, "testdata/fail-fast.json", out.String())
}

func TestDescribeOutputForRunsExecutedByTektonMatchesGoldenFile(t *testing.T) {
	raw, err := os.ReadFile("testdata/tekton-run.json")
	var items []json.RawMessage
	if err != nil || json.Unmarshal(raw, &items) != nil {
		t.Fatal("cannot read the recording: ", err)
	}
	c := newCluster(t)
	for _, item := range items {
		var meta metav1.TypeMeta
		require.NoError(t, json.Unmarshal(item, &meta))
		object := map[string]metav1.Object{"PipelineRun": &crds.PipelineRun{}, "TaskRun": &crds.TaskRun{}, "Pod": &corev1.Pod{}}[meta.Kind]
		require.NoError(t, json.Unmarshal(item, object))
		resource := strings.ToLower(meta.Kind) + "s"
		c.objects[resource] = append(c.objects[resource], object)
	}
	golden.Compare(t, "testdata/tekton.txt", c.text("release", 0)+"\n"+c.text("stuck", 0)+"\n"+c.text("stuck-slow", 0))
}

func TestCriticalPathListsTheTasksThatDeterminedTheDuration(t *testing.T) {
	for name, want := range map[string][]string{
		"failed":    {"clone", "build", "test[shard=1]", "notify"},
		"nested":    {"approve", "deploy/apply", "deploy/smoke"},
		"fail-fast": {"unit", "slow", "notify"},
		"rerun":     {"test[shard=1]"},
	} {
		if got := scenario(t, name).summary("run", 100).CriticalPath; !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}

	c := newCluster(t)
	p := c.pipelineRun("run", `{tasks: [{name: c, runAfter: [skipped]}, {name: skipped, runAfter: [a]}, {name: a}]}`)
	p.task("a", 0).scheduled(0).ran(0, 0, 0)
	p.task("c", 0).scheduled(0).ran(0, 0, 0)
	p.Status.SkippedTasks = []crds.SkippedTask{{Name: "skipped", Reason: crds.SkippingReasonWhen}}
	require.Equal(t, c.summary("run", 0).CriticalPath, []string{"a", "c"})
}

func TestDescribeShowsAChildRunMissingFromChildReferences(t *testing.T) {
	c := newCluster(t)
	p := c.pipelineRun("run", `{tasks: [{name: a}]}`)
	p.task("a", 0).scheduled(1).running(3)
	p.Status.ChildReferences = nil
	if got := c.summary("run", 10).Tasks[0]; got.State != Running || *got.Seconds != (Seconds{1, 2, 7}) {
		t.Errorf("got %s and %+v, want running for 1, 2 and 7 seconds", got.State, got.Seconds)
	}
}

func TestTimeWaitingForASidecarIsNotCountedAsStepRunTime(t *testing.T) {
	c := newCluster(t)
	f := c.pipelineRun("run", `{tasks: [{name: a}]}`).task("a", 0).scheduled(0).ran(3, 60, 1).reports("False", "TaskRunTimeout", "")
	f.Status.Sidecars, f.Status.Steps[0].Terminated.ContainerID = []crds.SidecarState{{Name: "db"}}, ""
	if got := *c.summary("run-a", 100).Seconds; got != (Seconds{0, 60, 0}) {
		t.Errorf("the pod never became ready: got %+v", got)
	}
	f.pod.Annotations = map[string]string{crds.AnnotationReady: crds.ReadyValue}
	if got := *c.summary("run-a", 100).Seconds; got != (Seconds{0, 3, 57}) {
		t.Errorf("the pod became ready: got %+v", got)
	}
}

func TestFailureSummaryNamesTheFailedSidecarOrInitContainer(t *testing.T) {
	c := newCluster(t)
	p := c.pipelineRun("run", `{tasks: [{name: a}, {name: b}]}`)
	exit := &corev1.ContainerStateTerminated{ExitCode: 1}
	a := p.task("a", 0).scheduled(0).ran(1, 2, 1).reports("False", "SidecarFailed", "")
	a.Status.Sidecars = []crds.SidecarState{{Container: "sidecar-db", Terminated: exit}}
	b := p.task("b", 5).scheduled(5).reports("False", "InitContainerFailed", "")
	b.Status.CompletionTime = new(at(6))
	b.pod.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: "ok"}, {Name: "prepare", State: corev1.ContainerState{Terminated: exit}}}
	if f := c.summary("run", 10).Failures; len(f) != 2 || f[0].Container != "sidecar-db" || f[1].Container != "prepare" {
		t.Errorf("got the failures %+v, want those of the containers sidecar-db and prepare", f)
	}
}

func TestDescribeOfALargeRunMakesABoundedNumberOfRequests(t *testing.T) {
	c := newCluster(t)
	c.log = strings.Repeat("x", 2*maxLogBytes)
	p := c.pipelineRun("run", `{tasks: [{name: approve}, {name: group, `+shards(10)+`}]}`)
	p.custom("approve", 0)
	for i := range 10 {
		inner := p.nested(fmt.Sprint("group#", i), 0, `{tasks: [{name: test, `+shards(50)+`}]}`)
		for j := range 50 {
			inner.task(fmt.Sprint("test#", j), 0).scheduled(0).ran(1, 2+j, 1)
		}
	}
	s := c.summary("run", 100)
	requests, logRequests := c.takeRequests()
	slices.Sort(requests)
	require.Equal(t, requests, []string{"customruns", "pipelineruns", "pipelineruns/run", "pods", "taskruns"})
	if len(s.Failures) != 500 || len(logRequests) != 5 || !strings.HasSuffix(logRequests[0], "/log?container=step-main&limitBytes=262144&tailLines=10") {
		t.Errorf("got %d failures and the log requests %q", len(s.Failures), logRequests)
	}
	if log := s.Failures[0].Log; len(log) != 2 || len(log[0]) != maxLogBytes || !strings.HasPrefix(log[1], "[truncated") {
		t.Errorf("got a log of %d lines, want one truncated line and a note", len(log))
	}
	if lines := render(s, Options{}, 0); len(lines) > 150 || !strings.Contains(strings.Join(lines, "\n"), "495 more failed: ") ||
		!strings.Contains(strings.Join(lines, "\n"), " pipelinerun/run --failed") {
		t.Errorf("got %d lines:\n%s", len(lines), strings.Join(lines, "\n"))
	}
}

func TestDescribeReportsMissingRBACPermissions(t *testing.T) {
	c := scenario(t, "failed")
	c.Forbid("/log$")
	if got := c.text("run", 100); !strings.Contains(got, "exited with code 1\n  No log: you need the permission to get pods/log\n") {
		t.Errorf("without pods/log:\n%s", got)
	}
	c.Forbid("/pods$")
	if s := c.summary("run", 100); len(s.Warnings) != 1 || *s.Tasks[2].Seconds != (Seconds{0, 16, 24}) {
		t.Errorf("without pods: warnings %q, seconds %+v", s.Warnings, s.Tasks[2].Seconds)
	}
	c.Forbid("/taskruns$")
	err := Print(t.Context(), c.store(), Target{Namespace: "ci", Name: "run"}, Options{}, &strings.Builder{})
	if want := "list taskruns in namespace ci: no RBAC rule"; fmt.Sprint(err) != want {
		t.Errorf("without taskruns: got %v, want %s", err, want)
	}
}

func TestNotFoundErrorNamesTheRun(t *testing.T) {
	c := scenario(t, "failed")
	for target, want := range map[Target]string{
		{"", "ci", "typo"}:                        `namespace "ci" has no PipelineRun or TaskRun named "typo"`,
		{crds.KindPipelineRun, "ci", "run-clone"}: `get pipelineruns/run-clone in namespace ci: pipelineruns.tekton.dev "run-clone" not found`,
		{crds.KindTaskRun, "ci", "run"}:           `get taskruns/run in namespace ci: taskruns.tekton.dev "run" not found`,
	} {
		if err := Print(t.Context(), c.store(), target, Options{}, &strings.Builder{}); fmt.Sprint(err) != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestOutputIsTheSameWhetherAFailedAttemptIsInStatusOrRetriesStatus(t *testing.T) {
	c := scenario(t, "waiting")
	describe := func() string {
		var out strings.Builder
		require.NoError(t, Print(t.Context(), c.store(), Target{Namespace: "ci", Name: "run"}, Options{}, &out))
		return out.String()
	}
	want, held := describe(), 0
	for _, object := range c.objects["taskruns"] {
		if run, ok := object.(*crds.TaskRun); ok && run.Succeeded().Reason == string(crds.TaskRunReasonToBeRetried) {
			run.Status = retrywait.Hold(run.Status.RetriesStatus[0], run.Status.Conditions)
			held++
		}
	}
	if got := describe(); got != want || held != 1 {
		t.Errorf("with %d attempts in the status, got\n%s\nwant\n%s", held, got, want)
	}
}

// mutate passes every settable value nested in v to the callback.
func mutate(v reflect.Value, change func(reflect.Value)) {
	if v.CanSet() {
		change(v)
	}
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		if !v.IsNil() {
			mutate(v.Elem(), change)
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).IsExported() {
				mutate(v.Field(i), change)
			}
		}
	case reflect.Slice:
		for i := range v.Len() {
			mutate(v.Index(i), change)
		}
	default:
	}
}

func TestSkewedOrMissingTimestampsNeverGiveNegativeTimes(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, name := range []string{"failed", "waiting", "nested", "rerun", "limited-matrix"} {
		client := newClient(scenario(t, name).store(), 0)
		snap, err := client.fetch(t.Context(), Target{Namespace: "ci", Name: "run"})
		require.NoError(t, err)
		for range 100 {
			mutate(reflect.ValueOf([]any{snap.pipelineRun, snap.pipelineRuns, snap.taskRuns, snap.customRuns, snap.pods}), func(v reflect.Value) {
				if v.Type() == reflect.TypeFor[metav1.Time]() {
					v.Set(reflect.ValueOf(at(random.IntN(20))))
				} else if v.Type() == reflect.TypeFor[*metav1.Time]() {
					v.Set(reflect.ValueOf([]*metav1.Time{nil, {}, {}, {}}[random.IntN(4)])) // mutate later randomizes a non-nil timestamp.
				}
			})
			s := summarize(snap, at(random.IntN(20)).Time)
			walk(&Task{Tasks: []*Task{s.Task}}, "", func(path string, task *Task) {
				for i, p := range task.Phases {
					if p.End.Before(p.Start) || p.Start.Before(epoch) || p.End.After(at(20).Time) || i > 0 && !p.Start.Equal(task.Phases[i-1].End) {
						t.Fatalf("%s: %s has the phases %v", name, path, task.Phases)
					}
				}
				for _, step := range task.Steps {
					if step.End.Before(step.Start) {
						t.Fatalf("%s: %s has the step %+v", name, path, step)
					}
				}
			})
			for _, line := range render(s, Options{Width: 80}, 0) {
				if columns(line) > 80 {
					t.Fatalf("%s: the line %q is too wide", name, line)
				}
			}
		}
	}
}

func TestTextFromRunsCannotSendEscapeCodes(t *testing.T) {
	const hostile = "\x1b[2J\x1b]0;title\a\u009b1A\u202e\r\x1b[1A\n"
	for name := range scenarios {
		s := scenario(t, name).summary("run", 100)
		mutate(reflect.ValueOf(s), func(v reflect.Value) {
			if v.Type() == reflect.TypeFor[string]() && !slices.Contains([]string{"", crds.KindPipelineRun, kindMatrix}, v.String()) {
				v.SetString(hostile + v.String())
			}
		})
		out := strings.Join(slices.Concat(render(s, Options{}, 0), (&watcher{}).changes(s)), "\n")
		var encoded strings.Builder
		require.NoError(t, command.WriteJSON(&encoded, s, ""))
		if text := out + encoded.String(); strings.ContainsFunc(text, func(r rune) bool { return r != '\n' && !unicode.IsPrint(r) }) {
			t.Errorf("%s: the output has control characters: %q", name, text)
		}
		var decoded Summary
		if err := json.Unmarshal([]byte(encoded.String()), &decoded); err != nil || decoded.Name != hostile+"run" {
			t.Errorf("%s: JSON does not preserve the text: %v", name, err)
		}
	}
}

func TestOutputFitsTheTerminalWithAndWithoutColour(t *testing.T) {
	for name := range scenarios {
		s := scenario(t, name).summary("run", 100)
		for _, task := range s.Tasks {
			task.Name += strings.Repeat("\u69cb\u7bc9-", 9) // two wide characters
		}
		for width := minWidth; width <= maxWidth; width += 10 {
			bare := render(s, Options{Width: width}, 0)
			coloured := strings.Join(render(s, Options{Width: width, Colour: true}, 0), "\n")
			if !strings.Contains(coloured, "\x1b[1m") || sgrPattern.ReplaceAllString(coloured, "") != strings.Join(bare, "\n") {
				t.Errorf("%s: the coloured output differs:\n%s", name, coloured)
			}
			for _, line := range bare {
				isCommand := strings.Contains(line, "Full log") || strings.Contains(line, " kubectl exec ") || strings.Contains(line, " millrace attach ")
				if columns(line) > width && !isCommand { // commands are copied
					t.Errorf("%s: %q is wider than %d columns", name, line, width)
				}
			}
		}
		for height := 1; height < 30; height++ {
			if n := len(render(s, Options{}, height)); n > height {
				t.Errorf("%s: %d lines do not fit into %d", name, n, height)
			}
		}
	}
}

func TestDurationIsFormattedWithAtMostTwoUnits(t *testing.T) {
	for seconds, want := range map[int64]string{-1: "0s", 59: "59s", 60: "1m00s", 3599: "59m59s", 3660: "1h01m", 90000: "1d01h", 400 * 86400: "400d"} {
		if got := duration(seconds); got != want {
			t.Errorf("%d seconds: got %s, want %s", seconds, got, want)
		}
	}
}

var sgrPattern = regexp.MustCompile("\x1b\\[[0-9;]*m")

func TestLogIsNotQuotedIfASecretsPlaceIsNotKnown(t *testing.T) {
	const secret, fullLog = "7fQx2mVd9kLp4sR", "Full log: millrace logs -n ci taskrun/run-test"
	for _, tc := range []struct{ name, locations, why string }{
		{"known places", "0+15:0:.env", ""},
		{"a missing report", "0+15:0:.env " + secretfiles.Unknown, "could not report"},
		{"a parallel task", secretfiles.WithParallelWriter("", "login"), "may leave secrets"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			c := newCluster(t)
			c.log = "TOKEN=" + secret + "\n"
			task := c.pipelineRun("run", `{tasks: [{name: test}]}`).task("test", 0).scheduled(0).ran(1, 2, 1)
			task.Annotations = map[string]string{crds.AnnotationSecretFiles: tc.locations}
			for _, name := range []string{"run", "run-test"} {
				for _, format := range []string{"", "json", "yaml"} {
					var out strings.Builder
					opts := Options{Format: format, LogLines: 5, Width: 300}
					require.NoError(t, Print(t.Context(), c.store(), Target{Namespace: "ci", Name: name}, opts, &out))
					got := strings.Join(strings.Fields(out.String()), " ")
					_, logRequests := c.takeRequests()
					if quoted := tc.why == ""; strings.Contains(got, secret) != quoted || (len(logRequests) > 0) != quoted {
						t.Errorf("%s as %q: want a quoted log: %t; got the log requests %q and:\n%s", name, format, quoted, logRequests, &out)
					}
					require.Contains(t, got, tc.why)
					if format == "" {
						require.Contains(t, got, fullLog)
					} else {
						require.Equal(t, strings.Contains(got, "logWithheld"), tc.why != "")
					}
				}
			}
			task.podDeleted()
			if got := c.text("run", 10); !strings.Contains(got, "No log: "+podDeleted) || strings.Contains(got, fullLog) {
				t.Errorf("without the pod, want no command for its log:\n%s", got)
			}
		})
	}
}

func TestLogIsNotQuotedIfItsContainerDoesNotMaskTheTasksSecrets(t *testing.T) {
	const secret, step, sidecar = "7fQx2mVd9kLp4sR", "step-main", "sidecar-db"
	for _, tc := range []struct {
		name, failed, hasSecret string
		masked, quoted          bool
	}{
		{"a sidecar in a task without secrets", sidecar, "", false, true},
		{"a sidecar beside a step with a secret", sidecar, step, true, false},
		{"a sidecar with a secret", sidecar, sidecar, false, false},
		{"a masked step", step, step, true, true},
		{"a step for which masking is turned off", step, step, false, true},
		{"a step beside a sidecar with a secret", step, sidecar, false, true},
	} {
		for _, source := range []string{"variable", "volume"} {
			t.Run(tc.name+"/"+source, func(t *testing.T) {
				c := newCluster(t)
				c.log = "TOKEN=" + secret + "\n"
				task := c.pipelineRun("run", `{tasks: [{name: test}]}`).task("test", 0).scheduled(0).ran(1, 2, 1)
				task.Status.TaskSpec = &crds.TaskSpec{}
				if tc.failed == sidecar {
					task.reports("False", "SidecarFailed", `"sidecar-db" exited with code 3: Error`)
				}
				spec := &task.pod.Spec
				for _, name := range []string{step, sidecar} {
					container := corev1.Container{Name: name}
					if name == tc.hasSecret && source == "variable" {
						container.EnvFrom = []corev1.EnvFromSource{{SecretRef: &corev1.SecretEnvSource{}}}
					} else if name == tc.hasSecret {
						container.VolumeMounts = []corev1.VolumeMount{{Name: "token"}}
						spec.Volumes = []corev1.Volume{{Name: "token", Secret: &corev1.SecretVolumeSource{}}}
					}
					spec.Containers = append(spec.Containers, container)
				}
				if tc.masked {
					spec.Volumes = append(spec.Volumes, corev1.Volume{Name: "tekton-internal-mask"})
				}
				got := c.text("run", 10)
				_, logRequests := c.takeRequests()
				shown, fetched, explained := strings.Contains(got, secret), len(logRequests) > 0, strings.Contains(got, "The log is not quoted")
				if shown != tc.quoted || fetched != tc.quoted || explained == tc.quoted {
					t.Errorf("want a quoted log: %t; got the log requests %q and:\n%s", tc.quoted, logRequests, got)
				}
			})
		}
	}
}
