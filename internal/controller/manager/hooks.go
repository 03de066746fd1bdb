package manager

import (
	"k8s.io/apimachinery/pkg/types"

	"millrace/handler"
	"millrace/internal/controller/inspect"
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

	// Set by Scope.AddRunPool.
	queue      *Queue
	pool       *reconcile.Pool
	activeRuns runs.Active
}

// ControllerHooks returns the hooks for the controller that reconciles a resource.
// The wiring must call their QueueTrace method, and then [Scope.AddRunPool].
func (s *Scope) ControllerHooks(name, resource string) *ControllerHooks {
	h := &ControllerHooks{scope: s, name: name, resource: resource,
		debugHooks: s.process.inspector.Controller(name, resource), tracing: s.Tracer.Controller(name)}
	s.controllers = append(s.controllers, h)
	return h
}

// QueueTrace combines the metrics, the live page and tracing, for the work queue's Trace field.
func (h *ControllerHooks) QueueTrace() workqueue.Trace[types.NamespacedName] {
	trace, register := h.scope.Metrics.Queue(h.name)
	h.registerQueueMetrics = register
	return h.tracing.Queue(h.debugHooks.Queue(trace))
}

// Dropped returns a stand-in queue that enqueues nothing. It records that an event was filtered
// out, so that `millrace why` can show the reason.
func (h *ControllerHooks) Dropped(reason string) handler.Queue { return h.debugHooks.Dropped(reason) }

// WithTraceSpan wraps fn to trace each reconcile. If tracing is off, it returns fn.
func (h *ControllerHooks) WithTraceSpan(fn reconcile.Func) reconcile.Func { return h.tracing.Func(fn) }

// PoolTrace returns the hooks of a pool with the given number of workers.
func (h *ControllerHooks) PoolTrace(workers int) reconcile.Trace {
	return h.tracing.Pool(h.debugHooks.Pool(h.scope.Metrics.Pool(h.name, workers)))
}

// TaskRuns combines the metrics and tracing, for the TaskRun reconciler.
func (h *ControllerHooks) TaskRuns(active runs.Active) taskrun.Trace {
	return h.tracing.TaskRuns(h.scope.Metrics.TaskRuns(h.scope.RunMetrics(active)))
}

// PipelineRuns combines the metrics and tracing, for the PipelineRun reconciler.
func (h *ControllerHooks) PipelineRuns(active runs.Active) pipelinerun.Trace {
	return h.tracing.PipelineRuns(h.scope.Metrics.PipelineRuns(h.scope.RunMetrics(active)))
}

// AddRunPool adds the pool and the queue of one kind of run to [Scope.Pools], the metrics and the debug page.
// When this replica becomes the leader, the manager enqueues every run in the cache of active.
func (s *Scope) AddRunPool(pool *reconcile.Pool, queue *Queue, active runs.Active, h *ControllerHooks) {
	h.queue, h.pool, h.activeRuns = queue, pool, active
	h.registerQueueMetrics(queue)
	h.tracing.Attach(active.Store())
	h.debugHooks.Attach(queue, pool)
	s.Metrics.Alarms(h.name, pool)
}
