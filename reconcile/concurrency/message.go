package concurrency

import (
	"fmt"
	"slices"
	"strings"
)

// staleHoldersSuffix ends the holders' names in a message that is not kept up to date.
const staleHoldersSuffix = " when this run was queued"

// fullMessageLocked explains why m has no slot, and names the holders.
//
// Only the head's message follows the holders. Updating the others would cost a write for
// each of them whenever the queue advances.
func (g *Groups) fullMessageLocked(group groupKey, q queue, m *member) string {
	if m.root != m.UID {
		if message := g.deadlockLocked(group); message != "" {
			return message
		}
	}
	head := q.head()
	if m != head && strings.Contains(m.message, staleHoldersSuffix) {
		return m.message
	}
	var holders []string
	for _, other := range q {
		if other.holdsSlot() {
			holders = append(holders, other.describe())
		}
	}
	if m == head || len(holders) == 0 {
		for uid, holder := range g.formerHoldersLocked(group) {
			if uid != m.UID {
				holders = append(holders, "the remaining pods of "+holder.name)
			}
		}
	}
	if len(holders) == 0 && head != nil { // the head is about to start
		holders = append(holders, head.describe())
	}
	held := "held by " + joinSorted(holders)
	if m != head {
		held += staleHoldersSuffix
	}
	return fmt.Sprintf("Waiting for a slot in concurrency group %q (limit %d), %s; its runs have the label %s=%s", m.Group, m.Limit, held, Label, group.label)
}

func newcomerMessage(m *member, older string) string {
	return fmt.Sprintf("Waiting in concurrency group %q for the older %s, which may join the group when its definition is resolved", m.Group, older)
}

// joinSorted joins the first few items in sorted order, so that a message changes only with them.
func joinSorted(items []string) string {
	const maxItems = 4
	slices.Sort(items)
	items = slices.Compact(items)
	if len(items) > maxItems {
		return fmt.Sprintf("%s and %d more", strings.Join(items[:maxItems], ", "), len(items)-maxItems)
	}
	return strings.Join(items, ", ")
}
