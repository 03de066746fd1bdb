// Package collect holds small functions on slices and maps that the standard library lacks. None modifies its arguments.
package collect

import (
	"bytes"
	"encoding/json"
	"maps"
)

// Merged returns a new map with the entries of base, overridden by those of overrides.
func Merged(base, overrides map[string]string) map[string]string {
	out := make(map[string]string, len(base)+len(overrides))
	maps.Copy(out, base)
	maps.Copy(out, overrides)
	return out
}

// Without returns m without these keys. It returns nil if that removes the last one.
func Without(m map[string]string, keys ...string) map[string]string {
	for _, key := range keys {
		if _, ok := m[key]; ok {
			m = maps.Clone(m)
			if delete(m, key); len(m) == 0 {
				return nil
			}
		}
	}
	return m
}

// Same reports whether a and b have the same JSON encoding.
func Same[T any](a, b T) bool {
	rawA, errA := json.Marshal(a)
	rawB, errB := json.Marshal(b)
	return errA == nil && errB == nil && bytes.Equal(rawA, rawB)
}
