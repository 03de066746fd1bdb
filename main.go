// Millrace serves Tekton's API (tekton.dev/v1) on a Kubernetes cluster.
//
// This file wires one informer pipeline for each resource, by hand:
//
//	API server ──LIST/WATCH──▶ reflector ──▶ transform ──▶ fifo ──▶ indexer ──▶ handler ──▶ workqueue ──▶ reconcile
//
// Handlers decide which run an event concerns:
//
//	an event of a                      enqueues
//	PipelineRun                        itself, and the PipelineRun that owns it
//	TaskRun                            itself, and the PipelineRun that owns it
//	CustomRun                          the PipelineRun that owns it
//	Pod                                the TaskRun that owns it; with prestart, also PipelineRuns
//	Node                               the TaskRuns on it, if its readiness changed
//	Pipeline, Task, StepAction,
//	ServiceAccount, LimitRange         nothing: reconcilers only read these caches
//
// handlers.go has the event filters, workers.go the queues and reconcilers, and
// beside.go what Millrace needs to share a cluster with Tekton.
// internal/controller/manager runs what is wired here. It adds metrics, tracing, leader
// election and sharding through hooks.
package main

import (
	"context"
	"os"
	"runtime/debug"

	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/fifo"
	"millrace/handler"
	"millrace/indexer"
	"millrace/internal/cli"
	"millrace/internal/controller/adopt"
	"millrace/internal/controller/manager"
	"millrace/internal/controller/runs"
	"millrace/predicate"
	"millrace/reconcile/concurrency"
	"millrace/reconcile/pipelinerun"
	"millrace/reconcile/prestart"
	"millrace/reconcile/taskrun"
	"millrace/reflector"
	"millrace/transform"
	"millrace/wire"
)

// version is set by the linker: make build, make image.
var version = "unknown"

// gcPercent is the default GOGC. Go's default of 100 needs a third more memory. Collecting more
// often is cheap, because most of the heap is cached bytes without pointers.
const gcPercent = 50

func main() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(gcPercent)
	}
	millrace := cli.App{Version: version, Wiring: wiring}
	os.Exit(millrace.Execute(context.Background(), os.Args[1:], os.Getenv, os.Stdout, os.Stderr))
}

func wiring(scope *manager.Scope) { newApp(scope) }

// app holds the informers, queues and reconcilers.
type app struct {
	*manager.Scope

	taskRuns, pipelineRuns, customRuns, pods                    *manager.Informer
	pipelines, tasks, stepActions, serviceAccounts, limitRanges *manager.Informer

	// Facets are fields that can be read without decoding the object.
	taskRunFacets, pipelineRunFacets, customRunFacets pipelinerun.Facets
	activeTaskRuns, activePipelineRuns                runs.Active
	nodeState                                         func(name string) string // nil if Nodes are not watched

	concurrencyGroups                        concurrency.Groups
	waitingPods                              *prestart.Manager
	taskRunController, pipelineRunController controller
	taskRunReconciler                        *taskrun.Reconciler
	pipelineRunReconciler                    *pipelinerun.Reconciler
	conflicts                                *adopt.Conflicts
	deletedChildren                          pipelinerun.DeletedChildren
}

// newApp connects all stages. It starts none of them.
func newApp(scope *manager.Scope) *app {
	a := &app{Scope: scope, concurrencyGroups: concurrency.Groups{ManagedBy: scope.Config.ManagedBy}}
	a.concurrencyGroups.Selector = a.ownSelector("")
	a.conflicts = adopt.NewConflicts(scope.Config.ManagedBy, scope.API.Recorder)
	a.taskRunController = a.newController("taskrun", crds.ResourceTaskRuns)
	a.pipelineRunController = a.newController("pipelinerun", crds.ResourcePipelineRuns)

	// The order matters: a child's informer refers to the cache of its owner, which must exist.
	succeeded := wire.NewFacet("status.conditions[type=Succeeded].status")
	a.watchPipelineRuns(succeeded)
	a.watchTaskRuns(succeeded)
	a.watchCustomRuns()
	nodeFacets := runs.NewNodeFacets()
	a.watchPods(nodeFacets.PodPhase, nodeFacets.PodNode)
	a.watchNodes(nodeFacets)
	a.watchReferences()

	a.addTaskRunWorkers()
	a.addPrestart()
	a.addPipelineRunWorkers()
	a.addAdoptionWorkers(succeeded)
	return a
}

