package plan

import (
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
