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
	// maxIndicators limits the YAML syntax characters, such as ":" and "[", in a document. This
	// bounds the parser's memory, because each one creates at most two nodes of 160 bytes.
	maxIndicators = 100_000

	// The bytes that a node adds to the expanded size, besides its text.
	nodeOverhead    = 32
	mappingOverhead = 32
)

// tagDirective matches a %TAG directive. It is rejected because the parser copies its prefix into
// every node that uses it, which can exhaust memory.
var tagDirective = regexp.MustCompile(`(^|[\n\r\x{85}\x{2028}\x{2029}\x{feff}])%TAG[ \t]`)

func tooLargeError() *Error {
	return &Error{Message: fmt.Sprintf("the document is larger than %d MiB: split it", MaxBytes>>20)}
}

// expansionLimitError blames aliases only if they have added a tenth of the size.
func expansionLimitError(line, aliasBytes int) *Error {
	if aliasBytes < MaxBytes/10 {
		return &Error{Line: line, Message: fmt.Sprintf(
			"the document takes more than %d MiB, where each key, value and list counts %d bytes plus its text, and each mapping %d: split it",
			MaxBytes>>20, nodeOverhead, nodeOverhead+mappingOverhead)}
	}
	return &Error{Line: line, Message: fmt.Sprintf("the document expands to more than %d MiB: use fewer aliases, or split it", MaxBytes>>20)}
}

func tooDeepError(line int) *Error {
	return &Error{Line: line, Message: fmt.Sprintf("the document is nested more than %d levels deep: flatten it", maxDepth)}
}

func tooManyIndicatorsError() *Error {
	return &Error{Message: fmt.Sprintf("the document has more than %d YAML indicators (, : ? [ { # -): split it, or move large data out of it", maxIndicators)}
}

// Indicators counts the characters that can start a YAML node or comment. The count is an upper
// bound on the cost of parsing text. Characters inside strings are counted too, because recognizing
// strings would require parsing.
func Indicators(text []byte) (count int) {
	for i, c := range text {
		switch c {
		case ',', ':', '?', '[', '{', '#':
			count++
		case '-':
			if i+1 == len(text) || text[i+1] <= ' ' || text[i+1] > '~' { // "-" starts a list item only before white space, which may be non-ASCII
				count++
			}
		}
	}
	return count
}

// An expandedSize is the size and depth of a node after its aliases are expanded.
type expandedSize struct{ bytes, depth int }

// A sizeCounter computes a document's expanded size without expanding it, visiting each node once.
type sizeCounter struct {
	anchorSizes map[*yaml.Node]expandedSize
	totalBytes  int // the expanded size so far
	aliasBytes  int // the part of totalBytes that aliases add
}

// measure adds the expanded size of n to the total, and returns n's nesting depth.
func (m *sizeCounter) measure(n *yaml.Node, depth int) (levels int, err error) {
	start := m.totalBytes
	if n.Alias == nil {
		m.totalBytes, levels = m.totalBytes+nodeOverhead+escapedLength(n.Value), 1
	} else if anchor, complete := m.anchorSizes[n.Alias]; complete {
		m.totalBytes, m.aliasBytes, levels = m.totalBytes+anchor.bytes, m.aliasBytes+anchor.bytes, anchor.depth
	} else {
		return 0, &Error{Line: n.Line, Message: "an alias refers to a value that contains it, or to another document: remove the alias"}
	}
	if n.Kind == yaml.MappingNode {
		m.totalBytes += mappingOverhead
	}
	if m.totalBytes > MaxBytes {
		return 0, expansionLimitError(n.Line, m.aliasBytes)
	}
	if depth+levels > maxDepth {
		return 0, tooDeepError(n.Line)
	}
	for _, child := range n.Content {
		below, err := m.measure(child, depth+1)
		if err != nil {
			return 0, err
		}
		levels = max(levels, below+1)
	}
	if n.Anchor != "" {
		m.anchorSizes[n] = expandedSize{m.totalBytes - start, levels}
	}
	return levels, nil
}

// escapedLength estimates the length of text in JSON, where a \u00XX escape takes six bytes.
func escapedLength(text string) int {
	length := len(text)
	for _, c := range []byte(text) {
		hasLongEscape := c < ' ' && c != '\n' && c != '\t'
		isHTML := c == '<' || c == '>' || c == '&'
		if hasLongEscape || isHTML {
			length += 5
		}
	}
	return length
}
