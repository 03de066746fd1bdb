// Package restores fails the runs that Velero has restored from a backup, so that they do not repeat a deployment.
// A restored status that shows a completed run stays. Admission handles restored CustomRuns and pods.
package restores

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/taskrun"
	taskfailure "millrace/internal/engine/taskrun/failure"
	taskplanner "millrace/internal/engine/taskrun/planner"
	"millrace/internal/formats/velero"
)

// TaskRuns fails a restored TaskRun that has not completed, without using its retries.
func TaskRuns() taskrun.Feature {
	return taskrun.Feature{Plan: taskplanner.Feature{Override: failTaskRun}, Observe: observeTaskRun}
}

// PipelineRuns fails a restored PipelineRun that has not completed, before it can start another task.
func PipelineRuns() pipelinerun.Feature {
	return pipelinerun.Feature{Plan: planner.Feature{Override: failPipelineRun}, Observe: observePipelineRun}
}

func failTaskRun(pl *taskplanner.Planner) (taskplanner.Plan, bool) {
	if !mustFailTaskRun(pl.Run) {
		return taskplanner.Plan{}, false
	}
	return pl.FailWithoutRetry(taskfailure.Newf(crds.ReasonRestored, "%s", velero.Message(pl.Run))), true
}

func failPipelineRun(p *planner.Planner) (planner.Plan, bool) {
	if !mustFailPipelineRun(p.Run) {
		return planner.Plan{}, false
	}
	return p.FailUnstartedRun(failure.New(crds.ReasonRestored, "%s", velero.Message(p.Run))), true
}

func mustFailTaskRun(run *crds.TaskRun) bool {
	started := run.Status.StartTime
	if len(run.Status.RetriesStatus) > 0 {
		started = run.Status.RetriesStatus[0].StartTime
	}
	return velero.Restored(run) && !run.IsDone() && !startedHere(run, started)
}

func mustFailPipelineRun(run *crds.PipelineRun) bool {
	return velero.Restored(run) && !run.IsDone() && !startedHere(run, run.Status.StartTime)
}

// startedHere reports whether a status belongs to this object, and not to the one in the backup. A run that is in progress gets
// Velero's labels too, if a restore updates existing objects.
func startedHere(run metav1.Object, started *metav1.Time) bool {
	return started != nil && !started.Time.Before(run.GetCreationTimestamp().Time)
}
