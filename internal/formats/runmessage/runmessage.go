// Package runmessage declares the sentences that the controller stores in a run and that some code reads back.
//
// Prefer any other fact: a reason, the spec, the pod or a status annotation. A sentence belongs here only if nothing else records its cause.
// The writer calls [Kind.Format] and the reader switches on the result of [Parse], so both follow the one declaration in kinds.go.
// A writer may append more text, such as advice, and may reword that text freely.
//
// Runs outlive the release that wrote them. To reword a sentence, keep the old wording as an unexported kind, and let the readers accept both,
// as [StartFailure] does for Tekton's. TestSentencesOfEarlierReleasesAreStillRead fails until they do.
package runmessage

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// A Kind is a kind of cause. Its value is the sentence, as a format with the verbs %q, %d and %s.
// A final %s stands for the rest of the message. Any other %s stands for text without a quotation mark or a line break.
type Kind string

// A Cause is what a stored message says. The zero value means that the message is of no known kind.
type Cause struct {
	Kind Kind
	// Subject is what the sentence is about, such as a container or a node. It is the first value that was formatted
	// with %q, or else the first value.
	Subject string

	values []string // one for each verb
	rest   string   // the text after the sentence
}

// Format returns the sentence. The comment of each kind lists the values that it takes.
func (k Kind) Format(values ...any) string { return fmt.Sprintf(string(k), values...) }

// Parse returns the cause with which a message starts.
func Parse(message string) Cause {
	for _, kind := range leadingKinds() {
		if cause, ok := kind.parse(message); ok {
			return cause
		}
	}
	return Cause{}
}

// Starts reports whether a message starts with a sentence of this kind.
func (k Kind) Starts(message string) bool {
	_, _, ok := match(string(k), message)
	return ok
}

// In reports whether a message has a sentence of this kind anywhere.
func (k Kind) In(message string) bool {
	for i := range len(message) {
		if k.Starts(message[i:]) {
			return true
		}
	}
	return false
}

func (k Kind) parse(message string) (Cause, bool) {
	values, rest, ok := match(string(k), message)
	if !ok {
		return Cause{}, false
	}
	cause := Cause{Kind: k, values: values, rest: rest}
	if beforeQuoted, _, hasQuoted := strings.Cut(string(k), "%q"); hasQuoted {
		cause.Subject = values[strings.Count(beforeQuoted, "%")]
	} else if len(values) > 0 {
		cause.Subject = values[0]
	}
	return cause, true
}

// match reverses fmt.Sprintf at the start of text. It returns the value of each verb in format, and the text that is left.
func match(format, text string) (values []string, rest string, ok bool) {
	literal, format, hasVerb := strings.Cut(format, "%")
	text, ok = strings.CutPrefix(text, literal)
	if !ok || !hasVerb {
		return nil, text, ok
	}
	verb, format := format[0], format[1:]
	switch {
	case verb == 'q':
		quoted, err := strconv.QuotedPrefix(text)
		if err != nil || quoted[0] != '"' {
			return nil, "", false
		}
		value, _ := strconv.Unquote(quoted) // QuotedPrefix has validated it
		return matchAfter(value, format, text[len(quoted):])
	case verb == 'd':
		afterNumber := strings.TrimLeft(text, "-0123456789")
		if afterNumber == text {
			return nil, "", false
		}
		return matchAfter(strings.TrimSuffix(text, afterNumber), format, afterNumber)
	case format == "":
		return []string{text}, "", true
	default:
		return matchShortest(format, text)
	}
}

// matchShortest matches a %s that format follows, with as little text as possible.
func matchShortest(format, text string) (values []string, rest string, ok bool) {
	for end := 0; end < len(text) && text[end] != '"' && text[end] != '\n'; end++ {
		if values, rest, ok = matchAfter(text[:end+1], format, text[end+1:]); ok {
			break
		}
	}
	return values, rest, ok
}

// matchAfter is match for the format and text that follow a value.
func matchAfter(value, format, text string) (values []string, rest string, ok bool) {
	if values, rest, ok = match(format, text); !ok {
		return nil, "", false
	}
	return slices.Insert(values, 0, value), rest, true
}
