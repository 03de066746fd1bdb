package yamlread

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

const maxWarnings = 20

// A converter expands a syntax tree to JSON values, and checks them against a Go type.
type converter struct {
	lenient     bool  // whether the rules of DecodeLenient apply
	linesBefore int   // the number of lines before this document in its file
	path        []any // the keys and indexes that lead to the current node
	warnings    []*Error
	respelt     []*Error
	lostLists   map[string]int
}

// parseAndConvert parses data and checks it against t. A nil t accepts any value.
func (c *converter) parseAndConvert(data []byte, t reflect.Type) (Document, error) {
	parsed, err := parse(data)
	if err != nil {
		return Document{}, err
	}
	return c.convert(parsed, t)
}

func (c *converter) convert(parsed syntaxTree, t reflect.Type) (Document, error) {
	if parsed.trailingErr != nil {
		c.warnings = append(c.warnings, parsed.trailingErr)
	}
	value, err := c.convertValue(parsed.root, t)
	if err != nil {
		return Document{}, err
	}
	raw, err := json.Marshal(value)
	return Document{JSON: raw, Ignored: c.warnings, LostLists: c.lostLists, Respelt: c.respelt}, wrapJSONError(err)
}

func (c *converter) convertValue(n *yaml.Node, t reflect.Type) (any, error) {
	n, t = resolveAlias(n), derefType(t)
	switch {
	case n.Kind == yaml.MappingNode && (t == nil || hasKind(t, reflect.Struct, reflect.Map)):
		object := make(map[string]any, len(n.Content)/2)
		return object, c.addMembers(object, n, t)
	case n.Kind == yaml.SequenceNode && (t == nil || hasKind(t, reflect.Slice, reflect.Array)):
		return c.convertList(n, t)
	case t == nil:
		return c.convertScalar(n)
	default:
		return c.convertAndCheckType(n, t)
	}
}

// convertChild converts n, with keyOrIndex appended to the field path that errors report.
func (c *converter) convertChild(keyOrIndex any, n *yaml.Node, t reflect.Type) (any, error) {
	c.path = append(c.path, keyOrIndex)
	defer func() { c.path = c.path[:len(c.path)-1] }()
	return c.convertValue(n, t)
}

func (c *converter) convertList(n *yaml.Node, t reflect.Type) (items []any, err error) {
	if t != nil {
		t = t.Elem()
	}
	items = make([]any, len(n.Content))
	for i, item := range n.Content {
		if items[i], err = c.convertChild(i, item, t); err != nil {
			return nil, err
		}
	}
	return items, nil
}

// addMembers adds the entries of mapping n to object, in order. As in kubectl, a merge key (<<)
// overrides the keys that precede it.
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
		written, err := c.convertKey(key)
		if err != nil {
			return err
		}
		name, memberType, err := c.lookupField(key, written, t)
		if err != nil {
			return err
		}
		earlier := seen[name]
		if earlier != nil {
			c.addWarning(key, "a key appears twice: remove one of them", func() string {
				return fmt.Sprintf("the key %.63q replaces the one on line %d: remove one of them", written, c.linesBefore+earlier.Line)
			})
		}
		seen[name] = key
		replaced, _ := object[written].([]any)
		if object[written], err = c.convertChild(written, value, memberType); err != nil {
			return err
		}
		if earlier != nil && len(replaced) > 0 && !reflect.DeepEqual(replaced, object[written]) {
			if c.lostLists == nil {
				c.lostLists = map[string]int{}
			}
			c.lostLists[written] = c.linesBefore + earlier.Line
		}
	}
	return nil
}

// merge adds the mappings under a YAML merge key (<<) to object. Earlier mappings take precedence.
func (c *converter) merge(object map[string]any, n *yaml.Node, t reflect.Type) error {
	sources := []*yaml.Node{n}
	if n.Kind == yaml.SequenceNode {
		sources = n.Content
	}
	for _, source := range slices.Backward(sources) {
		if resolveAlias(source).Kind != yaml.MappingNode {
			return c.errorAt(source, "invalid YAML: << merges only mappings: use a mapping or a list of mappings")
		}
		if err := c.addMembers(object, resolveAlias(source), t); err != nil {
			return err
		}
	}
	return nil
}

func (c *converter) convertKey(n *yaml.Node) (string, error) {
	switch n = resolveAlias(n); {
	case n.Kind == yaml.MappingNode && n.Style&yaml.FlowStyle != 0:
		return "", c.errorAt(n, "invalid YAML: a {{ placeholder }} is not quoted: put it in quotes, or render the template first")
	case n.Kind != yaml.ScalarNode || n.Tag == nullTag:
		return "", c.errorAt(n, "invalid YAML: a key is not a string: put it in quotes")
	}
	value, err := c.convertScalar(n)
	if err != nil {
		return "", err
	}
	return c.asString(n, value), nil
}

func resolveAlias(n *yaml.Node) *yaml.Node {
	if n.Alias != nil {
		return n.Alias
	}
	return n
}

// errorAt returns an error at n's position. Its Field is the current path, followed by key if
// given.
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

// addWarning records a problem that does not stop the conversion. Aliases can revisit a node, so
// each position is recorded only once. buildMessage is called only if the problem is recorded.
func (c *converter) addWarning(n *yaml.Node, redactedMessage string, buildMessage func() string, key ...any) {
	samePosition := func(e *Error) bool { return e.Line == n.Line && e.Column == n.Column }
	if len(c.warnings) < maxWarnings && !slices.ContainsFunc(c.warnings, samePosition) {
		e := c.errorAt(n, buildMessage(), key...)
		e.redactedMessage = redactedMessage
		c.warnings = append(c.warnings, e)
	}
}
