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

// Parts holds what features need from outside the reconcilers. Each field may be nil.
type Parts struct {
	// Groups keeps the queues of the concurrency groups. Without it, runs join their groups but do not wait.
	Groups *concurrency.Groups
	// Prestart creates and deletes waiting pods. Without it, no task is prestarted.
	Prestart prestart.Syncer
	// CountCaches receives the cache reports of each completed TaskRun, for the metrics.
	CountCaches func(reports string)
	// RegistryLacks reports whether the workspace registry of run is known to lack one of these manifests.
	RegistryLacks func(ctx context.Context, run *crds.PipelineRun, digests []string) bool
}

// ForTaskRuns returns the features of TaskRuns, in the order in which their hooks are called.
func ForTaskRuns(parts Parts) []taskrun.Feature {
	return []taskrun.Feature{
		restores.TaskRuns(), // first, so that no feature acts for a restored run
		takeover.TaskRuns(),
		local.TaskRuns(),
		concurrency.TaskRuns(parts.Groups),
		registryworkspaces.TaskRuns(),
		memory.TaskRuns(),
		masking.TaskRuns(),
		reserve.TaskRuns(),                               // after memory and masking, whose raises it must see
		caches.TaskRuns(parts.CountCaches, masking.Scan), // a cache that holds a secret is not saved
		rerun.TaskRuns(),
		prestart.TaskRuns(),
		usage.TaskRuns(),
		failures.TaskRuns(),
		failedlog.TaskRuns(), // last, because it may replace the finished plan
	}
}

// ForPipelineRuns returns the features of PipelineRuns, in the order in which their hooks are called.
func ForPipelineRuns(parts Parts) []pipelinerun.Feature {
	return []pipelinerun.Feature{
		restores.PipelineRuns(),
		takeover.PipelineRuns(),
		rerun.Reruns(), // before concurrency, so that a rerun copies its source before it queues
		local.PipelineRuns(),
		concurrency.PipelineRuns(parts.Groups),
		rerun.Keys(registryworkspaces.FilesAreGone(parts.RegistryLacks)), // after concurrency, so that it finds the run that it queued behind
		registryworkspaces.PipelineRuns(),                                // after rerun, because a run that reuses tasks keeps their registry
		failures.PipelineRuns(),
		prestart.PipelineRuns(parts.Prestart),
		masking.PipelineRuns(), // last, because it reads the finished status
	}
}

// CachesMayOutgrow is the value for prestart.Parts.MayOutgrow.
func CachesMayOutgrow(admitted *corev1.Pod) bool { return caches.MayOutgrow(admitted) }
