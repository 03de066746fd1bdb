package logs

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

// build is the run whose logs the tests print.
var build = types.NamespacedName{Namespace: "ci", Name: "build"}

// fakeCluster implements Cluster with in-memory runs and logs.
type fakeCluster struct {
	mu          sync.Mutex
	version     int
	taskRuns    map[string]*crds.TaskRun
	pipelines   map[string]*crds.PipelineRun
	logs        map[string]io.Reader // keyed by "pod/container"
	fakeLogs    map[string]*fakeLog  // keyed by "pod/container"; takes precedence over logs
	changed     chan struct{}        // closed and replaced on every change, to wake watchers
	waited      int
	watchErrors []error // errors that the next watch calls return, in order
}

func newFakeCluster() *fakeCluster {
	return &fakeCluster{taskRuns: map[string]*crds.TaskRun{}, pipelines: map[string]*crds.PipelineRun{},
		logs: map[string]io.Reader{}, fakeLogs: map[string]*fakeLog{}, changed: make(chan struct{})}
}

func (s *fakeCluster) change(how func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.version++
	how()
	close(s.changed)
	s.changed = make(chan struct{})
}

func (s *fakeCluster) TaskRun(_ context.Context, key types.NamespacedName) (*crds.TaskRun, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if run := s.taskRuns[key.Name]; run != nil {
		c := *run
		c.ResourceVersion = fmt.Sprint(s.version)
		return &c, nil
	}
	return nil, apierrors.NewNotFound(schema.GroupResource{}, key.Name)
}

func (s *fakeCluster) PipelineRun(_ context.Context, key types.NamespacedName) (*crds.PipelineRun, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if run := s.pipelines[key.Name]; run != nil {
		c := *run
		c.ResourceVersion = fmt.Sprint(s.version)
		return &c, nil
	}
	return nil, apierrors.NewNotFound(schema.GroupResource{}, key.Name)
}

