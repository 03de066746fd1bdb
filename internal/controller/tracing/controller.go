package tracing

import (
	"cmp"
	"context"
	"strings"
	"sync"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/indexer"
	"millrace/internal/base/hook"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/taskrun"
	"millrace/reconcile"
	"millrace/wire"
	"millrace/workqueue"
)

// Controller emits the spans of one queue and its worker pool. A nil Controller does nothing.
type Controller struct {
	tracer       *Tracer
	name         string
	getCachedRun func(types.NamespacedName) (indexer.Metadata, bool)
	// These two fields of a cached run may hold its parent span context.
	spanAnnotationField, statusTraceparentField wire.Facet

	mu               sync.Mutex
	pendingLinkCount int // number of span links that wait for a reconcile, over all keys
	nextLinkSequence int // counter from which pendingLink.enqueueOrder is assigned
	inFlightByKey    map[types.NamespacedName]*reconcileTraceState
}

// reconcileTraceState holds the tracing data of a key from its dequeue until its reconcile ends.
type reconcileTraceState struct {
	pendingLinkList
	dequeuedAt            time.Time
	queueLatency          time.Duration // time spent ready in the queue
	staleCacheWaits       int           // how often a stale cache postponed the reconcile
	postponedByStaleCache bool          // the key was requeued because a cache lagged behind its writes

	runTrace      runTrace
	reconcileSpan trace.Span     // nil unless a sampled reconcile has started
	completion    *runCompletion // set if this reconcile completed the run
}

// Controller returns a Controller for one kind of run, named in lower case: taskrun or pipelinerun.
// The name also selects Tekton's span context annotation.
func (t *Tracer) Controller(name string) *Controller {
	if t == nil {
		return nil
	}
	return &Controller{
		tracer:                 t,
		name:                   name,
		getCachedRun:           func(types.NamespacedName) (indexer.Metadata, bool) { return indexer.Metadata{}, false },
		spanAnnotationField:    wire.NewFacet(`metadata.annotations["` + spanContextAnnotation(name) + `"]`),
		statusTraceparentField: wire.NewFacet("status.spanContext.traceparent"),
		inFlightByKey:          map[types.NamespacedName]*reconcileTraceState{},
	}
}

func spanContextAnnotation(kind string) string { return "tekton.dev/" + kind + "SpanContext" }

// Facets returns the fields that the runs' informer must extract for tracing.
func (c *Controller) Facets() []wire.Facet {
	if c == nil {
		return nil
	}
	return []wire.Facet{c.spanAnnotationField, c.statusTraceparentField}
}

// Attach sets the cache of runs. Call it before the pool starts.
func (c *Controller) Attach(runs *indexer.Indexer) {
	if c != nil {
		c.getCachedRun = runs.Metadata
	}
}

// Queue returns the given work queue hooks with the tracing hooks added.
func (c *Controller) Queue(hooks workqueue.Trace[types.NamespacedName]) workqueue.Trace[types.NamespacedName] {
	if c == nil {
		return hooks
	}
	return hooks.Then(workqueue.Trace[types.NamespacedName]{OnCause: c.onCause, OnRelease: c.onRelease, OnGet: c.onGet})
}

// Pool returns the given pool hooks with the tracing hooks added. Also wrap the pool's Func with
// Func.
func (c *Controller) Pool(hooks reconcile.Trace) reconcile.Trace {
	if c == nil {
		return hooks
	}
	return hooks.Then(reconcile.Trace{OnReconcile: c.onReconcile, OnStaleWait: c.onStaleWait})
}

// Func wraps fn so that its context carries the reconcile span. Tracer.Transport adds request spans
// below that span.
func (c *Controller) Func(fn reconcile.Func) reconcile.Func {
	if c == nil {
		return fn
	}
	return func(ctx context.Context, key types.NamespacedName) (reconcile.Result, error) {
		return fn(c.beginReconcile(ctx, key), key)
	}
}

