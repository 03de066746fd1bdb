// Millrace serves Tekton's API (tekton.dev/v1) on a Kubernetes cluster.
//
// This file wires and starts one informer pipeline for each resource, by hand:
//
//	API server ──LIST/WATCH──▶ reflector ──▶ transform ──▶ fifo ──▶ indexer ──▶ handler ──▶ workqueue ──▶ reconcile
//
// Begin at the function start. It connects the stages (newInformer, newController, addWorkers), starts
// the reflectors and indexers (startInformer), and runs the workers once their caches have synced (runWorkers).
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
// handlers.go has the event filters, and workers.go connects the reconcilers. The optional features are listed in
// internal/engine/features/features.go. Those that need their own handlers get them in features.go and beside.go.
// internal/controller/manager decides when to call start and runWorkers. It adds metrics,
// tracing, leader election and sharding through hooks.
package main

import (
	"context"
	"errors"
	"os"
	"runtime/debug"
	"sync"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/fifo"
	"millrace/handler"
	"millrace/indexer"
	"millrace/internal/cli"
	"millrace/internal/controller/adopt"
	"millrace/internal/controller/manager"
	"millrace/internal/controller/runs"
	"millrace/internal/controller/shard"
	"millrace/internal/engine/features/concurrency"
	"millrace/internal/engine/features/prestart"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/taskrun"
	"millrace/predicate"
	"millrace/reconcile"
	"millrace/reflector"
	"millrace/transform"
	"millrace/wire"
	"millrace/workqueue"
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

// wiring holds the functions that the manager package calls to build and start the controller and its informers.
var wiring = manager.Wiring{Start: start, NewInformer: newInformer, StartInformer: startInformer} //nolint:gochecknoglobals // It is never modified.

// start wires the controller and starts its informers, which run on every replica until ctx is
// cancelled. The manager calls the returned function when this replica first becomes the leader.
func start(ctx context.Context, group *errgroup.Group, scope *manager.Scope) func(context.Context) error {
	a := newApp(scope)
	for _, informer := range a.Informers() {
		startInformer(ctx, group, informer)
	}
	return a.runWorkers
}

// newInformer connects reflector → transform → FIFO → indexer for one resource. The
// transform is part of cfg.FIFO. Every informer in the process is built here.
func newInformer(client rest.Interface, resource string, cfg manager.InformerConfig) *manager.Informer {
	store := indexer.New(cfg.Name)
	deltas := fifo.New(store, cfg.FIFO)
	cfg.Reflector.Room = deltas.Room // the initial list waits while the FIFO is full

	// With sharding, ask the API server only for this replica's namespaces. Older servers ignore that selector, so shard.Over also filters the objects.
	cfg.Reflector.ShardSelector, cfg.Reflector.ShardFiltered = cfg.Shard.Selector(), true
	sink := shard.Over(deltas, cfg.Shard, cfg.OnForeign)

	source := reflector.New(client, resource, sink, cfg.Reflector)
	return cfg.Register(source, deltas, store)
}

// startInformer starts an informer's goroutines. The reflector lists and watches, and fills the FIFO. The
// indexer empties the FIFO into the cache, and calls the handlers. The packer compresses idle objects in the cache.
func startInformer(ctx context.Context, group *errgroup.Group, informer *manager.Informer) {
	handlers := informer.AllHandlers()
	group.Go(func() error { return informer.Reflector.Run(ctx) })
	group.Go(func() error { return informer.Indexer.Run(ctx, informer.FIFO, handlers...) }) //nolint:staticcheck // Name the stage that runs.
	if informer.Packer != nil {
		group.Go(func() error { return informer.Packer.Run(ctx) })
	}
}

// A controller holds the work queue of one kind of run, and the state that its workers share.
type controller struct {
	queue *manager.Queue
	gate  *reconcile.Gate // delays a run's next reconcile until the caches show its last writes
	hooks *manager.ControllerHooks
}

// newController creates the queue that handlers add keys to. It is rate-limited, and fair between namespaces.
func (a *app) newController(name, resource string) controller {
	hooks := a.ControllerHooks(name, resource)
	queue := workqueue.New(hooks.Queue(workqueue.Config[types.NamespacedName]{
		Namespace: func(key types.NamespacedName) string { return key.Namespace },
	}))
	return controller{queue, reconcile.NewGate(), hooks}
}

// addWorkers creates the pool of workers that take keys from c's queue and call fn. caches are the
// informers that fn reads. Until they have synced, an object that exists could look deleted.
func (a *app) addWorkers(c controller, fn reconcile.Func, active runs.Active, caches ...*manager.Informer) {
	pool := reconcile.NewPool(c.hooks.Name(), c.queue, c.hooks.Func(fn), c.hooks.Pool(reconcile.PoolConfig{
		Sources: manager.Sources(caches...), // the workers start only after these informers have synced
		Workers: a.Config.Workers, DrainTimeout: a.Config.Drain, Gate: c.gate, ThrottleHotLoops: true,
	}))
	c.hooks.Register(c.queue, pool, active)
}

// runWorkers runs every pool. A pool first waits for its caches to sync, and then starts its workers.
// When ctx is cancelled, the workers finish their current reconciles, and runWorkers returns.
func (a *app) runWorkers(ctx context.Context) error {
	pools := a.Pools()
	errs := make([]error, len(pools))
	var running sync.WaitGroup
	for i, pool := range pools {
		running.Go(func() { errs[i] = pool.Run(ctx) })
	}
	running.Wait()
	return errors.Join(errs...)
}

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
	a := &app{Scope: scope}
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

	a.addConcurrencyGroups()
	a.addPrestart()
	a.addTaskRunWorkers()
	a.addPipelineRunWorkers()
	a.addAdoptionWorkers(succeeded)
	return a
}

