package jsonscan

import (
	"millrace/wire/internal/facet"
	"millrace/wire/internal/input"
)

// collectValue consumes one value and collects the facets at or below n.
func (l *Lexer) collectValue(facets *facet.Collector, n *facet.Node) {
	switch c := l.peek(); {
	case c == '{' && len(n.Members) > 0:
		l.collectObject(facets, n)
	case c == '[' && (n.EveryItem != nil || len(n.Items)+len(n.CountFacets) > 0):
		l.collectArray(facets, n)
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

func (l *Lexer) collectObject(facets *facet.Collector, n *facet.Node) {
	scopeStart := facets.Len()
	for more := l.enter('{'); more; more = l.nextElement('{') {
		l.collectMember(facets, n.Member(l.Text(l.readKey())), scopeStart)
	}
}

// collectMember collects a member's facets, replacing those of an earlier duplicate member.
func (l *Lexer) collectMember(facets *facet.Collector, n *facet.Node, scopeStart int) {
	if n == nil {
		l.skipValue()
		return
	}
	facets.Discard(n, scopeStart)
	l.collectValue(facets, n)
}

// rescanForFacets collects facets from a member that scanObject has just consumed.
func (l *Lexer) rescanForFacets(facets *facet.Collector, n *facet.Node, from int) {
	if n == nil || l.Err != nil {
		return
	}
	to := l.Pos
	l.Pos = from
	l.collectMember(facets, n, 0)
	l.Pos = to
}

func (l *Lexer) collectArray(facets *facet.Collector, n *facet.Node) {
	items, matched := 0, make([]bool, len(n.Items))
	for more := l.enter('['); more; more = l.nextElement('[') {
		items++
		switch {
		case len(n.Items) > 0:
			l.collectItem(facets, n, matched)
		case n.EveryItem != nil:
			l.collectValue(facets, n.EveryItem)
		default:
			l.skipValue()
		}
	}
	facets.Add(n.CountFacets, facet.Value{Type: facet.TypeInt64, Number: int64(items)})
}

// collectItem scans a list item twice, because the field to match may come last.
func (l *Lexer) collectItem(facets *facet.Collector, n *facet.Node, matched []bool) {
	l.peek()
	from := l.Pos
	l.skipValue()
	to := l.Pos
	for i, e := range n.Items {
		if l.Err == nil && !matched[i] && hasMember(l.Data[from:to], e.Name, e.Value) {
			matched[i] = true
			l.Pos = from
			l.collectValue(facets, e.Child)
		}
	}
	if n.EveryItem != nil && l.Err == nil {
		l.Pos = from
		l.collectValue(facets, n.EveryItem)
	}
	l.Pos = to
}

// hasMember reports whether object has a scalar member with the given name and value.
func hasMember(object []byte, name, value string) bool {
	l := NewLexer(object)
	found := false
	if l.peek() != '{' {
		return false
	}
	for more := l.enter('{'); more; more = l.nextElement('{') {
		matches := string(l.Text(l.readKey())) == name
		inner := l.rawValue()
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
