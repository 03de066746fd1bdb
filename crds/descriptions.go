package crds

import "slices"

// WithoutDescriptions returns a shallow copy of the task without any description, or nil for nil.
func (s *TaskSpec) WithoutDescriptions() *TaskSpec {
	if s == nil {
		return nil
	}
	out := *s
	out.Description = ""
	out.Params = editedCopy(s.Params, func(p *ParamSpec) { p.Description = "" })
	out.Results = editedCopy(s.Results, func(r *TaskResult) { r.Description = "" })
	out.Workspaces = editedCopy(s.Workspaces, func(w *WorkspaceDeclaration) { w.Description = "" })
	out.Steps = editedCopy(s.Steps, func(step *Step) {
		step.Results = editedCopy(step.Results, func(r *StepResult) { r.Description = "" })
	})
	return &out
}

// WithoutDescriptions returns a shallow copy of the pipeline without its descriptions and those of
// its embedded tasks, or nil for nil. As in Tekton, an embedded pipeline keeps its descriptions.
func (s *PipelineSpec) WithoutDescriptions() *PipelineSpec {
	if s == nil {
		return nil
	}
	stripTask := func(t *PipelineTask) {
		t.Description = ""
		if t.TaskSpec != nil {
			embedded := *t.TaskSpec
			embedded.TaskSpec = *embedded.WithoutDescriptions()
			t.TaskSpec = &embedded
		}
	}
	out := *s
	out.Description = ""
	out.Params = editedCopy(s.Params, func(p *ParamSpec) { p.Description = "" })
	out.Results = editedCopy(s.Results, func(r *PipelineResult) { r.Description = "" })
	out.Workspaces = editedCopy(s.Workspaces, func(w *PipelineWorkspaceDeclaration) { w.Description = "" })
	out.Tasks, out.Finally = editedCopy(s.Tasks, stripTask), editedCopy(s.Finally, stripTask)
	return &out
}

// editedCopy returns a copy of list in which edit has changed each element.
func editedCopy[S ~[]E, E any](list S, edit func(*E)) S {
	list = slices.Clone(list)
	for i := range list {
		edit(&list[i])
	}
	return list
}
