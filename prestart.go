package main

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/features"
	"millrace/internal/engine/features/prestart"
	"millrace/reconcile"
)

// attachPrestart connects the manager of waiting pods. It has no workers: its handlers enqueue
// PipelineRuns, and it writes during their reconciles.
func (a *app) attachPrestart() {
	parts := prestart.Parts{
		Pods: a.pods.Indexer, TaskRuns: a.taskRuns.Indexer, PipelineRuns: a.pipelineRuns.Indexer,
		TaskRunQueue: a.taskRunController.queue, PipelineRunQueue: a.pipelineRunController.queue,
		Client: prestart.APIClient{Core: a.API.Core},
		Build: func(ctx context.Context, run *crds.TaskRun) (*corev1.Pod, error) {
			return prestart.Pod(ctx, a.taskRunReconciler, run)
		},
		MayOutgrow: features.CachesMayOutgrow,
		Count:      a.Metrics.Prestart(),
		ManagedBy:  a.Config.ManagedBy,
	}
	if a.Config.WatchNamespace == "" { // PriorityClasses are cluster-scoped
		parts.PriorityClasses = prestart.PriorityClasses(a.API.Core)
	}
	a.waitingPods = prestart.New(parts)
	a.OnStepDown(a.waitingPods.StepDown)
	a.pods.AddLeaderHandler(a.waitingPods.HandlePod)
	a.taskRuns.AddLeaderHandler(a.waitingPods.HandleTaskRun)
}

// withPrestart wraps the PipelineRun reconciler, so that each reconcile also manages the run's waiting pods.
func (a *app) withPrestart(fn reconcile.Func) reconcile.Func { return a.waitingPods.Wrap(fn) }