// newInformer connects reflector → transform → FIFO → indexer for one resource. The transform
// strips some fields, so check transform.Default before you read a new field from a cache.
func (a *app) newInformer(client rest.Interface, resource string, cfg reflector.Config) *manager.Informer {
	hooks := a.InformerHooks(resource)
	store := indexer.New(resource)
	deltas := fifo.New(store, hooks.FIFO(fifo.Config{Transform: a.Transform}))
	cfg.Room = deltas.Room // the initial list waits while the FIFO is full
	source := reflector.New(client, resource, hooks.Sink(deltas), hooks.Reflector(cfg))
	return hooks.Register(source, deltas, store)
}

// watchPipelineRuns enqueues a PipelineRun when its spec changes. Status updates are
// filtered out, because only its own reconciler writes them.
func (a *app) watchPipelineRuns(succeeded wire.Facet) {
	const resource = crds.ResourcePipelineRuns
	a.pipelineRunFacets = pipelinerun.InnerFacets()
	a.pipelineRuns = a.newInformer(a.API.Tekton, resource, reflector.Config{
		Kind: crds.KindPipelineRun, Format: wire.JSON, Facets: append(a.conflicts.Facets(), a.pipelineRunFacets.List()...),
		LabelSelector: a.ownSelector(""), ResyncPeriod: a.Config.Resync,
	})
	a.activePipelineRuns = runs.NewActive(a.pipelineRuns.Indexer, succeeded)
	a.pipelineRuns.Live = a.runOrOwnerActive
	a.pipelineRuns.Handlers = []func(indexer.Change){
		a.recordChildExists(crds.KindPipelineRun),
		a.forgetCompletedPipelineRun,
		handler.When(a.Leading, handler.WhenElse(predicate.Or(predicate.GenerationChanged, a.completedWithRunningChild),
			runs.Enqueue(resource, a.activePipelineRuns, a.pipelineRunController.queue),
			handler.Enqueue(resource, a.pipelineRunController.hooks.Dropped("its spec has not changed")))),
		handler.When(a.Leading, a.enqueueParent(resource, a.pipelineRunFacets)),
		handler.When(a.Leading, a.enqueueNextInConcurrencyGroup(a.pipelineRuns, a.pipelineRunController)),
		handler.When(a.Leading, a.CloudEvents.Handler(crds.KindPipelineRun)),
		handler.When(a.Leading, a.conflicts.Handler(crds.KindPipelineRun)),
	}
}

// watchTaskRuns enqueues a TaskRun on every event, and its PipelineRun when it completes.
func (a *app) watchTaskRuns(succeeded wire.Facet) {
	const resource = crds.ResourceTaskRuns
	a.taskRunFacets = pipelinerun.TaskRunFacets()
	a.taskRuns = a.newInformer(a.API.Tekton, resource, reflector.Config{
		Kind: crds.KindTaskRun, Format: wire.JSON, Facets: append(a.conflicts.Facets(), a.taskRunFacets.List()...),
		LabelSelector: a.ownSelector(""), ResyncPeriod: a.Config.Resync,
	})
	a.activeTaskRuns = runs.NewActive(a.taskRuns.Indexer, succeeded)
	a.taskRuns.Live = a.runOrOwnerActive
	a.taskRuns.Handlers = []func(indexer.Change){
		a.recordChildExists(crds.KindTaskRun),
		a.forgetCompletedTaskRun,
		handler.When(a.Leading, runs.Enqueue(resource, a.activeTaskRuns, a.taskRunController.queue)),
		handler.When(a.Leading, a.newPipelineRunBatcher(succeeded).Wrap(a.enqueueParent(resource, a.taskRunFacets))),
		handler.When(a.Leading, a.enqueueNextInConcurrencyGroup(a.taskRuns, a.taskRunController)),
		handler.When(a.Leading, a.CloudEvents.Handler(crds.KindTaskRun)),
		handler.When(a.Leading, a.conflicts.Handler(crds.KindTaskRun)),
	}
}

