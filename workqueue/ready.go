package workqueue

import "slices"

// readyQueue orders the ready keys. It picks a priority level, then the next namespace at that
// level, then that namespace's oldest key, preferring urgent keys.
type readyQueue[K comparable] struct {
	normal, low           priorityLevel[K] // urgent keys are at the normal level
	lowPriorityStarvation starvationGuard

	namespaceOf          func(K) string
	lowEvery, plainEvery int
}

// priorityLevel serves its namespaces round-robin. So 10,000 keys in one namespace delay another namespace's key by only one Get.
type priorityLevel[K comparable] struct {
	byName   map[string]*subqueue[K] // the namespaces that have a key at this level
	turns    []*subqueue[K]          // the same namespaces, in the order of their turns
	keyCount int
}

// subqueue holds the ready keys of one namespace at one priority level, oldest first.
type subqueue[K comparable] struct {
	namespace                 string
	urgentKeys, nonUrgentKeys []*keyEntry[K]
	nonUrgentStarvation       starvationGuard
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

func newReadyQueue[K comparable](cfg Config[K]) readyQueue[K] {
	return readyQueue[K]{
		normal:      priorityLevel[K]{byName: map[string]*subqueue[K]{}},
		low:         priorityLevel[K]{byName: map[string]*subqueue[K]{}},
		namespaceOf: cfg.Namespace,
		lowEvery:    cfg.LowEvery,
		plainEvery:  cfg.PlainEvery,
	}
}

func (r *readyQueue[K]) len() int { return r.normal.keyCount + r.low.keyCount }

// placeOf returns the priority level, subqueue and slice in which e belongs. It creates a missing subqueue.
func (r *readyQueue[K]) placeOf(e *keyEntry[K]) (*priorityLevel[K], *subqueue[K], *[]*keyEntry[K]) {
	level := &r.normal
	if e.schedule.priority == lowPriority {
		level = &r.low
	}
	namespace := r.namespaceOf(e.key)
	sub := level.byName[namespace]
	if sub == nil {
		sub = &subqueue[K]{namespace: namespace}
		level.byName[namespace], level.turns = sub, append(level.turns, sub)
	}
	if e.schedule.priority == highPriority {
		return level, sub, &sub.urgentKeys
	}
	return level, sub, &sub.nonUrgentKeys
}

func (r *readyQueue[K]) push(e *keyEntry[K]) {
	level, _, keys := r.placeOf(e)
	*keys = append(*keys, e)
	level.keyCount++
}

// remove takes e out of turn. It searches the keys of e's namespace, but is called only when a ready key's priority rises.
func (r *readyQueue[K]) remove(e *keyEntry[K]) {
	level, sub, keys := r.placeOf(e)
	*keys = without(*keys, e)
	level.keyCount--
	if sub.len() == 0 {
		delete(level.byName, sub.namespace)
		level.turns = without(level.turns, sub)
	}
}

// pop removes and returns the next key. The queue must not be empty.
func (r *readyQueue[K]) pop() *keyEntry[K] {
	level := &r.normal
	if r.lowPriorityStarvation.isLowerPriorityTurn(r.normal.keyCount, r.low.keyCount, r.lowEvery) {
		level = &r.low
	}
	sub := popFront(&level.turns)
	keys := &sub.urgentKeys
	if sub.nonUrgentStarvation.isLowerPriorityTurn(len(sub.urgentKeys), len(sub.nonUrgentKeys), r.plainEvery) {
		keys = &sub.nonUrgentKeys
	}
	e := popFront(keys)
	level.keyCount--
	if sub.len() > 0 {
		level.turns = append(level.turns, sub)
	} else {
		delete(level.byName, sub.namespace)
	}
	return e
}

func (s *subqueue[K]) len() int { return len(s.urgentKeys) + len(s.nonUrgentKeys) }

func popFront[T any](s *[]*T) *T {
	first := (*s)[0]
	(*s)[0] = nil // The slice's array would otherwise keep the element alive.
	*s = (*s)[1:]
	return first
}

func without[T comparable](s []T, element T) []T {
	i := slices.Index(s, element)
	return slices.Delete(s, i, i+1)
}
