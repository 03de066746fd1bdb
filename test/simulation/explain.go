package simulation

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
)

// Explain writes a text report of a failing plan: its violations, its faults and the relevant part of the timeline.
func (r *Result) Explain(out io.Writer, commit string) {
	_, _ = fmt.Fprintf(out, "SEED=%d COMMIT=%s\n%s\n", r.Plan.Seed, commit, r.Plan.Describe())
	for _, v := range r.Violations {
		_, _ = fmt.Fprintf(out, "  broken: %s (%s), after %s: %s\n", v.Invariant, descriptionOf(v.Invariant), v.At, v.Message)
	}
	_, _ = fmt.Fprintf(out, "  again: %s\n  what went wrong, and what users did:\n", r.Plan.Command())
	for _, name := range r.inOrder() {
		_, _ = fmt.Fprintf(out, "    %s\n", name)
	}
	_, _ = fmt.Fprintln(out, "  timeline:")
	r.Timeline(out, r.relevant())
}

// inOrder returns the faults and user actions, sorted by first occurrence.
func (r *Result) inOrder() []string {
	fired := slices.Clone(r.Fired)
	slices.SortStableFunc(fired, func(a, b string) int { return cmp.Compare(r.FirstFired[a], r.FirstFired[b]) })
	return fired
}

// Command returns the shell command that replays the plan.
func (p Plan) Command() string { return fmt.Sprintf("PLAN='%s' make sim", p) }

func descriptionOf(id string) string {
	for _, i := range Invariants() {
		if i.ID == id {
			return i.Description
		}
	}
	return "the model itself"
}

// relevant returns a filter for the lines of the timeline. The filter keeps faults, violations, and process starts and exits. It also keeps every line about a
// run that is named in a violation.
func (r *Result) relevant() func(Line) bool {
	about := r.runsNamedBy(r.Violations...)
	return func(l Line) bool {
		return l.IsFault() || l.IsViolation() || l.isNote() || slices.Contains(about, l.Run)
	}
}

// isNote reports whether the line is neither a request nor a watch event. The start of a process is an example.
func (l Line) isNote() bool { return !strings.Contains(l.Text, "#") }

// runs returns the sorted names of the runs in the timeline.
func (r *Result) runs() []string {
	var runs []string
	for _, l := range r.Lines {
		if l.Run != "" {
			runs = append(runs, l.Run)
		}
	}
	slices.Sort(runs)
	return slices.Compact(runs)
}

// runsNamedBy returns the runs mentioned in the violation messages, plus the TaskRuns of each mentioned PipelineRun.
func (r *Result) runsNamedBy(violations ...Violation) []string {
	about := slices.DeleteFunc(r.runs(), func(run string) bool {
		return !slices.ContainsFunc(violations, func(v Violation) bool { return namesRun(v.Message, run) })
	})
	for _, l := range r.Lines {
		if l.Parent != "" && slices.Contains(about, l.Parent) {
			about = append(about, l.Run)
		}
	}
	slices.Sort(about)
	return slices.Compact(about)
}

// namesRun reports whether text contains the name of the run or of its pod.
func namesRun(text, run string) bool {
	for rest, found := text, true; found; {
		if _, rest, found = strings.Cut(rest, run); found {
			next := strings.TrimPrefix(rest, "-pod") + " "
			if strings.ContainsRune(" :@/,;.\n\"'`", rune(next[0])) {
				return true
			}
		}
	}
	return false
}
