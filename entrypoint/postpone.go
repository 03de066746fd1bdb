package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"millrace/internal/base/collect"
)

// This file decides which results fit in the termination message. A task result's value is final only when no later step can change
// it. Until then, a step postpones a result that does not fit, and the next step reads it again.

// A sizedResult is a result that a message does not hold.
type sizedResult struct {
	Name string `json:"name"`
	Size int64  `json:"size"`
}

func sizeOf(e messageEntry) sizedResult { return sizedResult{Name: e.Key, Size: int64(len(e.Value))} }

// messageTooLargeError lists the results that do not fit. Its first line matches Tekton's error.
type messageTooLargeError struct {
	limit   int
	results []sizedResult
}

func (e *messageTooLargeError) Error() string {
	return fmt.Sprintf("Termination message is above max allowed size %d, caused by large task result.\nentrypoint: result %s", e.limit, e.sizes())
}

func (e *messageTooLargeError) sizes() string {
	sizes := make([]string, len(e.results))
	for i, r := range e.results {
		sizes[i] = fmt.Sprintf("%q has %d bytes", r.Name, r.Size)
	}
	return strings.Join(sizes, ", ")
}

// isStillPostponed reports whether an earlier step has postponed the result, and no step has deleted its file since.
func (r *resultStore) isStillPostponed(file resultFile) (sizedResult, bool) {
	i := slices.IndexFunc(r.postponed, func(p sizedResult) bool { return p.Name == file.name })
	if i < 0 || !file.kind.isTaskLevel() {
		return sizedResult{}, false
	}
	_, err := os.Lstat(file.path)
	return r.postponed[i], !errors.Is(err, fs.ErrNotExist)
}

// mayChangeLater reports whether a later step may still shorten a task result. A result that no pod could report fails on Tekton
// too. It counts as final unless a later step names its file, so that a step that deploys does not run in a task that must fail.
func (m *messageWriter) mayChangeLater(r sizedResult, exit stepExit) bool {
	anotherStepRuns := m.results.layout.hasNextStep() && (m.onError.allowsNextStep(exit) || m.onError.continuesAfterFailureInDebug(exit))
	return anotherStepRuns && (r.Size <= maxMessageBytes || slices.Contains(m.results.laterNames, r.Name))
}

// fitResults returns the entries of the message, and the results that it postpones. fromFiles are those of all that were read from
// files, and unread those that could not be read whole. If it fails, it returns the task results whose new values are lost.
func (m *messageWriter) fitResults(all, fromFiles []messageEntry, unread []sizedResult, exit stepExit) ([]messageEntry, []sizedResult, error) {
	isOptional := func(e messageEntry) bool { return m.results.isOptional(e.Type, e.Key) }
	canWait := func(e messageEntry) bool {
		return e.Type.isTaskLevel() && slices.Contains(fromFiles, e) && m.mayChangeLater(sizeOf(e), exit)
	}
	postponed := slices.Clone(unread)
	fits := func(entries []messageEntry) bool {
		return len(m.encodeMessage(m.withOutdatedEntry(entries, postponed))) <= max(m.maxBytes, m.maxOverflowBytes)
	}
	required := collect.Filter(all, func(e messageEntry) bool { return !isOptional(e) })
	if slices.ContainsFunc(unread, func(r sizedResult) bool { return !m.mayChangeLater(r, exit) }) {
		return m.tooLarge(required, unread)
	}
	for kept := required; !fits(kept); {
		e, ok := largest(kept, canWait)
		if !ok {
			return m.tooLarge(required, unread)
		}
		kept, all, postponed = without(kept, e), without(all, e), append(postponed, sizeOf(e))
	}
	for !fits(all) {
		e, _ := largest(all, isOptional) // the others fit
		all = without(all, e)
	}
	return m.withOutdatedEntry(all, postponed), postponed, nil
}

func (m *messageWriter) tooLarge(entries []messageEntry, unread []sizedResult) (_ []messageEntry, lost []sizedResult, _ error) {
	err := &messageTooLargeError{limit: m.maxBytes, results: slices.Clone(unread)}
	lost = slices.Clone(unread)
	for _, e := range entries {
		if e.Type != internalEntry {
			err.results = append(err.results, sizeOf(e))
		}
		if e.Type.isTaskLevel() {
			lost = append(lost, sizeOf(e))
		}
	}
	return nil, lost, err
}

// withOutdatedEntry appends the names of the unreported results for which an earlier step has reported a value. The controller drops those values.
func (m *messageWriter) withOutdatedEntry(entries []messageEntry, unreported []sizedResult) []messageEntry {
	var names []string
	for _, r := range unreported {
		if _, reported := m.results.inherited[r.Name]; reported {
			names = append(names, r.Name)
		}
	}
	if len(names) == 0 {
		return entries
	}
	return append(slices.Clip(entries), messageEntry{Key: "Outdated", Value: strings.Join(names, ","), Type: internalEntry})
}

func largest(entries []messageEntry, matches func(messageEntry) bool) (found messageEntry, ok bool) {
	for _, e := range entries {
		if matches(e) && (!ok || len(e.Value) > len(found.Value)) {
			found, ok = e, true
		}
	}
	return found, ok
}

func without(entries []messageEntry, e messageEntry) []messageEntry {
	return collect.Filter(entries, func(other messageEntry) bool { return other != e })
}
