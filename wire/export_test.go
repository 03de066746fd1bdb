package wire

import "millrace/wire/internal/jsonscan"

// ChangedCanonically is Changed without the fast path.
func ChangedCanonically(a, b *Object, except ...Path) bool {
	return jsonscan.DifferSorted(a.raw, b.raw, toFieldPaths(except))
}

// ChangedInLockstep runs only the fast path of Changed.
func ChangedInLockstep(a, b *Object, except ...Path) (changed, sure bool) {
	return jsonscan.DifferInOrder(a.raw, b.raw, toFieldPaths(except))
}
