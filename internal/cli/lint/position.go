package lint

import (
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"millrace/internal/yamlread"
)

// node returns the document's syntax tree, or an empty node if it cannot be parsed.
func (d *document) node() *yaml.Node {
	if d.file.parsed != d {
		d.file.parsed, d.file.root = d, &yaml.Node{}
		if root, err := yamlread.Tree(d.text); err == nil {
			d.file.root = root
		}
	}
	return d.file.root
}

func (f *file) dropTree() { f.parsed, f.root = nil, nil }

// locate returns the key or list item that a field path names. For a field that is
// absent, it returns the closest parent.
func (d *document) locate(path string) *yaml.Node {
	at, value := d.node(), d.node()
	path = strings.NewReplacer("[", ".", "]", "").Replace(path) + "."
	for path != "" {
		key, child, rest := descend(value, path)
		if key == nil {
			key, child, rest = descend(value, inV1Beta1(path))
		}
		if key == nil {
			break
		}
		at, value, path = key, child, rest
	}
	return at
}

// inV1Beta1 returns a path with the v1beta1 name of its first field.
func inV1Beta1(path string) string {
	for _, names := range [][2]string{
		{"computeResources.", "resources."}, {"stepSpecs.", "stepOverrides."}, {"sidecarSpecs.", "sidecarOverrides."},
		{"taskRunTemplate.", ""}, {"timeouts.", "timeout."}, {"podTemplate.", "taskPodTemplate."},
	} {
		if rest, ok := strings.CutPrefix(path, names[0]); ok {
			return names[1] + rest
		}
	}
	return path
}

// descend follows the first element of a path in which every element ends with a dot.
// Keys can contain dots, so the longest match wins.
func descend(n *yaml.Node, path string) (key, value *yaml.Node, rest string) {
	if n = resolve(n); n.Kind == yaml.SequenceNode {
		index, rest, _ := strings.Cut(path, ".")
		if i, err := strconv.Atoi(index); err == nil && i >= 0 && i < len(n.Content) {
			return n.Content[i], n.Content[i], rest
		}
		for _, item := range n.Content { // some paths identify an item by its name
			if _, name, _ := member(item, "name."); name != nil && name.Value == index {
				return item, item, rest
			}
		}
		return nil, nil, ""
	}
	return member(n, path)
}

func member(n *yaml.Node, path string) (key, value *yaml.Node, rest string) {
	var merged []*yaml.Node
	n = resolve(n)
	for i := 0; n.Kind == yaml.MappingNode && i+1 < len(n.Content); i += 2 {
		k, v := n.Content[i], n.Content[i+1]
		after, matches := strings.CutPrefix(path, k.Value)
		if matches {
			after, matches = strings.CutPrefix(after, ".")
		}
		switch {
		case matches && (key == nil || len(after) <= len(rest)):
			key, value, rest = k, v, after
		case k.Tag == "!!merge" && v.Kind == yaml.SequenceNode:
			merged = append(merged, v.Content...)
		case k.Tag == "!!merge":
			merged = append(merged, v)
		}
	}
	for i := 0; key == nil && i < len(merged); i++ {
		key, value, rest = member(merged[i], path)
	}
	return key, value, rest
}

func resolve(n *yaml.Node) *yaml.Node {
	if n.Alias != nil {
		return n.Alias
	}
	return n
}