// watch adds an informer for this replica's namespaces. The informer strips some fields before it caches an
// object. Before you write code that reads a field of a cached object, check that transform.Default keeps that field.
func (a *app) watch(client rest.Interface, resource string, source reflector.Config) *manager.Informer {
	return newInformer(client, resource, a.InformerConfig(resource, source))
}

// watchPipelineRuns enqueues a PipelineRun when its spec changes. Status updates are
// filtered out, because only its own reconciler writes them.
func (a *app) watchPipelineRuns(succeeded wire.Facet) {
	const resource = crds.ResourcePipelineRuns
	a.pipelineRunFacets = pipelinerun.InnerFacets()
	a.pipelineRuns = a.watch(a.API.Tekton, resource, reflector.Config{
		Kind: crds.KindPipelineRun, Format: wire.JSON, Facets: append(a.conflicts.Facets(), a.pipelineRunFacets.List()...),
		LabelSelector: a.ownSelector(""), ResyncPeriod: a.Config.Resync,
	})
	a.activePipelineRuns = runs.NewActive(a.pipelineRuns.Indexer, succeeded)
	a.pipelineRuns.Live = a.runOrOwnerActive
	a.pipelineRuns.Handlers = []func(indexer.Change){a.recordChildExists(crds.KindPipelineRun), a.forgetCompletedPipelineRun}
	a.pipelineRuns.LeaderHandlers = []func(indexer.Change){
		handler.WhenElse(predicate.Or(predicate.GenerationChanged, runs.WaitChanged, runs.SkipsFinally,
			a.activePipelineRuns.Reopened, a.completedWithRunningChild),
			runs.Enqueue(resource, a.activePipelineRuns, a.pipelineRunController.queue),
			handler.Enqueue(resource, a.pipelineRunController.hooks.Dropped("its spec has not changed"))),
		a.enqueueParent(resource, a.pipelineRunFacets),
		a.CloudEvents.Handler(crds.KindPipelineRun),
		a.conflicts.Handler(crds.KindPipelineRun),
	}
}

// watchTaskRuns enqueues a TaskRun on every event, and its PipelineRun when it completes.
func (a *app) watchTaskRuns(succeeded wire.Facet) {
	const resource = crds.ResourceTaskRuns
	a.taskRunFacets = pipelinerun.TaskRunFacets()
	a.taskRuns = a.watch(a.API.Tekton, resource, reflector.Config{
		Kind: crds.KindTaskRun, Format: wire.JSON, Facets: append(a.conflicts.Facets(), a.taskRunFacets.List()...),
		LabelSelector: a.ownSelector(""), ResyncPeriod: a.Config.Resync,
	})
	a.activeTaskRuns = runs.NewActive(a.taskRuns.Indexer, succeeded)
	a.taskRuns.Live = a.runOrOwnerActive
	a.taskRuns.Handlers = []func(indexer.Change){a.recordChildExists(crds.KindTaskRun), a.forgetCompletedTaskRun}
	a.taskRuns.LeaderHandlers = []func(indexer.Change){
		runs.Enqueue(resource, a.activeTaskRuns, a.taskRunController.queue),
		a.newPipelineRunBatcher(succeeded).Wrap(a.enqueueParent(resource, a.taskRunFacets)),
		a.CloudEvents.Handler(crds.KindTaskRun),
		a.conflicts.Handler(crds.KindTaskRun),
	}
}

