package logs

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/formats/secretmarks"
	"millrace/test/util/require"
)

// withMatrix stores the completed PipelineRun "build", whose task "test" has a combination for each value of the param python.
func withMatrix(values ...string) *fakeCluster {
	s := newFakeCluster()
	matrix := &crds.Matrix{Params: crds.Params{{Name: "python", Value: crds.NewArray(values...)}}}
	children := make([]string, len(values))
	for i, value := range values {
		children[i] = fmt.Sprint("test-", i)
		name := "build-" + children[i]
		s.succeed(name, "setup", "unit")
		task := s.taskRuns[name]
		task.Labels, task.Spec.Params = map[string]string{crds.LabelPipelineTask: "test"}, crds.Params{{Name: "python", Value: crds.NewString(value)}}
		task.Status.TaskSpec.Sidecars = []crds.Sidecar{{Name: "db"}}
		for _, c := range []string{"step-setup", "step-unit", "sidecar-db"} {
			s.logs[name+"-pod/"+c] = strings.NewReader("x\n")
		}
	}
	s.setPipeline(&crds.PipelineSpec{Tasks: []crds.PipelineTask{{Name: "test", Matrix: matrix}}}, corev1.ConditionTrue, children...)
	return s
}

// withNestedMatrix is like withMatrix, but puts that pipeline in the task "deploy".
func withNestedMatrix(values ...string) *fakeCluster {
	s := withMatrix(values...)
	s.pipelines["build-deploy"] = s.pipelines["build"]
	s.setPipeline(nil, corev1.ConditionTrue, "deploy")
	s.pipelines["build"].Status.ChildReferences[0].Kind = crds.KindPipelineRun
	return s
}

func TestTaskAndStepSelectLogs(t *testing.T) {
	for _, c := range []struct {
		cluster           func(...string) *fakeCluster
		task, steps, want string
	}{
		{withMatrix, "test[python=3.13]", "", "[test[python=3.13] : setup] x\n[test[python=3.13] : unit] x\n"},
		{withMatrix, "test", "unit", "[test[python=a/b] : unit] x\n[test[python=3.13] : unit] x\n"},
		{withMatrix, "test[python=a/b]", "db setup", "[test[python=a/b] : setup] x\n[test[python=a/b] : sidecar-db] x\n"},
		{withNestedMatrix, "deploy/test[python=a/b]", "unit", "[deploy/test[python=a/b] : unit] x\n"},
		{withMatrix, "test[python=9]", "", "--task test[python=9]: the task has no such combination; use one of test[python=a/b], test[python=3.13]"},
		{withMatrix, "test-1", "", "--task test-1: the run has no such task; use one of test, test[python=a/b], test[python=3.13]"},
		{withNestedMatrix, "deploy/test[python=9]", "", "--task deploy/test[python=9]: the run has started no such task or combination; " +
			"use one of deploy, deploy/test[python=3.13], deploy/test[python=a/b]"},
		{withMatrix, "test", "uni", "--step uni: no selected task has such a step or sidecar; use one of setup, sidecar-db, unit"},
	} {
		var out strings.Builder
		if err := Print(t.Context(), c.cluster("a/b", "3.13"), build, Config{Tasks: []string{c.task}, Steps: strings.Fields(c.steps)}, &out); err != nil {
			out.WriteString(err.Error())
		}
		require.Equal(t, out.String(), c.want)
	}
}

func TestNameOfACombinationIsShortAndHidesSecrets(t *testing.T) {
	long := strings.Repeat("a", 30) + "%d" + strings.Repeat("z", 30)
	cluster := func() *fakeCluster {
		s := withMatrix(fmt.Sprintf(long, 1), fmt.Sprintf(long, 2), "key-hunter22")
		s.taskRuns["build-test-2"].Annotations = map[string]string{crds.AnnotationSecretMarks: secretmarks.Of("hunter22").String()}
		s.pipelines["build"].Annotations = s.taskRuns["build-test-2"].Annotations
		return s
	}
	lines := strings.Split(printed(t, cluster(), Config{Steps: []string{"unit"}}), "\n")
	require.Equal(t, lines[2], "[test[python=key-***] : unit] x")
	require.Contains(t, lines[1], "a…z")
	name := strings.TrimSuffix(lines[1][1:], " : unit] x")
	wantLines(t, printed(t, cluster(), Config{Tasks: []string{name}, Steps: []string{"unit"}}), lines[1])
}

func TestWaitThatLastsIsReportedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, start := newFakeCluster(), time.Now()
		s.taskRuns["build"] = withCondition(run("build", "s"), corev1.ConditionUnknown, "Running", "")
		s.logs["build-pod/step-s"] = strings.NewReader("")
		waits := func(context.Context) []Wait {
			all := []Wait{{Kind: crds.KindTaskRun, Name: "build", Text: fmt.Sprint("waiting for db: ", time.Since(start)), Cause: "db", Patience: ShortWait}}
			if time.Since(start) < 20*time.Second {
				all = append(all, Wait{Kind: crds.KindTaskRun, Name: "build", Text: "routine", Cause: "routine", Patience: RoutineWait})
			}
			return all
		}
		var progress strings.Builder
		followed(t, s, Config{Progress: &progress, Waits: waits}, func() {
			time.Sleep(time.Minute)
			s.succeed("build", "s")
		})
		wantLines(t, progress.String(), "-- TaskRun ci/build is waiting for db: 10s")
	})
}

func TestOmitFailuresLeavesTheConsequencesOfATimeoutToTheSummary(t *testing.T) {
	s := newFakeCluster()
	s.taskRuns["build"] = withCondition(run("build", "a", "deleted", "c"), corev1.ConditionFalse, "TaskRunTimeout", "m")
	s.logs["build-pod/step-a"] = strings.NewReader("x\n")
	s.logs["build-pod/step-c"] = strings.NewReader(NotStartedMessage + "script: stopped while waiting: terminated\n")
	wantLines(t, printed(t, s, Config{OmitFailures: true}), "[a] x")
}

func BenchmarkPrint(b *testing.B) {
	const line = "2026-01-02T03:04:05.5Z \x1b[32mok\x1b[0m  example.com/project/package 0.012s\n"
	for _, shape := range []struct{ tasks, combinations, lines int }{{20, 1, 1}, {200, 1, 1}, {2, 25, 1}, {2, 250, 1}, {1, 1, 10_000}, {1, 1, 100_000}} {
		for _, follow := range []bool{false, true} {
			b.Run(fmt.Sprintf("%+v follow=%t", shape, follow), func(b *testing.B) {
				s, spec, children := newFakeCluster(), &crds.PipelineSpec{}, []string(nil)
				for i := range shape.tasks {
					spec.Tasks = append(spec.Tasks, crds.PipelineTask{Name: fmt.Sprint("t", i)})
					if i > 0 {
						spec.Tasks[i].RunAfter = []string{spec.Tasks[i-1].Name}
					}
					for j := range shape.combinations {
						children = append(children, fmt.Sprintf("t%d-%d", i, j))
						s.succeed("build-"+children[len(children)-1], "s")
					}
				}
				s.setPipeline(spec, corev1.ConditionTrue, children...)
				log := strings.Repeat(line, shape.lines)
				for b.Loop() {
					for _, child := range children {
						s.logs["build-"+child+"-pod/step-s"] = strings.NewReader(log)
					}
					require.NoError(b, Print(b.Context(), s, build, Config{Follow: follow, Terminal: true, Colour: true}, io.Discard))
				}
			})
		}
	}
}
