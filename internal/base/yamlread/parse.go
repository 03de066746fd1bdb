package yamlread

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"millrace/internal/base/utf8text"
)

// A syntaxTree is the first non-empty document of an input, parsed and checked against the limits.
type syntaxTree struct {
	root        *yaml.Node
	trailingErr *Error // set if more input follows the first document
	aliasBytes  int    // the bytes that expanding aliases will add
}

func parse(data []byte) (parsed syntaxTree, err error) {
	if len(data) > MaxBytes {
		return syntaxTree{}, tooLargeError()
	}
	written := utf8text.Decode(data)
	text := bytes.ToValidUTF8(written, []byte(string(utf8.RuneError))) // as kubectl does
	switch {
	case Indicators(text) > maxIndicators:
		err = tooManyIndicatorsError()
	case json.Valid(text):
		parsed.root, err = parseJSON(text)
	default:
		parsed.root, parsed.trailingErr, err = parseYAML(text)
	}
	if err != nil {
		return syntaxTree{}, err
	}
	if !utf8.Valid(written) {
		if damaged := findDamagedValue(parsed.root); damaged != nil {
			return syntaxTree{}, notTextError(written, damaged.Line)
		}
	}
	m := sizeCounter{anchorSizes: map[*yaml.Node]expandedSize{}}
	if _, err := m.measure(parsed.root, 0); err != nil {
		return syntaxTree{}, err
	}
	parsed.aliasBytes = m.aliasBytes
	return parsed, nil
}

// findDamagedValue returns the first key or value in which an invalid byte was replaced, or nil. Such a byte does no harm in a description.
func findDamagedValue(node *yaml.Node) *yaml.Node {
	if strings.ContainsRune(node.Value, utf8.RuneError) {
		return node
	}
	for i, child := range node.Content {
		isValue := node.Kind == yaml.MappingNode && i%2 == 1
		isDescription := isValue && node.Content[i-1].Value == "description" && child.Anchor == ""
		if damaged := findDamagedValue(child); damaged != nil && (!isDescription || damaged != child) {
			return damaged
		}
	}
	return nil
}

// notTextError names the first line of text that has an invalid byte, starting at the line from.
func notTextError(text []byte, from int) *Error {
	lines := bytes.Split(text, []byte("\n"))
	skipped := min(max(from-1, 0), len(lines))
	invalid := skipped + max(slices.IndexFunc(lines[skipped:], func(line []byte) bool { return !utf8.Valid(line) }), 0)
	return &Error{Line: invalid + 1, Message: "invalid YAML: this line is not UTF-8: save the file as UTF-8"}
}

func parseYAML(text []byte) (root *yaml.Node, trailingErr *Error, err error) {
	if bytes.Contains(text, []byte("%TAG")) && tagDirective.Match(text) {
		return nil, nil, &Error{Message: "the %TAG directive is not supported: remove it"}
	}
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	first, syntax := nextDocument(decoder, text)
	if syntax != nil {
		return nil, nil, syntax
	}
	if first == nil {
		return &yaml.Node{Kind: yaml.ScalarNode, Tag: nullTag}, nil, nil
	}
	second, trailingErr := nextDocument(decoder, text)
	if second != nil {
		trailingErr = &Error{Line: second.Line, Column: second.Column, Message: "a second YAML document starts here: remove it, or merge it into the first"}
	}
	return first.Content[0], trailingErr, nil
}

// nextDocument returns the next non-empty document, or nil at the end of the input.
func nextDocument(decoder *yaml.Decoder, text []byte) (*yaml.Node, *Error) {
	for {
		document := new(yaml.Node)
		switch err := decoder.Decode(document); {
		case errors.Is(err, io.EOF):
			return nil, nil
		case err != nil:
			return nil, syntaxError(err, text)
		case document.Content[0].Kind != yaml.ScalarNode || document.Content[0].Tag != nullTag:
			return document, nil
		}
	}
}

// A jsonParser builds a yaml.Node tree from JSON. It exists because the YAML parser rejects some
// valid JSON, such as surrogate pairs and long keys.
type jsonParser struct {
	text         []byte
	decoder      *json.Decoder
	offset       int // the offset in text that line and column refer to
	line, column int
}

func parseJSON(text []byte) (*yaml.Node, error) {
	p := jsonParser{text: text, decoder: json.NewDecoder(bytes.NewReader(text)), line: 1, column: 1}
	p.decoder.UseNumber()
	return p.parseNode()
}

func (p *jsonParser) parseNode() (*yaml.Node, error) {
	p.advanceToNextValue()
	n := &yaml.Node{Kind: yaml.ScalarNode, Line: p.line, Column: p.column}
	token, err := p.decoder.Token()
	if err != nil {
		return nil, syntaxError(err, p.text)
	}
	switch token := token.(type) {
	case nil:
		n.Tag = nullTag
	case bool:
		n.Tag, n.Value = boolTag, strconv.FormatBool(token)
	case string:
		n.Tag, n.Value, n.Style = stringTag, token, yaml.DoubleQuotedStyle
	case json.Delim:
		if n.Kind = yaml.SequenceNode; token == '{' {
			n.Kind = yaml.MappingNode
		}
		return n, p.parseChildren(n)
	default:
		n.Value = fmt.Sprint(token)
		n.Tag = n.ShortTag()
	}
	return n, nil
}

func (p *jsonParser) parseChildren(parent *yaml.Node) error {
	for p.decoder.More() {
		child, err := p.parseNode()
		if err != nil {
			return err
		}
		parent.Content = append(parent.Content, child)
	}
	if _, err := p.decoder.Token(); err != nil {
		return syntaxError(err, p.text)
	}
	return nil
}

func (p *jsonParser) advanceToNextValue() {
	start := len(p.text) - len(bytes.TrimLeft(p.text[p.decoder.InputOffset():], " \t\r\n,:"))
	for ; p.offset < start; p.offset++ {
		if c := p.text[p.offset]; c == '\n' {
			p.line, p.column = p.line+1, 1
		} else if utf8.RuneStart(c) {
			p.column++
		}
	}
}
