package facet

import "slices"

// Tree is a prefix tree of the field paths to extract, so that a scan visits a shared prefix once.
type Tree struct {
	Root        Node
	Paths       []string // field paths in encoding order; a field is identified by its index here
	isCountPath []bool   // for each path, whether it ends in [#]
	// InProtobuf records, for each path, whether a protobuf scan can extract it.
	InProtobuf        []bool
	anyPathInProtobuf bool
}

// Node is a position in an object that lies on at least one path of the Tree.
type Node struct {
	ValueFacets []int // indexes of the paths that end at this node
	CountFacets []int // indexes of the paths that count this list's items
	// Members, Items and EveryItem are the children for .name, [name=value] and [] steps.
	Members            []Edge
	Items              []Edge
	EveryItem          *Node
	subtreePathIndexes []int // indexes of the paths that reach this node
	Type               ValueType
	IsMap              bool // true if Members are the keys of a protobuf map
}

// Edge links a Node to a child.
type Edge struct {
	Step

	Child *Node
}

// NewTree merges field paths into a Tree. It skips nil and duplicate definitions.
func NewTree(defs []*Definition) *Tree {
	t := &Tree{}
	for _, def := range defs {
		if def == nil || slices.Contains(t.Paths, def.Path) {
			continue
		}
		// If two definitions have the same path, prefer the one that works in protobuf.
		if i := slices.IndexFunc(defs, func(d *Definition) bool { return d != nil && d.Path == def.Path && d.InProtobuf }); i >= 0 {
			def = defs[i]
		}
		t.add(def)
	}
	return t
}

func (t *Tree) add(def *Definition) {
	i := len(t.Paths)
	n := &t.Root
	for _, s := range def.steps {
		if s.kind == stepCountItems {
			n.CountFacets = append(n.CountFacets, i)
			break
		}
		n.IsMap = n.IsMap || s.isMapKey
		n = n.getOrAddChild(s)
		n.subtreePathIndexes = append(n.subtreePathIndexes, i)
	}
	last := def.steps[len(def.steps)-1].kind
	if last != stepCountItems {
		n.ValueFacets = append(n.ValueFacets, i)
		n.Type = max(n.Type, def.valueType)
	}
	t.Paths = append(t.Paths, def.Path)
	t.isCountPath = append(t.isCountPath, last == stepCountItems)
	t.InProtobuf = append(t.InProtobuf, def.InProtobuf)
	t.anyPathInProtobuf = t.anyPathInProtobuf || def.InProtobuf
}

func (n *Node) getOrAddChild(s Step) *Node {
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

// HasProtobufFacets reports whether a protobuf scan can extract any of the fields. t may be nil.
func (t *Tree) HasProtobufFacets() bool { return t != nil && t.anyPathInProtobuf }

// Member returns the node for a top-level JSON field, or nil. t may be nil.
func (t *Tree) Member(name []byte) *Node {
	if t == nil {
		return nil
	}
	return t.Root.Member(name)
}

// Member returns the child for a JSON field name, or nil.
func (n *Node) Member(name []byte) *Node {
	for i := range n.Members {
		if n.Members[i].Name == string(name) {
			return n.Members[i].Child
		}
	}
	return nil
}

// Field returns the child for a protobuf field number, or nil.
func (n *Node) Field(number int32) *Node {
	for i := range n.Members {
		if n.Members[i].FieldNumber == number {
			return n.Members[i].Child
		}
	}
	return nil
}

// IsList reports whether any path treats this node as a list.
func (n *Node) IsList() bool { return n.EveryItem != nil || len(n.Items)+len(n.CountFacets) > 0 }
