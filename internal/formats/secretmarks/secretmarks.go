// Package secretmarks recognizes the secrets in results, without copying them.
//
// A result keeps its value, because pipelines pass tokens that way. The program that masks a step's log reports a mark for each secret
// that it finds in the step's results. The marks then travel beside the value, in crds.AnnotationSecretMarks:
//
//	step ──▶ its TaskRun's status ──▶ each child run that gets the value ──▶ that run's steps, which mask the secret too
//
// A mark is the length and a hash of a secret. It does not protect a weak password, so store it only on an object that has the value.
package secretmarks

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// A Set holds marks, sorted by length. The zero value is empty.
type Set []mark

type mark struct {
	length int
	hash   uint64
}

const (
	// MinLength is the length of the shortest secret that is masked.
	MinLength = 6
	// maxMarks bounds the work of a search, because a step can report any marks.
	maxMarks = 256

	// The hash is a polynomial, so that a search can move it along a text one byte at a time.
	multiplier  = 0x9e3779b97f4a7c15
	droppedBits = 24
)

// Of returns the marks of the secrets.
func Of(secrets ...string) Set {
	s := make(Set, 0, len(secrets))
	for _, secret := range secrets {
		s = append(s, mark{len(secret), hashOf(secret) >> droppedBits})
	}
	return s.normalized()
}

func hashOf(text string) (hash uint64) {
	for i := range len(text) {
		hash = (hash + uint64(text[i])) * multiplier
	}
	return hash
}

// Parse joins the sets that String has formatted. It skips invalid marks.
func Parse(texts ...string) Set {
	var s Set
	for _, text := range texts {
		for word := range strings.FieldsSeq(text) {
			var m mark
			if _, err := fmt.Sscanf(word, "%d:%x", &m.length, &m.hash); err == nil {
				s = append(s, m)
			}
		}
	}
	return s.normalized()
}

func (s Set) normalized() Set {
	s = slices.DeleteFunc(s, func(m mark) bool { return m.length < MinLength })
	slices.SortFunc(s, func(a, b mark) int { return cmp.Or(cmp.Compare(a.length, b.length), cmp.Compare(a.hash, b.hash)) })
	s = slices.Compact(s)
	return s[:min(len(s), maxMarks)]
}

func (s Set) String() string {
	words := make([]string, len(s))
	for i, m := range s {
		words[i] = fmt.Sprintf("%d:%x", m.length, m.hash)
	}
	return strings.Join(words, " ")
}

// Find returns the marked secrets that occur in any string of value, sorted. value must encode as JSON.
func (s Set) Find(value any) []string {
	if len(s) == 0 {
		return nil
	}
	found := map[string]bool{}
	for _, text := range Strings(value) {
		s.search(text, func(start, end int) { found[text[start:end]] = true })
	}
	return slices.Sorted(maps.Keys(found))
}

// In returns the marks whose secrets occur in value.
func (s Set) In(value any) Set { return Of(s.Find(value)...) }

// Hide replaces the marked secrets in text with ***.
func (s Set) Hide(text string) string {
	if len(s) == 0 {
		return text
	}
	hidden := make([]bool, len(text))
	s.search(text, func(start, end int) {
		for i := start; i < end; i++ {
			hidden[i] = true
		}
	})
	var out strings.Builder
	for i := range len(text) {
		if !hidden[i] {
			out.WriteByte(text[i])
		} else if i == 0 || !hidden[i-1] {
			out.WriteString("***")
		}
	}
	return out.String()
}

// search reports the occurrences of each mark that do not overlap each other.
func (s Set) search(text string, found func(start, end int)) {
	for _, m := range s {
		if m.length > len(text) {
			return
		}
		firstWeight := uint64(1)
		for range m.length {
			firstWeight *= multiplier
		}
		hash, free := hashOf(text[:m.length]), 0
		for start := 0; ; start++ {
			if hash>>droppedBits == m.hash && start >= free {
				free = start + m.length
				found(start, free)
			}
			if start+m.length == len(text) {
				break
			}
			hash = (hash - uint64(text[start])*firstWeight + uint64(text[start+m.length])) * multiplier
		}
	}
}

// Strings returns the strings in value's JSON form, without the keys of objects.
func Strings(value any) (texts []string) {
	var tree any
	if raw, err := json.Marshal(value); err != nil || json.Unmarshal(raw, &tree) != nil {
		return nil
	}
	for pending := []any{tree}; len(pending) > 0; pending = pending[1:] {
		switch node := pending[0].(type) {
		case string:
			texts = append(texts, node)
		case []any:
			pending = append(pending, node...)
		case map[string]any:
			pending = slices.AppendSeq(pending, maps.Values(node))
		}
	}
	return texts
}
