package plan

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/cmd/run/definitions"
	"millrace/internal/cli/command"
	"millrace/internal/cli/runspec"
	"millrace/internal/engine/pipelinerun/matrix"
	"millrace/internal/engine/variables"
)

// This file turns --failed and the names of matrix combinations into names of tasks, and then narrows the matrices.

// A selection is the part of Arguments that selectTasks computes.
type selection struct {
	needed       []string           // the tasks that run because a task of --failed needs them, and those of finally
	finally      []string           // the finally tasks that run after the tasks of --failed
	onlyIn       []runspec.Selector // a matrix that one of these names keeps only the combinations that they match
	skippedIn    []runspec.Selector // the combinations that --skip names
	leftOutNotes []string           // the failed tasks and finally tasks that --failed does not run, and why
}

// IsPartial reports whether a flag leaves out tasks or combinations.
func (a Arguments) IsPartial() bool {
	return len(a.Skip)+len(a.Only)+len(a.Failed)+len(a.skippedIn) > 0
}

// selectTasks leaves only the names of tasks in args.Only and args.Skip.
func (a *Arguments) selectTasks(set *definitions.Set) error {
	if len(a.Skip) > 0 && len(a.Only) > 0 {
		return errors.New("--skip and --only cannot be combined; use one of them")
	}
	only, skip := a.Only, a.Skip
	a.Only, a.Skip = nil, nil
	for _, name := range skip {
		if s := runspec.Selector(name); s.IsCombination() {
			a.skippedIn = append(a.skippedIn, s)
		} else {
			a.Skip = append(a.Skip, name)
		}
	}
	owner := cmp.Or(definitions.PipelineOf(set.Inputs, set.Target), set.Target)
	spec := definitions.PipelineSpecOf(owner)
	if len(a.Failed) > 0 && len(spec.Tasks) > 0 {
		if only = a.selectFailed(spec); len(only) == 0 {
			return fmt.Errorf("--failed has no task to run: %s; remove the flag for a full run", strings.Join(a.leftOutNotes, "; "))
		}
	} else if len(a.Failed) > 0 && owner.Typed != nil {
		return fmt.Errorf("--failed: the files do not define the Pipeline of %s; add the definition with -f", definitions.Describe(owner))
	}
	for _, name := range only {
		s := runspec.Selector(name)
		if appendOnce(&a.Only, s.Task()); s.IsCombination() && !slices.Contains(only, s.Task()) {
			a.onlyIn = append(a.onlyIn, s)
		}
	}
	if len(a.Failed) > 0 {
		a.addFinally(spec)
	}
	return nil
}

// addFinally adds the finally tasks to those of --failed, so that they clean up. It leaves out each that reports on a task which does not run
// in full: that task has no results, and a status could announce a success that only part of the pipeline has had.
func (a *Arguments) addFinally(spec *crds.PipelineSpec) {
	if !slices.ContainsFunc(spec.Tasks, func(t crds.PipelineTask) bool { return !a.omitsByFlag(t.Name) }) {
		return
	}
	for _, t := range spec.Finally {
		if slices.Contains(a.Only, t.Name) || slices.Contains(a.Skip, t.Name) {
			continue
		}
		i := slices.IndexFunc(spec.Tasks, func(other crds.PipelineTask) bool {
			isPartial := a.omitsByFlag(other.Name) || len(selectorsOf(slices.Concat(a.onlyIn, a.skippedIn), other.Name)) > 0
			return isPartial && runspec.ReportsOn(&t, other.Name)
		})
		if i < 0 {
			a.finally = append(a.finally, t.Name)
			continue
		}
		a.leftOutNotes = append(a.leftOutNotes, fmt.Sprintf("the finally task %s uses the outcome of %s, which does not run in full; "+
			"to run it alone, use --only %[1]s", t.Name, spec.Tasks[i].Name))
	}
	a.needed = append(a.needed, a.finally...)
}

