package logs

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/formats/retrywait"
)

// setPipeline stores the PipelineRun "build". Each child is a TaskRun "build-TASK" or "build-TASK-INDEX".
func (s *fakeCluster) setPipeline(spec *crds.PipelineSpec, status corev1.ConditionStatus, children ...string) {
	s.change(func() { s.pipelines["build"] = newPipeline(spec, status, children...) })
}

func newPipeline(spec *crds.PipelineSpec, status corev1.ConditionStatus, children ...string) *crds.PipelineRun {
	pipeline := &crds.PipelineRun{}
	pipeline.Name, pipeline.Status.PipelineSpec = "build", spec
	done(&pipeline.Status.Conditions, status, "Running", "")
	for _, child := range children {
		task, _, _ := strings.Cut(child, "-")
		pipeline.Status.ChildReferences = append(pipeline.Status.ChildReferences,
			crds.ChildStatusReference{Kind: crds.KindTaskRun, Name: "build-" + child, PipelineTaskName: task})
	}
	return pipeline
}

// addTask stores a succeeded TaskRun whose log takes the given number of seconds to arrive.
func (s *fakeCluster) addTask(child string, seconds int) {
	s.succeed("build-"+child, "s")
	s.change(func() { s.logs["build-"+child+"-pod/step-s"] = &slowReader{append(make([]string, seconds), "done\n")} })
}

func TestTaskLogIsPrintedAfterTheLogsOfItsDependencies(t *testing.T) {
	spec := &crds.PipelineSpec{
		Tasks: []crds.PipelineTask{
			{Name: "user", Params: crds.Params{{Name: "p", Value: crds.ParamValue{Type: crds.ParamTypeString, StringVal: "$(tasks.skipped.results.r)"}}}},
			{Name: "skipped", RunAfter: []string{"first"}},
			{Name: "first"},
			{Name: "free"},
		},
		Finally: []crds.PipelineTask{{Name: "final"}},
	}
	for follow, want := range map[bool]string{true: "free first user final", false: "first user free final"} {
		synctest.Test(t, func(t *testing.T) {
			s := newFakeCluster()
			for child, seconds := range map[string]int{"user": 2, "first": 9, "free": 4, "final": 0} {
				s.addTask(child, seconds)
			}
			s.setPipeline(spec, corev1.ConditionTrue, "user", "first", "free", "final")
			if got := strings.NewReplacer("[", "", " : s] done\n", " ").Replace(printed(t, s, Config{Follow: follow})); got != want+" " {
				t.Errorf("follow=%t: got %q, want %q", follow, got, want)
			}
		})
	}
}

func TestUnderAParallelismLimitATaskFollowsTheTaskWhoseSlotItTook(t *testing.T) {
	for _, limit := range []string{crds.AnnotationMaxParallel, crds.AnnotationMatrixMaxParallel} {
		synctest.Test(t, func(t *testing.T) {
			s := newFakeCluster()
			setPipeline := func(status corev1.ConditionStatus, children ...string) {
				pipeline := newPipeline(nil, status, children...)
				pipeline.Status.Annotations = map[string]string{limit: "2"}
				s.change(func() { s.pipelines["build"] = pipeline })
			}
			// The TaskRun m-0 completes before its log has been read to the end. The TaskRun m-1 is still running when m-2 starts.
			s.taskRuns["build-m-0"], s.taskRuns["build-m-1"] = run("build-m-0", "s"), run("build-m-1", "s")
			s.logs["build-m-0-pod/step-s"] = &slowReader{append(make([]string, 20), "done\n")}
			s.logs["build-m-1-pod/step-s"] = &slowReader{append(make([]string, 50), "done\n")}
			setPipeline(corev1.ConditionUnknown, "m-0", "m-1")
			got := followed(t, s, Config{}, func() {
				time.Sleep(5 * time.Second)
				s.succeed("build-m-0", "s")
				s.addTask("m-2", 0)
				setPipeline(corev1.ConditionUnknown, "m-0", "m-1", "m-2")
				time.Sleep(time.Minute)
				s.succeed("build-m-1", "s")
				setPipeline(corev1.ConditionTrue, "m-0", "m-1", "m-2")
			})
			wantLines(t, got, "[m-0 : s] done", "[m-2 : s] done", "[m-1 : s] done")
		})
	}
}

func TestAllLogsArePrintedEvenIfRunAfterFormsACycle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFakeCluster()
		s.addTask("a", 0)
		s.addTask("b", 0)
		s.setPipeline(&crds.PipelineSpec{Tasks: []crds.PipelineTask{{Name: "a", RunAfter: []string{"b"}}, {Name: "b", RunAfter: []string{"a"}}}},
			corev1.ConditionTrue, "a", "b")
		wantLines(t, printed(t, s, Config{Follow: true}), "[b : s] done", "[a : s] done")
	})
}

func TestFollowPrintsMatrixTaskRunsThatAreCreatedLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		matrix := &crds.Matrix{Params: crds.Params{{Name: "p", Value: crds.ParamValue{Type: crds.ParamTypeArray, ArrayVal: []string{"x", "y"}}}}}
		spec := &crds.PipelineSpec{Tasks: []crds.PipelineTask{{Name: "m", Matrix: matrix}, {Name: "next", RunAfter: []string{"m"}}}}
		s := newFakeCluster()
		s.addTask("m-0", 0)
		s.setPipeline(spec, corev1.ConditionUnknown, "m-0")
		got := followed(t, s, Config{}, func() {
			time.Sleep(time.Minute)
			s.addTask("m-1", 90)
			s.setPipeline(spec, corev1.ConditionUnknown, "m-0", "m-1")
			time.Sleep(time.Minute)
			s.addTask("next", 0)
			s.setPipeline(spec, corev1.ConditionTrue, "m-0", "m-1", "next")
		})
		wantLines(t, got, "[m-0 : s] done", "[m-1 : s] done", "[next : s] done")
	})
}

