package variables

import (
	"slices"
	"strings"

	"millrace/internal/api/reference"
)

// These prefixes identify deferred references, which stay in the stored spec and are substituted
// later: step results by the entrypoint, and the retry count when the pod is built.
//
// Text in a param value can look like a deferred reference, but must not be substituted. To tell
// them apart, n dollar signs are encoded as 2n-1 before a real reference, and as 2n before other
// text.
const (
	LaterResult  = "(steps."
	LaterAttempt = "(context.task.retry-count)"
	// LaterArtifact matches artifact references, the only step references allowed in a script.
	LaterArtifact = "(steps.*.outputs."
)

// A Piece is one segment of a string: literal text or the name of a reference.
type Piece struct {
	Text string
	Ref  string
}

// A Draft is a string builder that remembers which $(...) in it are references to substitute later.
type Draft struct {
	strings.Builder
	refOffsets []int // the offset of the "(" of each deferred reference, in ascending order
}

func (d *Draft) isReferenceAt(offset int) bool {
	_, found := slices.BinarySearch(d.refOffsets, offset)
	return found
}

// Refer appends $(name) to the Draft, and records it as a reference to substitute later.
func (d *Draft) Refer(name string) {
	d.WriteByte('$')
	d.refOffsets = append(d.refOffsets, d.Len())
	d.WriteString("(" + name + ")")
}

// Settle returns the built string. It escapes the dollar signs in front of the given prefixes, so
// that [Split] can tell a deferred reference from ordinary text that looks like one.
func (d *Draft) Settle(prefixes []string) string {
	text := d.String()
	var out strings.Builder
	from := 0
	forEachDeferredPrefix(text, prefixes, func(offset, dollars int) {
		out.WriteString(text[from:offset])
		extra := dollars
		if d.isReferenceAt(offset) {
			extra--
		}
		out.WriteString(strings.Repeat("$", extra))
		from = offset
	})
	if from == 0 {
		return text
	}
	out.WriteString(text[from:])
	return out.String()
}

// forEachDeferredPrefix calls visit for each prefix in text that follows one or more "$". It passes
// the offset of the prefix and the number of dollar signs.
func forEachDeferredPrefix(text string, prefixes []string, visit func(offset, dollars int)) {
	for offset := 0; len(prefixes) > 0; offset++ {
		next := strings.IndexByte(text[offset:], '(')
		if next < 0 {
			return
		}
		offset += next
		dollars := offset - len(strings.TrimRight(text[:offset], "$"))
		if dollars > 0 && slices.ContainsFunc(prefixes, func(prefix string) bool { return hasDeferredPrefix(text[offset:], prefix) }) {
			visit(offset, dollars)
		}
	}
}

func hasDeferredPrefix(text, prefix string) bool {
	if prefix == LaterArtifact {
		return reference.IsStepArtifact(text[1:])
	}
	return strings.HasPrefix(text, prefix)
}

// Split splits the output of [Draft.Settle] into deferred references and decoded literal text.
func Split(text string, prefixes []string) []Piece {
	var pieces []Piece
	var literal strings.Builder
	from := 0
	forEachDeferredPrefix(text, prefixes, func(offset, dollars int) {
		if offset-dollars < from { // skip a match inside the previous reference
			return
		}
		literal.WriteString(text[from : offset-dollars])
		from = offset
		end := strings.IndexByte(text[offset:], ')')
		if dollars%2 == 0 || end < 0 {
			literal.WriteString(strings.Repeat("$", dollars/2))
			return
		}
		literal.WriteString(strings.Repeat("$", (dollars-1)/2))
		pieces = append(appendText(pieces, literal.String()), Piece{Ref: text[offset+1 : offset+end]})
		literal.Reset()
		from = offset + end + 1
	})
	literal.WriteString(text[from:])
	return appendText(pieces, literal.String())
}

func appendText(pieces []Piece, text string) []Piece {
	if text == "" {
		return pieces
	}
	return append(pieces, Piece{Text: text})
}

// RefersLater reports whether text contains a reference to a step result.
func RefersLater(text string) bool {
	return slices.ContainsFunc(Split(text, []string{LaterResult}), func(p Piece) bool { return p.Ref != "" })
}

// AttemptNumber is a Replacer that substitutes its own value for $(context.task.retry-count).
type AttemptNumber string

// Text substitutes the retry count in s.
func (n AttemptNumber) Text(s string) string {
	if !strings.Contains(s, LaterAttempt) {
		return s
	}
	var out strings.Builder
	for _, p := range Split(s, []string{LaterAttempt}) {
		if p.Ref != "" {
			out.WriteString(string(n))
		}
		out.WriteString(p.Text)
	}
	return out.String()
}

// Elements substitutes the retry count in one list element.
func (n AttemptNumber) Elements(s string) []string { return []string{n.Text(s)} }

// In returns n, because the retry count is the same in every field.
func (n AttemptNumber) In(string) Replacer { return n }

// Overspent always returns nil, because substituting the retry count never makes a string longer.
func (n AttemptNumber) Overspent() error { return nil }

// Pending stands for a result or status of a task that is still running, in a TaskRun that is
// predicted for prestart. It is plain text, so substitution leaves it unchanged. A user who writes
// the same text can at most keep a task from being prestarted.
const Pending = "millrace-pending-value"
