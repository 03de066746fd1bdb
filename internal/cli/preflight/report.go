package preflight

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"millrace/internal/cli/terminal"
)

// Severity is Blocker or Warning.
type Severity string

const (
	// Blocker means that the installation or a workload would fail.
	Blocker Severity = "blocker"
	// Warning means that behaviour would change.
	Warning Severity = "warning"
)

// A Finding is one problem and all objects that have it.
type Finding struct {
	Severity Severity `json:"severity"`
	Problem  string   `json:"problem"`
	Fix      string   `json:"fix"`
	Objects  []string `json:"objects"`
}

// A Report is the result of [Check].
type Report struct {
	Kubernetes string         `json:"kubernetes"`
	Tekton     string         `json:"tekton,omitempty"`
	RollbackTo string         `json:"rollbackTo,omitempty"`
	Checked    map[string]int `json:"checked"` // the number of objects checked, by kind
	Blockers   int            `json:"blockers"`
	Findings   []*Finding     `json:"findings"` // sorted with blockers first
}

func (r *Report) addFinding(severity Severity, object, problem, fix string) {
	for _, f := range r.Findings {
		if f.Severity == severity && f.Problem == problem {
			f.Objects = append(f.Objects, object)
			return
		}
	}
	r.Findings = append(r.Findings, &Finding{severity, problem, fix, []string{object}})
	if severity == Blocker {
		r.Blockers++
	}
}

func (r *Report) sort() {
	for _, f := range r.Findings {
		slices.Sort(f.Objects)
		f.Objects = slices.Compact(f.Objects)
	}
	slices.SortFunc(r.Findings, func(a, b *Finding) int {
		return cmp.Or(cmp.Compare(a.Severity, b.Severity), cmp.Compare(a.Objects[0], b.Objects[0]), cmp.Compare(a.Problem, b.Problem))
	})
}

// Print writes the report as text, with the first few objects of each finding.
func (r *Report) Print(out io.Writer) error {
	shown := 5
	var text strings.Builder
	line := func(format string, args ...any) {
		text.WriteString(terminal.Plain(fmt.Sprintf(format, args...), "") + "\n")
	}
	if r.RollbackTo != "" {
		shown = math.MaxInt // the operator has to act on each run
		line("Kubernetes %s, rollback to Millrace %s", r.Kubernetes, r.RollbackTo)
	} else {
		line("Kubernetes %s, Tekton Pipelines %s", r.Kubernetes, cmp.Or(r.Tekton, "not found"))
	}
	line("")
	for _, f := range r.Findings {
		line("%s  %s", strings.ToUpper(string(f.Severity)), f.Problem)
		for _, object := range f.Objects[:min(shown, len(f.Objects))] {
			line("     in  %s", object)
		}
		if len(f.Objects) > shown {
			line("         and %d more (-o json lists all)", len(f.Objects)-shown)
		}
		line("    fix  %s", f.Fix)
		line("")
	}
	total := 0
	for _, n := range r.Checked {
		total += n
	}
	line("Objects checked: %d. Blockers: %d. Warnings: %d.", total, r.Blockers, len(r.Findings)-r.Blockers)
	_, err := io.WriteString(out, text.String())
	return err
}