// watchCustomRuns enqueues only the owning PipelineRun. Other controllers run CustomRuns.
func (a *app) watchCustomRuns() {
	const resource = crds.ResourceCustomRuns
	a.customRunFacets = pipelinerun.CustomRunFacets()
	a.customRuns = a.newInformer(a.API.TektonBeta, resource, reflector.Config{
		Kind: crds.KindCustomRun, Format: wire.JSON, Facets: a.customRunFacets.List(), LabelSelector: a.ownSelector(""),
	})
	a.customRuns.Live = a.activePipelineRuns.OwnerRunning
	a.customRuns.Handlers = []func(indexer.Change){
		a.recordChildExists(crds.KindCustomRun),
		handler.When(a.Leading, a.enqueueParent(resource, a.customRunFacets)),
		handler.When(a.Leading, a.CloudEvents.Handler(crds.KindCustomRun)),
	}
}

// watchPods enqueues the owning TaskRun on every event. A deleted or completed pod is
// urgent: its run skips any backoff and goes ahead of runs that have not started.
func (a *app) watchPods(phase, node wire.Facet) {
	selector := a.ownSelector(taskrun.PodSelector)
	a.pods = a.newInformer(a.API.Core, "pods", reflector.Config{
		Kind: "Pod", Format: wire.Protobuf, Facets: append(prestart.PodFacets(), phase, node), LabelSelector: selector,
	})
	a.pods.Live = a.activeTaskRuns.OwnerRunning
	a.pods.Handlers = []func(indexer.Change){
		handler.When(deleted, a.recordDeletedPod),
		handler.When(a.Leading, handler.EnqueueOwner("pods", tektonKind(crds.KindTaskRun), a.taskRunController.queue, deleted, podCompleted(phase))),
		handler.When(a.Leading, a.concurrencyGroups.WatchPods(a.pods.Indexer, a.API.Core, selector)),
		handler.When(predicate.And(a.Leading, podLeftPending(phase)), a.Metrics.PodLatency(a.RunMetrics(a.activeTaskRuns))),
	}
}

// watchNodes lets a TaskRun report that its node is not ready. The cache keeps little more than each
// node's name and Ready facet. Nodes belong to no shard, and a single-namespace installation may not read them.
func (a *app) watchNodes(facets runs.NodeFacets) {
	if a.Config.WatchNamespace != "" {
		return
	}
	hooks, store := a.InformerHooks("nodes"), indexer.New("nodes")
	strip := transform.Cut(wire.Path{"status"}, wire.Path{"metadata", "managedFields"}, wire.Path{"metadata", "annotations"})
	deltas := fifo.New(store, hooks.FIFO(fifo.Config{Transform: strip}))
	cfg := hooks.Reflector(reflector.Config{Kind: "Node", Format: wire.Protobuf, Facets: []wire.Facet{facets.NodeReady}, Room: deltas.Room})
	cfg.ShardSelector = ""
	informer := hooks.Register(reflector.New(a.API.Core, "nodes", deltas, cfg), deltas, store)
	nodes := runs.NewNodes(store, a.pods.Indexer, facets)
	informer.Optional, a.nodeState = true, nodes.State
	informer.Handlers = []func(indexer.Change){handler.When(a.Leading, nodes.EnqueueTaskRuns(a.taskRunController.queue))}
}

// watchReferences caches the resources that runs refer to. They have no handlers.
func (a *app) watchReferences() {
	a.pipelines = a.newInformer(a.API.Tekton, crds.ResourcePipelines, reflector.Config{Kind: crds.KindPipeline, Format: wire.JSON})
	a.tasks = a.newInformer(a.API.Tekton, crds.ResourceTasks, reflector.Config{Kind: crds.KindTask, Format: wire.JSON})
	a.stepActions = a.newInformer(a.API.TektonBeta, crds.ResourceStepActions, reflector.Config{Kind: crds.KindStepAction, Format: wire.JSON})
	a.serviceAccounts = a.newInformer(a.API.Core, "serviceaccounts", reflector.Config{Kind: "ServiceAccount", Format: wire.Protobuf})
	a.limitRanges = a.newInformer(a.API.Core, "limitranges", reflector.Config{Kind: "LimitRange", Format: wire.Protobuf})
}