// selectFailed returns the names in a.Failed that run again, and sets a.needed. A task that depends on another failed task may publish or
// report, so it is left for a later run. After other failed tasks, addFinally decides about a finally task.
func (a *Arguments) selectFailed(spec *crds.PipelineSpec) (names []string) {
	isIn := func(tasks []crds.PipelineTask, name string) bool {
		return slices.ContainsFunc(tasks, func(t crds.PipelineTask) bool { return t.Name == runspec.Selector(name).Task() })
	}
	isSkipped := func(name string) bool {
		failed := runspec.Selector(name)
		return slices.Contains(a.Skip, failed.Task()) || slices.ContainsFunc(a.skippedIn, func(s runspec.Selector) bool { return s.Includes(failed) })
	}
	waitsForFailure := func(name string) bool {
		task := runspec.Selector(name).Task()
		needs := runspec.WithNeeds(spec, []string{task})
		return slices.ContainsFunc(a.Failed, func(failed string) bool {
			other := runspec.Selector(failed).Task()
			return other != task && slices.Contains(needs, other)
		})
	}
	taskFailed := slices.ContainsFunc(a.Failed, func(name string) bool { return isIn(spec.Tasks, name) })
	var tasks []string
	for _, name := range a.Failed {
		switch {
		case !isIn(spec.Tasks, name) && !isIn(spec.Finally, name):
			a.leftOutNotes = append(a.leftOutNotes, name+" failed, but the pipeline no longer has a task of that name")
		case isSkipped(name):
			a.leftOutNotes = append(a.leftOutNotes, name+" failed, but --skip leaves it out")
		case taskFailed && isIn(spec.Finally, name):
		case waitsForFailure(name):
			a.leftOutNotes = append(a.leftOutNotes, name+" failed, but it runs again only after the failed tasks before it have passed")
		default:
			names = append(names, name)
			appendOnce(&tasks, runspec.Selector(name).Task())
		}
	}
	a.needed = slices.DeleteFunc(runspec.WithNeeds(spec, tasks), func(task string) bool { return slices.Contains(tasks, task) })
	return names
}

// NotFullRun returns the lines that say what --failed runs and what it leaves out, or nil without that flag.
func (p *Plan) NotFullRun() []string {
	if len(p.args.Failed) == 0 {
		return nil
	}
	var failed []string
	for _, task := range p.args.Only {
		if names := selectorsOf(p.args.onlyIn, task); len(names) > 0 && !slices.Contains(p.wholeMatrices, task) {
			failed = append(failed, collect.Map(names, func(s runspec.Selector) string { return string(s) })...)
		} else {
			failed = append(failed, task)
		}
	}
	line := "Not a full run: --failed selected only " + strings.Join(failed, ", ")
	needed := collect.Filter(p.args.needed, func(task string) bool { return !p.args.omits(task) && !slices.Contains(p.args.finally, task) })
	if len(needed) > 0 {
		line += ", after " + strings.Join(needed, ", ")
	}
	if finally := collect.Filter(p.args.finally, func(task string) bool { return !p.args.omits(task) }); len(finally) > 0 {
		line += ", and finally " + strings.Join(finally, ", ")
	}
	return append(collect.Map(p.args.leftOutNotes, func(note string) string { return "Left out: " + note }), line)
}

func selectorsOf(all []runspec.Selector, task string) []runspec.Selector {
	return collect.Filter(all, func(s runspec.Selector) bool { return s.Task() == task })
}

// narrowMatrices removes the combinations that the flags leave out. Call it after --result is applied, because a matrix can use those values.
func (e *embedder) narrowMatrices(run *crds.PipelineRunSpec, args Arguments) error {
	if len(args.onlyIn)+len(args.skippedIn) == 0 {
		return nil
	}
	params, err := variables.Resolve(run.PipelineSpec.Params, run.Params, variables.NewBudget())
	if err != nil {
		return err
	}
	for _, t := range runspec.Tasks(run.PipelineSpec) {
		only, skip := selectorsOf(args.onlyIn, t.Name), selectorsOf(args.skippedIn, t.Name)
		if len(only)+len(skip) == 0 {
			continue
		}
		values := valuesOf(params)
		kept, err := keptCombinations(values, t, only, skip)
		if err != nil && len(args.Failed) > 0 && len(only) > 0 { // the matrix has changed since the failure, or depends on results
			if e.plan.wholeMatrices = append(e.plan.wholeMatrices, t.Name); len(skip) == 0 {
				continue
			}
			kept, err = keptCombinations(values, t, nil, skip)
		}
		if err != nil {
			return err
		}
		t.Matrix = matrixOf(run, values, t, kept)
		for _, consumer := range runspec.Tasks(run.PipelineSpec) {
			if mentions(consumer, "$(tasks."+t.Name+".results.") {
				e.warnf("task %q gets the results of only those combinations of %q that run", consumer.Name, t.Name)
			}
		}
	}
	return nil
}

