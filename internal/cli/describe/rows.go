package describe

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/logs"
)

// A row is one entry of the table. Its strings are safe to print.
type row struct {
	branch, trunk string // the tree's lines before the name, and before any further lines
	name          string
	state         State // empty for a heading
	critical      bool
	phases        []Phase
	times         [3]string // queueing, pod start and steps
	detail        string
	runName       string
	log           []string // the last lines of the running step; only Live sets them
}

// maxCombinations is the number of rows that a matrix may take.
const maxCombinations = 8

func taskRow(t *Task) row {
	r := row{name: plain(t.Name), state: t.State, critical: t.Critical, phases: t.Phases, detail: plain(t.shownDetail()), runName: t.RunName}
	if s := t.Seconds; s != nil {
		r.times = [3]string{duration(s.Queueing), "-", "-"}
		for _, phase := range t.Phases {
			switch phase.Kind {
			case PodStart:
				r.times[1] = duration(s.PodStart)
			case Steps:
				r.times[2] = duration(s.Steps)
			case Queueing, Unknown:
			}
		}
	}
	if len(t.Matrix) > 0 {
		r.detail = joinNonEmpty("; ", plain(t.DisplayName), r.detail)
	}
	if t.Kind == kindMatrix {
		r.name, r.detail = fmt.Sprintf("%s ×%d", r.name, len(t.Tasks)+t.NotStarted), ""
	} else if t.State == Waiting && len(t.Phases) > 0 {
		r.detail = "waiting " + r.detail // it is not next to the state
	}
	return r
}

// shownDetail returns Detail for the text output. It replaces the reason Started, which would contradict the state Queued.
func (t *Task) shownDetail() string {
	const started = string(crds.TaskRunReasonStarted)
	if t.State != Queued || t.Reason != started {
		return t.Detail
	}
	if before, ok := strings.CutSuffix(t.Detail, logs.ConditionText(crds.Condition{Reason: started, Message: t.Message}, "")); ok {
		return before + "waiting for the controller to start it"
	}
	return t.Detail
}

// A node is a row and the rows below it.
type node struct {
	row
	children []node
}

// tableRows returns the tasks of a PipelineRun, or a TaskRun and its steps.
func tableRows(s *Summary) []row {
	if s.Kind == crds.KindPipelineRun {
		return flatten(childNodes(s.Task), "")
	}
	var nodes []node
	for _, step := range s.Steps {
		r := row{name: plain(step.Name), state: step.State}
		if !step.Start.IsZero() {
			r.phases, r.times[2] = []Phase{{Steps, step.Start, step.End}}, between(step.Start, step.End)
		}
		nodes = append(nodes, node{row: r})
	}
	root := taskRow(s.Task)
	root.detail = "" // it is in the heading
	return append([]row{root}, flatten(nodes, "")...)
}

func childNodes(t *Task) []node {
	shown, hidden := t.Tasks, []*Task(nil)
	if t.Kind == kindMatrix && len(shown) > maxCombinations {
		shown, hidden = selectCombinations(shown)
	}
	var nodes, finally []node
	for _, child := range shown {
		if n := (node{row: taskRow(child), children: childNodes(child)}); child.Finally {
			finally = append(finally, n)
		} else {
			nodes = append(nodes, n)
		}
	}
	if len(hidden) > 0 {
		nodes = append(nodes, node{name: fmt.Sprintf("%d more", len(hidden)), detail: countStates(hidden)})
	}
	if t.NotStarted > 0 {
		r := row{name: fmt.Sprintf("%d not started", t.NotStarted), detail: plain(t.Detail)}
		if !t.State.done() && t.notStartedState == Waiting {
			r.state = Waiting
		}
		nodes = append(nodes, node{row: r})
	}
	if len(finally) > 0 {
		nodes = append(nodes, node{name: "finally", children: finally})
	}
	return nodes
}

// selectCombinations picks the combinations of a large matrix that need attention.
func selectCombinations(all []*Task) (shown, hidden []*Task) {
	rank := func(t *Task) int {
		if t.Critical {
			return 0
		}
		if i := slices.Index([]State{Failed, Retrying, Queued, Starting, Running, Ignored}, t.State); i >= 0 {
			return 1 + i
		}
		return -1
	}
	notable := collect.Filter(all, func(t *Task) bool { return rank(t) >= 0 })
	slices.SortStableFunc(notable, func(a, b *Task) int { return cmp.Compare(rank(a), rank(b)) })
	notable = notable[:min(len(notable), maxCombinations-1)]
	if len(notable) == 0 {
		notable = []*Task{cmp.Or(lastToComplete(all), all[0])}
	}
	for _, t := range all {
		if slices.Contains(notable, t) {
			shown = append(shown, t)
		} else {
			hidden = append(hidden, t)
		}
	}
	return shown, hidden
}

// countStates returns a list such as "2 failed, 250 succeeded".
func countStates(tasks []*Task) string {
	counts := map[State]int{}
	for _, t := range tasks {
		counts[t.State]++
	}
	var parts []string
	for _, style := range stateStyles {
		if n := counts[style.state]; n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, style.word))
		}
	}
	return strings.Join(parts, ", ")
}

func flatten(nodes []node, indent string) []row {
	var rows []row
	for i, n := range nodes {
		n.branch, n.trunk = indent+"├─ ", indent+"│  "
		if i == len(nodes)-1 {
			n.branch, n.trunk = indent+"└─ ", indent+"   "
		}
		children := flatten(n.children, n.trunk)
		if len(children) > 0 {
			n.trunk += "│"
		}
		rows = append(append(rows, n.row), children...)
	}
	return rows
}
