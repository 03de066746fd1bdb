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

// arrival is an event of the API server on its way from the wire to the queues: what the
// span deltafifo tells. One event may wake two keys, as a TaskRun's wakes itself and its
// PipelineRun. It is one span all the same, in the trace of the first of them, and both
// have links to it.
type arrival struct {
	// cause is the queue's description of the event. Name is always set, First is when the
	// event was received, and Last is when it first reached a queue.
	cause     workqueue.Cause
	namespace string

	mu   sync.Mutex
	span trace.SpanContext // once it was told
}

// is tells whether a cause is of the same event. Handlers are called with one event after
// the other of a resource, so nothing else can have been received at that very moment, at
// that version.
func (a *arrival) is(c workqueue.Cause, namespace string) bool {
	return a != nil && a.cause.First.Equal(c.First) && a.cause.NewRV == c.NewRV && a.cause.OldRV == c.OldRV &&
		a.cause.Event == c.Event && a.cause.Name == c.Name && a.namespace == namespace
}

// arrivals is the event of each resource that was asked for last: all that wakes a second
// key comes right behind the first.
type arrivals struct {
	mu   sync.Mutex
	last map[string]*arrival
}

// of is the event of a cause; nil if it is none of the API server's.
func (s *arrivals) of(c workqueue.Cause, namespace, key string, now time.Time) *arrival {
	if c.First.IsZero() {
		return nil
	}
	c.Name, c.Last = cmp.Or(c.Name, key), now
	s.mu.Lock()
	defer s.mu.Unlock()
	if a := s.last[c.Source]; a.is(c, namespace) {
		return a
	}
	// Clone the strings so that they do not keep the object in memory.
	c.Name, c.OldRV, c.NewRV = strings.Clone(c.Name), strings.Clone(c.OldRV), strings.Clone(c.NewRV)
	a := &arrival{cause: c, namespace: strings.Clone(namespace)}
	if s.last == nil {
		s.last = map[string]*arrival{}
	}
	s.last[c.Source] = a
	return a
}

// arrived is the span of an event; ctx has the run that it is made for, if it is not
// made yet.
func (t *Tracer) arrived(ctx context.Context, a *arrival) trace.SpanContext {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.span.IsValid() {
		return a.span
	}
	options := []trace.SpanStartOption{trace.WithTimestamp(a.cause.First), trace.WithAttributes(
		attribute.String("millrace.resource", a.cause.Source),
		attribute.String("millrace.event", a.cause.Event),
		attribute.String("k8s.namespace.name", a.namespace),
		attribute.String("millrace.object", a.cause.Name),
		attribute.String("millrace.version.old", a.cause.OldRV),
		attribute.String("millrace.version.new", a.cause.NewRV),
		attribute.Int("millrace.merged", max(a.cause.Count, 1)-1),
	)}
	if list := t.listAt(a.cause.Source, a.cause.First); list.IsValid() {
		options = append(options, trace.WithLinks(trace.Link{SpanContext: list}))
	}
	_, span := t.spans.Start(ctx, "deltafifo "+a.cause.Source, options...)
	span.End(trace.WithTimestamp(a.cause.Last))
	a.span = span.SpanContext()
	return a.span
}
