// Package notes carries what a feature has read to that feature's pure functions. A feature uses its own unexported
// types as notes, so the core and other features cannot read them.
package notes

import (
	"reflect"
	"slices"
)

// A Set holds at most one value of each type. The zero value is empty.
type Set []any

// Get returns the value of type T, or the zero value.
func Get[T any](s Set) (value T) {
	for _, note := range s {
		if value, ok := note.(T); ok {
			return value
		}
	}
	return value
}

// Put replaces the value that has the same type. It does not affect copies of the Set.
func (s *Set) Put(value any) {
	sameType := func(note any) bool { return reflect.TypeOf(note) == reflect.TypeOf(value) }
	*s = append(slices.DeleteFunc(slices.Clone(*s), sameType), value)
}
