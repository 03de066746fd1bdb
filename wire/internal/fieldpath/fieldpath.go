// Package fieldpath matches field paths while a scanner descends into an object.
package fieldpath

import (
	"math/bits"
	"slices"
)

// Path is the sequence of field names from an object's root to a field.
type Path []string

// List holds the paths that a scanner matches. A Set represents a subset of a List.
type List []Path

// Set is a bitmask with one bit for each path in a List.
type Set uint64

// MaxPaths is the capacity of a Set.
const MaxPaths = 64

// FirstN returns the Set of the first n paths.
func FirstN(n int) Set { return 1<<n - 1 }

// Descend narrows activePaths to those whose element at index pathDepth is name. It returns the
// paths that continue below that field, and whether any path ends at it.
func (list List) Descend(activePaths Set, pathDepth int, name []byte) (rest Set, ends bool) {
	for ; activePaths != 0; activePaths &= activePaths - 1 {
		i := bits.TrailingZeros64(uint64(activePaths))
		p := list[i]
		if len(p) <= pathDepth || p[pathDepth] != string(name) {
			continue
		}
		if len(p) == pathDepth+1 {
			return 0, true
		}
		rest |= 1 << i
	}
	return rest, false
}

// Suffixes returns the remainder of each path that starts with name, and whether any path ends
// there. Unlike List.Descend, it allocates and accepts any number of paths.
func Suffixes(paths []Path, name []byte) (rest []Path, ends bool) {
	for _, p := range paths {
		if len(p) == 0 || p[0] != string(name) {
			continue
		}
		if len(p) == 1 {
			return nil, true
		}
		rest = append(rest, p[1:])
	}
	return rest, false
}

// alwaysIgnored holds the fields that change with every write.
var alwaysIgnored = [...]Path{{"metadata", "managedFields"}, {"metadata", "resourceVersion"}} //nolint:gochecknoglobals // The array is never modified.

// Ignored lists the paths that a comparison skips, besides managedFields and resourceVersion.
type Ignored []Path

// All returns the Set of all ignored paths, or false if they do not fit in a Set.
func (extra Ignored) All() (Set, bool) {
	n := len(alwaysIgnored) + len(extra)
	return FirstN(n), n <= MaxPaths
}

// Descend is like List.Descend, for the paths in alwaysIgnored followed by those in extra.
func (extra Ignored) Descend(activePaths Set, pathDepth int, name []byte) (rest Set, ends bool) {
	const n = len(alwaysIgnored)
	rest, ends = List(alwaysIgnored[:]).Descend(activePaths&FirstN(n), pathDepth, name)
	extraRest, extraEnds := List(extra).Descend(activePaths>>n, pathDepth, name)
	return rest | extraRest<<n, ends || extraEnds
}

// Paths returns all ignored paths. It clones extra so that escape analysis keeps extra on the
// stack.
func (extra Ignored) Paths() []Path {
	all := alwaysIgnored[:]
	for _, p := range extra {
		all = append(all, slices.Clone(p))
	}
	return all
}
