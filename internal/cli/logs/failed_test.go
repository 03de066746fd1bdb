package logs

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

// addFailedTask stores a TaskRun whose second attempt stopped in the step "bad".
func (s *fakeCluster) addFailedTask(name string, reason crds.TaskRunReason) *crds.TaskRun {
	steps := []string{"good", "continued", "bad", "skipped"}
	r := withTerminated(run(name, steps...), steps...)
	r.Status.RetriesStatus = []crds.TaskRunStatus{{PodName: "earlier"}}
	for i, termination := range []string{"Completed", "Continued", "Error", "Skipped"} {
		r.Status.Steps[i].TerminationReason, r.Status.Steps[i].Terminated.ExitCode = termination, int32(min(i, 1))
		s.logs[name+"-pod/step-"+steps[i]] = strings.NewReader("output\n")
	}
	done(&r.Status.Conditions, corev1.ConditionFalse, string(reason), "m")
	s.taskRuns[name] = r
	return r
}

func TestFailedFlagOmitsLogsOfCancelledTasksIfAnotherTaskFailed(t *testing.T) {
	const cancelled = crds.TaskRunReasonCancelled
	for name, test := range map[string]struct {
		a, b     crds.TaskRunReason
		timedOut bool // b was cancelled by the pipeline's timeout
		want     string
	}{
		"a failure hides a cancellation": {a: cancelled, b: crds.TaskRunReasonStepFailed, want: "b"},
		"only cancellations":             {a: cancelled, b: cancelled, want: "ab"},
		"an ignored failure hides none":  {a: crds.TaskRunReasonFailureIgnored, b: cancelled, want: "ab"},
		"a timeout is a failure":         {a: crds.TaskRunReasonStepFailed, b: cancelled, timedOut: true, want: "ab"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newFakeCluster()
			s.addTask("ok", 0)
			s.addFailedTask("build-a", test.a)
			if b := s.addFailedTask("build-b", test.b); test.timedOut {
				b.Spec.StatusMessage = "TaskRun cancelled as the PipelineRun it belongs to has timed out."
			}
			s.setPipeline(nil, corev1.ConditionUnknown, "ok", "a", "b")
			var want []string
			for task := range strings.SplitSeq(test.want, "") {
				want = append(want, "["+task+" : bad] output", "-- TaskRun ci/build-"+task+" has failed: "+s.taskRuns["build-"+task].Succeeded().Reason+": m")
			}
			wantLines(t, printed(t, s, Config{Failed: true}), want...)
		})
	}
}

func TestFilteringLogsByFailureIncludesAFailedStepThatDidNotStopTheTask(t *testing.T) {
	s := newFakeCluster()
	r := s.addFailedTask("build-a", crds.TaskRunReasonStepFailed)
	r.Status.Steps[1].Terminated.Reason = "Error"
	s.setPipeline(nil, corev1.ConditionUnknown, "a")
	wantLines(t, printed(t, s, Config{Failed: true}), "[a : continued] output", "-- TaskRun ci/build-a has failed: StepFailed: m")
}

func TestStepThatRanOutOfMemoryIsTheFailedStepEvenWithExitCode0(t *testing.T) {
	s := newFakeCluster()
	r := s.addFailedTask("build-a", crds.TaskRunReasonStepOOM)
	r.Status.Steps[0].Terminated.Reason = "OOMKilled"
	s.setPipeline(nil, corev1.ConditionUnknown, "a")
	wantLines(t, printed(t, s, Config{Failed: true}), "[a : good] output", "-- TaskRun ci/build-a has failed: StepOOM: m")
}

func TestLogsOfFailedStepsAreFoundInNestedPipelines(t *testing.T) {
	s := newFakeCluster()
	s.addFailedTask("build-sibling", crds.TaskRunReasonCancelled)
	s.addFailedTask("deep", crds.TaskRunReasonStepFailed)
	s.setPipeline(nil, corev1.ConditionUnknown, "sibling", "nested")
	s.pipelines["build"].Status.ChildReferences[1].Kind = crds.KindPipelineRun
	nested := &crds.PipelineRun{}
	nested.Status.ChildReferences = []crds.ChildStatusReference{{Kind: crds.KindTaskRun, Name: "deep", PipelineTaskName: "t"}}
	done(&nested.Status.Conditions, corev1.ConditionFalse, "Failed", "m")
	s.pipelines["build-nested"] = nested
	wantLines(t, printed(t, s, Config{Failed: true}), "[nested/t : bad] output", "-- TaskRun ci/deep has failed: StepFailed: m",
		"-- PipelineRun ci/build-nested has failed: Failed: m")

	nested.Status.ChildReferences = nil // Now the nested PipelineRun failed before starting any task.
	wantLines(t, printed(t, s, Config{Failed: true}), "-- PipelineRun ci/build-nested has failed: Failed: m")
}

func TestFollowingLogsOfFailedStepsWaitsForTheRunToFinish(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFakeCluster()
		s.taskRuns["build"] = run("build", "good")
		done(&s.taskRuns["build"].Status.Conditions, corev1.ConditionUnknown, "Running", "")
		wantLines(t, printed(t, s, Config{Failed: true}), "-- TaskRun ci/build has no failed step: Running")
		got := followed(t, s, Config{Failed: true}, func() {
			time.Sleep(time.Minute)
			s.change(func() { s.addFailedTask("build", crds.TaskRunReasonStepFailed) })
		})
		wantLines(t, got, "[bad] output", "-- TaskRun ci/build has failed: StepFailed: m")
	})
}
