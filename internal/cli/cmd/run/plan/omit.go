package plan

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/graph"
	"millrace/internal/api/reference"
	"millrace/internal/base/collect"
	"millrace/internal/cli/cmd/run/definitions"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/runspec"
)

func (a Arguments) omitsTasks() bool { return len(a.Skip)+len(a.Only) > 0 }

// omits reports whether a task of the top-level pipeline is skipped, or left out by a flag or because the working tree replaces it.
func (a Arguments) omits(task string) bool {
	isReplaced := a.substitution != nil && a.substitution.tasksLeftOut[task]
	return a.omitsByFlag(task) || slices.Contains(a.skipped, task) || isReplaced
}

func (a Arguments) omitsByFlag(task string) bool {
	isSelected := len(a.Only) == 0 || slices.Contains(a.Only, task) || slices.Contains(a.needed, task)
	return slices.Contains(a.Skip, task) || !isSelected
}

// omitTasks removes the tasks that --skip or --only leaves out, and applies --result. The argument owner is the local Pipeline or
// PipelineRun that the run's pipelineSpec came from. Call omitTasks before any definitions are embedded in that spec.
func (e *embedder) omitTasks(owner *lint.Object, run *crds.PipelineRun, args Arguments) error {
	spec := run.Spec.PipelineSpec
	mayOmit := args.omitsTasks() || args.substitution != nil
	if err := checkOmissions(owner, spec, args); err != nil || spec == nil || !mayOmit {
		return err
	}
	omitted := map[string]crds.PipelineTask{}
	for _, t := range runspec.Tasks(spec) {
		if args.omits(t.Name) {
			omitted[t.Name] = *t
		}
	}
	keepOrder(spec, args)
	isOmitted := func(t crds.PipelineTask) bool { return args.omits(t.Name) }
	spec.Tasks, spec.Finally = slices.DeleteFunc(spec.Tasks, isOmitted), slices.DeleteFunc(spec.Finally, isOmitted)
	if len(spec.Tasks)+len(spec.Finally) == 0 {
		return fmt.Errorf("--skip leaves %s without tasks; skip fewer", definitions.Describe(owner))
	}
	supplier := &resultSupplier{embedder: e, owner: owner, spec: &run.Spec, omitted: omitted, onlyFinally: len(spec.Tasks) == 0}
	if err := supplier.supply(args.Results); err != nil {
		return err
	}
	if supplier.onlyFinally { // spec.tasks must not be empty, so the finally tasks become ordinary tasks
		spec.Tasks, spec.Finally = spec.Finally, nil
		rewrite(&spec.Results, func(name string) (string, bool) {
			rest, ok := strings.CutPrefix(name, "finally.")
			return "$(tasks." + rest + ")", ok
		})
		if spec.Artifacts != nil {
			for i, output := range spec.Artifacts.Outputs {
				spec.Artifacts.Outputs[i].From = "tasks." + strings.TrimPrefix(output.From, "finally.")
			}
		}
		if timeouts := run.Spec.Timeouts; timeouts != nil {
			timeouts.Tasks, timeouts.Finally = timeouts.Finally, nil
		}
	}
	run.Spec.TaskRunSpecs = slices.DeleteFunc(run.Spec.TaskRunSpecs, func(s crds.PipelineTaskRunSpec) bool { return args.omits(s.PipelineTaskName) })
	crds.DropMatrixLimits(run.Annotations, args.omits)
	crds.DropReuse(run.Annotations) // the declaration may name an omitted task
	return nil
}

