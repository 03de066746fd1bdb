package planner

import (
	"slices"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/runinfo"
)

// namedMatrices returns the tasks for crds.StatusNamedMatrices.
func (p *Planner) namedMatrices(spec *crds.PipelineSpec) (tasks []string) {
	for _, list := range [][]crds.PipelineTask{spec.Tasks, spec.Finally} {
		for i := range list {
			if t := &list[i]; runinfo.CanNameChildren(spec, t) && !p.hasNumberedChildren(t) {
				tasks = append(tasks, t.Name)
			}
		}
	}
	return tasks
}

// hasNumberedChildren reports whether a Tekton before v1.19 has started t. One name does not show that if the entries are named "1"
// and "2", but Tekton creates the children in order.
func (p *Planner) hasNumberedChildren(t *crds.PipelineTask) bool {
	isMissing := func(name string) bool {
		return !slices.ContainsFunc(p.Children, func(c *dag.Child) bool { return c.Name == name && c.MayBelongTo(t.Name) })
	}
	countCreated := func(names []string) int {
		if i := slices.IndexFunc(names, isMissing); i >= 0 {
			return i
		}
		return len(names)
	}
	named := runinfo.EntryChildNames(p.Run.Name, t)
	return countCreated(runinfo.NumberedChildNames(p.Run, t.Name, len(named))) > countCreated(named)
}
