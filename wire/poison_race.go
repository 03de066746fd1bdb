//go:build race

package wire

// poisonBorrowed makes -race builds overwrite a borrowed Object with garbage when the next object
// is read, so that tests catch code that retains it.
const poisonBorrowed = true
