package workqueue

import (
	"math"
	"time"
)

// maxInternedCauses limits how many distinct causes delayed keys can share. A worker pool uses only a few.
const maxInternedCauses = 16

// causeNode is the compact form of a Cause (128 bytes), stored in a linked list per key.
type causeNode struct {
	source, eventType, objectName, oldRV, newRV string

	eventCount              int32 // at least 1
	interned                bool  // true if many delayed keys share this node; its timestamps are then unset
	firstSeenAt, lastSeenAt int64
	traceValue              any // data from Trace.OnCause; set only on the first node of a list
	next                    *causeNode
}

func (n *causeNode) copyFrom(c *Cause) {
	n.source, n.eventType, n.objectName, n.oldRV, n.newRV = c.Source, c.Event, c.Name, c.OldRV, c.NewRV
	n.eventCount = int32(min(max(c.Count, 1), math.MaxInt32))
}

// copyTo copies the node into c, except for the timestamps.
func (n *causeNode) copyTo(c *Cause) {
	c.Source, c.Event, c.Name, c.OldRV, c.NewRV, c.Count, c.Value = n.source, n.eventType, n.objectName, n.oldRV, n.newRV, int(n.eventCount), n.traceValue
}

func (n *causeNode) matches(c *Cause) bool {
	return n.eventType == c.Event && n.source == c.Source && n.objectName == c.Name
}

func (n *causeNode) addToEventCount(c *Cause, now int64) {
	n.eventCount = int32(min(int64(n.eventCount)+int64(max(c.Count, 1)), math.MaxInt32))
	n.lastSeenAt = now
}

func appendCauses(causes []Cause, head *causeNode, epoch time.Time) []Cause {
	for n := head; n != nil; n = n.next {
		causes = append(causes, Cause{})
		c := &causes[len(causes)-1] // A Cause is large, so fill it in place.
		n.copyTo(c)
		c.First = epoch.Add(time.Duration(n.firstSeenAt))
		c.Last = c.First
		if n.lastSeenAt != n.firstSeenAt {
			c.Last = epoch.Add(time.Duration(n.lastSeenAt))
		}
	}
	return causes
}

// recordCauseLocked records why a key was enqueued. The cause of a delay or backoff goes in e.delayCause, because Get reports
// it only if the delay expires. The argument rescheduled says whether the request changed the key's state or due time.
func (q *Queue[K]) recordCauseLocked(e *keyEntry[K], request schedule, c *Cause, rescheduled bool, now int64) {
	if request.state == Ready {
		q.causePool.addToList(&e.causes, c, now)
	} else if rescheduled {
		e.delayCause = q.causePool.newDelayCause(c, q.cfg.Trace.OnCause == nil)
	}
}

// causePool builds the cause lists of one queue and recycles their nodes.
type causePool struct {
	maxCauses     int
	onRelease     func(value any)
	freeNodes     *causeNode
	freeNodeCount int
	internedNodes []*causeNode // nodes shared by all delayed keys that have the same cause
}

// addToList appends c to the list at head, or merges c into a node with the same source, event and
// name. In a full list, the last node is an Others cause that counts all further events.
func (p *causePool) addToList(head **causeNode, c *Cause, now int64) {
	if c.Event == "" && c.Source == "" {
		return
	}
	length, link := 0, head
	for n := *head; n != nil; n = n.next {
		if n.matches(c) {
			n.addToEventCount(c, now)
			if c.NewRV != "" {
				n.newRV = c.NewRV
			}
			return
		}
		if length++; length == p.maxCauses {
			n.addToEventCount(c, now)
			return
		}
		link = &n.next
	}
	n := p.newNode(c)
	if length == p.maxCauses-1 {
		*n = causeNode{eventType: Others, eventCount: n.eventCount}
	}
	n.firstSeenAt, n.lastSeenAt, *link = now, now, n
}

// newDelayCause returns a node for the cause of a delay or backoff. Many keys back off for the same
// reason, such as "retry". If mayShareNode is true, they share one node for it to save memory.
func (p *causePool) newDelayCause(c *Cause, mayShareNode bool) *causeNode {
	if c.Event == "" && c.Source == "" {
		return nil
	}
	if mayShareNode && c.Name == "" && c.OldRV == "" && c.NewRV == "" && c.Count <= 1 {
		for _, n := range p.internedNodes {
			if n.matches(c) {
				return n
			}
		}
		if len(p.internedNodes) < maxInternedCauses {
			n := &causeNode{interned: true}
			n.copyFrom(c)
			p.internedNodes = append(p.internedNodes, n)
			return n
		}
	}
	return p.newNode(c)
}

func (p *causePool) newNode(c *Cause) *causeNode {
	n := p.freeNodes
	if n == nil {
		n = &causeNode{}
	} else {
		p.freeNodes, n.next = n.next, nil
		p.freeNodeCount--
	}
	n.copyFrom(c)
	return n
}

// releaseList empties the list at head and recycles its nodes. The nodes are zeroed so that their
// strings can be garbage collected.
func (p *causePool) releaseList(head **causeNode) {
	for n := *head; n != nil; n = *head {
		*head = n.next
		if n.traceValue != nil && p.onRelease != nil {
			p.onRelease(n.traceValue)
		}
		if !n.interned && p.freeNodeCount < maxFreeListSize {
			*n = causeNode{next: p.freeNodes}
			p.freeNodes = n
			p.freeNodeCount++
		}
	}
}
