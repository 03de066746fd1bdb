package plan

import (
	"fmt"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/cli/runspec"
)

// This file builds the advice that leaves something out of a run. Such advice never removes a check from before a task that depends on it.

// SkipFlags returns the flags that leave out the given pipeline tasks and all that depend on them. It returns "" if no task would remain.
func (p *Plan) SkipFlags(tasks []string) string {
	if run, ok := p.Run.(*crds.PipelineRun); ok {
		return p.args.skipFlags(run.Spec.PipelineSpec, tasks)
	}
	return ""
}

func (a Arguments) skipFlags(spec *crds.PipelineSpec, tasks []string) string {
	if spec == nil || len(tasks) == 0 || len(a.Only) > 0 {
		return ""
	}
	tasks = slices.DeleteFunc(runspec.WithDependents(spec, tasks), a.omits)
	if !slices.ContainsFunc(spec.Tasks, func(t crds.PipelineTask) bool { return !a.omits(t.Name) && !slices.Contains(tasks, t.Name) }) {
		return ""
	}
	return "--skip " + strings.Join(tasks, " --skip ")
}

// pushWarning returns the warning for a task that has the user's files and runs git push.
func (p *planner) pushWarning(t *sourceTask) string {
	warning := t.String() + " runs git push, which may publish your uncommitted files"
	if flags := p.args.skipFlags(p.pipeline, t.path[:min(len(t.path), 1)]); flags != "" {
		return warning + "; if so, pass " + flags
	}
	return warning + "; if so, guard it with a when expression"
}

// doesMoreError returns the error for a clone that has other work. That work may be a test, so the error suggests leaving it out only if
// nothing runs after it.
func (p *planner) doesMoreError(f fetch) error {
	t, alternative := f.task, "pass --clone-task "+f.name()+" to leave it out anyway"
	if f.step != wholeTask && f.step < len(t.spec.Steps)-1 ||
		p.pipeline != nil && slices.ContainsFunc(runspec.WithDependents(p.pipeline, t.path[:1]), func(task string) bool {
			return task != t.path[0] && !p.args.omits(task)
		}) {
		alternative = orAsWritten
	}
	return fmt.Errorf("%s clones the repository and also does other work, so it cannot be left out; move the clone to a step of its own, or %s", f, alternative)
}
