// Package features lists the optional features of the reconcilers. README.md says how to add one, and which affect each other.
package features

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/features/caches"
	"millrace/internal/engine/features/concurrency"
	"millrace/internal/engine/features/failedlog"
	"millrace/internal/engine/features/failures"
	"millrace/internal/engine/features/local"
	"millrace/internal/engine/features/masking"
	"millrace/internal/engine/features/memory"
	"millrace/internal/engine/features/prestart"
	"millrace/internal/engine/features/registryworkspaces"
	"millrace/internal/engine/features/rerun"
	"millrace/internal/engine/features/reserve"
	"millrace/internal/engine/features/restores"
	"millrace/internal/engine/features/takeover"
	"millrace/internal/engine/features/usage"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/taskrun"
)

// Parts holds what features need from outside the reconcilers. The released types taskrun.Parts and pipelinerun.Parts describe the fields.
type Parts struct {
	Groups        *concurrency.Groups
	Prestart      waiting.Manager
	CountCaches   func(reports string)
	RegistryLacks func(ctx context.Context, run *crds.PipelineRun, digests []string) bool
}

// ForTaskRuns returns the features of TaskRuns, in the order in which their hooks are called.
func ForTaskRuns(parts Parts) []taskrun.Feature {
	return []taskrun.Feature{
		restores.TaskRuns(), // first, so that no feature acts for a restored run
		takeover.TaskRuns(),
		local.TaskRuns(),
		groups.TaskRuns(parts.Groups),
		registryworkspaces.TaskRuns(),
		memory.TaskRuns(),
		masking.TaskRuns(),
		reserve.TaskRuns(),                               // after memory and masking, whose raises it must see
		caches.TaskRuns(parts.CountCaches, masking.Scan), // a cache that holds a secret is not saved
		reuse.TaskRuns(),
		waiting.TaskRuns(),
		usage.TaskRuns(),
		failures.TaskRuns(),
		failedlog.TaskRuns(masking.Masks), // last, because it may replace the finished plan
	}
}

// ForPipelineRuns returns the features of PipelineRuns, in the order in which their hooks are called.
func ForPipelineRuns(parts Parts) []pipelinerun.Feature {
	return []pipelinerun.Feature{
		restores.PipelineRuns(),
		takeover.PipelineRuns(),
		reuse.Reruns(), // before groups, so that a rerun copies its source before it queues
		local.PipelineRuns(),
		groups.PipelineRuns(parts.Groups),
		reuse.Keys(registryworkspaces.FilesAreGone(parts.RegistryLacks)), // after groups, so that it finds the run that it queued behind
		registryworkspaces.PipelineRuns(),                                // after reuse, because a run that reuses tasks keeps their registry
		failures.PipelineRuns(),
		waiting.PipelineRuns(parts.Prestart),
		masking.PipelineRuns(), // last, because it reads the finished status
	}
}

// WaitingPod implements the released method taskrun.Reconciler.WaitingPod.
func WaitingPod(ctx context.Context, r *taskrun.Reconciler, run *crds.TaskRun) (*corev1.Pod, error) {
	return waiting.Pod(ctx, r, run)
}
