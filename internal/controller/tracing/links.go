package tracing

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"
	"k8s.io/apimachinery/pkg/types"

	"millrace/workqueue"
)

// These limits on pending span links, per key and per controller, bound memory to about 10 MB.
const maxLinksPerKey, maxPendingLinks = 32, 16384

// pendingLink records one enqueue of a key. It becomes a link on the key's next reconcile span.
type pendingLink struct {
	enqueueOrder           int         // sequence number, used to sort the links
	watchEvent             *watchEvent // the watch event that enqueued the key, if any
	requeuingReconcileLink trace.Link  // link to the span of the reconcile that requeued the key, if any
}

// pendingLinkList holds the span links for a key's next reconcile. The work queue carries it in
// Cause.Value. Controller.mu guards it.
type pendingLinkList struct {
	key            types.NamespacedName
	links          []pendingLink
	discardedCount int // links discarded because of the limits
}

func newSpanLink(target trace.SpanContext, cause workqueue.Cause) trace.Link {
	label := attribute.String("millrace.cause", strings.TrimSpace(cause.Source+" "+cause.Event))
	return trace.Link{SpanContext: target, Attributes: []attribute.KeyValue{label}}
}

// onCause records an enqueue as a span link in *value, the pendingLinkList that the queue stores
// for the key. A delayed enqueue has a separate list. When the delay expires, the queue passes that
// list in cause.Value, and onCause merges it into *value.
func (c *Controller) onCause(key types.NamespacedName, cause workqueue.Cause, value *any) {
	event := c.tracer.latestEvents.getOrCreate(cause, key.Namespace, key.Name, time.Now())
	c.mu.Lock()
	defer c.mu.Unlock()
	list, ok := (*value).(*pendingLinkList)
	if !ok {
		list = &pendingLinkList{key: key}
	}
	switch expired, ok := cause.Value.(*pendingLinkList); {
	case ok:
		c.moveLinksLocked(list, expired)
	case c.pendingLinkCount >= maxPendingLinks || len(list.links) == maxLinksPerKey:
		list.discardedCount++
		c.tracer.hooks.reportDropped(Forgotten, 1)
	default:
		link := pendingLink{enqueueOrder: c.nextLinkSequence, watchEvent: event}
		if state := c.inFlightByKey[key]; state != nil && state.reconcileSpan != nil && cause.Source == c.name {
			link.requeuingReconcileLink = newSpanLink(state.reconcileSpan.SpanContext(), cause)
		}
		list.links = append(list.links, link)
		c.nextLinkSequence, c.pendingLinkCount = c.nextLinkSequence+1, c.pendingLinkCount+1
	}
	if len(list.links) > 0 { // Empty lists do not count toward maxPendingLinks, so storing them would use unbounded memory.
		*value = list
	}
}

// moveLinksLocked merges src into dst and empties src. Beyond maxLinksPerKey, it drops the newest
// links.
func (c *Controller) moveLinksLocked(dst, src *pendingLinkList) {
	dst.links = append(dst.links, src.links...)
	slices.SortFunc(dst.links, func(a, b pendingLink) int { return cmp.Compare(a.enqueueOrder, b.enqueueOrder) })
	excess := max(len(dst.links)-maxLinksPerKey, 0)
	dst.links = slices.Delete(dst.links, len(dst.links)-excess, len(dst.links))
	dst.discardedCount += src.discardedCount + excess
	src.links, src.discardedCount = nil, 0
	c.pendingLinkCount -= excess
	c.tracer.hooks.reportDropped(Forgotten, excess)
}

// onRelease frees a list of span links that the queue has discarded. If a stale cache postponed the
// key's reconcile, the links are kept for the next attempt instead.
func (c *Controller) onRelease(value any) {
	list := value.(*pendingLinkList) //nolint:forcetypeassert // Only onCause stores values.
	c.mu.Lock()
	defer c.mu.Unlock()
	if state := c.inFlightByKey[list.key]; state != nil && state.postponedByStaleCache {
		c.moveLinksLocked(&state.pendingLinkList, list)
	}
	c.pendingLinkCount -= len(list.links)
}
