package protoscan

import (
	"cmp"
	"slices"

	"millrace/wire/internal/facet"
)

// collectFacets notes what facets want to know of an object. Of what is in its
// fields the scan knows no more than their length, so something may be wrong
// there; then nothing is known of the object's facets, and whoever decodes it
// finds out what it is.
func collectFacets(facets *facet.Collector, body message) {
	var lists []repeatedField
	collectMessage(facets, &body, &facets.Tree.Root, 0, &lists)
	addCounts(facets, lists)
	facets.Incomplete = facets.Incomplete || body.err != nil
}

// repeatedField is a list of which some items have come: in protobuf they stand among
// the other fields.
type repeatedField struct {
	node    *facet.Node
	count   int
	matched []bool // which of the items that facets look for have come
}

// addCounts notes how many items there are in lists that have come to their end.
func addCounts(facets *facet.Collector, lists []repeatedField) {
	for _, l := range lists {
		facets.Add(l.node.CountFacets, facet.Value{Type: facet.TypeInt64, Number: int64(l.count)})
	}
}

// collectMessage walks over a message that a Node stands for. A message that
// comes twice is one, and so are its lists; of a value that comes twice the last
// counts. So since, which is where in noted the values begin that it may replace,
// and lists are those of the object, or of the item of a list, around it. What a
// server does not write is zero, and left out of JSON too.
func collectMessage(facets *facet.Collector, w *message, n *facet.Node, since int, lists *[]repeatedField) {
	for number, k, ok := w.nextField(); ok; number, k, ok = w.nextField() {
		child := n.Field(number)
		switch {
		case child == nil:
			w.skipField(k)
		case child.IsMap:
			collectMapEntry(facets, w, k, child, since)
		case child.IsList():
			i := slices.IndexFunc(*lists, func(l repeatedField) bool { return l.node == child })
			if i < 0 {
				i = len(*lists)
				*lists = append(*lists, repeatedField{node: child, matched: make([]bool, len(child.Items))})
			}
			collectListItem(facets, w, k, &(*lists)[i])
		default:
			collectField(facets, w, k, child, since, lists)
		}
	}
}

// collectMapEntry reads one entry of a map of strings. For a repeated key the last entry wins.
func collectMapEntry(facets *facet.Collector, w *message, k wireType, n *facet.Node, since int) {
	e := w.mapEntryField(k)
	for _, member := range n.Members {
		if w.err == nil && member.Name == string(w.data[e.Key.From:e.Key.To]) {
			facets.Discard(member.Child, since)
			facets.Add(member.Child.ValueFacets, facet.Value{Text: e.Value})
		}
	}
}

// collectListItem takes one item of a list.
func collectListItem(facets *facet.Collector, w *message, k wireType, l *repeatedField) {
	l.count++
	from := *w
	for i, e := range l.node.Items {
		if l.matched[i] || w.err != nil {
			continue
		}
		rescan := from
		inner := rescan.messageField(k)
		if l.matched[i] = inner.hasString(e.FieldNumber, e.Value); l.matched[i] {
			rescan = from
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

// collectItemValue takes a value that no later one is a part of, as an item is.
func collectItemValue(facets *facet.Collector, w *message, k wireType, n *facet.Node) {
	var lists []repeatedField
	collectField(facets, w, k, n, facets.Len(), &lists)
	addCounts(facets, lists)
}

// hasString reports whether a message has that text in that field.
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

// collectField takes one value.
func collectField(facets *facet.Collector, w *message, k wireType, n *facet.Node, since int, lists *[]repeatedField) {
	if len(n.ValueFacets) == 0 {
		inner := w.messageField(k)
		collectMessage(facets, &inner, n, since, lists)
		w.err = inner.err
		return
	}
	value := facet.Value{Type: n.Type &^ facet.OmitEmpty}
	var zero bool
	if value.Type == facet.TypeString {
		value.Text = w.bytesField(k)
		zero = value.Text.To == value.Text.From
	} else {
		value.Number = int64(w.varintField(k))
		if value.Type == facet.TypeInt32 {
			value.Number = int64(int32(value.Number))
		}
		zero = value.Number == 0
	}
	facets.Discard(n, since)
	if !zero || n.Type&facet.OmitEmpty == 0 {
		facets.Add(n.ValueFacets, value)
	}
}