// maxCombinations only bounds the command's memory. The cluster has its own, lower limit.
const maxCombinations = 1 << 16

func keptCombinations(values variables.Set, t *crds.PipelineTask, only, skip []runspec.Selector) ([]crds.Params, error) {
	selectors := slices.Concat(only, skip)
	flag := func(i int) string {
		return map[bool]string{true: "--only ", false: "--skip "}[i < len(only)] + command.ShellQuote(string(selectors[i]))
	}
	if t.Matrix == nil || len(t.Matrix.Params)+len(t.Matrix.Include) == 0 {
		return nil, fmt.Errorf("%s: task %q has no matrix; remove the brackets and what they hold", flag(0), t.Name)
	}
	all, failure := matrix.Combinations(values, t, maxCombinations, false)
	if failure != nil || mentions(t.Matrix, "$(tasks.") {
		return nil, fmt.Errorf("%s: the combinations of %q are not known before the run; pass the -p or --result values that its matrix uses, "+
			"or name the whole task", flag(0), t.Name)
	}
	matches := func(combination crds.Params, selectors ...runspec.Selector) bool {
		return slices.ContainsFunc(selectors, func(s runspec.Selector) bool { return s.Matches(t.Name, plainValues(combination)) })
	}
	for i, s := range selectors {
		if !slices.ContainsFunc(all, func(c crds.Params) bool { return matches(c, s) }) {
			names := collect.Map(all, func(c crds.Params) string { return command.ShellQuote(runspec.CombinationName(t.Name, plainValues(c))) })
			return nil, fmt.Errorf("%s: task %q has no such combination; use one of these:\n  %s", flag(i), t.Name, strings.Join(names, "\n  "))
		}
	}
	if all = slices.DeleteFunc(all, func(c crds.Params) bool { return len(only) > 0 && !matches(c, only...) || matches(c, skip...) }); len(all) == 0 {
		return nil, fmt.Errorf("--skip leaves task %q without combinations; skip fewer", t.Name)
	}
	return all, nil
}

func plainValues(combination crds.Params) map[string]string {
	values := map[string]string{}
	for _, p := range combination {
		values[p.Name] = variables.Plain(p.Value.StringVal)
	}
	return values
}

// matrixOf returns a matrix with exactly the given combinations of t. Without matrix.params, each entry of include is one combination.
func matrixOf(run *crds.PipelineRunSpec, values variables.Set, t *crds.PipelineTask, combinations []crds.Params) *crds.Matrix {
	m := &crds.Matrix{}
	for _, params := range combinations {
		name := matrix.DisplayName(values, &crds.PipelineTask{Matrix: t.Matrix}, params)
		for i, p := range params {
			if plain := variables.Plain(p.Value.StringVal); plain != p.Value.StringVal { // only a param can keep a $ from starting a variable
				params[i].Value = crds.NewString("$(params." + addLiteralParam(run, t.Name+"-"+p.Name, crds.NewString(plain)) + ")")
			}
		}
		m.Include = append(m.Include, crds.MatrixInclude{Name: name, Params: params})
	}
	return m
}

// dropOptionalOutputs removes the optional outputs whose workspace no remaining task uses.
func (p *Plan) dropOptionalOutputs() {
	var kept []Output
	for _, o := range p.Outputs {
		if o.Optional && runspec.Binding(p.Run, o.Workspace) == nil {
			p.Notes = append(p.Notes, fmt.Sprintf("Not downloading the saved --out %s, because no task that runs uses that workspace", o))
		} else {
			kept = append(kept, o)
		}
	}
	p.Outputs = kept
}
