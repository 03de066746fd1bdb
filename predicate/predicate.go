package predicate

import (
	"millrace/indexer"
	"millrace/wire"
)

// Func reports whether a change should trigger a reconcile.
type Func func(indexer.Change) bool

// GenerationChanged passes updates that change the generation or UID, or set a deletionTimestamp.
// It also passes resyncs and all changes that are not updates.
func GenerationChanged(c indexer.Change) bool {
	before, after, ok := oldAndNewObjects(c)
	return !ok || c.Resync ||
		before.Generation() != after.Generation() ||
		before.Deleting() != after.Deleting() ||
		before.UID() != after.UID()
}

// LabelChanged is like GenerationChanged, but compares labels instead of the generation. A label
// change does not increase the generation. To pass both kinds, combine the predicates with Or.
func LabelChanged(c indexer.Change) bool {
	before, after, ok := oldAndNewObjects(c)
	return !ok || c.Resync ||
		!sameLabels(before, after) ||
		before.Deleting() != after.Deleting() ||
		before.UID() != after.UID()
}

func sameLabels(a, b *wire.Object) bool {
	countDiff := 0
	for key, value := range a.Labels() {
		if other, ok := b.Label(key); !ok || other != value {
			return false
		}
		countDiff++
	}
	for range b.Labels() {
		countDiff--
	}
	return countDiff == 0
}

// NoGeneration passes updates of objects whose generation is always 0, which GenerationChanged
// would drop. It also passes all changes that are not updates.
func NoGeneration(c indexer.Change) bool {
	before, after, ok := oldAndNewObjects(c)
	return !ok || before.Generation() == 0 && after.Generation() == 0
}

// Dependent is the predicate for objects that a reconciler created. It passes deletions, and
// updates to any field other than status, managedFields and resourceVersion. It drops creations,
// generic changes and resyncs. Do not use it for a TaskRun's Pod, whose status matters.
func Dependent(c indexer.Change) bool {
	switch c.Type {
	case indexer.Created, indexer.Generic:
		return false
	case indexer.Updated, indexer.Deleted:
	}
	before, after, ok := oldAndNewObjects(c)
	if !ok || before.Generation() != after.Generation() {
		return true
	}
	return wire.Changed(before, after, wire.Path{"status"})
}

// oldAndNewObjects returns the objects of a change. ok is true for an update that has both.
func oldAndNewObjects(c indexer.Change) (before, after *wire.Object, ok bool) {
	ok = c.Type == indexer.Updated && c.Old != nil && c.New != nil
	return c.Old, c.New, ok
}

// And passes a change if every predicate does. With no predicates it passes all changes.
func And(predicates ...Func) Func {
	return func(c indexer.Change) bool {
		for _, p := range predicates {
			if !p(c) {
				return false
			}
		}
		return true
	}
}

// Or passes a change if any predicate does. With no predicates it passes none.
func Or(predicates ...Func) Func {
	return func(c indexer.Change) bool {
		for _, p := range predicates {
			if p(c) {
				return true
			}
		}
		return false
	}
}

// Not inverts p.
func Not(p Func) Func {
	return func(c indexer.Change) bool { return !p(c) }
}
