package simulation

import (
	"context"
	"slices"
	"strings"

	"millrace/internal/base/collect"
)

// A Reproducer runs plans, possibly in parallel, and finds the first plan that still violates the invariant. It returns that plan's index, or -1,
// and the faults and user actions that occurred in that plan.
type Reproducer func([]Plan) (first int, fired []string)

// Shrink minimizes a failing plan by removing the faults and user actions that the violation does not need. If ctx is
// cancelled, it returns the smallest plan found so far.
//
// It first tries a few likely subsets. It then applies delta debugging (Zeller and Hildebrandt, 2002) to whole kinds of
// faults, and finally to single faults.
func Shrink(ctx context.Context, failing *Result, violation Violation, breaks Reproducer) Plan {
	s := &shrinking{ctx: ctx, plan: failing.Plan, breaks: breaks, needed: slices.Clone(failing.Fired)}
	s.try(s.guesses(failing, violation))
	s.minimize(groupByKind(s.needed))
	s.minimize(singly(s.needed))
	return restricted(s.plan, s.needed)
}

// guesses returns subsets of the faults and user actions that are likely to reproduce the violation, smallest first. For example, one subset
// holds only those that happened before the violation. Another holds only those that involve the runs named in the violation.
func (s *shrinking) guesses(failing *Result, violation Violation) [][]string {
	about := failing.runsNamedBy(violation)
	others := slices.DeleteFunc(failing.runs(), func(run string) bool { return slices.Contains(about, run) })
	if len(about) == 0 {
		others = nil // the violation names no run, so any run may be involved
	}
	user := func(name string) bool { return strings.HasPrefix(name, "user ") }
	early := func(name string) bool { return failing.FirstFired[name] <= violation.At }
	its := func(name string) bool { return namesAny(name, about) }
	general := func(name string) bool { return !namesAny(name, others) }
	return [][]string{
		matchingAll(failing.Fired, its, user), matchingAll(failing.Fired, its),
		matchingAll(failing.Fired, general, early), matchingAll(failing.Fired, early), matchingAll(failing.Fired, general),
	}
}

// matchingAll returns the names that satisfy all conditions.
func matchingAll(names []string, conditions ...func(string) bool) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return slices.ContainsFunc(conditions, func(is func(string) bool) bool { return !is(name) })
	})
}

func namesAny(text string, runs []string) bool {
	return slices.ContainsFunc(runs, func(run string) bool { return namesRun(text, run) })
}

type shrinking struct {
	ctx    context.Context //nolint:containedctx // The struct lives only for one call of Shrink.
	plan   Plan
	breaks Reproducer
	needed []string
}

// try simulates each subset of faults. The first subset that still fails becomes the new minimum, without any faults that were never triggered.
func (s *shrinking) try(cases [][]string) (first int) {
	plans := make([]Plan, len(cases))
	for i, names := range cases {
		plans[i] = restricted(s.plan, names)
	}
	first, fired := s.breaks(plans)
	if first >= 0 {
		s.needed = slices.DeleteFunc(cases[first], func(name string) bool { return !slices.Contains(fired, name) })
	}
	return first
}

// minimize removes as many groups of faults as it can while the plan still fails. It tries removing half of them first, then smaller chunks.
func (s *shrinking) minimize(units [][]string) {
	for parts := min(2, len(units)); parts > 0 && s.ctx.Err() == nil; {
		var cases [][][]string
		for part := range slices.Chunk(units, (len(units)+parts-1)/parts) {
			cases = append(cases, withoutChunk(units, part))
		}
		first := s.try(flat(cases))
		switch {
		case first >= 0:
			units = s.prune(cases[first])
			parts = min(max(parts-1, 2), len(units))
		case parts == len(units):
			return
		default:
			parts = min(2*parts, len(units))
		}
	}
}

// withoutChunk returns a copy of units without the elements of part, which must be a subslice of units.
func withoutChunk(units, part [][]string) [][]string {
	return slices.DeleteFunc(slices.Clone(units), func(unit []string) bool {
		return slices.ContainsFunc(part, func(p []string) bool { return &p[0] == &unit[0] })
	})
}

// prune removes from each group the faults that have already been eliminated, and drops groups that become empty.
func (s *shrinking) prune(units [][]string) [][]string {
	var left [][]string
	for _, unit := range units {
		if unit = collect.Filter(unit, func(name string) bool { return slices.Contains(s.needed, name) }); len(unit) > 0 {
			left = append(left, unit)
		}
	}
	return left
}

func flat(cases [][][]string) [][]string {
	names := make([][]string, len(cases))
	for i, units := range cases {
		names[i] = slices.Concat(units...)
	}
	return names
}

// groupByKind groups fault names by their kind.
func groupByKind(names []string) [][]string {
	var units [][]string
	at := map[string]int{}
	for _, name := range names {
		kind, _, _ := strings.Cut(name, ": ")
		if _, known := at[kind]; !known {
			at[kind] = len(units)
			units = append(units, nil)
		}
		units[at[kind]] = append(units[at[kind]], name)
	}
	return units
}

func singly(names []string) [][]string {
	units := make([][]string, len(names))
	for i, name := range names {
		units[i] = []string{name}
	}
	return units
}

func restricted(p Plan, to []string) Plan {
	p.Only = map[string]bool{}
	for _, name := range to {
		p.Only[name] = true
	}
	return p
}
