package preflight

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"millrace/internal/base/collect"
	"millrace/internal/cli/terminal"
)

// Severity is Blocker or Warning.
type Severity string

const (
	// Blocker means that the installation or a workload would fail.
	Blocker Severity = "blocker"
	// Warning means that behaviour would change, or that another step than the checked one is blocked.
	Warning Severity = "warning"
)

// A Finding is one problem and all objects that have it.
type Finding struct {
	Severity Severity `json:"severity"` // for the step that Report.Mode names
	Problem  string   `json:"problem"`
	Fix      string   `json:"fix"`
	Objects  []string `json:"objects"`

	Blocks        []string `json:"blocks,omitempty"`        // the migration steps that the problem blocks, each named by its mode
	BlocksTrialIn []string `json:"blocksTrialIn,omitempty"` // the namespaces in which the problem blocks a trial (migration step 1)

	impact impact
}

// A Report is the result of [Check].
type Report struct {
	Kubernetes string         `json:"kubernetes"`
	Tekton     string         `json:"tekton,omitempty"`
	RollbackTo string         `json:"rollbackTo,omitempty"`
	Checked    map[string]int `json:"checked"` // the number of objects checked, by kind
	Blockers   int            `json:"blockers"`
	Findings   []*Finding     `json:"findings"` // sorted with blockers first

	// A rollback check leaves the fields below empty.
	Mode            string   `json:"mode,omitempty"`    // Blockers is counted for the migration step that has this mode
	Current         string   `json:"current,omitempty"` // the mode of the current migration step, or "" if Millrace is not installed
	Steps           []Step   `json:"steps,omitempty"`
	TrialNamespaces []string `json:"trialNamespaces,omitempty"` // the namespaces whose crds.LabelEngine selects Millrace
	UnfinishedRuns  []string `json:"unfinishedRuns,omitempty"`  // Millrace's unfinished runs; set only in migration steps 1 and 2

	current, target step // Print shows the commands that take the cluster from the current step to the target step

	byKey map[findingKey]*Finding // an index of Findings, valid until judge is called
}

type findingKey struct {
	impact  impact
	problem string
}

// addFinding adds a problem that matters equally in every step.
func (r *Report) addFinding(severity Severity, object, problem, fix string) {
	if severity == Blocker {
		r.add(impact{blocks: allSteps}, object, problem, fix)
	} else {
		r.add(impact{warns: allSteps}, object, problem, fix)
	}
}

func (r *Report) add(in impact, object, problem, fix string) {
	namespace := in.trialNamespace
	in.trialNamespace = ""
	if r.byKey == nil {
		r.byKey = map[findingKey]*Finding{}
	}
	key := findingKey{in, problem}
	f := r.byKey[key]
	if f == nil {
		f = &Finding{Problem: problem, Fix: fix, impact: in}
		r.byKey[key], r.Findings = f, append(r.Findings, f)
	}
	f.Objects = append(f.Objects, object)
	if namespace != "" {
		f.BlocksTrialIn = append(f.BlocksTrialIn, namespace)
	}
}

// judge sets each finding's severity. A finding that blocks the migration step being checked is a blocker. Any other finding
// is a warning if its impact.warns overlaps the argument shown, and is removed if not.
func (r *Report) judge(checked step, shown stepSet) {
	r.Findings = slices.DeleteFunc(r.Findings, func(f *Finding) bool { return !f.impact.blocks.has(checked) && f.impact.warns&shown == 0 })
	for _, f := range r.Findings {
		f.Severity = Warning
		if f.impact.blocks.has(checked) {
			f.Severity = Blocker
			r.Blockers++
		}
		if r.RollbackTo == "" {
			f.Blocks = f.impact.blocks.modes()
		}
		f.Objects, f.BlocksTrialIn = sortedSet(f.Objects), sortedSet(f.BlocksTrialIn)
	}
	slices.SortFunc(r.Findings, func(a, b *Finding) int {
		return cmp.Or(cmp.Compare(a.Severity, b.Severity), cmp.Compare(a.Objects[0], b.Objects[0]), cmp.Compare(a.Problem, b.Problem))
	})
}

