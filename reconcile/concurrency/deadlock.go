package concurrency

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"
)

const deadlockPrefix = "Deadlock: "

// A dependency is a holder of a slot that cannot complete before a queued descendant starts.
type dependency struct {
	holder, waiter *member
	waitsIn        groupKey
}

// deadlockLocked returns a message if no slot of the group can become free, because its
// holders wait for groups whose holders wait in turn. It enqueues the other runs of the
// cycle, so that they report it too.
//
// A queued descendant always closes the cycle, so it is enough to check those.
func (g *Groups) deadlockLocked(group groupKey) string {
	queues, stuck := map[groupKey]queue{}, map[groupKey][]dependency{}
	for todo := []groupKey{group}; len(todo) > 0; todo = todo[1:] {
		if _, visited := stuck[todo[0]]; !visited {
			stuck[todo[0]] = g.dependenciesLocked(todo[0], queues)
			for _, d := range stuck[todo[0]] {
				todo = append(todo, d.waitsIn)
			}
		}
	}
	// Remove the groups that can advance, until only those that wait for each other remain.
	for before := 0; before != len(stuck); {
		before = len(stuck)
		for key, dependencies := range stuck {
			stuck[key] = slices.DeleteFunc(dependencies, func(d dependency) bool { _, ok := stuck[d.waitsIn]; return !ok })
			if !holdersFillGroup(stuck[key], queues[key].head()) {
				delete(stuck, key)
			}
		}
	}
	if len(stuck[group]) == 0 {
		return ""
	}
	var waits []string
	for _, key := range slices.SortedFunc(maps.Keys(stuck), func(a, b groupKey) int { return strings.Compare(a.label, b.label) }) {
		for _, d := range stuck[key] {
			waits = append(waits, fmt.Sprintf("%s holds %q and waits for %q", d.holder.describe(), d.holder.Group, d.waiter.Group))
			if !strings.HasPrefix(d.waiter.message, deadlockPrefix) {
				d.waiter.source.enqueue(d.waiter.key)
			}
		}
	}
	return deadlockPrefix + "concurrency groups wait for each other in a cycle: " + joinSorted(waits) +
		". Cancel one of these runs, and make all pipelines take the groups in the same order"
}

// dependenciesLocked returns the dependencies of a group's holders. It reads each queue once.
func (g *Groups) dependenciesLocked(group groupKey, queues map[groupKey]queue) (all []dependency) {
	memberOf := func(group groupKey, uid types.UID) *member {
		if _, read := queues[group]; !read {
			queues[group] = g.queueLocked(group)
		}
		return g.members[group][uid]
	}
	for _, s := range g.sources {
		for _, descendant := range s.descendants.index.Objects(group) {
			waitsIn, grouped := s.groupOf(descendant)
			if !grouped {
				continue
			}
			uid, _ := descendant.Label(slotPrefix + group.label)
			holder, waiter := memberOf(group, types.UID(uid)), memberOf(waitsIn, descendant.UID())
			if holder != nil && holder.holdsSlot() && waiter != nil && waiter.waits() && waiter.root == holder.root {
				all = append(all, dependency{holder, waiter, waitsIn})
			}
		}
	}
	return all
}

// holdersFillGroup reports whether the holders of these dependencies alone leave no slot for head.
func holdersFillGroup(dependencies []dependency, head *member) bool {
	if head == nil {
		return false
	}
	holders, limit := map[*member]bool{}, head.Limit
	for _, d := range dependencies {
		holders[d.holder], limit = true, min(limit, d.holder.Limit)
	}
	return len(holders) >= limit
}