func checkOmissions(owner *lint.Object, spec *crds.PipelineSpec, args Arguments) error {
	flag := "--skip"
	switch {
	case !args.omitsTasks() && len(args.Results) > 0 && args.substitution == nil:
		return errors.New("--result supplies a result of a task that is left out; add --skip or --only, or remove the flag")
	case !args.IsPartial():
		return nil
	case len(args.Only) > 0 && len(args.Failed) == 0:
		flag = "--only"
	}
	if spec == nil {
		return fmt.Errorf("%s: the files do not define the Pipeline of %s; add the definition with -f", flag, definitions.Describe(owner))
	}
	known := collect.Map(runspec.Tasks(spec), func(t *crds.PipelineTask) string { return t.Name })
	for _, name := range slices.Concat(args.Skip, args.Only, collect.Map(args.skippedIn, runspec.Selector.Task)) {
		if !slices.Contains(known, name) {
			if s := args.substitution; s != nil {
				known = slices.DeleteFunc(known, func(task string) bool { return s.tasksLeftOut[task] })
			}
			return fmt.Errorf("%s %s: %w", flag, name, declarations{owner: definitions.Describe(owner)}.unknown("task", known))
		}
	}
	if len(args.Only) > 0 && !slices.ContainsFunc(args.Only, func(task string) bool { return !args.omits(task) }) {
		return fmt.Errorf("--only %s: your files replace that task; name another task, or %s", strings.Join(args.Only, ","), orAsWritten)
	}
	return nil
}

// keepOrder preserves the order of the remaining tasks: if C waited for A through an omitted task B, C now runs after A.
func keepOrder(spec *crds.PipelineSpec, args Arguments) {
	g, _ := graph.Draw(spec, field.NewPath("spec")) // lint has already reported any errors
	inherited := make([][]string, len(g.Nodes))     // for each task, the kept tasks that it depends on through omitted tasks
	for _, i := range g.Order {
		t := &spec.Tasks[i]
		for _, need := range g.Nodes[i].Needs {
			if name := g.Nodes[need].Name; args.omits(name) {
				inherited[i] = append(inherited[i], inherited[need]...)
			} else if args.omits(t.Name) {
				inherited[i] = append(inherited[i], name)
			}
		}
		slices.Sort(inherited[i])
		inherited[i] = slices.Compact(inherited[i])
		t.RunAfter = slices.DeleteFunc(t.RunAfter, args.omits)
		if t.Artifacts != nil {
			t.Artifacts.Inputs = slices.DeleteFunc(t.Artifacts.Inputs, func(b crds.ArtifactBinding) bool { return producerIsOmitted(b.From, args) })
		}
		for _, name := range inherited[i] {
			appendOnce(&t.RunAfter, name)
		}
	}
	if spec.Artifacts != nil {
		spec.Artifacts.Outputs = slices.DeleteFunc(spec.Artifacts.Outputs, func(o crds.PipelineArtifactOutput) bool { return producerIsOmitted(o.From, args) })
	}
}

// producerIsOmitted reports whether the source of a declared artifact is a task that the run leaves out.
func producerIsOmitted(from string, args Arguments) bool {
	list, _, _ := strings.Cut(from, ".")
	task, ok := crds.ArtifactProducer(from, list)
	return ok && args.omits(task)
}

// dropUnusedInputs removes the params and workspaces that no remaining task uses, so that the user need not supply them. It
// keeps those given with -p or -w. Call it after the run's definitions are embedded.
func dropUnusedInputs(run *crds.PipelineRun, args Arguments) {
	spec := run.Spec.PipelineSpec
	u := usageByTasks(&run.Spec)
	for _, assignment := range args.Params {
		name, _, _ := strings.Cut(assignment, "=")
		u.scan("$(params."+name+")", nil)
	}
	for _, assignment := range args.Workspaces {
		name, _, _ := strings.Cut(assignment, "=")
		u.workspaces[name] = true
	}
	spec.Workspaces = slices.DeleteFunc(spec.Workspaces, func(w crds.PipelineWorkspaceDeclaration) bool { return !u.workspaces[w.Name] })
	run.Spec.Workspaces = slices.DeleteFunc(run.Spec.Workspaces, func(b crds.WorkspaceBinding) bool { return !u.workspaces[b.Name] })

	u.scan([]any{
		run.Annotations[crds.AnnotationConcurrencyGroup], run.Spec.Workspaces, run.Spec.TaskRunTemplate, run.Spec.TaskRunSpecs, spec.DisplayName, spec.Results,
	}, nil)
	u.scanDefaults(spec.Params)
	spec.Params = slices.DeleteFunc(spec.Params, func(p crds.ParamSpec) bool { return !u.params[p.Name] })
	run.Spec.Params = slices.DeleteFunc(run.Spec.Params, func(p crds.Param) bool { return !u.params[p.Name] })
}

