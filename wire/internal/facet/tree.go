package facet

import "slices"

// Tree is all facets of a Scanner, as the scan meets them: what they have
// in common of their ways it goes once.
type Tree struct {
	Root    Node
	Paths   []string // their paths, in the order in which values are kept
	isCount []bool   // which of them are numbers of items
	// InProtobuf is which of them are known of objects in protobuf; some says
	// whether any is.
	InProtobuf    []bool
	anyInProtobuf bool
}

// Node is a place in an object that facets lead to, or through.
type Node struct {
	ValueFacets []int // the facets whose value this is
	CountFacets []int // those whose value is the number of items
	// Members, items and every lead on: into an object, into certain items of a
	// list, into all of them.
	Members       []Edge
	Items         []Edge
	EveryItem     *Node
	subtreeFacets []int // the facets that end here or further on
	Type          ValueType
	IsMap         bool // in protobuf, the members are keys of a map
}

type Edge struct {
	Step

	Child *Node
}

// NewTree merges facets into a Tree. It skips nil and duplicate definitions.
func NewTree(defs []*Definition) *Tree {
	t := &Tree{}
	for _, def := range defs {
		if def == nil || slices.Contains(t.Paths, def.Path) {
			continue
		}
		// Of two facets with the same path, prefer the one that works in protobuf.
		if i := slices.IndexFunc(defs, func(d *Definition) bool { return d != nil && d.Path == def.Path && d.InProtobuf }); i >= 0 {
			def = defs[i]
		}
		t.add(def)
	}
	return t
}

func (t *Tree) add(f *Definition) {
	i := len(t.Paths)
	n := &t.Root
	for _, s := range f.steps {
		if s.kind == stepCount {
			n.CountFacets = append(n.CountFacets, i)
			break
		}
		n.IsMap = n.IsMap || s.inMap
		n = n.child(s)
		n.subtreeFacets = append(n.subtreeFacets, i)
	}
	last := f.steps[len(f.steps)-1].kind
	if last != stepCount {
		n.ValueFacets = append(n.ValueFacets, i)
		n.Type = max(n.Type, f.valueType)
	}
	t.Paths = append(t.Paths, f.Path)
	t.isCount = append(t.isCount, last == stepCount)
	t.InProtobuf = append(t.InProtobuf, f.InProtobuf)
	t.anyInProtobuf = t.anyInProtobuf || f.InProtobuf
}

// child is where a step leads to.
func (n *Node) child(s Step) *Node {
	edges := &n.Members
	switch s.kind {
	case stepEveryItem:
		if n.EveryItem == nil {
			n.EveryItem = &Node{}
		}
		return n.EveryItem
	case stepMatchingItem:
		edges = &n.Items
	default:
	}
	for i := range *edges {
		if e := &(*edges)[i]; e.Name == s.Name && e.Value == s.Value {
			e.FieldNumber = max(e.FieldNumber, s.FieldNumber)
			return e.Child
		}
	}
	child := &Node{}
	*edges = append(*edges, Edge{s, child})
	return child
}

// HasProtobufFacets reports whether there is anything to look for in protobuf.
func (t *Tree) HasProtobufFacets() bool { return t != nil && t.anyInProtobuf }

// Member is where a member of the object leads to, or nil.
func (t *Tree) Member(name []byte) *Node {
	if t == nil {
		return nil
	}
	return t.Root.Member(name)
}

// Member is where the member of that name leads to, or nil.
func (n *Node) Member(name []byte) *Node {
	for i := range n.Members {
		if n.Members[i].Name == string(name) {
			return n.Members[i].Child
		}
	}
	return nil
}

// Field is where the field of that number leads to, or nil.
func (n *Node) Field(number int32) *Node {
	for i := range n.Members {
		if n.Members[i].FieldNumber == number {
			return n.Members[i].Child
		}
	}
	return nil
}

func (n *Node) IsList() bool { return n.EveryItem != nil || len(n.Items)+len(n.CountFacets) > 0 }