func TestFollowContinuesAfterARetryBackoff(t *testing.T) {
	for _, cancelled := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			s := newFakeCluster()
			waiting := run("build", "s")
			waiting.Status.PodName, waiting.Status.RetriesStatus = "", []crds.TaskRunStatus{{PodName: "first"}}
			done(&waiting.Status.Conditions, corev1.ConditionUnknown, "ToBeRetried", "retry 1 starts later")
			s.taskRuns["build"], s.logs["first/step-s"], s.logs["second/step-s"] = waiting, strings.NewReader("1\n"), strings.NewReader("2\n")
			wantLines(t, printed(t, s, Config{}), "[s] 1", "-- Retrying TaskRun ci/build",
				"-- TaskRun ci/build has no log yet: ToBeRetried: retry 1 starts later")

			s.logs["first/step-s"] = strings.NewReader("1\n")
			final, last := *waiting, "[s] 2"
			if cancelled {
				done(&final.Status.Conditions, corev1.ConditionFalse, "TaskRunCancelled", "by a user")
				last = "-- TaskRun ci/build has failed: TaskRunCancelled: by a user"
			} else {
				done(&final.Status.Conditions, corev1.ConditionTrue, "Succeeded", "")
				final.Status.PodName = "second"
			}
			var progress strings.Builder
			got := followed(t, s, Config{Progress: &progress}, func() {
				time.Sleep(time.Hour) // The backoff outlasts the timeout for retrying API requests.
				s.change(func() { s.taskRuns["build"] = &final })
			})
			wantLines(t, got, "[s] 1", "-- Retrying TaskRun ci/build", last)
			wantLines(t, progress.String(), "-- TaskRun ci/build is waiting: ToBeRetried: retry 1 starts later")
		})
	}
}

func TestLogsCommandReportsRunStatusIfThereAreNoLogs(t *testing.T) {
	for status, want := range map[corev1.ConditionStatus]string{
		corev1.ConditionTrue:  "-- PipelineRun ci/build has no log: Why: because\n<nil>",
		corev1.ConditionFalse: "-- PipelineRun ci/build has failed: Why: because\nalready reported",
		corev1.ConditionUnknown: "-- PipelineRun ci/build has no log yet: Why: because\n" +
			"PipelineRun ci/build has not completed; add --follow to wait for its result",
	} {
		s := newFakeCluster()
		s.pipelines["build"], s.taskRuns["build"] = &crds.PipelineRun{}, run("build", "s")
		done(&s.pipelines["build"].Status.Conditions, status, "Why", "because")
		var out strings.Builder
		err := Print(t.Context(), s, build, Config{Kind: crds.KindPipelineRun, ExitStatus: true}, &out)
		if got := fmt.Sprint(out.String(), err); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestFailedAttemptIsPrintedOnceDuringRetryBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const note = "-- TaskRun ci/build is waiting: ToBeRetried: retry 1 starts later"
		s, waiting := newFakeCluster(), run("build", "s")
		failed := run("build", "s").Status
		failed.PodName, failed.StartTime, failed.CompletionTime = "first", new(metav1.Now()), new(metav1.Now())
		done(&failed.Conditions, corev1.ConditionFalse, "StepFailed", "")
		done(&waiting.Status.Conditions, corev1.ConditionUnknown, "ToBeRetried", "retry 1 starts later")
		waiting.Status = retrywait.Hold(failed, waiting.Status.Conditions)
		s.taskRuns["build"], s.logs["first/step-s"], s.logs["second/step-s"] = waiting, strings.NewReader("1\n"), strings.NewReader("2\n")
		wantLines(t, printed(t, s, Config{}), "[s] 1", note)

		s.logs["first/step-s"] = strings.NewReader("1\n")
		final := run("build", "s")
		final.Status.PodName, final.Status.RetriesStatus = "second", []crds.TaskRunStatus{failed}
		done(&final.Status.Conditions, corev1.ConditionTrue, "Succeeded", "")
		var progress strings.Builder
		got := followed(t, s, Config{Progress: &progress}, func() {
			time.Sleep(time.Hour)
			s.change(func() { s.taskRuns["build"] = final })
		})
		wantLines(t, got, "[s] 1", "-- Retrying TaskRun ci/build", "[s] 2")
		wantLines(t, progress.String(), note)
	})
}

// The docs recommend `millrace logs --follow` for a queued TaskRun, because tkn stops waiting after 10 seconds.
func TestFollowWaitsForAQueuedRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, queued, final := newFakeCluster(), run("build", "s"), run("build", "s")
		queued.Status = crds.TaskRunStatus{}
		done(&queued.Status.Conditions, corev1.ConditionUnknown, crds.ReasonQueued, "behind holder")
		final.Status.PodName = "pod"
		done(&final.Status.Conditions, corev1.ConditionTrue, "Succeeded", "")
		s.taskRuns["build"], s.logs["pod/step-s"] = queued, strings.NewReader("done\n")
		got := followed(t, s, Config{}, func() {
			time.Sleep(time.Hour)
			s.change(func() { s.taskRuns["build"] = final })
		})
		wantLines(t, got, "[s] done")
	})
}
