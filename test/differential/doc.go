// Package differential generates valid Tekton runs from a seed, and shrinks them. Each step prints
// what it sees, so that two controllers can be compared by their outcomes. TestDifferential in
// test/parity runs the inputs.
//
// Every random choice has a path, such as "build/s1/env/A", and depends only on the seed and that
// path. Shrinking turns choices off, so a shrunk input is still valid and the rest of it stays the
// same.
//
// The comparison has no exemptions. Instead, the generator avoids the differences that
// docs/tekton.md lists, and a comment that starts with "Listed:" marks each such place.
package differential
