package manager

import (
	"k8s.io/apimachinery/pkg/types"

	"millrace/handler"
	"millrace/internal/controller/inspect"
	"millrace/internal/controller/metrics"
	"millrace/internal/controller/runs"
	"millrace/internal/controller/tracing"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/taskrun"
	"millrace/reconcile"
	"millrace/workqueue"
)

// Queue is a work queue of object keys.
type Queue = workqueue.Queue[types.NamespacedName]

// ControllerHooks connect one work queue and its worker pool to metrics, tracing,
// the debug page and leader election.
type ControllerHooks struct {
	scope                *Scope
	name, resource       string
	debugHooks           *inspect.Controller
	tracing              *tracing.Controller // nil if tracing is off
	registerQueueMetrics func(*Queue)

	// Set by Register.
	queue      *Queue
	pool       *reconcile.Pool
	activeRuns runs.Active
}

// ControllerHooks returns the hooks for the controller that reconciles a resource.
// The wiring must call their Queue and Register methods.
func (s *Scope) ControllerHooks(name, resource string) *ControllerHooks {
	h := &ControllerHooks{scope: s, name: name, resource: resource,
		debugHooks: s.process.inspector.Controller(name, resource), tracing: s.Tracer.Controller(name)}
	s.controllers = append(s.controllers, h)
	return h
}

// Name returns the controller's name, as used in metrics and logs.
func (h *ControllerHooks) Name() string { return h.name }

// Queue adds the name and the hooks to a queue's configuration.
func (h *ControllerHooks) Queue(cfg workqueue.Config[types.NamespacedName]) workqueue.Config[types.NamespacedName] {
	cfg.Trace, h.registerQueueMetrics = metrics.Queue[types.NamespacedName](h.scope.Metrics, h.name)
	cfg.Name, cfg.Trace = h.name, h.tracing.Queue(h.debugHooks.Queue(cfg.Trace))
	return cfg
}

// Dropped returns a stand-in queue that enqueues nothing. It records that an event was filtered
// out, so that `millrace why` can show the reason.
func (h *ControllerHooks) Dropped(reason string) handler.Queue { return h.debugHooks.Dropped(reason) }

// Func wraps fn to trace each reconcile, and to run it only while this replica holds its Lease.
func (h *ControllerHooks) Func(fn reconcile.Func) reconcile.Func {
	return h.tracing.Func(h.scope.term.Guard(fn))
}

// Pool adds the hooks to a worker pool's configuration.
func (h *ControllerHooks) Pool(cfg reconcile.PoolConfig) reconcile.PoolConfig {
	cfg.Trace = h.tracing.Pool(h.debugHooks.Pool(h.scope.Metrics.Pool(h.name, cfg.Workers)))
	return cfg
}

// TaskRuns returns the hooks of the TaskRun reconciler.
func (h *ControllerHooks) TaskRuns(active runs.Active) taskrun.Trace {
	return h.tracing.TaskRuns(h.scope.Metrics.TaskRuns(h.scope.RunMetrics(active)))
}

// PipelineRuns returns the hooks of the PipelineRun reconciler.
func (h *ControllerHooks) PipelineRuns(active runs.Active) pipelinerun.Trace {
	return h.tracing.PipelineRuns(h.scope.Metrics.PipelineRuns(h.scope.RunMetrics(active)))
}

// Register adds the queue and pool to the metrics, the debug page and [Scope.Pools].
func (h *ControllerHooks) Register(queue *Queue, pool *reconcile.Pool, active runs.Active) {
	h.queue, h.pool, h.activeRuns = queue, pool, active
	h.registerQueueMetrics(queue)
	h.tracing.Attach(active.Store())
	h.debugHooks.Attach(queue, pool)
	h.scope.Metrics.Alarms(h.name, pool)
}
