package lint

import (
	"bytes"
	"regexp"

	yamlv3 "go.yaml.in/yaml/v3"

	"millrace/internal/base/yamlread"
)

var (
	apiVersionLine = regexp.MustCompile(`(?m)^apiVersion:`)
	// foldedScript matches a script that starts on the next line without |, and has a second line. The groups are the indentations.
	foldedScript = regexp.MustCompile(`(?m)^( +|.*- )script: *\n( +)[^\s"'|>#&*{\[-].*\n( +)[^\s#]`)
)

// checkText reports the mistakes that leave no trace in the parsed value. o is the document's first object.
func (d *document) checkText(o *Object, content yamlread.Document) {
	lineAt := func(offset int) *yamlv3.Node {
		return &yamlv3.Node{Line: 1 + bytes.Count(d.text[:offset], []byte("\n"))}
	}
	if len(content.Ignored) > 1 && len(apiVersionLine.FindAllIndex(d.text, 2)) == 2 {
		d.addFinding(o, lineAt(apiVersionLine.FindAllIndex(d.text, 2)[1][0]),
			Finding{Rule: RuleDuplicateKey, Severity: Error, Message: `a second object starts here, and replaces the first: add a line with "---" before it`})
		return
	}
	for _, ignored := range content.Ignored { // only warnings, because kubectl also keeps the last value
		d.addFinding(o, &yamlv3.Node{Line: ignored.Line, Column: ignored.Column},
			Finding{Rule: RuleDuplicateKey, Severity: Warning, Message: ignored.Message})
	}
	d.checkSyntaxTree(o)
	for _, m := range foldedScript.FindAllSubmatchIndex(d.text, maxFindings) {
		if key, first, second := m[3]-m[2], m[5]-m[4], m[7]-m[6]; first > key && second > key {
			d.addFinding(o, lineAt(m[0]),
				Finding{Rule: ruleUnquotedValue, Severity: Warning, Message: `YAML joins the lines of this script into one: write "script: |"`})
		}
	}
}
