package main

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/controller/manager"
	"millrace/internal/engine/features"
	"millrace/internal/engine/features/prestart"
	"millrace/internal/engine/taskrun"
	"millrace/workqueue"
)

// addConcurrencyGroups connects the queues of concurrency groups. Their handlers enqueue a group's
// oldest waiting run when another run leaves the group.
func (a *app) addConcurrencyGroups() {
	groups := &a.concurrencyGroups
	groups.ManagedBy, groups.Selector = a.Config.ManagedBy, a.ownSelector("")
	watch := func(runs *manager.Informer, c controller) {
		enqueue := func(key types.NamespacedName) {
			c.queue.Add(key, workqueue.Cause{Source: "concurrency", Event: "generic"})
		}
		runs.LeaderHandlers = append(runs.LeaderHandlers, groups.Watch(runs.Indexer, a.API.Tekton, enqueue, a.Metrics.Concurrency))
	}
	a.OnStepDown(groups.StepDown)
	watch(a.pipelineRuns, a.pipelineRunController)
	watch(a.taskRuns, a.taskRunController)
	a.pods.LeaderHandlers = append(a.pods.LeaderHandlers, groups.WatchPods(a.pods.Indexer, a.API.Core, a.ownSelector(taskrun.PodSelector)))
}

// addPrestart connects the manager of waiting pods. It has no workers: its handlers enqueue
// PipelineRuns, and it writes during their reconciles.
func (a *app) addPrestart() {
	parts := prestart.Parts{
		Pods: a.pods.Indexer, TaskRuns: a.taskRuns.Indexer, PipelineRuns: a.pipelineRuns.Indexer,
		TaskRunQueue: a.taskRunController.queue, PipelineRunQueue: a.pipelineRunController.queue,
		Client: prestart.APIClient{Core: a.API.Core},
		Build: func(ctx context.Context, run *crds.TaskRun) (*corev1.Pod, error) {
			return features.WaitingPod(ctx, a.taskRunReconciler, run)
		},
		Count:     a.Metrics.Prestart(),
		Recorder:  a.API.Recorder,
		ManagedBy: a.Config.ManagedBy,
	}
	if a.Config.WatchNamespace == "" { // PriorityClasses are cluster-scoped
		parts.PriorityClasses = prestart.PriorityClasses(a.API.Core)
	}
	a.waitingPods = prestart.New(parts)
	a.OnStepDown(a.waitingPods.StepDown)
	a.pods.LeaderHandlers = append(a.pods.LeaderHandlers, a.waitingPods.HandlePod)
	a.taskRuns.LeaderHandlers = append(a.taskRuns.LeaderHandlers, a.waitingPods.HandleTaskRun)
}