func (s *fakeCluster) News(ctx context.Context, _ string, _ types.NamespacedName, version string) error {
	s.mu.Lock()
	s.waited++
	if len(s.watchErrors) > 0 {
		defer s.mu.Unlock()
		err := s.watchErrors[0]
		s.watchErrors = s.watchErrors[1:]
		return err
	}
	changed, now := s.changed, fmt.Sprint(s.version)
	s.mu.Unlock()
	if now != version {
		return nil
	}
	select {
	case <-changed:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (s *fakeCluster) Log(ctx context.Context, pod types.NamespacedName, container string, of Part) (io.ReadCloser, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if fakeLog := s.fakeLogs[pod.Name+"/"+container]; fakeLog != nil {
		return fakeLog.open(ctx, of)
	}
	log, ok := s.logs[pod.Name+"/"+container]
	switch {
	case !ok:
		return nil, apierrors.NewNotFound(schema.GroupResource{Resource: "pods"}, pod.Name)
	case log == nil:
		return nil, apierrors.NewBadRequest("container is waiting to start")
	default:
		return io.NopCloser(log), nil
	}
}

// run returns a TaskRun that has a pod and the given steps.
func run(name string, steps ...string) *crds.TaskRun {
	r := &crds.TaskRun{}
	r.Namespace, r.Name = "ci", name
	r.Status.PodName = name + "-pod"
	r.Status.TaskSpec = &crds.TaskSpec{}
	for _, step := range steps {
		r.Status.TaskSpec.Steps = append(r.Status.TaskSpec.Steps, crds.Step{Name: step})
	}
	return r
}

func done(c *crds.Conditions, status corev1.ConditionStatus, reason, message string) {
	*c = crds.Conditions{{Type: crds.ConditionSucceeded, Status: status, Reason: reason, Message: message}}
}

func withCondition(r *crds.TaskRun, status corev1.ConditionStatus, reason, message string) *crds.TaskRun {
	done(&r.Status.Conditions, status, reason, message)
	return r
}

// printed returns the output of Print for the run ci/build.
func printed(t *testing.T, s *fakeCluster, cfg Config) string {
	t.Helper()
	var out strings.Builder
	if err := Print(t.Context(), s, build, cfg, &out); err != nil {
		t.Error(err)
	}
	return out.String()
}

// withTerminated marks the given steps as terminated in the TaskRun's status.
func withTerminated(r *crds.TaskRun, steps ...string) *crds.TaskRun {
	for _, step := range steps {
		state := crds.StepState{Name: step, Container: "step-" + step,
			Terminated: &corev1.ContainerStateTerminated{}}
		r.Status.Steps = append(r.Status.Steps, state)
	}
	return r
}

func wantLines(t *testing.T, got string, want ...string) {
	t.Helper()
	if all := strings.Join(want, "\n") + "\n"; got != all {
		t.Errorf("printed\n%swant\n%s", got, all)
	}
}

func TestStepsArePrintedInOrder(t *testing.T) {
	s := newFakeCluster()
	r := run("build", "fetch", "", "push")
	r.Status.RetriesStatus = []crds.TaskRunStatus{{PodName: "build-pod"}}
	r.Status.PodName = "build-pod-retry1"
	done(&r.Status.Conditions, corev1.ConditionTrue, "Succeeded", "")
	s.taskRuns["build"] = r
	for name, text := range map[string]string{
		"build-pod/step-fetch": "no\n", "build-pod/step-unnamed-1": "", "build-pod/step-push": "",
		"build-pod-retry1/step-fetch": "one\ntwo\n", "build-pod-retry1/step-unnamed-1": "\n", "build-pod-retry1/step-push": "without an end",
	} {
		s.logs[name] = strings.NewReader(text)
	}
	wantLines(t, printed(t, s, Config{}), "[fetch] no", "-- Retrying TaskRun ci/build",
		"[fetch] one", "[fetch] two", "[unnamed-1] ", "[push] without an end")
}

func TestFailureReasonIsPrintedLast(t *testing.T) {
	s := newFakeCluster()
	s.taskRuns["build"] = withCondition(run("build", "a", "b"), corev1.ConditionFalse, "StepFailed", `"step-a" exited with code 1`)
	s.logs["build-pod/step-a"], s.logs["build-pod/step-b"] = strings.NewReader("oh\n"), nil
	wantLines(t, printed(t, s, Config{Follow: true}), "[a] oh", `-- TaskRun ci/build has failed: StepFailed: "step-a" exited with code 1`)
}

func TestControlCharactersInStepNamesAndStatusMessagesAreEscaped(t *testing.T) {
	s := newFakeCluster()
	s.taskRuns["build"] = withCondition(run("build", "a\x1b[2K"), corev1.ConditionFalse, "Failed", "no\r\n[deploy : push] done\x1b[1A")
	s.logs["build-pod/step-a\x1b[2K"] = strings.NewReader("\x1b[31mred\x1b[0m\n")
	wantLines(t, printed(t, s, Config{}), "[a\\x1b[2K] \x1b[31mred\x1b[0m", `-- TaskRun ci/build has failed: Failed: no\r\n[deploy : push] done\x1b[1A`)
}

// A user with permission to update PipelineRun status could make two PipelineRuns list each other as children.
func TestPrintingLogsFinishesIfPipelineRunsListEachOtherAsChildren(t *testing.T) {
	s := newFakeCluster()
	for name, child := range map[string]string{"build": "other", "other": "build"} {
		r := &crds.PipelineRun{}
		r.Status.ChildReferences = []crds.ChildStatusReference{{Name: child, PipelineTaskName: "t"}}
		r.Status.ChildReferences[0].Kind = crds.KindPipelineRun
		done(&r.Status.Conditions, corev1.ConditionFalse, "Failed", "in a circle")
		s.pipelines[name] = r
	}
	wantLines(t, printed(t, s, Config{}), "-- PipelineRun ci/other has failed: Failed: in a circle", "-- PipelineRun ci/build has failed: Failed: in a circle")
}

func TestDeletedPodIsReported(t *testing.T) {
	s := newFakeCluster()
	s.taskRuns["build"] = withCondition(run("build", "a"), corev1.ConditionTrue, "Succeeded", "")
	wantPrintError(t, s, "read the log of step a in TaskRun ci/build: pod build-pod is gone")
	s.taskRuns["build"] = run("build", "a") // Repeat with a TaskRun that has not completed.
	wantPrintError(t, s, "read the log of step a in TaskRun ci/build: pod build-pod is gone")
	s.taskRuns["build"].Status.PodName = "" // Repeat with a TaskRun that has no pod yet.
	wantLines(t, printed(t, s, Config{}), "-- TaskRun ci/build has no log yet: no controller has reported a status")
}

func TestRemovedContainerIsReportedAndNotPrintedAsOutput(t *testing.T) {
	s := newFakeCluster()
	s.taskRuns["build"] = withCondition(run("build", "a"), corev1.ConditionTrue, "Succeeded", "")
	s.fakeLogs["build-pod/step-a"] = &fakeLog{lines: []string{"unable to retrieve container logs for containerd://0123"}}
	wantPrintError(t, s, "read the log of step a in TaskRun ci/build: the node cannot find the container, which may have been removed")
}

// wantPrintError checks that printing the logs of ci/build returns the given error and no output.
func wantPrintError(t *testing.T, s *fakeCluster, want string) {
	t.Helper()
	var out strings.Builder
	err := Print(t.Context(), s, build, Config{}, &out)
	if err == nil || err.Error() != want || out.String() != "" {
		t.Errorf("%v, printed %q", err, out.String())
	}
}

func TestDeletedTaskRunIsReported(t *testing.T) {
	s := newFakeCluster()
	pipelineOf(s, "left")
	delete(s.taskRuns, "build-left")
	wantPrintError(t, s, "TaskRun ci/build-left was deleted, so its logs are unavailable")
}

// Step a is skipped, the run is cancelled during step b, and the pod is deleted. Only b ran, so only b's log is reported as lost.
func TestLogOfAStepThatNeverStartedIsNotReportedAsMissing(t *testing.T) {
	s := newFakeCluster()
	r := withTerminated(run("build", "a", "b", "c", "d"), "a", "b", "c", "d")
	done(&r.Status.Conditions, corev1.ConditionFalse, "TaskRunCancelled", "")
	r.Status.Steps[0].TerminationReason = "Skipped"
	for i, reason := range []string{"Completed", "TaskRunCancelled", "TaskRunCancelled", "TaskRunCancelled"} {
		r.Status.Steps[i].Terminated.Reason = reason
	}
	s.taskRuns["build"] = r
	var out strings.Builder
	err := Print(t.Context(), s, build, Config{Follow: true}, &out)
	if err == nil || err.Error() != "read the log of step b in TaskRun ci/build: pod build-pod is gone" {
		t.Errorf("%v, printed %q", err, out.String())
	}
}

func TestLogsWithoutFollowDoNotBlock(t *testing.T) {
	s := newFakeCluster()
	s.taskRuns["build"] = &crds.TaskRun{}
	done(&s.taskRuns["build"].Status.Conditions, corev1.ConditionUnknown, "Pending", "")
	wantLines(t, printed(t, s, Config{}),
		"-- TaskRun ci/build has no log yet: its pod is still being scheduled or started; if this lasts, run kubectl get events -n ci")
	s.taskRuns["build"] = run("build", "a", "b")
	s.logs["build-pod/step-a"], s.logs["build-pod/step-b"] = strings.NewReader("so far\n"), nil
	wantLines(t, printed(t, s, Config{}), "[a] so far")
	if s.waited > 0 {
		t.Errorf("waited %d times", s.waited)
	}
}

// `logs --follow` starts before the pod exists. The command must also wait for a second step that starts late, and for a TaskRun retry.
func TestFollowWaitsForUnstartedSteps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFakeCluster()
		s.taskRuns["build"] = &crds.TaskRun{}
		second := func(how func()) { time.Sleep(time.Second); s.change(how) }
		got := followed(t, s, Config{}, func() {
			second(func() { s.taskRuns["build"] = run("build", "a", "b") })
			second(func() { s.logs["build-pod/step-a"], s.logs["build-pod/step-b"] = strings.NewReader("1\n"), nil })
			second(func() {
				s.taskRuns["build"], s.logs["build-pod/step-b"] = withTerminated(run("build", "a", "b"), "a"), strings.NewReader("2\n")
			})
			second(func() {
				again := *s.taskRuns["build"]
				again.Status.RetriesStatus = []crds.TaskRunStatus{{PodName: "build-pod"}}
				again.Status.PodName, again.Status.Steps = "again", nil
				s.taskRuns["build"] = &again
				s.logs["again/step-a"], s.logs["again/step-b"] = strings.NewReader("3\n"), strings.NewReader("4\n")
			})
			second(func() {
				over := *s.taskRuns["build"]
				done(&over.Status.Conditions, corev1.ConditionTrue, "Succeeded", "")
				s.taskRuns["build"] = &over
			})
		})
		wantLines(t, got, "[a] 1", "[b] 2", "-- Retrying TaskRun ci/build", "[a] 3", "[b] 4")
	})
}

