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
	nodeOverhead    = 16
	mappingOverhead = 48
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
	return &Error{Line: line, Message: fmt.Sprintf("the document is nested more than %d levels deep: flatten it, and do not use an alias inside its own anchor", maxDepth)}
}

// checkIndicators counts the characters that can start a node or a comment. It also counts
// those inside strings, because only the parser can tell them apart.
func checkIndicators(text []byte) error {
	count := 0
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
	if count > maxIndicators {
		return &Error{Message: fmt.Sprintf("the document has more than %d of the characters , : ? [ { # and '- ': split it, or move large data out of it", maxIndicators)}
	}
	return nil
}

// checkExpansion subtracts the expanded size of n from budget, without expanding it. Every
// visit costs budget, which bounds the time as well.
func checkExpansion(n *yaml.Node, budget *int, depth int) *Error {
	if depth > maxDepth {
		return tooDeep(n.Line)
	}
	if n.Alias != nil {
		err := checkExpansion(n.Alias, budget, depth)
		if err != nil {
			err.Line = n.Line // the use is more helpful than the anchor
		}
		return err
	}
	*budget -= nodeOverhead + escapedLength(n.Value)
	if n.Kind == yaml.MappingNode {
		*budget -= mappingOverhead
	}
	if *budget < 0 {
		return expandsTooFar(n.Line)
	}
	for _, child := range n.Content {
		if err := checkExpansion(child, budget, depth+1); err != nil {
			return err
		}
	}
	return nil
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