// watchCustomRuns enqueues only the owning PipelineRun. Other controllers run CustomRuns.
func (a *app) watchCustomRuns() {
	const resource = crds.ResourceCustomRuns
	a.customRunFacets = pipelinerun.TaskRunFacets()
	a.customRuns = a.watch(a.API.TektonBeta, resource, reflector.Config{
		Kind: crds.KindCustomRun, Format: wire.JSON, Facets: a.customRunFacets.List(), LabelSelector: a.ownSelector(""),
	})
	a.customRuns.Live = a.activePipelineRuns.OwnerRunning
	a.customRuns.Handlers = []func(indexer.Change){a.recordChildExists(crds.KindCustomRun)}
	a.customRuns.LeaderHandlers = []func(indexer.Change){
		a.enqueueParent(resource, a.customRunFacets),
		a.CloudEvents.Handler(crds.KindCustomRun),
	}
}

// watchPods enqueues the owning TaskRun on every event. A deleted or completed pod is
// urgent: its run skips any backoff and goes ahead of runs that have not started.
func (a *app) watchPods(phase, node wire.Facet) {
	a.pods = a.watch(a.API.Core, "pods", reflector.Config{
		Kind: "Pod", Format: wire.Protobuf, Facets: append(prestart.PodFacets(), phase, node), LabelSelector: a.ownSelector(taskrun.PodSelector),
	})
	a.pods.Live = a.activeTaskRuns.OwnerRunning
	a.pods.Handlers = []func(indexer.Change){handler.When(deleted, a.recordDeletedPod)}
	a.pods.LeaderHandlers = []func(indexer.Change){
		handler.EnqueueOwner("pods", tektonKind(crds.KindTaskRun), a.taskRunController.queue, deleted, podCompleted(phase)),
		handler.When(podLeftPending(phase), a.Metrics.PodLatency(a.RunMetrics(a.activeTaskRuns))),
	}
}

// watchNodes adds a Node informer, so that a TaskRun can report that its node is not ready. The cache keeps little more than each node's name
// and Ready condition. Every shard watches all Nodes. A single-namespace installation watches none, because it lacks the RBAC permission.
func (a *app) watchNodes(facets runs.NodeFacets) {
	if a.Config.WatchNamespace != "" {
		return
	}
	cfg := a.InformerConfig("nodes", reflector.Config{Kind: "Node", Format: wire.Protobuf, Facets: []wire.Facet{facets.NodeReady}})
	cfg.FIFO.Transform = transform.Cut(wire.Path{"status"}, wire.Path{"metadata", "managedFields"}, wire.Path{"metadata", "annotations"})
	cfg.Shard = shard.Range{}
	informer := newInformer(a.API.Core, "nodes", cfg)
	nodes := runs.NewNodes(informer.Indexer, a.pods.Indexer, facets)
	informer.Optional, a.nodeState = true, nodes.State
	informer.LeaderHandlers = []func(indexer.Change){nodes.EnqueueTaskRuns(a.taskRunController.queue)}
}

// watchReferences caches the resources that runs refer to. They have no handlers.
func (a *app) watchReferences() {
	a.pipelines = a.watch(a.API.Tekton, crds.ResourcePipelines, reflector.Config{Kind: crds.KindPipeline, Format: wire.JSON})
	a.tasks = a.watch(a.API.Tekton, crds.ResourceTasks, reflector.Config{Kind: crds.KindTask, Format: wire.JSON})
	a.stepActions = a.watch(a.API.TektonBeta, crds.ResourceStepActions, reflector.Config{Kind: crds.KindStepAction, Format: wire.JSON})
	a.serviceAccounts = a.watch(a.API.Core, "serviceaccounts", reflector.Config{Kind: "ServiceAccount", Format: wire.Protobuf})
	a.limitRanges = a.watch(a.API.Core, "limitranges", reflector.Config{Kind: "LimitRange", Format: wire.Protobuf})
}