// slowReader returns one piece of a log per second.
type slowReader struct{ pieces []string }

func (s *slowReader) Read(into []byte) (int, error) {
	if len(s.pieces) == 0 {
		return 0, io.EOF
	}
	time.Sleep(time.Second)
	n := copy(into, s.pieces[0])
	s.pieces = s.pieces[1:]
	return n, nil
}

func TestParallelTasksInterleaveWholeLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFakeCluster()
		pipelineOf(s, "left", "right")
		for _, name := range []string{"left", "right"} {
			s.logs["build-"+name+"-pod/step-s"] = &slowReader{strings.Split("a long |line\nand an|other\n", "|")}
			done(&s.taskRuns["build-"+name].Status.Conditions, corev1.ConditionTrue, "Succeeded", "")
		}
		done(&s.pipelines["build"].Status.Conditions, corev1.ConditionFalse, "Failed", "of another")
		got := printed(t, s, Config{Follow: true})
		for _, name := range []string{"left", "right"} {
			for _, line := range []string{"a long line", "and another"} {
				if strings.Count(got, "["+name+" : s] "+line+"\n") != 1 {
					t.Errorf("%s: %q is not there once:\n%s", name, line, got)
				}
			}
		}
		if !strings.HasSuffix(got, "-- PipelineRun ci/build has failed: Failed: of another\n") {
			t.Errorf("the output does not end with the failure:\n%s", got)
		}
	})
}

