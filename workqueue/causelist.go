package workqueue

import (
	"math"
	"time"
)

// maxSharedCauses limits causePool.shared. A worker pool uses only a few distinct causes.
const maxSharedCauses = 16

// causeNode is the compact form of a Cause (128 bytes), stored in a linked list per key.
type causeNode struct {
	source, event, name, oldRV, newRV string

	count       int32 // at least 1
	shared      bool  // many delayed keys point to this node, so its times are unset
	first, last int64
	value       any // set only on the head of a list
	next        *causeNode
}

func (n *causeNode) copyFrom(c *Cause) {
	n.source, n.event, n.name, n.oldRV, n.newRV = c.Source, c.Event, c.Name, c.OldRV, c.NewRV
	n.count = int32(min(max(c.Count, 1), math.MaxInt32))
}

// copyTo sets all fields of c except the times.
func (n *causeNode) copyTo(c *Cause) {
	c.Source, c.Event, c.Name, c.OldRV, c.NewRV, c.Count, c.Value = n.source, n.event, n.name, n.oldRV, n.newRV, int(n.count), n.value
}

func (n *causeNode) matches(c *Cause) bool {
	return n.event == c.Event && n.source == c.Source && n.name == c.Name
}

func (n *causeNode) increment(c *Cause, now int64) {
	n.count = int32(min(int64(n.count)+int64(max(c.Count, 1)), math.MaxInt32))
	n.last = now
}

func appendCauses(causes []Cause, head *causeNode, epoch time.Time) []Cause {
	for n := head; n != nil; n = n.next {
		causes = append(causes, Cause{})
		c := &causes[len(causes)-1] // A Cause is large, so fill it in place.
		n.copyTo(c)
		c.First = epoch.Add(time.Duration(n.first))
		c.Last = c.First
		if n.last != n.first {
			c.Last = epoch.Add(time.Duration(n.last))
		}
	}
	return causes
}

// causePool builds the cause lists of one queue and recycles their nodes.
type causePool struct {
	maxCauses int
	onRelease func(value any) // Trace.OnRelease
	free      *causeNode
	freeCount int
	shared    []*causeNode // interned delay causes
}

// add records c in a list. A cause with the same source, event and name as an existing one
// is merged into it. The last slot is reserved for Others, which counts all overflow.
func (p *causePool) add(head **causeNode, c *Cause, now int64) {
	if c.Event == "" && c.Source == "" {
		return
	}
	length, link := 0, head
	for n := *head; n != nil; n = n.next {
		if n.matches(c) {
			n.increment(c, now)
			if c.NewRV != "" {
				n.newRV = c.NewRV
			}
			return
		}
		if length++; length == p.maxCauses {
			n.increment(c, now)
			return
		}
		link = &n.next
	}
	n := p.newNode(c)
	if length == p.maxCauses-1 {
		*n = causeNode{event: Others, count: n.count}
	}
	n.first, n.last, *link = now, now, n
}

// newDelayCause returns a node for the cause of a delay or backoff. If intern is set,
// causes that name no object are shared, because 100,000 keys may back off with the same cause.
func (p *causePool) newDelayCause(c *Cause, intern bool) *causeNode {
	if c.Event == "" && c.Source == "" {
		return nil
	}
	if intern && c.Name == "" && c.OldRV == "" && c.NewRV == "" && c.Count <= 1 {
		for _, n := range p.shared {
			if n.matches(c) {
				return n
			}
		}
		if len(p.shared) < maxSharedCauses {
			n := &causeNode{shared: true}
			n.copyFrom(c)
			p.shared = append(p.shared, n)
			return n
		}
	}
	return p.newNode(c)
}

func (p *causePool) newNode(c *Cause) *causeNode {
	n := p.free
	if n == nil {
		n = &causeNode{}
	} else {
		p.free, n.next = n.next, nil
		p.freeCount--
	}
	n.copyFrom(c)
	return n
}

// release empties a list. It zeroes recycled nodes so that their strings can be collected.
func (p *causePool) release(head **causeNode) {
	for n := *head; n != nil; n = *head {
		*head = n.next
		if n.value != nil && p.onRelease != nil {
			p.onRelease(n.value)
		}
		if !n.shared && p.freeCount < maxPooled {
			*n = causeNode{next: p.free}
			p.free = n
			p.freeCount++
		}
	}
}
