// Package secretfiles describes where tasks have left secrets in the volumes that they share.
//
// When a step with secrets ends, the program that masks its log searches the files that the step has changed, and reports a location for
// each secret. The locations then travel in crds.AnnotationSecretFiles:
//
//	step ──▶ its TaskRun's status ──▶ each later child run with a workspace ──▶ that run's steps, which read the secret there and mask it
//
// A location has no hash of the secret, so it is safe on an object that lacks the value. It is useful only to a step that can read the file.
// It does not name the volume, because nested pipelines and reruns name volumes differently. A step tries each of its shared volumes.
package secretfiles

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
)

// A list is a string of words. Each word is a Location or one of these.
const (
	// None is the report of a step that has left no secret.
	None = "none"
	// Unknown stands for the secrets of a step that could not report them, for example because it was killed.
	Unknown = "unknown"
)

// maxListBytes bounds an annotation and an argument, because a step can report any words.
const maxListBytes = 32 << 10

// A Location is the place of a secret in a file.
type Location struct {
	Path           string // relative to the root of the volume
	Offset, Length int64
	Check          uint8 // a checksum of the bytes before the secret, which shows that the file has been replaced
}

func (l Location) String() string {
	return fmt.Sprintf("%d+%d:%x:%s", l.Offset, l.Length, l.Check, strings.ReplaceAll(url.QueryEscape(l.Path), "%2F", "/"))
}

func parse(word string) (l Location, ok bool) {
	_, err := fmt.Sscanf(word, "%d+%d:%x:%s", &l.Offset, &l.Length, &l.Check, &l.Path)
	if err == nil {
		l.Path, err = url.QueryUnescape(l.Path)
	}
	isValidRange := l.Offset >= 0 && l.Length > 0 && l.Offset+l.Length > 0 // the sum may overflow
	return l, err == nil && isValidRange
}

// Locations parses a list whose words are separated by spaces. It skips the words that are not a Location.
func Locations(list string) (all []Location) {
	for word := range strings.FieldsSeq(list) {
		if l, ok := parse(word); ok {
			all = append(all, l)
		}
	}
	return all
}

// HasUnknown reports whether a list lacks the locations of some secrets.
func HasUnknown(list string) bool { return slices.Contains(strings.Fields(list), Unknown) }

// parallelPrefix starts a word that names a task which may leave secrets while the list's own run is running.
const parallelPrefix = "parallel:"

// WithParallelWriter adds the name of such a task, unless it is empty. Join removes it, because it does not concern later runs.
func WithParallelWriter(list, task string) string {
	if task == "" {
		return list
	}
	return strings.TrimSpace(list + " " + parallelPrefix + task)
}

// ParallelWriter returns the task that WithParallelWriter has added, or "".
func ParallelWriter(list string) string {
	for word := range strings.FieldsSeq(list) {
		if task, ok := strings.CutPrefix(word, parallelPrefix); ok {
			return task
		}
	}
	return ""
}

// Join returns the sorted union of lists, without None and invalid words.
func Join(lists ...string) string {
	words := strings.Fields(strings.Join(lists, " "))
	slices.Sort(words)
	var kept []string
	size := 0
	for _, word := range slices.Compact(words) {
		if l, ok := parse(word); ok {
			word = l.String()
		} else if word != Unknown {
			continue
		}
		if size += len(word) + 1; size > maxListBytes {
			return strings.Join(append(kept, Unknown), " ")
		}
		kept = append(kept, word)
	}
	return strings.Join(kept, " ")
}
