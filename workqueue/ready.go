package workqueue

// Indexes of the two priority lanes.
const (
	normalLane = iota
	lowLane
)

// readyQueue orders the ready keys. It picks a priority lane, then the next namespace in
// that lane, then that namespace's oldest key, preferring urgent keys.
type readyQueue[K comparable] struct {
	lanes      [2]lane[K]
	namespaces map[string]*namespaceQueues[K]
	lowGuard   starvationGuard
}

// lane serves namespaces round-robin. A flood of 10,000 keys in one namespace therefore
// delays another namespace's key by only one turn.
type lane[K comparable] struct {
	head, tail *subqueue[K]
	keyCount   int
}

// namespaceQueues exists as long as the queue has an entry in the namespace.
type namespaceQueues[K comparable] struct {
	name     string
	keyCount int // entries in any state
	byLane   [2]subqueue[K]
}

// subqueue holds the ready keys of one namespace in one lane. If its last key moves to the
// other lane, it stays in the rotation until its turn comes or the lane is empty.
type subqueue[K comparable] struct {
	urgent, nonUrgent list[K]
	nonUrgentGuard    starvationGuard
	inRotation        bool
	next              *subqueue[K]
}

// starvationGuard counts how often lower-priority keys were passed over. It counts turns
// instead of time, because after a restart all low-priority keys are old, and an age limit
// would then invert the priorities.
type starvationGuard struct{ skipped int }

// preferLower reports whether a lower-priority key goes next, given how many keys of each
// priority are ready. While both kinds are ready, it returns true once per period.
func (g *starvationGuard) preferLower(higher, lower, period int) bool {
	if lower == 0 {
		return false
	}
	if higher > 0 && g.skipped < period-1 {
		g.skipped++
		return false
	}
	g.skipped = 0
	return true
}

func (r *readyQueue[K]) len() int { return r.lanes[normalLane].keyCount + r.lanes[lowLane].keyCount }

// locate returns the lane, subqueue and list that match the priority of e.
func (r *readyQueue[K]) locate(e *entry[K]) (*lane[K], *subqueue[K], *list[K]) {
	i := normalLane
	if e.schedule.has(flagLowPriority) {
		i = lowLane
	}
	sub := &e.namespace.byLane[i]
	if e.schedule.has(flagHighPriority) {
		return &r.lanes[i], sub, &sub.urgent
	}
	return &r.lanes[i], sub, &sub.nonUrgent
}

func (r *readyQueue[K]) push(e *entry[K]) {
	lane, sub, keys := r.locate(e)
	if !sub.inRotation {
		lane.pushBack(sub)
	}
	keys.push(e)
	lane.keyCount++
}

func (r *readyQueue[K]) remove(e *entry[K]) {
	lane, _, keys := r.locate(e)
	keys.remove(e)
	lane.keyRemoved()
}

// pop removes and returns the next key, or nil if no key is ready.
func (r *readyQueue[K]) pop(lowEvery, plainEvery int) *entry[K] {
	lane := &r.lanes[normalLane]
	if r.lowGuard.preferLower(lane.keyCount, r.lanes[lowLane].keyCount, lowEvery) {
		lane = &r.lanes[lowLane]
	}
	for lane.head != nil {
		sub := lane.popFront()
		keys := &sub.urgent
		if sub.nonUrgentGuard.preferLower(keys.size, sub.nonUrgent.size, plainEvery) {
			keys = &sub.nonUrgent
		}
		if e := keys.head; e != nil {
			keys.remove(e)
			if sub.len() > 0 {
				lane.pushBack(sub)
			}
			lane.keyRemoved()
			return e
		}
	}
	return nil
}

func (s *subqueue[K]) len() int { return s.urgent.size + s.nonUrgent.size }

func (l *lane[K]) pushBack(sub *subqueue[K]) {
	if l.head == nil {
		l.head = sub
	} else {
		l.tail.next = sub
	}
	l.tail, sub.inRotation = sub, true
}

func (l *lane[K]) popFront() *subqueue[K] {
	sub := l.head
	l.head, sub.next, sub.inRotation = sub.next, nil, false
	return sub
}

// keyRemoved updates the key count and clears the rotation when the lane becomes empty.
func (l *lane[K]) keyRemoved() {
	l.keyCount--
	for l.keyCount == 0 && l.head != nil {
		l.popFront()
	}
}

func (r *readyQueue[K]) retainNamespace(name string) *namespaceQueues[K] {
	ns := r.namespaces[name]
	if ns == nil {
		ns = &namespaceQueues[K]{name: name}
		r.namespaces[name] = ns
	}
	ns.keyCount++
	return ns
}

func (r *readyQueue[K]) releaseNamespace(ns *namespaceQueues[K]) {
	if ns.keyCount--; ns.keyCount == 0 {
		delete(r.namespaces, ns.name)
	}
}
