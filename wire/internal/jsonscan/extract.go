package jsonscan

import (
	"millrace/wire/internal/facet"
	"millrace/wire/internal/input"
)

// extractFromValue consumes one JSON value and extracts the fields whose paths pass through n.
func (l *Lexer) extractFromValue(facets *facet.Collector, n *facet.Node) {
	switch c := l.peek(); {
	case c == '{' && len(n.Members) > 0:
		l.extractFromObject(facets, n)
	case c == '[' && (n.EveryItem != nil || len(n.Items)+len(n.CountFacets) > 0):
		l.extractFromArray(facets, n)
	case len(n.ValueFacets) == 0 || c == '{' || c == '[':
		l.skipValue()
	case c == '"':
		facets.Add(n.ValueFacets, facet.Value{Text: l.readString()})
	default:
		from := l.Pos
		if l.skipScalar(); c != 'n' {
			facets.Add(n.ValueFacets, facet.Value{Text: input.Span{From: from, To: l.Pos}})
		}
	}
}

func (l *Lexer) extractFromObject(facets *facet.Collector, n *facet.Node) {
	outerValueCount := facets.Len()
	for more := l.enterContainer('{'); more; more = l.nextElement('{') {
		l.extractFromMember(facets, n.Member(l.Text(l.readKey())), outerValueCount)
	}
}

// extractFromMember extracts facets from the value of an object member. If the member's key is a
// duplicate, they replace the facets from its earlier value.
func (l *Lexer) extractFromMember(facets *facet.Collector, n *facet.Node, outerValueCount int) {
	if n == nil {
		l.skipValue()
		return
	}
	facets.Discard(n, outerValueCount)
	l.extractFromValue(facets, n)
}

// rescanToExtract rereads the value between offset from and l.Pos, to extract the facets under n.
func (l *Lexer) rescanToExtract(facets *facet.Collector, n *facet.Node, from int) {
	if n == nil || l.Err != nil {
		return
	}
	to := l.Pos
	l.Pos = from
	l.extractFromMember(facets, n, 0)
	l.Pos = to
}

func (l *Lexer) extractFromArray(facets *facet.Collector, n *facet.Node) {
	items, matched := 0, make([]bool, len(n.Items))
	for more := l.enterContainer('['); more; more = l.nextElement('[') {
		items++
		switch {
		case len(n.Items) > 0:
			l.extractFromItem(facets, n, matched)
		case n.EveryItem != nil:
			l.extractFromValue(facets, n.EveryItem)
		default:
			l.skipValue()
		}
	}
	facets.Add(n.CountFacets, facet.Value{Type: facet.TypeInt64, Number: int64(items)})
}

// extractFromItem extracts facets from a list item. It first scans the whole item to evaluate the
// [name=value] selectors, because the selector's field may come after the field to extract.
func (l *Lexer) extractFromItem(facets *facet.Collector, n *facet.Node, selectorMatched []bool) {
	l.peek()
	from := l.Pos
	l.skipValue()
	to := l.Pos
	for i, e := range n.Items {
		if l.Err == nil && !selectorMatched[i] && hasMemberWithValue(l.Data[from:to], e.Name, e.Value) {
			selectorMatched[i] = true
			l.Pos = from
			l.extractFromValue(facets, e.Child)
		}
	}
	if n.EveryItem != nil && l.Err == nil {
		l.Pos = from
		l.extractFromValue(facets, n.EveryItem)
	}
	l.Pos = to
}

// hasMemberWithValue reports whether object has a scalar member with the given name and value.
func hasMemberWithValue(object []byte, name, value string) bool {
	l := NewLexer(object)
	found := false
	if l.peek() != '{' {
		return false
	}
	for more := l.enterContainer('{'); more; more = l.nextElement('{') {
		matches := string(l.Text(l.readKey())) == name
		inner := l.readRawValue()
		switch {
		case !matches:
		case inner[0] == '"':
			found = string(unquote(inner)) == value
		default:
			found = string(inner) == value && inner[0] != 'n' && !isOpenBracket(inner[0])
		}
	}
	return found
}