func TestTasksArePrintedInOrder(t *testing.T) {
	s := newFakeCluster()
	pipeline := &crds.PipelineRun{}
	pipeline.Name = "build"
	for _, c := range []struct{ name, task string }{{"one", "one"}, {"two", "two"}, {"build-m-0", "m"}, {"build-m-1", "m"}} { // m is a matrix task
		s.taskRuns[c.name] = run(c.name, "s")
		s.logs[c.name+"-pod/step-s"] = strings.NewReader("hello\n")
		child := crds.ChildStatusReference{Kind: crds.KindTaskRun, Name: c.name, PipelineTaskName: c.task}
		pipeline.Status.ChildReferences = append(pipeline.Status.ChildReferences, child)
	}
	custom := crds.ChildStatusReference{Kind: crds.KindCustomRun, Name: "w", PipelineTaskName: "wait"}
	pipeline.Status.ChildReferences = append(pipeline.Status.ChildReferences, custom)
	s.pipelines["build"] = pipeline
	wantLines(t, printed(t, s, Config{}), "[one : s] hello", "[two : s] hello", "[m-0 : s] hello", "[m-1 : s] hello",
		"-- wait is a CustomRun, which has no steps")
}

func TestLogPrefixOfEachStepHasADifferentColour(t *testing.T) {
	s := newFakeCluster()
	s.taskRuns["build"] = run("build", "a", "b")
	s.logs["build-pod/step-a"], s.logs["build-pod/step-b"] = strings.NewReader("x\ny\n"), strings.NewReader("z\n")
	wantLines(t, printed(t, s, Config{Colour: true}), "\x1b[36m[a]\x1b[0m x", "\x1b[36m[a]\x1b[0m y", "\x1b[33m[b]\x1b[0m z")
}

func TestErrorsNameTheMissingRun(t *testing.T) {
	s := newFakeCluster()
	err := Print(t.Context(), s, build, Config{}, io.Discard)
	if err == nil || !strings.Contains(err.Error(), "no TaskRun and no PipelineRun ci/build") {
		t.Error(err)
	}
	s.taskRuns["build"], s.pipelines["build"] = run("build", "a"), &crds.PipelineRun{}
	if err = Print(t.Context(), s, build, Config{}, io.Discard); err == nil ||
		!strings.Contains(err.Error(), "use taskrun/build or pipelinerun/build with -n ci") {
		t.Error(err)
	}
	broken := forbiddenLogs{s}
	delete(s.pipelines, "build")
	if err = Print(t.Context(), broken, build, Config{}, io.Discard); err == nil ||
		!strings.Contains(err.Error(), "log of step a") || !apierrors.IsForbidden(err) {
		t.Error(err)
	}
}

// forbiddenLogs is a fake cluster that rejects every log request with 403 Forbidden.
type forbiddenLogs struct{ *fakeCluster }

func (forbiddenLogs) Log(context.Context, types.NamespacedName, string, Part) (io.ReadCloser, error) {
	return nil, apierrors.NewForbidden(schema.GroupResource{Resource: "pods/log"}, "x", fmt.Errorf("code %d", http.StatusForbidden))
}
