//go:build race

package wire

// poisonBorrowed makes race builds overwrite a borrowed Object when it expires.
const poisonBorrowed = true
