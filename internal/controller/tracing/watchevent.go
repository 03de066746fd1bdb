package tracing

import (
	"cmp"
	"context"
	"strings"
	"sync"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"

	"millrace/workqueue"
)

// watchEvent is a watch event on its way to the work queues, shown as a deltafifo span. One event
// may enqueue several keys, such as a TaskRun and its PipelineRun. It still gets one span, in the
// trace of the key that is reconciled first.
type watchEvent struct {
	// cause describes the event. cause.Name is always set, cause.First is when the event was
	// received, and cause.Last is when it first reached a queue.
	cause     workqueue.Cause
	namespace string

	mu   sync.Mutex
	span trace.SpanContext // valid once the span has been emitted
}

// matches reports whether c describes this event. The receive time and versions identify an event,
// because a resource's events are handled one at a time.
func (e *watchEvent) matches(c workqueue.Cause, namespace string) bool {
	return e != nil && e.cause.First.Equal(c.First) && e.cause.NewRV == c.NewRV && e.cause.OldRV == c.OldRV &&
		e.cause.Event == c.Event && e.cause.Name == c.Name && e.namespace == namespace
}

// latestEventCache holds the latest watch event of each resource, so that all keys enqueued by one
// event share its span. Older events are not needed, because events are handled one at a time.
type latestEventCache struct {
	mu         sync.Mutex
	byResource map[string]*watchEvent
}

// getOrCreate returns the event for c, or nil if c did not come from a watch.
func (s *latestEventCache) getOrCreate(c workqueue.Cause, namespace, keyName string, now time.Time) *watchEvent {
	if c.First.IsZero() {
		return nil
	}
	c.Name, c.Last = cmp.Or(c.Name, keyName), now
	s.mu.Lock()
	defer s.mu.Unlock()
	if e := s.byResource[c.Source]; e.matches(c, namespace) {
		return e
	}
	// Clone the strings so that they do not keep the object in memory.
	c.Name, c.OldRV, c.NewRV = strings.Clone(c.Name), strings.Clone(c.OldRV), strings.Clone(c.NewRV)
	e := &watchEvent{cause: c, namespace: strings.Clone(namespace)}
	if s.byResource == nil {
		s.byResource = map[string]*watchEvent{}
	}
	s.byResource[c.Source] = e
	return e
}

// eventSpan returns the span of a watch event. The first call emits it as a child of the span in
// ctx.
func (t *Tracer) eventSpan(ctx context.Context, e *watchEvent) trace.SpanContext {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.span.IsValid() {
		return e.span
	}
	options := []trace.SpanStartOption{trace.WithTimestamp(e.cause.First), trace.WithAttributes(
		attribute.String("millrace.resource", e.cause.Source),
		attribute.String("millrace.event", e.cause.Event),
		attribute.String("k8s.namespace.name", e.namespace),
		attribute.String("millrace.object", e.cause.Name),
		attribute.String("millrace.version.old", e.cause.OldRV),
		attribute.String("millrace.version.new", e.cause.NewRV),
		attribute.Int("millrace.merged", max(e.cause.Count, 1)-1),
	)}
	if list := t.listSpanAt(e.cause.Source, e.cause.First); list.IsValid() {
		options = append(options, trace.WithLinks(trace.Link{SpanContext: list}))
	}
	_, span := t.otelTracer.Start(ctx, "deltafifo "+e.cause.Source, options...)
	span.End(trace.WithTimestamp(e.cause.Last))
	e.span = span.SpanContext()
	return e.span
}
