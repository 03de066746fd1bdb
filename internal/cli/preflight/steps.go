package preflight

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"millrace/internal/base/collect"
	"millrace/internal/controller/config"
)

// A step is the number of a migration step.
type step int

const (
	noStep step = iota // Millrace is not installed
	trial
	controllerOnly
	full
)

// modes returns the controller modes of migration steps 1, 2 and 3, in that order.
func modes() []string { return []string{config.ModeTrial, config.ModeControllerOnly, config.ModeFull} }

func stepOf(mode string) step { return step(slices.Index(modes(), mode) + 1) }

func (s step) mode() string { return slices.Insert(modes(), 0, "")[s] }

func (s step) summary() string {
	return [...]string{trial: "labelled namespaces", controllerOnly: "all runs, with Tekton's CRDs", full: "all runs, without Tekton"}[s]
}

// A stepSet has one bit for each step.
type stepSet uint8

const (
	step1    stepSet = 1 << trial
	step2    stepSet = 1 << controllerOnly
	step3    stepSet = 1 << full
	allSteps         = step1 | step2 | step3
)

func (set stepSet) has(s step) bool { return set&(1<<s) != 0 }

func (set stepSet) modes() []string {
	return slices.DeleteFunc(modes(), func(mode string) bool { return !set.has(stepOf(mode)) })
}

func (set stepSet) String() string {
	numbers := collect.Map(set.modes(), func(mode string) string { return strconv.Itoa(int(stepOf(mode))) })
	switch {
	case set == allSteps:
		return "every step"
	case len(numbers) == 1:
		return "step " + numbers[0]
	default:
		return "steps " + strings.Join(numbers, " and ")
	}
}

// An impact specifies the steps that a problem blocks, and those in which it deserves a warning.
type impact struct {
	blocks, warns  stepSet
	trialNamespace string // if set, the problem blocks migration step 1 in this namespace only
}

// blockerIn returns the impact of a problem that would fail runs in one namespace. The problem blocks migration steps 2 and 3.
// It blocks step 1 (the trial) only if the namespace is labelled for Millrace.
func (c *checker) blockerIn(namespace string) impact {
	if slices.Contains(c.report.TrialNamespaces, namespace) {
		return impact{blocks: allSteps}
	}
	return impact{blocks: step2 | step3, warns: step1, trialNamespace: namespace}
}

// A Step is the result for one migration step. Forward and Back are lines for a shell.
type Step struct {
	Number            int      `json:"step"`
	Mode              string   `json:"mode"`
	Blockers          int      `json:"blockers"`
	BlockedNamespaces []string `json:"blockedNamespaces,omitempty"` // set only for migration step 1
	Forward           []string `json:"forward,omitempty"`           // empty if the step is blocked or already taken
	Back              []string `json:"back"`

	firstBlocker string
}

func (s Step) status(current step) string {
	if step(s.Number) < current {
		return "not needed"
	}
	var parts []string
	if step(s.Number) == current {
		parts = append(parts, "current")
	}
	switch {
	case s.Blockers == 1:
		parts = append(parts, "blocked: "+s.firstBlocker)
	case s.Blockers > 1:
		parts = append(parts, fmt.Sprintf("blocked by %d problems", s.Blockers))
	case len(s.BlockedNamespaces) > 0:
		parts = append(parts, "possible, except in "+collect.List(s.BlockedNamespaces))
	case len(parts) == 0:
		parts = append(parts, "possible")
	}
	return strings.Join(parts, "; ")
}

// planSteps computes the blockers and commands of each migration step. It then drops the findings that do not apply to Options.Mode.
func (c *checker) planSteps() {
	r := &c.report
	for n := trial; n <= full; n++ {
		s := Step{Number: int(n), Mode: n.mode(), Back: c.back(n)}
		for _, f := range r.Findings {
			switch {
			case f.impact.blocks.has(n):
				s.Blockers, s.firstBlocker = s.Blockers+1, f.Problem
			case n == trial:
				s.BlockedNamespaces = sortedSet(append(s.BlockedNamespaces, f.BlocksTrialIn...))
			}
		}
		repeatsTrial := n == trial && r.current == trial // to add another namespace
		if s.Blockers == 0 && (n > r.current || repeatsTrial) {
			s.Forward = c.forward(n)
		}
		r.Steps = append(r.Steps, s)
	}
	slices.Sort(r.UnfinishedRuns)
	r.Current = r.current.mode()
	if r.target = stepOf(c.Mode); r.target != noStep {
		r.Mode = c.Mode
		r.judge(r.target, 1<<r.target)
		return
	}
	r.Mode, r.target = config.ModeFull, min(r.current+1, full)
	if c.tekton == nil {
		r.target = full
	}
	r.judge(full, allSteps)
}
