package yamlread

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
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
	text := utf8text.Decode(data)
	switch {
	case !utf8.Valid(text):
		err = notTextError(text)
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
	m := sizeCounter{anchorSizes: map[*yaml.Node]expandedSize{}}
	if _, err := m.measure(parsed.root, 0); err != nil {
		return syntaxTree{}, err
	}
	parsed.aliasBytes = m.aliasBytes
	return parsed, nil
}

// notTextError names the first line of text that has an invalid byte.
func notTextError(text []byte) *Error {
	invalid := slices.IndexFunc(bytes.Split(text, []byte("\n")), func(line []byte) bool { return !utf8.Valid(line) })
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
