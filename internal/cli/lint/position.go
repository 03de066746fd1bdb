package lint

import (
	"cmp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"millrace/internal/base/yamlread"
)

// syntaxTree returns the document's syntax tree, or an empty node if it cannot be parsed.
func (d *document) syntaxTree() *yaml.Node {
	root, err := yamlread.Tree(d.text)
	if err != nil || root == nil {
		return &yaml.Node{}
	}
	return root
}

// dottedPath writes each element of a field path with a trailing dot, as in "spec.steps.0.".
func dottedPath(path string) string {
	return strings.ReplaceAll(strings.ReplaceAll(path, "[", "."), "]", "") + "."
}

// locate returns the YAML node of the key or list item that a field path names. If the field is
// absent, it returns the node of the closest enclosing field.
func locate(root *yaml.Node, path string) *yaml.Node {
	at, value := root, root
	path = dottedPath(path)
	for path != "" {
		key, child, rest := findChild(value, path)
		if key == nil {
			key, child, rest = findChild(value, toV1Beta1Path(path))
		}
		if key == nil {
			break
		}
		at, value, path = key, child, rest
	}
	return at
}

// toV1Beta1Path replaces the first field of a v1 path with that field's v1beta1 name.
func toV1Beta1Path(path string) string {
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

// findChild returns the child of n that the first element of path names, and the rest of path. Each
// element ends with a dot. A key can contain dots too, so the longest matching key wins.
func findChild(n *yaml.Node, path string) (key, value *yaml.Node, rest string) {
	if n = cmp.Or(n.Alias, n); n.Kind == yaml.SequenceNode {
		index, rest, _ := strings.Cut(path, ".")
		if i, err := strconv.Atoi(index); err == nil && i >= 0 && i < len(n.Content) {
			return n.Content[i], n.Content[i], rest
		}
		for _, item := range n.Content { // some paths select a list item by name, not by index
			if _, name, _ := findMappingEntry(item, "name."); name != nil && name.Value == index {
				return item, item, rest
			}
		}
		return nil, nil, ""
	}
	return findMappingEntry(n, path)
}

func findMappingEntry(n *yaml.Node, path string) (key, value *yaml.Node, rest string) {
	var merged []*yaml.Node
	n = cmp.Or(n.Alias, n)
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
		key, value, rest = findMappingEntry(merged[i], path)
	}
	return key, value, rest
}