// TaskRuns adds a hook that records the completion of a TaskRun.
func (c *Controller) TaskRuns(hooks taskrun.Trace) taskrun.Trace {
	if c == nil {
		return hooks
	}
	hooks.Done = hook.One(hooks.Done, func(d taskrun.Done) {
		c.recordCompletion(d.Key, runCompletion{d.Task, d.Status, d.Reason, d.Duration})
	})
	return hooks
}

// PipelineRuns adds a hook that records the completion of a PipelineRun.
func (c *Controller) PipelineRuns(hooks pipelinerun.Trace) pipelinerun.Trace {
	if c == nil {
		return hooks
	}
	hooks.Done = hook.One(hooks.Done, func(d pipelinerun.Done) {
		c.recordCompletion(d.Key, runCompletion{d.Pipeline, d.Status, d.Reason, d.Duration})
	})
	return hooks
}

// runCompletion holds the final status of a TaskRun or PipelineRun.
type runCompletion struct {
	taskOrPipelineName string // name of the Task or Pipeline; empty if embedded
	status             corev1.ConditionStatus
	reason             string
	duration           time.Duration
}

func (c *Controller) recordCompletion(key types.NamespacedName, e runCompletion) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if state := c.inFlightByKey[key]; state != nil {
		state.completion = &e
	}
}

// lookupTrace returns the trace of the key's run, or false if the run is not cached.
func (c *Controller) lookupTrace(key types.NamespacedName) (runTrace, bool) {
	cached, ok := c.getCachedRun(key)
	if !ok {
		return runTrace{}, false
	}
	parent := trace.SpanContext{}
	if text, ok := cached.Facet(c.statusTraceparentField); ok { // Only Tekton's controller sets this status field.
		parent = parseTraceparent(text)
	}
	if text, ok := cached.Facet(c.spanAnnotationField); ok && !parent.IsValid() {
		parent = parseSpanAnnotation(text)
	}
	return c.tracer.traceForRun(cached.UID(), parent), true
}

func (c *Controller) onGet(key types.NamespacedName, waited time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	state := cmp.Or(c.inFlightByKey[key], &reconcileTraceState{})
	state.dequeuedAt, state.queueLatency, state.postponedByStaleCache = time.Now(), waited, false
	c.inFlightByKey[key] = state
}

func (c *Controller) onStaleWait(key types.NamespacedName, _ time.Duration, _ error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if state := c.inFlightByKey[key]; state != nil {
		state.staleCacheWaits, state.postponedByStaleCache = state.staleCacheWaits+1, true
	}
}

// beginReconcile adds the run's trace to ctx and, if the run is sampled, starts the reconcile span.
func (c *Controller) beginReconcile(ctx context.Context, key types.NamespacedName) context.Context {
	r, ok := c.lookupTrace(key)
	if !ok {
		return ctx
	}
	ctx = withRunSpan(ctx, r.runSpanContext)
	c.mu.Lock()
	state := c.inFlightByKey[key]
	c.mu.Unlock()
	if !r.runSpanContext.IsSampled() || state == nil {
		return ctx
	}
	ctx, span := c.startSpans(ctx, key, r, state)
	c.mu.Lock()
	defer c.mu.Unlock()
	state.runTrace, state.reconcileSpan = r, span
	return ctx
}

// startSpans emits the spans for the key's watch events and its time in the queue. It then starts
// the reconcile span, which the caller must end.
func (c *Controller) startSpans(ctx context.Context, key types.NamespacedName, r runTrace, state *reconcileTraceState) (context.Context, trace.Span) {
	causes := reconcile.Causes(ctx)
	c.mu.Lock()
	for _, cause := range causes {
		if list, ok := cause.Value.(*pendingLinkList); ok {
			c.moveLinksLocked(&state.pendingLinkList, list)
		}
	}
	c.mu.Unlock()
	links, parent := c.spanLinks(r, state.links)
	attributes := trace.WithAttributes(
		attribute.String("millrace.controller", c.name),
		attribute.String("k8s.namespace.name", key.Namespace),
		attribute.String("millrace.key", key.String()),
		attribute.StringSlice("millrace.causes", formatCauses(causes)),
	)
	_, queue := c.tracer.otelTracer.Start(trace.ContextWithRemoteSpanContext(context.Background(), parent), "queue "+c.name,
		attributes, trace.WithTimestamp(state.dequeuedAt.Add(-state.queueLatency)))
	if len(state.links) > 0 {
		queue.SetAttributes(attribute.Int("millrace.causes.forgotten", state.discardedCount), attribute.Int("millrace.queue.stale", state.staleCacheWaits))
	}
	queue.End(trace.WithTimestamp(state.dequeuedAt))
	//nolint:spancheck // onReconcile ends the span.
	return c.tracer.otelTracer.Start(trace.ContextWithSpanContext(ctx, queue.SpanContext()), "reconcile "+c.name, attributes, trace.WithLinks(links...))
}

