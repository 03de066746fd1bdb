package lint

import (
	"cmp"
	"fmt"
	"slices"

	"go.yaml.in/yaml/v3"

	"millrace/internal/api/fields/finding"
)

// maxFindings limits the findings per document and severity.
const maxFindings = 100

// A Severity decides whether a finding changes lint's exit code.
type Severity string

// The severities of a finding. Only an Error makes millrace lint fail.
const (
	Error   Severity = "error"   // the object is rejected, or its runs fail
	Warning Severity = "warning" // probably a mistake
)

// A Finding is a problem at a position in a file. Lines and columns start at 1.
type Finding struct {
	// Facts are for code that acts on the finding. Message is only for display.
	finding.Facts `json:"-"`

	File     string   `json:"file"`
	Line     int      `json:"line"`
	Column   int      `json:"column"`
	Severity Severity `json:"severity"`
	Field    string   `json:"field,omitempty"`
	Message  string   `json:"message"`
	Rule     Rule     `json:"rule"`
}

func (f Finding) String() string {
	text := f.Message
	if f.Field != "" {
		text = f.Field + ": " + text
	}
	if f.Severity == Warning {
		text = "warning: " + text
	}
	return fmt.Sprintf("%s:%d:%d: %s [%s]", f.File, f.Line, f.Column, text, f.Rule)
}

// A problem is a finding whose position is not known yet. Positions need a second parse of the
// document, so they are all computed together, after the last check.
type problem struct {
	finding.Finding

	object   *Object // nil for the whole document
	rule     Rule
	severity Severity
}

// report records a problem that no other code needs to recognize, and that therefore has only a text.
func (o *Object) report(rule Rule, severity Severity, field, message string) {
	o.reportFinding(rule, severity, finding.Finding{Field: field, Detail: message})
}

// reportFinding records a problem with a field of the object. It returns false if further problems of this
// rule and severity would be dropped, so that the caller can stop looking for them.
func (o *Object) reportFinding(rule Rule, severity Severity, f finding.Finding) bool {
	d := o.document
	holdsForAnyValue := rule == RuleUnknownField || rule == ruleUnknownVariable || isAboutUnknownKey(f)
	switch {
	case d.file.disabled[rule], d.problemCounts[severity] > maxFindings:
		return false
	case o.templated[dottedPath(f.Field)] && !holdsForAnyValue:
		return true // the field's real value is not known
	}
	p := problem{Finding: f, object: o, rule: rule, severity: severity}
	if d.problemCounts[severity]++; d.problemCounts[severity] > maxFindings {
		p = problem{rule: rule, severity: severity, Detail: fmt.Sprintf("the document has more than %d %ss: fix these to see the rest", maxFindings, severity)}
	}
	d.problems = append(d.problems, p)
	return true
}

// locateProblems turns the document's problems into findings.
func (d *document) locateProblems() {
	if len(d.problems) == 0 {
		return
	}
	root := d.syntaxTree()
	for _, p := range d.problems {
		at := root
		if p.object != nil {
			at, p = locate(root, p.object.pathPrefix+p.Field), excuseIfNotApplied(excuseIfPropagated(p))
		}
		d.addFinding(p.object, at, Finding{Facts: p.Facts, Severity: p.severity, Field: p.Field, Message: p.Message(), Rule: p.rule})
	}
}

// addFinding records f at the position of a node.
func (d *document) addFinding(o *Object, at *yaml.Node, f Finding) {
	f.Line, f.Column = d.lineOffset+max(at.Line, 1), max(at.Column, 1)
	d.file.addFinding(o, f)
}

// addFinding records a finding about the object o. o is nil if the finding is about a whole file or document.
func (f *file) addFinding(o *Object, found Finding) {
	if found.File = f.name; !f.disabled[found.Rule] {
		f.findings = append(f.findings, found)
		if o != nil {
			o.Findings = append(o.Findings, found)
		}
	}
}

// finishFindings completes the file's findings and sorts them by position.
func (f *file) finishFindings() {
	for _, d := range f.documents {
		d.locateProblems()
	}
	slices.SortStableFunc(f.findings, func(a, b Finding) int { return cmp.Or(a.Line-b.Line, a.Column-b.Column) })
	f.findings = slices.Compact(f.findings)
}
