// Package registryworkspaces lets tasks pass a workspace's files through an OCI registry instead of a PVC.
//
//  1. A PipelineRun that starts decides which of its volumeClaimTemplates use the registry (pipelinerun.go).
//  2. Before it creates a child, it collects the digests that the earlier tasks pushed (inputs.go), and writes them to
//     an annotation of the child.
//  3. The child TaskRun binds an emptyDir for each such workspace. One container of its pod pulls the files, and
//     another pushes the changes (pod.go).
//  4. The TaskRun's status gets the new digests (reports.go). If an attempt may have changed files and did not push them,
//     the status gets a description of that loss (taskrun.go).
//  5. The PipelineRun reads the digests and losses along with the child's results (results.go), and passes them to
//     later tasks. A later task fails if it mounts a path with lost changes.
//
// The annotations' types are in crds/registryworkspaces.go, and internal/files/layers moves the files.
package registryworkspaces

import (
	corev1 "k8s.io/api/core/v1"

	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/pipelinerun/children"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/taskrun"
	taskplanner "millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/taskrun/transfer"
)

// TaskRuns returns the hooks that add the pull and push containers to a pod, and record which files each attempt saved or lost.
func TaskRuns() taskrun.Feature {
	return taskrun.Feature{
		Plan: taskplanner.Feature{
			Start: checkFiles, Progress: withPullReport, Running: withTransfer, Report: reportPush,
			Override: stopTransfer, Stop: saveFilesFirst, End: recordFileOutcome,
		},
		Pod: pod.Feature{Add: addContainers},

		Rejected: func(p *taskrun.Pass, rejected *corev1.Pod, err error) bool {
			return transfer.AvoidRoot(&p.Notes, rejected, err)
		},
	}
}

// PipelineRuns attaches the feature to the PipelineRun reconciler.
func PipelineRuns() pipelinerun.Feature {
	return pipelinerun.Feature{
		Plan:     planner.Feature{Prepare: store, BeforeTask: noteInputs, Stop: awaitUnsavedFiles},
		Children: children.Feature{Annotate: assign}, Results: addResults, Report: reportWorkspaces,
	}
}
