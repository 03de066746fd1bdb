package differential

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"

	"millrace/internal/base/collect"
)

// A chooser makes the generator's pseudo-random choices. Each choice depends only on the seed and on a path that names it, such as "build/s1/env/A".
type chooser struct {
	path string
	*choiceLog
}

// A choiceLog records the random choices made while generating one test input, so that Shrink can disable them later.
type choiceLog struct {
	seed    int
	allowed func(path string) bool
	taken   []string // the paths of the choices that added something to the generated YAML
}

func (c chooser) at(name any) chooser { return chooser{fmt.Sprint(c.path, "/", name), c.choiceLog} }

func (c chooser) hash(suffix any) uint64 {
	sum := sha256.Sum256(fmt.Append(nil, c.seed, c.path, "=", suffix))
	return binary.BigEndian.Uint64(sum[:])
}

func (c chooser) take() bool {
	if !c.allowed(c.path) {
		return false
	}
	if !slices.Contains(c.taken, c.path) { // record a path only once: Shrink disables a choice by deleting one entry from this list
		c.taken = append(c.taken, c.path)
	}
	return true
}

// chance returns true with the given probability. Callers must generate simpler YAML for false than for true, because Shrink
// minimizes a failing test case by forcing chance to return false.
func (c chooser) chance(name string, percent uint64) bool {
	c = c.at(name)
	return c.hash("")%100 < percent && c.take()
}

// some returns a random subset of names. Each name is included with the given probability.
func (c chooser) some(percent uint64, names ...string) []string {
	return collect.Filter(names, func(name string) bool { return c.chance(name, percent) })
}

// atLeastOne returns a random subset of names. If the subset would be empty, it returns only the last name.
func (c chooser) atLeastOne(percent uint64, names ...string) []string {
	if chosen := c.some(percent, names...); len(chosen) > 0 {
		return chosen
	}
	return names[len(names)-1:]
}

// pick returns a pseudo-random option. List the simplest option first, because Shrink falls back to the first option when it minimizes a test
// case. Options are ranked by hash, not by position, so removing an option that was not picked does not change the result.
func pick[T any](c chooser, name string, options ...T) T {
	c = c.at(name)
	best := 0
	for i, option := range options {
		if c.hash(option) > c.hash(options[best]) {
			best = i
		}
	}
	if best > 0 && c.take() {
		return options[best]
	}
	return options[0]
}
