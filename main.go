// Millrace serves Tekton's API (tekton.dev/v1) on a Kubernetes cluster.
//
// This file wires one informer pipeline for each resource, by hand:
//
//	API server ──LIST/WATCH──▶ reflector ──▶ transform ──▶ fifo ──▶ indexer ──▶ handler ──▶ workqueue ──▶ reconcile
//
// Read it from the top. Part 1 follows a pod's update to the reconciler of its TaskRun. Part 2 starts the stages,
// and part 3 wires the other resources in the same way. Everything else attaches from a file that is named for it; see newApp.
//
// Two things differ from client-go. The caches hold the bytes that the server sent, and decode an object when it is read.
// And a reflector extracts a few fields, called facets, before the transform runs. Handlers read those without decoding.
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
	"millrace/internal/controller/manager"
	"millrace/internal/controller/runs"
	"millrace/internal/engine/taskrun"
	"millrace/reconcile"
	"millrace/reflector"
	"millrace/transform"
	"millrace/wire"
	"millrace/workqueue"
)

// Part 1: from a pod's update to the reconciler of its TaskRun.

// watchPods enqueues the TaskRun that owns a pod whenever the pod changes. The pod's completion is urgent: it ends the TaskRun's backoff.
func (a *app) watchPods() {
	selector := a.ownSelector(taskrun.PodSelector) // pods with the label tekton.dev/taskRun, except those that Tekton runs
	a.pods = a.newInformer(a.API.Core, "pods", stages{
		Reflector: reflector.Config{Kind: "Pod", Format: wire.Protobuf, LabelSelector: selector, Facets: a.podFacets()},
		Transform: a.ifEnabled(transform.Default()),
		Indexer:   indexer.New("pods"),
		Handlers:  handlers{handler.EnqueueOwner("pods", tektonKind(crds.KindTaskRun), a.taskRunController.queue, a.podCompleted)},
	})
}

// addTaskRunWorkers creates the workers that take keys from the TaskRun queue, and call the TaskRun reconciler with each.
func (a *app) addTaskRunWorkers() {
	a.buildTaskRunReconciler() // sets a.taskRunReconciler, which reads the caches and writes to the API server
	a.addWorkers(a.taskRunController, a.taskRunReconciler.Reconcile, a.activeTaskRuns,
		a.taskRuns, a.pods, a.tasks, a.stepActions, a.serviceAccounts, a.limitRanges)
}

// stages lists the stages of one resource's informer, in the order of the diagram. The FIFO is the same for every resource, so newInformer adds it.
type stages struct {
	// Reflector selects the objects to list and watch.
	Reflector reflector.Config
	// Transform strips fields. The FIFO calls it before it queues an object, so no later stage sees those fields. Nil strips nothing.
	Transform transform.Func
	// Indexer is the cache.
	Indexer *indexer.Indexer
	// Handlers are called after each change to the cache, and enqueue keys. They run only on the leader.
	// A standby replica only fills its caches, and enqueues every cached run when it becomes the leader.
	Handlers handlers

	// ClusterScoped marks a resource that has no namespaces. With sharding, every replica caches all of its objects.
	ClusterScoped bool
}

type handlers = []func(indexer.Change)

// ifEnabled returns strip, unless the setting enable-informer-cache-transforms is false. The default is true.
func (a *app) ifEnabled(strip transform.Func) transform.Func {
	if !a.transformsEnabled {
		return nil
	}
	return strip
}

// newInformer connects reflector → transform → FIFO → indexer → handlers for one resource.
func (a *app) newInformer(client rest.Interface, resource string, s stages) *manager.Informer {
	hooks := a.InformerHooks(s.Indexer.Name()) // for metrics and tracing

	deltas := fifo.New(s.Indexer, fifo.Config{Transform: s.Transform, Trace: hooks.FIFO})
	s.Reflector.Room = deltas.Room // the initial list waits while the FIFO is full

	// The reflector delivers to its sink. That is the FIFO itself, unless sharding puts a filter in front of it.
	cfg, sink := a.limitToOwnNamespaces(s, deltas, hooks.OnForeign)
	source := reflector.New(client, resource, sink, hooks.AddTo(cfg))

	informer := &manager.Informer{Reflector: source, FIFO: deltas, Indexer: s.Indexer, LeaderHandlers: s.Handlers}
	a.AddInformer(informer, hooks) // appends it to a.Informers()
	return informer
}

// A controller holds the work queue of one kind of run, and the state that its workers share.
type controller struct {
	queue *workqueue.Queue[types.NamespacedName]
	gate  *reconcile.Gate          // delays a run's next reconcile until the caches show its last writes
	hooks *manager.ControllerHooks // for metrics and tracing
}

