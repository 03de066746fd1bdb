package workqueue

// Indexes of the two priority levels in readyQueue.byPriority.
const (
	normalPriority = iota
	lowPriority
)

// readyQueue orders the ready keys. It picks a priority level, then the next namespace at that
// level, then that namespace's oldest key, preferring urgent keys.
type readyQueue[K comparable] struct {
	byPriority       [2]priorityLevel[K]
	namespaces       map[string]*namespaceQueues[K]
	lowPriorityGuard starvationGuard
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
	keyCount   int // number of entries in this namespace, ready or not
	byPriority [2]subqueue[K]
}

// subqueue holds the ready keys of one namespace at one priority level. A subqueue can become empty
// when a key changes priority. It is then removed from the round-robin lazily.
type subqueue[K comparable] struct {
	urgentKeys, nonUrgentKeys entryList[K]
	nonUrgentGuard            starvationGuard
	inRoundRobin              bool
	next                      *subqueue[K]
}

// starvationGuard counts how often lower-priority keys were passed over. It does not use their age,
// because after a restart all low-priority keys are old and would always go first.
type starvationGuard struct{ timesSkipped int }

// shouldServeLower reports whether a lower-priority key goes next. higher and lower are the numbers
// of ready keys at each priority. While both are nonzero, one call in every period returns true.
func (g *starvationGuard) shouldServeLower(higher, lower, period int) bool {
	if lower == 0 {
		return false
	}
	if higher > 0 && g.timesSkipped < period-1 {
		g.timesSkipped++
		return false
	}
	g.timesSkipped = 0
	return true
}

func (r *readyQueue[K]) len() int {
	return r.byPriority[normalPriority].keyCount + r.byPriority[lowPriority].keyCount
}

// listFor returns the priority level, subqueue and list in which e belongs.
func (r *readyQueue[K]) listFor(e *keyEntry[K]) (*priorityLevel[K], *subqueue[K], *entryList[K]) {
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
	level, sub, keys := r.listFor(e)
	if !sub.inRoundRobin {
		level.pushBack(sub)
	}
	keys.push(e)
	level.keyCount++
}

func (r *readyQueue[K]) remove(e *keyEntry[K]) {
	level, _, keys := r.listFor(e)
	keys.remove(e)
	level.decrementKeyCount()
}

// pop removes and returns the next key, or nil if no key is ready.
func (r *readyQueue[K]) pop(lowEvery, plainEvery int) *keyEntry[K] {
	level := &r.byPriority[normalPriority]
	if r.lowPriorityGuard.shouldServeLower(level.keyCount, r.byPriority[lowPriority].keyCount, lowEvery) {
		level = &r.byPriority[lowPriority]
	}
	for level.head != nil {
		sub := level.popFront()
		keys := &sub.urgentKeys
		if sub.nonUrgentGuard.shouldServeLower(keys.size, sub.nonUrgentKeys.size, plainEvery) {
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

// decrementKeyCount counts a removed key. After the last key, it unlinks all remaining subqueues.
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
	ns.keyCount++
	return ns
}

func (r *readyQueue[K]) releaseNamespace(ns *namespaceQueues[K]) {
	if ns.keyCount--; ns.keyCount == 0 {
		delete(r.namespaces, ns.name)
	}
}