// spanLinks converts a key's pending links into the links of its reconcile span. It also picks the
// parent of the span that shows the key's time in the queue: the first watch event span in the
// run's trace, or else the run's own span.
func (c *Controller) spanLinks(r runTrace, pending []pendingLink) (links []trace.Link, parent trace.SpanContext) {
	runCtx := trace.ContextWithRemoteSpanContext(context.Background(), r.runSpanContext)
	parent = r.runSpanContext
	for _, p := range pending {
		link := p.requeuingReconcileLink
		if p.watchEvent != nil {
			link = newSpanLink(c.tracer.eventSpan(runCtx, p.watchEvent), p.watchEvent.cause)
			if parent.Equal(r.runSpanContext) && link.SpanContext.TraceID() == r.runSpanContext.TraceID() {
				parent = link.SpanContext
			}
		}
		if link.SpanContext.IsSampled() {
			links = append(links, link)
		}
	}
	return links, parent
}

func formatCauses(causes []workqueue.Cause) []string {
	lines := make([]string, len(causes))
	for i, c := range causes {
		lines[i] = c.String()
	}
	return lines
}

// onReconcile ends the reconcile span. If the run has completed, it also emits the run's span.
func (c *Controller) onReconcile(done reconcile.Reconciled) {
	c.mu.Lock()
	state := cmp.Or(c.inFlightByKey[done.Key], &reconcileTraceState{})
	delete(c.inFlightByKey, done.Key)
	c.pendingLinkCount -= len(state.links)
	c.mu.Unlock()
	if state.reconcileSpan == nil {
		return
	}
	state.reconcileSpan.SetAttributes(attribute.String("millrace.outcome", string(done.Outcome)))
	if done.Outcome == reconcile.RequeuedAfter {
		state.reconcileSpan.SetAttributes(attribute.Float64("millrace.requeue_after", done.Result.RequeueAfter.Seconds()))
	}
	endSpan(state.reconcileSpan, done.Err)
	if state.completion != nil {
		c.emitRunSpan(done.Key, state)
	}
}

func (c *Controller) emitRunSpan(key types.NamespacedName, state *reconcileTraceState) {
	ctx := context.Background()
	if state.runTrace.parent.IsValid() {
		ctx = trace.ContextWithRemoteSpanContext(ctx, state.runTrace.parent)
	}
	now := time.Now()
	_, span := c.tracer.otelTracer.Start(withFixedIDs(ctx, state.runTrace.runSpanContext), c.name,
		trace.WithTimestamp(now.Add(-state.completion.duration)), trace.WithAttributes(
			attribute.String("k8s.namespace.name", key.Namespace),
			attribute.String("millrace.key", key.String()),
			attribute.String("millrace.of", state.completion.taskOrPipelineName),
			attribute.String("millrace.reason", state.completion.reason),
		))
	if state.completion.status == corev1.ConditionFalse {
		span.SetStatus(codes.Error, state.completion.reason)
	}
	span.End(trace.WithTimestamp(now))
}

// maxErrorBytes limits the error text in a span status.
const maxErrorBytes = 1024

func truncateError(text string) string {
	if len(text) <= maxErrorBytes {
		return text
	}
	return strings.ToValidUTF8(text[:maxErrorBytes], "") + "…"
}
