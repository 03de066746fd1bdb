package logs

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

func TestTasksSelectAWholeMatrixOrNestedPipeline(t *testing.T) {
	s := newFakeCluster()
	s.addTask("matrix-0", 0)
	s.addTask("matrix-1", 0)
	s.addTask("inner", 0)
	s.addFailedTask("build-bad", crds.TaskRunReasonStepFailed)
	s.setPipeline(nil, corev1.ConditionUnknown, "matrix-0", "matrix-1", "bad", "deleted", "nested")
	s.pipelines["build"].Status.ChildReferences[4].Kind = crds.KindPipelineRun
	s.pipelines["build-nested"] = newPipeline(nil, corev1.ConditionTrue, "inner")
	wantLines(t, printed(t, s, Config{Tasks: []string{"matrix", "nested"}}), "[matrix-0 : s] done", "[matrix-1 : s] done", "[nested/inner : s] done")
	wantLines(t, printed(t, s, Config{Tasks: []string{"bad"}, Failed: true}), "[bad : bad] output", "-- TaskRun ci/build-bad has failed: StepFailed: m")
	wantLines(t, printed(t, s, Config{Tasks: []string{"later"}}), "-- PipelineRun ci/build has no log for --task later: Running")
}

func TestFollowReportsWhyATaskThatIsNotSelectedWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFakeCluster()
		s.taskRuns["build-stuck"] = run("build-stuck", "s")
		done(&s.taskRuns["build-stuck"].Status.Conditions, corev1.ConditionUnknown, "Pending", "no node fits")
		s.setPipeline(nil, corev1.ConditionUnknown, "stuck")
		go func() {
			time.Sleep(time.Minute)
			s.addTask("stuck", 0)
			s.addTask("wanted", 0)
			s.setPipeline(nil, corev1.ConditionTrue, "stuck", "wanted")
		}()
		var progress strings.Builder
		wantLines(t, printed(t, s, Config{Tasks: []string{"wanted"}, Follow: true, Progress: &progress}), "[wanted : s] done")
		wantLines(t, progress.String(), "-- TaskRun ci/build-stuck is waiting: Pending: no node fits")
	})
}

func TestSkippedTaskIsReportedIfItIsNamed(t *testing.T) {
	s := withNestedMatrix("3.13")
	for _, run := range s.pipelines {
		run.Status.SkippedTasks = []crds.SkippedTask{{Name: "pub", Reason: crds.SkippingReasonWhen}}
	}
	s.pipelines["build-deploy"].Status.PipelineSpec = nil
	for _, task := range []string{"pub", "deploy/pub"} {
		wantLines(t, printed(t, s, Config{Tasks: []string{task}}), `-- task "`+task+`" was skipped, so it has no log: `+string(crds.SkippingReasonWhen))
	}
}
