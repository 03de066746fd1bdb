package collect

import (
	"fmt"
	"slices"
	"strings"
)

// List joins the first few names, so that a message stays short.
func List(names []string) string {
	const limit = 10
	if len(names) > limit {
		return fmt.Sprintf("%s, and %d more", strings.Join(names[:limit], ", "), len(names)-limit)
	}
	return strings.Join(names, ", ")
}

// Map returns the result of convert for each item.
func Map[T, U any](items []T, convert func(T) U) []U {
	out := make([]U, len(items))
	for i, item := range items {
		out[i] = convert(item)
	}
	return out
}

// Prefer returns a new slice with the items that satisfy wanted, or with all of them if none does.
func Prefer[T any](items []T, wanted func(T) bool) []T {
	if !slices.ContainsFunc(items, wanted) {
		return slices.Clone(items)
	}
	return Filter(items, wanted)
}

// Filter returns a new slice with the items that satisfy keep, in their order. The result is nil only if items is nil.
func Filter[T any](items []T, keep func(T) bool) []T {
	kept := items[:0:0]
	for _, item := range items {
		if keep(item) {
			kept = append(kept, item)
		}
	}
	return kept
}

// Count returns the number of items that satisfy matches.
func Count[T any](items []T, matches func(T) bool) int {
	count := 0
	for _, item := range items {
		if matches(item) {
			count++
		}
	}
	return count
}
