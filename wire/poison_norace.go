//go:build !race

package wire

// poisonBorrowed: see the other file of this name.
const poisonBorrowed = false
