package tracing

import (
	"context"
	"sync"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"

	"millrace/reflector"
	"millrace/wire"
)

// Resource emits a root span for each list and each watch of one reflector. A nil Resource does
// nothing.
type Resource struct {
	tracer *Tracer
	name   string

	mu         sync.Mutex
	listSpan   trace.Span // nil unless a list is in progress
	watchSpan  trace.Span // nil unless a watch is open
	eventCount int        // events in the current watch
	lastList   listSpanInfo
}

// listSpanInfo holds the span and times of a list request. end is zero while the list is in
// progress.
type listSpanInfo struct {
	span       trace.SpanContext
	start, end time.Time
}

// resourceRegistry finds a Resource by name, so that an event's span can link to the span of the
// list request that delivered the event.
type resourceRegistry struct {
	mu     sync.Mutex
	byName map[string]*Resource
}

// Resource returns the Resource for a reflector. name must match the Cause.Source of its events.
func (t *Tracer) Resource(name string) *Resource {
	if t == nil {
		return nil
	}
	r := &Resource{tracer: t, name: name}
	t.resources.mu.Lock()
	defer t.resources.mu.Unlock()
	if t.resources.byName == nil {
		t.resources.byName = map[string]*Resource{}
	}
	t.resources.byName[name] = r
	return r
}

// listSpanAt returns the span of the resource's list that was in progress at the given time. The
// result is invalid if there was no sampled list.
func (t *Tracer) listSpanAt(resource string, when time.Time) trace.SpanContext {
	t.resources.mu.Lock()
	r := t.resources.byName[resource]
	t.resources.mu.Unlock()
	if r == nil {
		return trace.SpanContext{}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if when.Before(r.lastList.start) || !r.lastList.end.IsZero() && when.After(r.lastList.end) || !r.lastList.span.IsSampled() {
		return trace.SpanContext{}
	}
	return r.lastList.span
}

// Source returns the given reflector hooks with the tracing hooks added.
func (r *Resource) Source(hooks reflector.Trace) reflector.Trace {
	if r == nil {
		return hooks
	}
	return hooks.Then(reflector.Trace{
		Moved: r.onStateChange, Listed: r.onListed, Failed: r.onFailure,
		Event: func(wire.EventType) {
			r.mu.Lock()
			r.eventCount++
			r.mu.Unlock()
		},
	})
}

func (r *Resource) onStateChange(_, to reflector.State) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.endCurrentSpanLocked(nil)
	switch to {
	case reflector.Listing, reflector.WatchListing:
		r.listSpan = r.startSpan("list")
		r.lastList = listSpanInfo{span: r.listSpan.SpanContext(), start: time.Now()}
	case reflector.Watching:
		r.watchSpan, r.eventCount = r.startSpan("watch"), 0
	case reflector.Stopped, reflector.Probing, reflector.BackingOff, reflector.Suspended:
	}
}

func (r *Resource) startSpan(operation string) trace.Span {
	_, span := r.tracer.otelTracer.Start(context.Background(), operation+" "+r.name, //nolint:spancheck // endCurrentSpanLocked ends the span.
		trace.WithAttributes(attribute.String("millrace.resource", r.name)))
	return span //nolint:spancheck // endCurrentSpanLocked ends the span.
}

func (r *Resource) onListed(l reflector.List) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.listSpan == nil {
		return
	}
	r.listSpan.SetAttributes(
		attribute.String("millrace.list.cause", string(l.Cause)),
		attribute.Bool("millrace.list.streamed", l.Streamed),
		attribute.Int("millrace.list.pages", l.Pages),
		attribute.Int("millrace.list.items", l.Items),
	)
	r.endCurrentSpanLocked(nil)
}

func (r *Resource) onFailure(f reflector.Failure) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.endCurrentSpanLocked(f.Err)
}

// endCurrentSpanLocked ends the current list or watch span, if there is one.
func (r *Resource) endCurrentSpanLocked(err error) {
	if r.listSpan != nil {
		endSpan(r.listSpan, err)
		r.lastList.end = time.Now()
		r.listSpan = nil
	}
	if r.watchSpan != nil {
		r.watchSpan.SetAttributes(attribute.Int("millrace.watch.events", r.eventCount))
		endSpan(r.watchSpan, err)
		r.watchSpan = nil
	}
}

func endSpan(span trace.Span, err error) {
	if err != nil {
		span.SetStatus(codes.Error, truncateError(err.Error()))
	}
	span.End()
}
