//go:build !race

package wire

const poisonBorrowed = false
