package lint

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

var (
	mergeOrFoldedScript = regexp.MustCompile(`<< *:|script"?:\s+(&\S+ +)?>`)
	// These match the two lines of a command that is meant to be joined.
	continuedLine    = regexp.MustCompile(`([;&|{(,]|\b(then|do|else))$`)
	continuationLine = regexp.MustCompile(`^[-|&;<>"']`)
)

// wrapColumn is where YAML libraries wrap the lines of a folded scalar.
const wrapColumn = 78

// checkSyntaxTree reports merge keys and folded scripts that change what a step runs. o is the document's first object.
func (d *document) checkSyntaxTree(o *Object) {
	if !mergeOrFoldedScript.Match(d.text) {
		return
	}
	lines, found := strings.Split(string(d.text), "\n"), 0
	warn := func(at *yaml.Node, rule Rule, message string) {
		if found++; found <= maxFindings {
			d.addFinding(o, at, Finding{Rule: rule, Severity: Warning, Message: message})
		}
	}
	var visit func(n *yaml.Node)
	visit = func(n *yaml.Node) {
		own := map[string]*yaml.Node{}
		for i := 0; n.Kind == yaml.MappingNode && i+1 < len(n.Content); i += 2 {
			key, value := n.Content[i], n.Content[i+1]
			if key.Tag == "!!merge" {
				for _, name := range overriddenKeys(value, own) {
					warn(key, RuleDuplicateKey, fmt.Sprintf(`"<<" overrides the earlier key %.63q: put "<<" first`, name))
				}
				continue
			}
			own[key.Value] = value
			if key.Value == "script" && value.Style&yaml.FoldedStyle != 0 && joinsCommands(lines[min(value.Line, len(lines)):], key.Column) {
				warn(key, ruleUnquotedValue, `">" joins the lines of this script into one: write "script: |"`)
			}
		}
		for _, child := range n.Content {
			visit(child)
		}
	}
	visit(d.syntaxTree())
}

// overriddenKeys returns the keys of own to which merged, the value of a merge key, gives another value.
func overriddenKeys(merged *yaml.Node, own map[string]*yaml.Node) (names []string) {
	if merged.Alias != nil {
		merged = merged.Alias
	}
	for i, n := range merged.Content {
		switch {
		case merged.Kind == yaml.SequenceNode:
			names = append(names, overriddenKeys(n, own)...)
		case i%2 == 1:
		case n.Tag == "!!merge":
			names = append(names, overriddenKeys(merged.Content[i+1], own)...)
		case own[n.Value] != nil && (own[n.Value].Kind != yaml.ScalarNode || own[n.Value].Value != merged.Content[i+1].Value):
			names = append(names, n.Value)
		}
	}
	return names
}

// joinsCommands reports whether folding joins lines that were probably meant to be separate.
// lines starts with the scalar's first line, and keyColumn is the column of its key.
func joinsCommands(lines []string, keyColumn int) bool {
	indentOf := func(line string) int { return len(line) - len(strings.TrimLeft(line, " ")) }
	isText := func(line string) bool { return strings.TrimSpace(line) != "" }
	if end := slices.IndexFunc(lines, func(line string) bool { return isText(line) && indentOf(line) < keyColumn }); end >= 0 {
		lines = lines[:end]
	}
	lines = strings.Split(strings.TrimRight(strings.TrimLeft(strings.Join(lines, "\n"), "\n"), " \n"), "\n")
	indent, hasParagraphs := indentOf(lines[0]), slices.Contains(lines, "")
	isFolded := func(line string) bool { return isText(line) && indentOf(line) == indent }
	for i, next := range lines[1:] {
		line := lines[i]
		if !isFolded(line) || !isFolded(next) {
			continue // YAML keeps this line break
		}
		isWrapped := hasParagraphs && len(line)+1+len(strings.Fields(next)[0]) > wrapColumn
		line, next = strings.TrimSpace(line), strings.TrimSpace(next)
		switch {
		case isWrapped, line[0] == '#' && next[0] == '#' && !strings.HasPrefix(line, "#!"):
		case line[0] == '#', strings.Contains(line, " # "), strings.HasSuffix(line, `\`):
			return true
		case !continuedLine.MatchString(line) && !continuationLine.MatchString(next):
			return true
		}
	}
	return false
}
