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
	"millrace/internal/hook"
	"millrace/reconcile"
	"millrace/reconcile/pipelinerun"
	"millrace/reconcile/taskrun"
	"millrace/wire"
	"millrace/workqueue"
)

// Controller emits the spans of one queue and its worker pool. A nil Controller does nothing.
type Controller struct {
	tracer *Tracer
	name   string
	getRun func(types.NamespacedName) (indexer.Glance, bool)
	// These facets extract a run's parent span context from its annotation and its status.
	annotationFacet, statusFacet wire.Facet

	mu           sync.Mutex
	pendingCount int // total number of links in all lists
	linkSeq      int // source of pendingLink.seq
	inFlight     map[types.NamespacedName]*inFlight
}

// inFlight holds the tracing state of a key from Get until a reconcile has run.
type inFlight struct {
	linkList
	dequeuedAt time.Time
	waited     time.Duration // time spent ready in the queue
	staleWaits int           // times that the Gate postponed the reconcile
	postponed  bool          // the key is back in the queue

	runTrace   runTrace
	span       trace.Span  // nil unless a sampled reconcile has started
	completion *completion // set if this reconcile completed the run
}

// Controller returns a Controller for one kind of run, named in lower case: taskrun or pipelinerun.
// The name also selects Tekton's span context annotation.
func (t *Tracer) Controller(name string) *Controller {
	if t == nil {
		return nil
	}
	return &Controller{
		tracer:          t,
		name:            name,
		getRun:          func(types.NamespacedName) (indexer.Glance, bool) { return indexer.Glance{}, false },
		annotationFacet: wire.NewFacet(`metadata.annotations["` + spanContextAnnotation(name) + `"]`),
		statusFacet:     wire.NewFacet("status.spanContext.traceparent"),
		inFlight:        map[types.NamespacedName]*inFlight{},
	}
}

func spanContextAnnotation(kind string) string { return "tekton.dev/" + kind + "SpanContext" }

// Facets returns the fields that the runs' informer must extract for tracing.
func (c *Controller) Facets() []wire.Facet {
	if c == nil {
		return nil
	}
	return []wire.Facet{c.annotationFacet, c.statusFacet}
}

// Attach sets the cache of runs. Call it before the pool starts.
func (c *Controller) Attach(runs *indexer.Indexer) {
	if c != nil {
		c.getRun = runs.Glance
	}
}

// Queue adds the controller's hooks to a queue's hooks.
func (c *Controller) Queue(hooks workqueue.Trace[types.NamespacedName]) workqueue.Trace[types.NamespacedName] {
	if c == nil {
		return hooks
	}
	return hooks.Then(workqueue.Trace[types.NamespacedName]{OnCause: c.onCause, OnRelease: c.onRelease, OnGet: c.onGet})
}

// Pool adds the controller's hooks to a pool's hooks. The pool must run a function wrapped by Func.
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
		c.recordCompletion(d.Key, completion{d.Task, d.Status, d.Reason, d.Duration})
	})
	return hooks
}

// PipelineRuns adds a hook that records the completion of a PipelineRun.
func (c *Controller) PipelineRuns(hooks pipelinerun.Trace) pipelinerun.Trace {
	if c == nil {
		return hooks
	}
	hooks.Done = hook.One(hooks.Done, func(d pipelinerun.Done) {
		c.recordCompletion(d.Key, completion{d.Pipeline, d.Status, d.Reason, d.Duration})
	})
	return hooks
}

// completion describes how a run completed.
type completion struct {
	definition string // name of the Task or Pipeline; empty if embedded
	status     corev1.ConditionStatus
	reason     string
	duration   time.Duration
}

func (c *Controller) recordCompletion(key types.NamespacedName, e completion) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if w := c.inFlight[key]; w != nil {
		w.completion = &e
	}
}

// lookupTrace returns the trace of the key's run, or false if the run is not cached.
func (c *Controller) lookupTrace(key types.NamespacedName) (runTrace, bool) {
	cached, ok := c.getRun(key)
	if !ok {
		return runTrace{}, false
	}
	parent := trace.SpanContext{}
	if text, ok := cached.Facet(c.statusFacet); ok { // Tekton's controller started this run.
		parent = parseTraceparent(text)
	}
	if text, ok := cached.Facet(c.annotationFacet); ok && !parent.IsValid() {
		parent = parseAnnotation(text)
	}
	return c.tracer.traceForRun(cached.UID(), parent), true
}

func (c *Controller) onGet(key types.NamespacedName, waited time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	w := cmp.Or(c.inFlight[key], &inFlight{})
	w.dequeuedAt, w.waited, w.postponed = time.Now(), waited, false
	c.inFlight[key] = w
}

