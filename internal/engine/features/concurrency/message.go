package concurrency

import (
	"fmt"
	"slices"
	"strings"

	"millrace/internal/formats/runmessage"
)

// groupFullMessageLocked returns a queued run's condition message, naming the slot holders.
//
// Only the message of the first queued run is kept up to date. Updating the others would cost a
// write for each of them whenever the queue advances.
func (g *Groups) groupFullMessageLocked(group groupKey, q queue, m *member) string {
	if m.rootRunUID != m.UID {
		if message := g.deadlockMessageLocked(group); message != "" {
			return message
		}
	}
	head := q.oldestWaiting()
	if m != head && runmessage.HeldWhenQueued.In(m.conditionMessage) {
		return m.conditionMessage
	}
	var holders []string
	for _, other := range q {
		if other.holdsSlot() {
			holders = append(holders, other.kindAndName())
		}
	}
	if m == head || len(holders) == 0 {
		for uid, holder := range g.formerSlotHoldersLocked(group) {
			if uid != m.UID {
				holders = append(holders, "the remaining pods of "+holder.name)
			}
		}
	}
	if len(holders) == 0 && head != nil { // the first queued run is about to take the slot
		holders = append(holders, head.kindAndName())
	}
	held := "held by " + joinFirstFewSorted(holders)
	if m != head {
		held += runmessage.HeldWhenQueued.Format()
	}
	if why := q.whyNotCancelled(m); m.Cancel && why != "" {
		held += "; " + why
	}
	return fmt.Sprintf("Waiting for a slot in concurrency group %q (limit %d), %s; its runs have the label %s=%s",
		m.Group, m.Limit, held, Label, group.nameHash)
}

func waitingForOlderRunMessage(m *member, olderRunName string) string {
	return fmt.Sprintf("Waiting in concurrency group %q for the older %s, which may join the group when its definition is resolved", m.Group, olderRunName)
}

// joinFirstFewSorted sorts items and joins the first few. Sorting keeps a message stable across reconciles.
func joinFirstFewSorted(items []string) string {
	const maxItems = 4
	slices.Sort(items)
	items = slices.Compact(items)
	if len(items) > maxItems {
		return fmt.Sprintf("%s and %d more", strings.Join(items[:maxItems], ", "), len(items)-maxItems)
	}
	return strings.Join(items, ", ")
}