// newController creates the queue that handlers add keys to. It is rate-limited, and fair between namespaces.
func (a *app) newController(name, resource string) controller {
	hooks := a.ControllerHooks(name, resource)
	queue := workqueue.New(workqueue.Config[types.NamespacedName]{Name: name, Trace: hooks.QueueTrace()})
	return controller{queue: queue, gate: reconcile.NewGate(), hooks: hooks}
}

// addWorkers creates the pool of workers that take keys from c's queue and call fn. active tracks the unfinished runs. caches are the
// informers that fn reads. Until they have synced, an object that exists could look deleted.
func (a *app) addWorkers(c controller, fn reconcile.Func, active runs.Active, caches ...*manager.Informer) {
	fn = a.withNamespaceSettings(fn, active.Store()) // namespaces.go
	fn = a.OnlyWhileLeading(fn)
	fn = c.hooks.WithTraceSpan(fn)
	pool := reconcile.NewPool(c.queue.Name(), c.queue, fn, reconcile.PoolConfig{
		Sources:          manager.Sources(caches...), // the workers start only after these informers have synced
		Workers:          a.Config.Workers,
		DrainTimeout:     a.Config.Drain,
		Gate:             c.gate,
		ThrottleHotLoops: true,
		Trace:            c.hooks.PoolTrace(a.Config.Workers),
	})
	a.AddRunPool(pool, c.queue, active, c.hooks) // appends it to a.Pools()
}

// Part 2: starting the stages.

// version is set by the linker: make build, make image.
var version = "unknown"

// gcPercent is the default GOGC. Go's default of 100 needs a third more memory. Collecting more
// often is cheap, because most of the heap is cached bytes without pointers.
const gcPercent = 50

// main runs the command line. As a controller, Millrace connects to the API server, and then calls start.
func main() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(gcPercent)
	}
	millrace := cli.App{Version: version, Wiring: start}
	os.Exit(millrace.Execute(context.Background(), os.Args[1:], os.Getenv, os.Stdout, os.Stderr))
}

// start wires the controller and starts its informers, which run on every replica until ctx is
// cancelled. The manager calls the returned function when this replica first becomes the leader.
func start(ctx context.Context, group *errgroup.Group, scope *manager.Scope) func(context.Context) error {
	a := newApp(scope)
	for _, informer := range a.Informers() {
		startInformer(ctx, group, informer)
	}
	return a.runWorkers
}

// newApp connects all stages. It starts none of them.
func newApp(scope *manager.Scope) *app {
	a := emptyApp(scope)
	a.taskRunController = a.newController("taskrun", crds.ResourceTaskRuns)
	a.pipelineRunController = a.newController("pipelinerun", crds.ResourcePipelineRuns)

	// The order matters: an informer's handlers may refer to the caches above it.
	a.watchPipelineRuns()
	a.watchTaskRuns()
	a.watchCustomRuns()
	a.watchPods()
	a.watchNodes()
	a.watchReferences()

	// These add handlers of their own, or tune the caches. None of them changes what the handlers in this file receive.
	a.attachRecords()           // records.go
	a.attachPacking()           // packing.go
	a.attachPodLatency()        // telemetry.go
	a.attachCloudEvents()       // cloudevents.go
	a.attachConflictWarnings()  // takeover.go
	a.attachConcurrencyGroups() // concurrency.go
	a.attachPrestart()          // prestart.go

	a.addTaskRunWorkers()
	a.addPipelineRunWorkers()
	a.addTakeoverWorkers() // takeover.go
	return a
}

