package yamlread

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

const maxIgnored = 20

// A converter expands a syntax tree to JSON values, and checks them against a Go type.
type converter struct {
	lenient     bool  // see DecodeLenient
	linesBefore int   // see Batch.Read
	path        []any // the keys and indexes that lead to the current node
	ignored     []*Error
}

// read converts an input. A nil type accepts any value.
func (c *converter) read(data []byte, t reflect.Type) (Document, error) {
	parsed, err := parse(data)
	if err != nil {
		return Document{}, err
	}
	return c.convert(parsed, t)
}

func (c *converter) convert(parsed tree, t reflect.Type) (Document, error) {
	if parsed.trailingErr != nil {
		c.ignored = append(c.ignored, parsed.trailingErr)
	}
	value, err := c.value(parsed.root, t)
	if err != nil {
		return Document{}, err
	}
	raw, err := json.Marshal(value)
	return Document{JSON: raw, Ignored: c.ignored}, undecodable(err)
}

func (c *converter) value(n *yaml.Node, t reflect.Type) (any, error) {
	n, t = resolve(n), concrete(t)
	switch {
	case n.Kind == yaml.MappingNode && (t == nil || hasKind(t, reflect.Struct, reflect.Map)):
		object := make(map[string]any, len(n.Content)/2)
		return object, c.addMembers(object, n, t)
	case n.Kind == yaml.SequenceNode && (t == nil || hasKind(t, reflect.Slice, reflect.Array)):
		return c.list(n, t)
	case t == nil:
		return c.scalar(n)
	default:
		return c.leaf(n, t)
	}
}

// child converts the value of a key or index.
func (c *converter) child(step any, n *yaml.Node, t reflect.Type) (any, error) {
	c.path = append(c.path, step)
	defer func() { c.path = c.path[:len(c.path)-1] }()
	return c.value(n, t)
}

func (c *converter) list(n *yaml.Node, t reflect.Type) (items []any, err error) {
	if t != nil {
		t = t.Elem()
	}
	items = make([]any, len(n.Content))
	for i, item := range n.Content {
		if items[i], err = c.child(i, item, t); err != nil {
			return nil, err
		}
	}
	return items, nil
}

// addMembers applies keys in order, as kubectl does: a merge key replaces the keys above it.
func (c *converter) addMembers(object map[string]any, n *yaml.Node, t reflect.Type) error {
	seen := map[string]*yaml.Node{}
	for pair := range slices.Chunk(n.Content, 2) {
		key, value := pair[0], pair[1]
		if key.Tag == mergeTag && key.Value == "<<" {
			if err := c.merge(object, value, t); err != nil {
				return err
			}
			continue
		}
		written, err := c.key(key)
		if err != nil {
			return err
		}
		name, memberType, err := c.member(key, written, t)
		if err != nil {
			return err
		}
		if earlier := seen[name]; earlier != nil {
			c.ignore(key, "a key appears twice: remove one of them", func() string {
				return fmt.Sprintf("the key %.63q replaces the one on line %d: remove one of them", written, c.linesBefore+earlier.Line)
			})
		}
		seen[name] = key
		if object[written], err = c.child(written, value, memberType); err != nil {
			return err
		}
	}
	return nil
}

// merge applies the value of a << key. In a list, the first mapping wins.
func (c *converter) merge(object map[string]any, n *yaml.Node, t reflect.Type) error {
	sources := []*yaml.Node{n}
	if n.Kind == yaml.SequenceNode {
		sources = n.Content
	}
	for _, source := range slices.Backward(sources) {
		if resolve(source).Kind != yaml.MappingNode {
			return c.errorAt(source, "invalid YAML: << merges only mappings: use a mapping or a list of mappings")
		}
		if err := c.addMembers(object, resolve(source), t); err != nil {
			return err
		}
	}
	return nil
}

func (c *converter) key(n *yaml.Node) (string, error) {
	switch n = resolve(n); {
	case n.Kind == yaml.MappingNode && n.Style&yaml.FlowStyle != 0:
		return "", c.errorAt(n, "invalid YAML: a {{ placeholder }} is not quoted: put it in quotes, or render the template first")
	case n.Kind != yaml.ScalarNode || n.Tag == nullTag:
		return "", c.errorAt(n, "invalid YAML: a key is not a string: put it in quotes")
	}
	value, err := c.scalar(n)
	if err != nil {
		return "", err
	}
	return c.asString(n, value), nil
}

func resolve(n *yaml.Node) *yaml.Node {
	if n.Alias != nil {
		return n.Alias
	}
	return n
}

// errorAt returns an error for the current field, or for its member with the given key.
func (c *converter) errorAt(n *yaml.Node, message string, key ...any) *Error {
	var field strings.Builder
	for _, step := range slices.Concat(c.path, key) {
		if index, ok := step.(int); ok {
			fmt.Fprintf(&field, "[%d]", index)
		} else {
			fmt.Fprintf(&field, ".%.253s", step)
		}
	}
	return &Error{Line: n.Line, Column: n.Column, Field: strings.TrimPrefix(field.String(), "."), Message: message}
}

// ignore records a problem that does not stop the conversion. Aliases can repeat it, so
// each position is recorded once, and the message is built only then.
func (c *converter) ignore(n *yaml.Node, redacted string, message func() string, key ...any) {
	samePosition := func(e *Error) bool { return e.Line == n.Line && e.Column == n.Column }
	if len(c.ignored) < maxIgnored && !slices.ContainsFunc(c.ignored, samePosition) {
		e := c.errorAt(n, message(), key...)
		e.redacted = redacted
		c.ignored = append(c.ignored, e)
	}
}
