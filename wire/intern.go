package wire

import (
	"strings"

	"k8s.io/apimachinery/pkg/types"
)

// Limits of an interner. A namespace, a label key, a label value that repeats,
// a kind: all are short. Names of a workload's labels number in the hundreds;
// 4096 leaves room for label values that come and go with each run.
const (
	maxInternedLength  = 128
	maxInternedStrings = 4096
)

// interner hands out one string for equal bytes, so that fifty thousand objects
// share one "app.kubernetes.io/name".
//
// It is bounded: two generations of at most maxInternedStrings strings. When the young
// one is full it becomes the old one and the old one is dropped; a string that
// is asked for again in the meantime moves to the young one. So strings that
// repeat stay, and strings that were unique pass through. A dropped string
// lives on in the objects that hold it.
//
// nil works, and shares nothing.
type interner struct{ current, previous map[string]string }

// get is the shared string for a text that may be borrowed.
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
		clear(in.current) // and keep its room: it will be filled again
	}
	in.current[s] = s
}

// intern is a string to be kept, the same one for all objects of a Scanner. A nil
// Scanner shares nothing.
func (s *Scanner) intern(text string) string {
	if s == nil {
		return strings.Clone(text)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.interner.get(text)
}

// maxInternedFacets is how many are shared. What few objects have in common need not be.
const maxInternedFacets = 1024

// internFacets is the facets that an object is to keep.
func (s *Scanner) internFacets(encoded string) *facetValues {
	if encoded == "" {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if shared := s.internedFacets[encoded]; shared != nil {
		return shared
	}
	if s.internedFacets == nil || len(s.internedFacets) >= maxInternedFacets {
		s.internedFacets = map[string]*facetValues{}
	}
	f := &facetValues{tree: s.facetTree, encoded: strings.Clone(encoded)}
	s.internedFacets[f.encoded] = f
	return f
}

// internMetadata does so for all that was lent to an object, in its place.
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
		owner.APIVersion, owner.Kind, owner.Name, owner.UID = in.get(owner.APIVersion), in.get(owner.Kind), in.get(owner.Name), types.UID(in.get(string(owner.UID)))
	}
}