func (c *Controller) onStaleWait(key types.NamespacedName, _ time.Duration, _ error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if w := c.inFlight[key]; w != nil {
		w.staleWaits, w.postponed = w.staleWaits+1, true
	}
}

// beginReconcile adds the run's trace to ctx and, if the run is sampled, starts the reconcile span.
func (c *Controller) beginReconcile(ctx context.Context, key types.NamespacedName) context.Context {
	r, ok := c.lookupTrace(key)
	if !ok {
		return ctx
	}
	ctx = withRunSpan(ctx, r.span)
	c.mu.Lock()
	w := c.inFlight[key]
	c.mu.Unlock()
	if !r.span.IsSampled() || w == nil {
		return ctx
	}
	ctx, span := c.startSpans(ctx, key, r, w)
	c.mu.Lock()
	defer c.mu.Unlock()
	w.runTrace, w.span = r, span
	return ctx
}

// startSpans emits the event and queue spans and starts the reconcile span, which the caller must
// end.
func (c *Controller) startSpans(ctx context.Context, key types.NamespacedName, r runTrace, w *inFlight) (context.Context, trace.Span) {
	causes := reconcile.Causes(ctx)
	c.mu.Lock()
	for _, cause := range causes {
		if list, ok := cause.Value.(*linkList); ok {
			c.moveLinksLocked(&w.linkList, list)
		}
	}
	c.mu.Unlock()
	links, parent := c.spanLinks(r, w.links)
	attributes := trace.WithAttributes(
		attribute.String("millrace.controller", c.name),
		attribute.String("k8s.namespace.name", key.Namespace),
		attribute.String("millrace.key", key.String()),
		attribute.StringSlice("millrace.causes", formatCauses(causes)),
	)
	_, queue := c.tracer.otelTracer.Start(trace.ContextWithRemoteSpanContext(context.Background(), parent), "queue "+c.name,
		attributes, trace.WithTimestamp(w.dequeuedAt.Add(-w.waited)))
	if len(w.links) > 0 {
		queue.SetAttributes(attribute.Int("millrace.causes.forgotten", w.discarded), attribute.Int("millrace.queue.stale", w.staleWaits))
	}
	queue.End(trace.WithTimestamp(w.dequeuedAt))
	//nolint:spancheck // onReconcile ends the span.
	return c.tracer.otelTracer.Start(trace.ContextWithSpanContext(ctx, queue.SpanContext()), "reconcile "+c.name, attributes, trace.WithLinks(links...))
}

// spanLinks returns the links of a reconcile span and the parent of its queue span. The parent is
// the first event in the run's own trace, or else the run.
func (c *Controller) spanLinks(r runTrace, pending []pendingLink) (links []trace.Link, parent trace.SpanContext) {
	runCtx := trace.ContextWithRemoteSpanContext(context.Background(), r.span)
	parent = r.span
	for _, p := range pending {
		link := p.requeuedBy
		if p.watchEvent != nil {
			link = newLink(c.tracer.eventSpan(runCtx, p.watchEvent), p.watchEvent.cause)
			if parent.Equal(r.span) && link.SpanContext.TraceID() == r.span.TraceID() {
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
	w := cmp.Or(c.inFlight[done.Key], &inFlight{})
	delete(c.inFlight, done.Key)
	c.pendingCount -= len(w.links)
	c.mu.Unlock()
	if w.span == nil {
		return
	}
	w.span.SetAttributes(attribute.String("millrace.outcome", string(done.Outcome)))
	if done.Outcome == reconcile.RequeuedAfter {
		w.span.SetAttributes(attribute.Float64("millrace.requeue_after", done.Result.RequeueAfter.Seconds()))
	}
	endSpan(w.span, done.Err)
	if w.completion != nil {
		c.emitRunSpan(done.Key, w)
	}
}

func (c *Controller) emitRunSpan(key types.NamespacedName, w *inFlight) {
	ctx := context.Background()
	if w.runTrace.parent.IsValid() {
		ctx = trace.ContextWithRemoteSpanContext(ctx, w.runTrace.parent)
	}
	now := time.Now()
	_, span := c.tracer.otelTracer.Start(withFixedIDs(ctx, w.runTrace.span), c.name, trace.WithTimestamp(now.Add(-w.completion.duration)), trace.WithAttributes(
		attribute.String("k8s.namespace.name", key.Namespace),
		attribute.String("millrace.key", key.String()),
		attribute.String("millrace.of", w.completion.definition),
		attribute.String("millrace.reason", w.completion.reason),
	))
	if w.completion.status == corev1.ConditionFalse {
		span.SetStatus(codes.Error, w.completion.reason)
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
