package concurrency

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/formats/runmessage"
)

// A blockedHolder is a run that holds a slot and cannot complete, because one of its descendants is
// queued in another group.
type blockedHolder struct {
	slotHolder, queuedDescendant *member
	descendantGroup              groupKey
}

// deadlockMessageLocked returns a message if the group is deadlocked: its slot holders wait for
// other groups in a cycle. It enqueues the other runs of the cycle, so that they report it too. A
// cycle always includes a queued child run, so callers can skip top-level runs.
func (g *Groups) deadlockMessageLocked(group groupKey) string {
	queues, stuck := map[groupKey]queue{}, map[groupKey][]blockedHolder{}
	for todo := []groupKey{group}; len(todo) > 0; todo = todo[1:] {
		if _, visited := stuck[todo[0]]; !visited {
			stuck[todo[0]] = g.blockedHoldersLocked(todo[0], queues)
			for _, d := range stuck[todo[0]] {
				todo = append(todo, d.descendantGroup)
			}
		}
	}
	// Remove the groups that can advance, until only those that wait for each other remain.
	for before := 0; before != len(stuck); {
		before = len(stuck)
		for key, blocked := range stuck {
			stuck[key] = slices.DeleteFunc(blocked, func(d blockedHolder) bool { _, ok := stuck[d.descendantGroup]; return !ok })
			if !blockedHoldersFillGroup(stuck[key], queues[key].oldestWaiting()) {
				delete(stuck, key)
			}
		}
	}
	if len(stuck[group]) == 0 {
		return ""
	}
	var waits []string
	for _, key := range slices.SortedFunc(maps.Keys(stuck), func(a, b groupKey) int { return strings.Compare(a.nameHash, b.nameHash) }) {
		for _, d := range stuck[key] {
			waits = append(waits, fmt.Sprintf("%s holds %q and waits for %q", d.slotHolder.kindAndName(), d.slotHolder.Group, d.queuedDescendant.Group))
			if !runmessage.Deadlock.Starts(d.queuedDescendant.conditionMessage) {
				d.queuedDescendant.kind.enqueueRun(d.queuedDescendant.key)
			}
		}
	}
	return runmessage.Deadlock.Format("concurrency groups wait for each other in a cycle: " + joinFirstFewSorted(waits) +
		". Cancel one of these runs, and make all pipelines take the groups in the same order")
}

// blockedHoldersLocked returns the slot holders of a group that wait for a queued descendant.
func (g *Groups) blockedHoldersLocked(group groupKey, queues map[groupKey]queue) (all []blockedHolder) {
	memberOf := func(group groupKey, uid types.UID) *member {
		if _, read := queues[group]; !read {
			queues[group] = g.readQueueLocked(group)
		}
		return g.members[group][uid]
	}
	for _, s := range g.runKinds {
		for _, descendant := range s.descendants.byGroup.Objects(group) {
			waitsIn, grouped := s.groupOf(descendant)
			if !grouped {
				continue
			}
			uid, _ := descendant.Label(crds.LabelSlot + group.nameHash)
			holder, waiter := memberOf(group, types.UID(uid)), memberOf(waitsIn, descendant.UID())
			if holder == nil || waiter == nil {
				continue
			}
			if holder.holdsSlot() && waiter.isWaiting() && waiter.rootRunUID == holder.rootRunUID {
				all = append(all, blockedHolder{slotHolder: holder, queuedDescendant: waiter, descendantGroup: waitsIn})
			}
		}
	}
	return all
}

// blockedHoldersFillGroup reports whether the blocked runs alone keep the queue's head from
// starting.
func blockedHoldersFillGroup(blocked []blockedHolder, head *member) bool {
	if head == nil {
		return false
	}
	holders, limit := map[*member]bool{}, head.Limit
	for _, d := range blocked {
		holders[d.slotHolder], limit = true, min(limit, d.slotHolder.Limit)
	}
	return len(holders) >= limit
}
