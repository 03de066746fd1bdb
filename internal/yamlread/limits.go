package yamlread

import (
	"fmt"
	"regexp"

	"go.yaml.in/yaml/v3"
)

// MaxBytes limits the size of an input, and the size of a document after its aliases are expanded.
const MaxBytes = 4 << 20

const (
	maxDepth = 200
	// maxIndicators bounds the parser's memory. The parser has no limit of its own and
	// allocates 160 bytes for a node, but an indicator starts at most two nodes.
	maxIndicators = 100_000

	// The bytes that a node adds to the expanded size, besides its text.
	nodeOverhead    = 32
	mappingOverhead = 32
)

// tagDirective matches %TAG, whose prefix the parser copies into every node that uses it.
var tagDirective = regexp.MustCompile(`(^|[\n\r\x{85}\x{2028}\x{2029}\x{feff}])%TAG[ \t]`)

func tooLarge() *Error {
	return &Error{Message: fmt.Sprintf("the document is larger than %d MiB: split it", MaxBytes>>20)}
}

func expandsTooFar(line int) *Error {
	return &Error{Line: line, Message: fmt.Sprintf("the document expands to more than %d MiB: use fewer aliases, or split it", MaxBytes>>20)}
}

func tooDeep(line int) *Error {
	return &Error{Line: line, Message: fmt.Sprintf("the document is nested more than %d levels deep: flatten it", maxDepth)}
}

func tooDense() *Error {
	return &Error{Message: fmt.Sprintf("the document has more than %d YAML indicators (, : ? [ { # -): split it, or move large data out of it", maxIndicators)}
}

// Indicators counts the characters that can start a node or a comment, which bounds the
// cost of parsing text. It also counts those inside strings, because only the parser can
// tell them apart.
func Indicators(text []byte) (count int) {
	for i, c := range text {
		switch c {
		case ',', ':', '?', '[', '{', '#':
			count++
		case '-':
			if i+1 == len(text) || text[i+1] <= ' ' || text[i+1] > '~' { // Unicode has more line breaks
				count++
			}
		}
	}
	return count
}

// An extent is the size and depth of a node after expansion.
type extent struct{ bytes, levels int }

// A meter measures a document without expanding it. It visits each node once.
type meter struct {
	anchors map[*yaml.Node]extent
	total   int // the expanded size so far
	aliased int // the part of total that aliases add
}

// measure adds n to the total, and returns the number of levels in n.
func (m *meter) measure(n *yaml.Node, depth int) (levels int, err error) {
	start := m.total
	if n.Alias == nil {
		m.total, levels = m.total+nodeOverhead+escapedLength(n.Value), 1
	} else if anchor, complete := m.anchors[n.Alias]; complete {
		m.total, m.aliased, levels = m.total+anchor.bytes, m.aliased+anchor.bytes, anchor.levels
	} else {
		return 0, &Error{Line: n.Line, Message: "an alias refers to a value that contains it, or to another document: remove the alias"}
	}
	if n.Kind == yaml.MappingNode {
		m.total += mappingOverhead
	}
	if m.total > MaxBytes {
		return 0, expandsTooFar(n.Line)
	}
	if depth+levels > maxDepth {
		return 0, tooDeep(n.Line)
	}
	for _, child := range n.Content {
		below, err := m.measure(child, depth+1)
		if err != nil {
			return 0, err
		}
		levels = max(levels, below+1)
	}
	if n.Anchor != "" {
		m.anchors[n] = extent{m.total - start, levels}
	}
	return levels, nil
}

// escapedLength counts six bytes for the ASCII characters that JSON writes as \u00XX.
func escapedLength(text string) int {
	length := len(text)
	for _, c := range []byte(text) {
		if c < ' ' && c != '\n' && c != '\t' || c == '<' || c == '>' || c == '&' {
			length += 5
		}
	}
	return length
}
