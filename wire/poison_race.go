//go:build race

package wire

// poisonBorrowed makes race builds overwrite a borrowed Object at the next read, to expose misuse.
const poisonBorrowed = true
