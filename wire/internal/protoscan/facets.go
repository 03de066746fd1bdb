package protoscan

import (
	"cmp"
	"slices"

	"millrace/wire/internal/facet"
)

// collectFacets extracts an object's facets. Malformed data outside metadata does not fail the
// scan; it makes the facets unknown, and Decode reports the error.
func collectFacets(facets *facet.Collector, body message) {
	var lists []repeatedField
	collectMessage(facets, &body, &facets.Tree.Root, 0, &lists)
	addCounts(facets, lists)
	facets.Incomplete = facets.Incomplete || body.err != nil
}

// repeatedField tracks a list, whose items may be interleaved with other fields.
type repeatedField struct {
	node    *facet.Node
	count   int
	matched []bool // per edge in node.Items, whether an item has matched
}

// addCounts collects the [#] facets of completed lists.
func addCounts(facets *facet.Collector, lists []repeatedField) {
	for _, l := range lists {
		facets.Add(l.node.CountFacets, facet.Value{Type: facet.TypeInt64, Number: int64(l.count)})
	}
}

// collectMessage collects the facets below n. Protobuf merges duplicate messages, so scopeStart
// and lists belong to the enclosing object or list item. A duplicate field replaces only values
// collected from index scopeStart onward.
func collectMessage(facets *facet.Collector, w *message, n *facet.Node, scopeStart int, lists *[]repeatedField) {
	for number, k, ok := w.nextField(); ok; number, k, ok = w.nextField() {
		child := n.Field(number)
		switch {
		case child == nil:
			w.skipField(k)
		case child.IsMap:
			collectMapEntry(facets, w, k, child, scopeStart)
		case child.IsList():
			i := slices.IndexFunc(*lists, func(l repeatedField) bool { return l.node == child })
			if i < 0 {
				i = len(*lists)
				*lists = append(*lists, repeatedField{node: child, matched: make([]bool, len(child.Items))})
			}
			collectListItem(facets, w, k, &(*lists)[i])
		default:
			collectField(facets, w, k, child, scopeStart, lists)
		}
	}
}

// collectMapEntry reads one entry of a map of strings. For a repeated key the last entry wins.
func collectMapEntry(facets *facet.Collector, w *message, k wireType, n *facet.Node, scopeStart int) {
	e := w.mapEntryField(k)
	for _, member := range n.Members {
		if w.err == nil && member.Name == string(w.data[e.Key.From:e.Key.To]) {
			facets.Discard(member.Child, scopeStart)
			facets.Add(member.Child.ValueFacets, facet.Value{Text: e.Value})
		}
	}
}

func collectListItem(facets *facet.Collector, w *message, k wireType, l *repeatedField) {
	l.count++
	itemStart := *w
	for i, e := range l.node.Items {
		if l.matched[i] || w.err != nil {
			continue
		}
		rescan := itemStart
		inner := rescan.messageField(k)
		if l.matched[i] = inner.hasString(e.FieldNumber, e.Value); l.matched[i] {
			rescan = itemStart
			collectItemValue(facets, &rescan, k, e.Child)
		}
		w.err = cmp.Or(inner.err, rescan.err)
	}
	switch {
	case w.err != nil:
	case l.node.EveryItem == nil:
		w.skipField(k)
	default:
		collectItemValue(facets, w, k, l.node.EveryItem)
	}
}

// collectItemValue collects from one list item, which never merges with another.
func collectItemValue(facets *facet.Collector, w *message, k wireType, n *facet.Node) {
	var lists []repeatedField
	collectField(facets, w, k, n, facets.Len(), &lists)
	addCounts(facets, lists)
}

// hasString reports whether the given field of the message equals value.
func (w *message) hasString(number int32, value string) bool {
	found := false
	for n, k, ok := w.nextField(); ok; n, k, ok = w.nextField() {
		if n != number || k != wireBytes {
			w.skipField(k)
			continue
		}
		text := w.readBytes()
		found = string(w.data[text.From:text.To]) == value
	}
	return found && w.err == nil
}

func collectField(facets *facet.Collector, w *message, k wireType, n *facet.Node, scopeStart int, lists *[]repeatedField) {
	if len(n.ValueFacets) == 0 {
		inner := w.messageField(k)
		collectMessage(facets, &inner, n, scopeStart, lists)
		w.err = inner.err
		return
	}
	value := facet.Value{Type: n.Type &^ facet.OmitEmpty}
	var isZero bool
	if value.Type == facet.TypeString {
		value.Text = w.bytesField(k)
		isZero = value.Text.To == value.Text.From
	} else {
		value.Number = int64(w.varintField(k))
		if value.Type == facet.TypeInt32 {
			value.Number = int64(int32(value.Number))
		}
		isZero = value.Number == 0
	}
	facets.Discard(n, scopeStart)
	if !isZero || n.Type&facet.OmitEmpty == 0 {
		facets.Add(n.ValueFacets, value)
	}
}