// startInformer starts an informer's goroutines. The reflector lists and watches, and fills the FIFO. The
// indexer empties the FIFO into the cache, and calls the handlers. The packer compresses idle objects in the cache.
func startInformer(ctx context.Context, group *errgroup.Group, informer *manager.Informer) {
	all := informer.AllHandlers() // stages.Handlers, and those that other files have attached
	group.Go(func() error { return informer.Reflector.Run(ctx) })
	group.Go(func() error { return informer.Indexer.Run(ctx, informer.FIFO, all...) }) //nolint:staticcheck // Name the stage that runs.
	if informer.Packer != nil {
		group.Go(func() error { return informer.Packer.Run(ctx) })
	}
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

// Part 3: the other resources. Before you write code that reads a field of a cached object, check that the resource's transform keeps that field.

// watchTaskRuns enqueues a TaskRun on every event, and its PipelineRun when it completes.
func (a *app) watchTaskRuns() {
	const resource = crds.ResourceTaskRuns
	cache := indexer.New(resource)
	a.activeTaskRuns = runs.NewActive(cache, a.succeededFacet)
	a.taskRuns = a.newInformer(a.API.Tekton, resource, stages{
		Reflector: a.runSource(crds.KindTaskRun, a.taskRunFacets.List()),
		Transform: a.ifEnabled(transform.Default()),
		Indexer:   cache,
		Handlers:  handlers{runs.Enqueue(resource, a.activeTaskRuns, a.taskRunController.queue), a.enqueueParentOfTaskRun()},
	})
}

// watchPipelineRuns enqueues a PipelineRun when its spec changes. When a nested PipelineRun completes, it enqueues the parent.
func (a *app) watchPipelineRuns() {
	const resource = crds.ResourcePipelineRuns
	cache := indexer.New(resource)
	a.activePipelineRuns = runs.NewActive(cache, a.succeededFacet)
	a.pipelineRuns = a.newInformer(a.API.Tekton, resource, stages{
		Reflector: a.runSource(crds.KindPipelineRun, a.pipelineRunFacets.List()),
		Transform: a.ifEnabled(transform.Default()),
		Indexer:   cache,
		Handlers:  handlers{a.enqueuePipelineRun(), a.enqueueParent(resource, a.pipelineRunFacets)},
	})
}

// runSource configures the reflector of TaskRuns or PipelineRuns. Custom resources have no protobuf encoding.
func (a *app) runSource(kind string, facets []wire.Facet) reflector.Config {
	return reflector.Config{
		Kind:          kind,
		Format:        wire.JSON,
		LabelSelector: a.ownSelector(""),
		Facets:        append(a.conflicts.Facets(), facets...),
		ResyncPeriod:  a.Config.Resync,
	}
}

// addPipelineRunWorkers creates the workers that call the PipelineRun reconciler.
func (a *app) addPipelineRunWorkers() {
	a.buildPipelineRunReconciler()
	a.addWorkers(a.pipelineRunController, a.withPrestart(a.pipelineRunReconciler.Reconcile), a.activePipelineRuns,
		a.pipelineRuns, a.taskRuns, a.customRuns, a.pipelines, a.tasks,
		a.pods, a.stepActions, a.serviceAccounts, a.limitRanges) // these four are for prestart
}

// watchCustomRuns enqueues only the owning PipelineRun. Other controllers run CustomRuns.
func (a *app) watchCustomRuns() {
	const resource = crds.ResourceCustomRuns
	a.customRuns = a.newInformer(a.API.TektonBeta, resource, stages{
		Reflector: reflector.Config{Kind: crds.KindCustomRun, Format: wire.JSON, LabelSelector: a.ownSelector(""), Facets: a.customRunFacets.List()},
		Transform: a.ifEnabled(transform.Default()),
		Indexer:   indexer.New(resource),
		Handlers:  handlers{a.enqueueParent(resource, a.customRunFacets)},
	})
}

// watchNodes enqueues the TaskRuns on a node when its readiness changes, so that they can report it. The transform strips the whole
// status, but the Ready condition and the runtime remain as facets. A single-namespace installation watches no Nodes,
// because it lacks the RBAC permission.
func (a *app) watchNodes() {
	if a.Config.WatchNamespace != "" {
		return
	}
	cache := indexer.New("nodes")
	nodes := runs.NewNodes(cache, a.pods.Indexer, a.nodeFacets)
	a.nodeState, a.avoidImageVolumes = nodes.State, runs.NewRuntimes(cache, a.nodeFacets).AvoidImageVolumes
	informer := a.newInformer(a.API.Core, "nodes", stages{
		Reflector: reflector.Config{Kind: "Node", Format: wire.Protobuf, Facets: []wire.Facet{a.nodeFacets.NodeReady, a.nodeFacets.NodeRuntime}},
		Transform: transform.Cut(wire.Path{"status"}, wire.Path{"metadata", "managedFields"}, wire.Path{"metadata", "annotations"}),
		Indexer:   cache,
		Handlers:  handlers{nodes.EnqueueTaskRuns(a.taskRunController.queue)},

		ClusterScoped: true,
	})
	informer.Optional = true // the readiness probe does not wait for it
}

// watchReferences caches the resources that runs refer to. They have no handlers, because the reconcilers only read these caches.
func (a *app) watchReferences() {
	watch := func(client rest.Interface, resource, kind string, format wire.Format) *manager.Informer {
		return a.newInformer(client, resource, stages{
			Reflector: reflector.Config{Kind: kind, Format: format},
			Transform: a.ifEnabled(transform.Default()),
			Indexer:   indexer.New(resource),
		})
	}
	a.pipelines = watch(a.API.Tekton, crds.ResourcePipelines, crds.KindPipeline, wire.JSON)
	a.tasks = watch(a.API.Tekton, crds.ResourceTasks, crds.KindTask, wire.JSON)
	a.stepActions = watch(a.API.TektonBeta, crds.ResourceStepActions, crds.KindStepAction, wire.JSON)
	a.serviceAccounts = watch(a.API.Core, "serviceaccounts", "ServiceAccount", wire.Protobuf)
	a.limitRanges = watch(a.API.Core, "limitranges", "LimitRange", wire.Protobuf)
}
