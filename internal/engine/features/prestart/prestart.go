package prestart

import (
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/taskrun"
	"millrace/internal/engine/taskrun/planner"
)

// TaskRuns returns the hook with which a TaskRun adopts or replaces its waiting pod.
func TaskRuns() taskrun.Feature { return taskrun.Feature{Plan: planner.Feature{Revise: revise}} }

// PipelineRuns attaches the feature to the PipelineRun reconciler. manager may be nil.
func PipelineRuns(manager Syncer) pipelinerun.Feature {
	if manager == nil {
		return pipelinerun.Feature{}
	}
	return pipelinerun.Feature{AfterPlans: syncer{manager}.sync, HasWork: manager.HasPods}
}
