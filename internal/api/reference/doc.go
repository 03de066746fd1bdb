// Package reference finds and parses $(...) variable references in linear time. Validation
// and substitution both use it, so they agree on what a reference is.
//
// A name is the exact text between "$(" and the next ")". A name in no known scope, such as
// the shell's $(date), is not an error.
package reference
