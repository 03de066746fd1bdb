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

// These limits on links, per reconcile and per controller, bound memory to about 10 MB.
const maxLinksPerKey, maxPendingLinks = 32, 16384

// pendingLink is the span link for one enqueue.
type pendingLink struct {
	seq        int         // orders the links by enqueue
	watchEvent *watchEvent // the watch event, if any
	requeuedBy trace.Link  // the reconcile that requeued the key, if any
}

// linkList is the workqueue.Cause.Value of a key's causes. Controller.mu guards it.
type linkList struct {
	key       types.NamespacedName
	links     []pendingLink
	discarded int // links discarded because of the limits
}

func newLink(target trace.SpanContext, cause workqueue.Cause) trace.Link {
	label := attribute.String("millrace.cause", strings.TrimSpace(cause.Source+" "+cause.Event))
	return trace.Link{SpanContext: target, Attributes: []attribute.KeyValue{label}}
}

// onCause adds the link for a cause, or the links of an expired delay, to the list in value.
func (c *Controller) onCause(key types.NamespacedName, cause workqueue.Cause, value *any) {
	event := c.tracer.latestEvents.getOrCreate(cause, key.Namespace, key.Name, time.Now())
	c.mu.Lock()
	defer c.mu.Unlock()
	list, ok := (*value).(*linkList)
	if !ok {
		list = &linkList{key: key}
	}
	switch expired, ok := cause.Value.(*linkList); {
	case ok:
		c.moveLinksLocked(list, expired)
	case c.pendingCount >= maxPendingLinks || len(list.links) == maxLinksPerKey:
		list.discarded++
		c.tracer.hooks.reportDropped(Forgotten, 1)
	default:
		link := pendingLink{seq: c.linkSeq, watchEvent: event}
		if w := c.inFlight[key]; w != nil && w.span != nil && cause.Source == c.name {
			link.requeuedBy = newLink(w.span.SpanContext(), cause)
		}
		list.links = append(list.links, link)
		c.linkSeq, c.pendingCount = c.linkSeq+1, c.pendingCount+1
	}
	if len(list.links) > 0 { // At the total limit, a new key gets no list.
		*value = list
	}
}

// moveLinksLocked merges src into dst and empties src. The oldest links are kept.
func (c *Controller) moveLinksLocked(dst, src *linkList) {
	dst.links = append(dst.links, src.links...)
	slices.SortFunc(dst.links, func(a, b pendingLink) int { return cmp.Compare(a.seq, b.seq) })
	excess := max(len(dst.links)-maxLinksPerKey, 0)
	dst.links = slices.Delete(dst.links, len(dst.links)-excess, len(dst.links))
	dst.discarded += src.discarded + excess
	src.links, src.discarded = nil, 0
	c.pendingCount -= excess
	c.tracer.hooks.reportDropped(Forgotten, excess)
}

// onRelease frees the links of discarded causes. The queue discards the causes of a postponed
// reconcile too, so their links are kept for the reconcile that follows.
func (c *Controller) onRelease(value any) {
	list := value.(*linkList) //nolint:forcetypeassert // Only onCause stores values.
	c.mu.Lock()
	defer c.mu.Unlock()
	if w := c.inFlight[list.key]; w != nil && w.postponed {
		c.moveLinksLocked(&w.linkList, list)
	}
	c.pendingCount -= len(list.links)
}
