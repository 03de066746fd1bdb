// Package waiting is the reconcilers' part of prestart: it creates a task's pod while the tasks before it still run.
//
//  1. A PipelineRun predicts its next TaskRuns (upcoming.go).
//  2. The released package prestart decides which of them get a waiting pod, and asks [Pod] to build it (pod.go).
//  3. The real TaskRun adopts that pod, or replaces it (adopt.go). Until then, entrypoint/await.go holds back the steps.
//     It replaces the pod if an object or an image tag that the pod has read may have changed (inputs_api.go).
package waiting

import (
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/taskrun"
	"millrace/internal/engine/taskrun/planner"
)

// TaskRuns attaches the feature to the TaskRun reconciler.
func TaskRuns() taskrun.Feature { return taskrun.Feature{Plan: plan.Feature{Revise: revise}} }

// PipelineRuns attaches the feature to the PipelineRun reconciler. manager may be nil.
func PipelineRuns(manager Manager) pipelinerun.Feature {
	if manager == nil {
		return pipelinerun.Feature{}
	}
	return pipelinerun.Feature{AfterPlans: syncer{manager}.sync, HasWork: manager.HasPods}
}