// An inputUsage collects the params and workspaces of a pipeline that are used.
type inputUsage struct {
	specs              paramIndex
	params, workspaces map[string]bool
}

func usageByTasks(run *crds.PipelineRunSpec) inputUsage {
	u := inputUsage{specs: indexParams(visibleParams(run.PipelineSpec.Params, run.Params)), params: map[string]bool{}, workspaces: map[string]bool{}}
	for _, t := range runspec.Tasks(run.PipelineSpec) {
		u.scanTask(t)
	}
	return u
}

// scanDefaults adds the params that the defaults of used params refer to, directly or not.
func (u inputUsage) scanDefaults(specs crds.ParamSpecs) {
	for count := -1; count != len(u.params); {
		count = len(u.params)
		for _, p := range specs {
			if u.params[p.Name] {
				u.scan(p.Default, nil)
			}
		}
	}
}

func (u inputUsage) scanTask(t *crds.PipelineTask) {
	outside := *t
	outside.TaskSpec, outside.PipelineSpec = nil, nil
	u.scan(outside, nil)
	for _, w := range t.Workspaces {
		u.workspaces[cmp.Or(w.Workspace, w.Name)] = true
	}
	if t.PipelineSpec != nil {
		u.scan(t.PipelineSpec, t)
		u.inherit(t.PipelineSpec.Params, t)
	}
	if t.TaskSpec != nil {
		u.scan([]any{t.TaskSpec.WithoutDescriptions(), t.TaskSpec.Metadata, t.TaskSpec.Spec}, t)
		u.inherit(t.TaskSpec.Params, t)
		for _, w := range t.TaskSpec.Workspaces {
			u.workspaces[w.Name] = u.workspaces[w.Name] || !w.Optional && !passesWorkspace(t, w.Name)
		}
	}
}

// inherit marks a pipeline param as used if t's embedded spec requires a param of that name and t does not pass one.
func (u inputUsage) inherit(specs crds.ParamSpecs, t *crds.PipelineTask) {
	passed := alwaysPassed(t)
	for _, p := range specs {
		if p.Default == nil && !passed[p.Name] {
			u.params[p.Name] = true
		}
	}
}

// scan finds the pipeline params and workspaces that a part of a spec refers to, and marks them as used. If the part is in a task's embedded spec,
// embeddedIn is that task. The params and workspaces that this task passes explicitly shadow the pipeline's, so scan skips those names.
func (u inputUsage) scan(part any, embeddedIn *crds.PipelineTask) {
	passed := alwaysPassed(cmp.Or(embeddedIn, &crds.PipelineTask{}))
	eachReference(part, func(name string) {
		p, selector := referencedParam(u.specs, name)
		isKey := strings.HasPrefix(selector, ".") // an object param is not shadowed: its keys are merged with those of the pipeline's param
		if p != nil && (isKey || !passed[p.Name]) {
			u.params[p.Name] = true
		}
		if w, ok := reference.Of("workspaces", name); ok && (embeddedIn == nil || !passesWorkspace(embeddedIn, w.Name)) {
			u.workspaces[w.Name] = true
		}
	})
}

// alwaysPassed returns the names of the params that t passes to all of its child runs.
func alwaysPassed(t *crds.PipelineTask) map[string]bool {
	passed, m := map[string]bool{}, cmp.Or(t.Matrix, &crds.Matrix{})
	for _, p := range slices.Concat(t.Params, m.Params) {
		passed[p.Name] = true
	}
	if len(m.Params) == 0 && len(m.Include) > 0 { // each entry is one combination
		for _, p := range m.Include[0].Params {
			if !slices.ContainsFunc(m.Include, func(entry crds.MatrixInclude) bool { return !runspec.HasParam(entry.Params, p.Name) }) {
				passed[p.Name] = true
			}
		}
	}
	return passed
}

func passesWorkspace(t *crds.PipelineTask, name string) bool {
	return slices.ContainsFunc(t.Workspaces, func(w crds.WorkspacePipelineTaskBinding) bool { return w.Name == name })
}
