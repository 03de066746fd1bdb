package jsonscan

import (
	"millrace/internal/base/jsoncursor"
	"millrace/wire/internal/facet"
	"millrace/wire/internal/input"
)

// extractFromValue consumes one JSON value and extracts the fields whose paths pass through n.
func (s *Scanner) extractFromValue(facets *facet.Collector, n *facet.Node) {
	switch c := s.Peek(); {
	case c == '{' && len(n.Members) > 0:
		s.extractFromObject(facets, n)
	case c == '[' && (n.EveryItem != nil || len(n.Items)+len(n.CountFacets) > 0):
		s.extractFromArray(facets, n)
	case len(n.ValueFacets) == 0 || c == '{' || c == '[':
		s.Value()
	case c == '"':
		facets.Add(n.ValueFacets, facet.Value{Text: s.readString()})
	default:
		from := s.Pos
		if s.Value(); c != 'n' {
			facets.Add(n.ValueFacets, facet.Value{Text: input.Span{From: from, To: s.Pos}})
		}
	}
}

func (s *Scanner) extractFromObject(facets *facet.Collector, n *facet.Node) {
	outerValueCount := facets.Len()
	for name := range s.Members() {
		s.extractFromMember(facets, n.Member(name), outerValueCount)
	}
}

// extractFromMember extracts facets from the value of an object member. If the member's key is a
// duplicate, they replace the facets from its earlier value.
func (s *Scanner) extractFromMember(facets *facet.Collector, n *facet.Node, outerValueCount int) {
	if n == nil {
		s.Value()
		return
	}
	facets.Discard(n, outerValueCount)
	s.extractFromValue(facets, n)
}

// rescanToExtract rereads the value between offset from and s.Pos, to extract the facets under n.
func (s *Scanner) rescanToExtract(facets *facet.Collector, n *facet.Node, from int) {
	if n == nil {
		return
	}
	to := s.Pos
	s.Pos = from
	s.extractFromMember(facets, n, 0)
	s.Pos = to
}

func (s *Scanner) extractFromArray(facets *facet.Collector, n *facet.Node) {
	items, matched := 0, make([]bool, len(n.Items))
	for range s.Items() {
		items++
		switch {
		case len(n.Items) > 0:
			s.extractFromItem(facets, n, matched)
		case n.EveryItem != nil:
			s.extractFromValue(facets, n.EveryItem)
		default:
			s.Value()
		}
	}
	facets.Add(n.CountFacets, facet.Value{Type: facet.TypeInt64, Number: int64(items)})
}

// extractFromItem extracts facets from a list item. It first scans the whole item to evaluate the
// [name=value] selectors, because the selector's field may come after the field to extract.
func (s *Scanner) extractFromItem(facets *facet.Collector, n *facet.Node, selectorMatched []bool) {
	s.Peek()
	from := s.Pos
	s.Value()
	to := s.Pos
	for i, e := range n.Items {
		if !selectorMatched[i] && hasMemberWithValue(s.Data[from:to], e.Name, e.Value) {
			selectorMatched[i] = true
			s.Pos = from
			s.extractFromValue(facets, e.Child)
		}
	}
	if n.EveryItem != nil {
		s.Pos = from
		s.extractFromValue(facets, n.EveryItem)
	}
	s.Pos = to
}

// hasMemberWithValue reports whether object has a scalar member with the given name and value.
func hasMemberWithValue(object []byte, name, value string) bool {
	c := cursor{Data: object}
	found := false
	if c.Peek() != '{' {
		return false
	}
	for member := range c.Members() {
		inner := c.Value()
		switch {
		case string(member) != name:
		case inner[0] == '"':
			found = string(unquote(inner)) == value
		default:
			found = string(inner) == value && inner[0] != 'n' && !jsoncursor.IsOpenBracket(inner[0])
		}
	}
	return found
}