func sortedSet(names []string) []string {
	slices.Sort(names)
	return slices.Compact(names)
}

// maxListed limits each list of names in the text report.
const maxListed = 5

// A page collects the lines of the text report.
type page struct{ strings.Builder }

func (p *page) linef(format string, args ...any) {
	p.WriteString(terminal.Plain(fmt.Sprintf(format, args...), "") + "\n")
}

func (p *page) list(prefix string, names []string, limit int) {
	for _, name := range names[:min(limit, len(names))] {
		p.linef("%s%s", prefix, name)
	}
	if len(names) > limit {
		p.linef("%*sand %d more (-o json lists all)", len(prefix), "", len(names)-limit)
	}
}

func (p *page) commands(title string, commands []string) {
	p.linef("%s:", title)
	p.list("    ", commands, math.MaxInt)
	p.linef("")
}

// Print writes the report as text, with the first few objects of each finding.
func (r *Report) Print(out io.Writer) error {
	shown := maxListed
	var p page
	if r.RollbackTo != "" {
		shown = math.MaxInt // list every run, because the administrator must wait for or cancel each one
		p.linef("Kubernetes %s, rollback to Millrace %s", r.Kubernetes, r.RollbackTo)
	} else {
		p.linef("Kubernetes %s, Tekton Pipelines %s", r.Kubernetes, cmp.Or(r.Tekton, "not found"))
	}
	p.linef("")
	for _, f := range r.Findings {
		p.linef("%s  %s", strings.ToUpper(string(f.Severity)), f.Problem)
		switch {
		case len(f.BlocksTrialIn) > 0:
			p.linef(" blocks  %s, and step 1 in %s", f.impact.blocks, collect.List(f.BlocksTrialIn))
		case len(f.Blocks) > 0:
			p.linef(" blocks  %s", f.impact.blocks)
		case f.Severity == Warning && f.impact.warns != allSteps:
			p.linef("affects  %s", f.impact.warns)
		}
		p.list("     in  ", f.Objects, shown)
		p.linef("    fix  %s", f.Fix)
		p.linef("")
	}
	if r.RollbackTo == "" {
		r.printSteps(&p)
	}
	total := 0
	for _, n := range r.Checked {
		total += n
	}
	p.linef("Objects checked: %d. Blockers: %d. Warnings: %d.", total, r.Blockers, len(r.Findings)-r.Blockers)
	_, err := io.WriteString(out, p.String())
	return err
}

// printSteps writes the table of migration steps, the commands that reach the target step, and the commands that undo steps.
func (r *Report) printSteps(p *page) {
	p.linef("STEP  MODE             MILLRACE RUNS                   STATUS")
	for _, s := range r.Steps {
		p.linef("%-4d  %-15s  %-30s  %s", s.Number, s.Mode, step(s.Number).summary(), s.status(r.current))
	}
	p.linef("")
	if len(r.UnfinishedRuns) > 0 {
		p.linef("Before you remove Millrace, these runs must finish, because Tekton could hang or repeat their tasks:")
		p.list("    ", r.UnfinishedRuns, maxListed)
		p.linef("")
	}
	if target := r.Steps[r.target-1]; len(target.Forward) > 0 {
		p.commands(fmt.Sprintf("To take step %d", r.target), target.Forward)
		if r.target > r.current {
			p.commands(fmt.Sprintf("To undo step %d", r.target), target.Back)
		}
	}
	// Undoing migration step 3 removes Millrace, so steps 1 and 2 then need no undo commands.
	undoesEarlierSteps := r.current < full
	for s := r.current; s > noStep; s-- {
		if s != r.current && (!undoesEarlierSteps || s <= r.target) {
			break
		}
		p.commands(fmt.Sprintf("To undo step %d", s), r.Steps[s-1].Back)
	}
	if r.current < full {
		p.linef("For the commands of another step, add --mode MODE. The guide is docs/operate/migration.md.")
	}
}
