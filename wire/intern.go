package wire

import (
	"strings"

	"k8s.io/apimachinery/pkg/types"
)

// Limits on interned strings. Long strings rarely repeat, so they are not interned. A workload has
// only hundreds of label keys, so most of the capacity is left for label values.
const (
	maxInternedLength  = 128
	maxInternedStrings = 4096
)

// interner deduplicates strings, such as label keys, across objects. It keeps two bounded
// generations, and drops the previous one when the current one is full. A lookup promotes a string
// to the current generation, so repeated strings stay. A nil interner only copies.
type interner struct{ current, previous map[string]string }

// get returns the shared copy of text. It does not retain text itself.
func (in *interner) get(text string) string {
	if in == nil || len(text) > maxInternedLength {
		return strings.Clone(text)
	}
	if s, ok := in.current[text]; ok {
		return s
	}
	s, ok := in.previous[text]
	if !ok {
		s = strings.Clone(text)
	}
	in.put(s)
	return s
}

func (in *interner) put(s string) {
	switch {
	case in.current == nil:
		in.current = map[string]string{}
	case len(in.current) >= maxInternedStrings && in.previous == nil:
		in.current, in.previous = map[string]string{}, in.current
	case len(in.current) >= maxInternedStrings:
		in.current, in.previous = in.previous, in.current
		clear(in.current)
	}
	in.current[s] = s
}

// intern returns a copy of text that is safe to keep. Equal strings share a copy unless s is nil.
func (s *Scanner) intern(text string) string {
	if s == nil {
		return strings.Clone(text)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.interner.get(text)
}

// maxInternedFacetValues is the size at which Scanner.internedFacetValues is cleared.
const maxInternedFacetValues = 1024

func (s *Scanner) internFacetValues(encoded string) *facetValues {
	if encoded == "" {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if shared := s.internedFacetValues[encoded]; shared != nil {
		return shared
	}
	if s.internedFacetValues == nil || len(s.internedFacetValues) >= maxInternedFacetValues {
		s.internedFacetValues = map[string]*facetValues{}
	}
	f := &facetValues{tree: s.facetPathTree, encoded: strings.Clone(encoded)}
	s.internedFacetValues[f.encoded] = f
	return f
}

// internMetadata replaces the borrowed label and owner strings of o with owned, shared ones.
func (s *Scanner) internMetadata(o *Object) {
	var in *interner
	if s != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		in = &s.interner
	}
	for i := range o.labels {
		l := &o.labels[i]
		l.key, l.value = in.get(l.key), in.get(l.value)
	}
	for i := range o.owners {
		owner := &o.owners[i]
		owner.APIVersion, owner.Kind = in.get(owner.APIVersion), in.get(owner.Kind)
		owner.Name, owner.UID = in.get(owner.Name), types.UID(in.get(string(owner.UID)))
	}
}
