package differential

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
)

// A chooser makes deterministic random choices, each identified by a path such as "build/s1/env/A".
type chooser struct {
	path string
	*choiceLog
}

// A choiceLog is shared by the choosers of one input.
type choiceLog struct {
	seed    int
	allowed func(path string) bool
	taken   []string // the paths of the choices that differ from the simplest alternative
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
	c.taken = append(c.taken, c.path)
	return true
}

// chance is true with the given probability. False must be the simpler alternative.
func (c chooser) chance(name string, percent uint64) bool {
	c = c.at(name)
	return c.hash("")%100 < percent && c.take()
}

// some returns each name with the given probability.
func (c chooser) some(percent uint64, names ...string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !c.chance(name, percent) })
}

// atLeastOne is like some, but returns the last name instead of none.
func (c chooser) atLeastOne(percent uint64, names ...string) []string {
	if chosen := c.some(percent, names...); len(chosen) > 0 {
		return chosen
	}
	return names[len(names)-1:]
}

// pick returns one of the options, of which the first must be the simplest. It takes the option with
// the highest hash, so the choice does not change when shrinking removes other options.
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
