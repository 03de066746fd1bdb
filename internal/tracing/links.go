package tracing

import (
	"slices"
	"strings"
	"time"

	"go.opentelemetry.io/otel/trace"
	"k8s.io/apimachinery/pkg/types"

	"millrace/workqueue"
)

const (
	// These limits on pending links, per key and per controller, bound memory to about 4 MB.
	maxLinksPerKey  = 32
	maxPendingLinks = 16384
)

// pendingLink is a span link for a key's next reconcile. The queue's causes cannot replace it,
// because they merge the events of one object and a trace links to each event.
type pendingLink struct {
	source, event string
	watchEvent    *watchEvent       // the watch event, if any
	requeuedBy    trace.SpanContext // the reconcile that requeued the key, if any
}

// pendingLinks holds the links for one key's next reconcile.
type pendingLinks struct {
	links      []pendingLink
	discarded  int // links discarded because of the limits
	staleWaits int // times that the Gate postponed the reconcile
}

func (p *pendingLinks) all() []pendingLink {
	if p == nil {
		return nil
	}
	return p.links
}

// matching returns the links whose source and event appear in the queue's causes. This excludes
// delays and backoffs that were superseded.
func (p *pendingLinks) matching(causes []workqueue.Cause) []pendingLink {
	overflowed := slices.ContainsFunc(causes, func(c workqueue.Cause) bool { return c.Event == workqueue.Others })
	return slices.DeleteFunc(slices.Clone(p.all()), func(link pendingLink) bool {
		return !overflowed && !slices.ContainsFunc(causes, func(c workqueue.Cause) bool {
			return c.Source == link.source && c.Event == link.event
		})
	})
}

// inFlight holds the tracing state of a key between Get and Done.
type inFlight struct {
	links      *pendingLinks
	dequeuedAt time.Time
	waited     time.Duration // time spent ready in the queue

	runTrace   runTrace
	span       trace.Span  // nil unless a sampled reconcile has started
	completion *completion // set if this reconcile completed the run
}

// onEnqueue records a link for the key's next reconcile. It runs under the queue's lock.
func (c *Controller) onEnqueue(key types.NamespacedName, a workqueue.Asked) {
	now := time.Now()
	event := c.tracer.latestEvents.getOrCreate(a.Cause, key.Namespace, key.Name, now)
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.pending[key]
	if c.pendingCount >= maxPendingLinks {
		c.tracer.hooks.reportDropped(Forgotten, 1)
		if p != nil {
			p.discarded++
		}
		return
	}
	if p == nil {
		p = &pendingLinks{}
		c.pending[types.NamespacedName{Namespace: strings.Clone(key.Namespace), Name: strings.Clone(key.Name)}] = p
	}
	if len(p.links) == maxLinksPerKey {
		p.discarded++
		c.tracer.hooks.reportDropped(Forgotten, 1)
		return
	}
	link := pendingLink{source: a.Cause.Source, event: a.Cause.Event, watchEvent: event}
	if w := c.inFlight[key]; w != nil && w.span != nil && link.source == c.name {
		link.requeuedBy = w.span.SpanContext()
	}
	p.links = append(p.links, link)
	c.pendingCount++
}

// onGet hands the pending links to the worker. It runs under the queue's lock, so each link belongs
// to exactly one reconcile.
func (c *Controller) onGet(key types.NamespacedName, waited time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.pending[key]
	delete(c.pending, key)
	c.pendingCount -= len(p.all())
	c.inFlight[key] = &inFlight{links: p, dequeuedAt: time.Now(), waited: waited}
}

// onStaleWait returns the links of a postponed reconcile to the pending links.
func (c *Controller) onStaleWait(key types.NamespacedName, _ time.Duration, _ error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	w := c.inFlight[key]
	delete(c.inFlight, key)
	if w == nil || w.links == nil {
		return
	}
	w.links.staleWaits++
	if next := c.pending[key]; next != nil {
		c.pendingCount -= len(next.links)
		w.links.links = append(w.links.links, next.links...)
		if excess := len(w.links.links) - maxLinksPerKey; excess > 0 {
			w.links.links = w.links.links[:maxLinksPerKey]
			w.links.discarded += excess
			c.tracer.hooks.reportDropped(Forgotten, excess)
		}
		w.links.discarded += next.discarded
	}
	c.pending[key] = w.links
	c.pendingCount += len(w.links.links)
}
