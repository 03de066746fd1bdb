package protoscan

import (
	"cmp"
	"slices"

	"millrace/wire/internal/facet"
)

// extractFields extracts the requested fields (facets) from an object. Malformed data outside
// metadata does not fail the scan. The values are then unknown, and Decode reports the error.
func extractFields(facets *facet.Collector, body messageReader) {
	var lists []repeatedField
	extractFromMessage(facets, &body, &facets.Tree.Root, 0, &lists)
	addListCounts(facets, lists)
	facets.Incomplete = facets.Incomplete || body.err != nil
}

// repeatedField tracks a list, whose items may be interleaved with other fields.
type repeatedField struct {
	node            *facet.Node
	itemCount       int
	selectorMatched []bool // for each [name=value] selector in node.Items, whether an item has matched
}

// addListCounts records the item count of each list, for the paths that end in [#].
func addListCounts(facets *facet.Collector, lists []repeatedField) {
	for _, l := range lists {
		facets.Add(l.node.CountFacets, facet.Value{Type: facet.TypeInt64, Number: int64(l.itemCount)})
	}
}

// extractFromMessage extracts the facets under n. If a message field occurs twice, protobuf merges
// the two, so the caller passes the same lists to both. The first outerValueCount collected values
// came from outside the current list item, and a duplicate field never replaces them.
func extractFromMessage(facets *facet.Collector, w *messageReader, n *facet.Node, outerValueCount int, lists *[]repeatedField) {
	for number, k, ok := w.nextField(); ok; number, k, ok = w.nextField() {
		child := n.Field(number)
		switch {
		case child == nil:
			w.skipField(k)
		case child.IsMap:
			extractFromMapEntry(facets, w, k, child, outerValueCount)
		case child.IsList():
			i := slices.IndexFunc(*lists, func(l repeatedField) bool { return l.node == child })
			if i < 0 {
				i = len(*lists)
				*lists = append(*lists, repeatedField{node: child, selectorMatched: make([]bool, len(child.Items))})
			}
			extractFromListItem(facets, w, k, &(*lists)[i])
		default:
			extractFromField(facets, w, k, child, outerValueCount, lists)
		}
	}
}

// extractFromMapEntry reads one entry of a map of strings. For a repeated key the last entry wins.
func extractFromMapEntry(facets *facet.Collector, w *messageReader, k wireType, n *facet.Node, outerValueCount int) {
	e := w.readMapEntry(k)
	for _, member := range n.Members {
		if w.err == nil && member.Name == string(w.data[e.Key.From:e.Key.To]) {
			facets.Discard(member.Child, outerValueCount)
			facets.Add(member.Child.ValueFacets, facet.Value{Text: e.Value})
		}
	}
}

func extractFromListItem(facets *facet.Collector, w *messageReader, k wireType, l *repeatedField) {
	l.itemCount++
	itemStart := *w
	for i, e := range l.node.Items {
		if l.selectorMatched[i] || w.err != nil {
			continue
		}
		rescan := itemStart
		inner := rescan.readMessageField(k)
		if l.selectorMatched[i] = inner.stringFieldEquals(e.FieldNumber, e.Value); l.selectorMatched[i] {
			rescan = itemStart
			extractFromItemValue(facets, &rescan, k, e.Child)
		}
		w.err = cmp.Or(inner.err, rescan.err)
	}
	switch {
	case w.err != nil:
	case l.node.EveryItem == nil:
		w.skipField(k)
	default:
		extractFromItemValue(facets, w, k, l.node.EveryItem)
	}
}

// extractFromItemValue extracts facets from one list item. It never replaces earlier items' values.
func extractFromItemValue(facets *facet.Collector, w *messageReader, k wireType, n *facet.Node) {
	var lists []repeatedField
	extractFromField(facets, w, k, n, facets.Len(), &lists)
	addListCounts(facets, lists)
}

func (w *messageReader) stringFieldEquals(number int32, value string) bool {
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

func extractFromField(facets *facet.Collector, w *messageReader, k wireType, n *facet.Node, outerValueCount int, lists *[]repeatedField) {
	if len(n.ValueFacets) == 0 {
		inner := w.readMessageField(k)
		extractFromMessage(facets, &inner, n, outerValueCount, lists)
		w.err = inner.err
		return
	}
	value := facet.Value{Type: n.Type &^ facet.OmitEmpty}
	var isZero bool
	if value.Type == facet.TypeString {
		value.Text = w.readBytesField(k)
		isZero = value.Text.To == value.Text.From
	} else {
		value.Number = int64(w.readVarintField(k))
		if value.Type == facet.TypeInt32 {
			value.Number = int64(int32(value.Number))
		}
		isZero = value.Number == 0
	}
	facets.Discard(n, outerValueCount)
	if !isZero || n.Type&facet.OmitEmpty == 0 {
		facets.Add(n.ValueFacets, value)
	}
}
