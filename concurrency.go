package main

import (
	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/controller/manager"
	"millrace/internal/engine/taskrun"
	"millrace/workqueue"
)

// attachConcurrencyGroups connects the queues of concurrency groups. Their handlers enqueue a group's
// oldest waiting run when another run leaves the group.
func (a *app) attachConcurrencyGroups() {
	groups := &a.concurrencyGroups
	groups.ManagedBy, groups.Selector = a.Config.ManagedBy, a.ownSelector("")
	watch := func(runs *manager.Informer, c controller) {
		enqueue := func(key types.NamespacedName) {
			c.queue.Add(key, workqueue.Cause{Source: "concurrency", Event: "generic"})
		}
		runs.AddLeaderHandler(groups.Watch(runs.Indexer, a.API.Tekton, enqueue, a.Metrics.Concurrency))
	}
	a.OnStepDown(groups.StepDown)
	watch(a.pipelineRuns, a.pipelineRunController)
	watch(a.taskRuns, a.taskRunController)
	a.pods.AddLeaderHandler(groups.WatchPods(a.pods.Indexer, a.API.Core, a.ownSelector(taskrun.PodSelector)))
}
