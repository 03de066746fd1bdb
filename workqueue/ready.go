package workqueue

// Indexes of the two priority levels in readyQueue.byPriority.
const (
	normalPriority = iota
	lowPriority
)

// readyQueue orders the ready keys. It picks a priority level, then the next namespace at that
// level, then that namespace's oldest key, preferring urgent keys.
type readyQueue[K comparable] struct {
	byPriority            [2]priorityLevel[K]
	namespaces            map[string]*namespaceQueues[K]
	lowPriorityStarvation starvationGuard
}

// priorityLevel holds the ready keys of one priority and serves their namespaces round-robin. So
// 10,000 keys in one namespace delay another namespace's key by only one Get.
type priorityLevel[K comparable] struct {
	head, tail *subqueue[K]
	keyCount   int
}

// namespaceQueues holds the ready keys of one namespace, by priority. It is deleted when the queue
// has no more entries in that namespace.
type namespaceQueues[K comparable] struct {
	name       string
	refCount   int // number of keyEntry values that point to this struct, ready or not
	byPriority [2]subqueue[K]
}

// subqueue holds the ready keys of one namespace at one priority level. It can be empty and still in the
// round-robin, if its last key has moved to another priority. pop then skips and removes it.
type subqueue[K comparable] struct {
	urgentKeys, nonUrgentKeys entryList[K]
	nonUrgentStarvation       starvationGuard
	inRoundRobin              bool
	next                      *subqueue[K]
}

// starvationGuard gives lower-priority keys a turn after they were skipped a few times. Going by their
// waiting time would not work: after a restart, they have all waited long and would always go first.
type starvationGuard struct{ timesSkipped int }

// isLowerPriorityTurn reports whether a lower-priority key goes next. While both priorities have
// ready keys, it returns true once in every callsPerTurn calls.
func (g *starvationGuard) isLowerPriorityTurn(higherPriorityKeys, lowerPriorityKeys, callsPerTurn int) bool {
	if lowerPriorityKeys == 0 {
		return false
	}
	if higherPriorityKeys > 0 && g.timesSkipped < callsPerTurn-1 {
		g.timesSkipped++
		return false
	}
	g.timesSkipped = 0
	return true
}

func (r *readyQueue[K]) len() int {
	return r.byPriority[normalPriority].keyCount + r.byPriority[lowPriority].keyCount
}

// findListForEntry returns the priority level, subqueue and list in which e belongs.
func (r *readyQueue[K]) findListForEntry(e *keyEntry[K]) (*priorityLevel[K], *subqueue[K], *entryList[K]) {
	i := normalPriority
	if e.schedule.hasFlag(flagLowPriority) {
		i = lowPriority
	}
	sub := &e.namespaceQueues.byPriority[i]
	if e.schedule.hasFlag(flagHighPriority) {
		return &r.byPriority[i], sub, &sub.urgentKeys
	}
	return &r.byPriority[i], sub, &sub.nonUrgentKeys
}

func (r *readyQueue[K]) push(e *keyEntry[K]) {
	level, sub, keys := r.findListForEntry(e)
	if !sub.inRoundRobin {
		level.pushBack(sub)
	}
	keys.push(e)
	level.keyCount++
}

func (r *readyQueue[K]) remove(e *keyEntry[K]) {
	level, _, keys := r.findListForEntry(e)
	keys.remove(e)
	level.decrementKeyCount()
}

// pop removes and returns the next key, or nil if no key is ready. The intervals are
// Config.LowEvery and Config.PlainEvery.
func (r *readyQueue[K]) pop(lowPriorityInterval, nonUrgentInterval int) *keyEntry[K] {
	level := &r.byPriority[normalPriority]
	if r.lowPriorityStarvation.isLowerPriorityTurn(level.keyCount, r.byPriority[lowPriority].keyCount, lowPriorityInterval) {
		level = &r.byPriority[lowPriority]
	}
	for level.head != nil {
		sub := level.popFront()
		keys := &sub.urgentKeys
		if sub.nonUrgentStarvation.isLowerPriorityTurn(keys.size, sub.nonUrgentKeys.size, nonUrgentInterval) {
			keys = &sub.nonUrgentKeys
		}
		if e := keys.head; e != nil {
			keys.remove(e)
			if sub.len() > 0 {
				level.pushBack(sub)
			}
			level.decrementKeyCount()
			return e
		}
	}
	return nil
}

func (s *subqueue[K]) len() int { return s.urgentKeys.size + s.nonUrgentKeys.size }

func (l *priorityLevel[K]) pushBack(sub *subqueue[K]) {
	if l.head == nil {
		l.head = sub
	} else {
		l.tail.next = sub
	}
	l.tail, sub.inRoundRobin = sub, true
}

func (l *priorityLevel[K]) popFront() *subqueue[K] {
	sub := l.head
	l.head, sub.next, sub.inRoundRobin = sub.next, nil, false
	return sub
}

// decrementKeyCount records that a key was removed. If no keys remain, it also removes the empty
// subqueues from the round-robin.
func (l *priorityLevel[K]) decrementKeyCount() {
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
	ns.refCount++
	return ns
}

func (r *readyQueue[K]) releaseNamespace(ns *namespaceQueues[K]) {
	if ns.refCount--; ns.refCount == 0 {
		delete(r.namespaces, ns.name)
	}
}
