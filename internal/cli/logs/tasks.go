package logs

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/terminal"
	"millrace/internal/formats/secretmarks"
)

// An UnknownTaskError means that Config.Tasks or Config.Steps names something that the run does not have.
type UnknownTaskError string

func (e UnknownTaskError) Error() string { return terminal.Plain(string(e), "") }

// CheckTasks returns an UnknownTaskError unless every name is a task of run. It accepts any name while the run's Pipeline is not resolved.
func CheckTasks(run metav1.Object, names []string) error {
	if len(names) == 0 {
		return nil
	}
	pipeline, ok := run.(*crds.PipelineRun)
	if !ok {
		return UnknownTaskError("--task selects tasks of a pipeline, but this is a TaskRun; remove the flag")
	}
	spec := cmp.Or(pipeline.Status.PipelineSpec, pipeline.Spec.PipelineSpec)
	if spec == nil {
		return nil
	}
	tasks, secrets := runspec.Tasks(spec), secretmarks.Parse(pipeline.Annotations[crds.AnnotationSecretMarks])
	for _, name := range names {
		i := slices.IndexFunc(tasks, func(t *crds.PipelineTask) bool { return t.Name == firstTask(name) })
		if i < 0 {
			known := collect.Map(tasks, func(t *crds.PipelineTask) string {
				return collect.List(append([]string{t.Name}, combinationNames(t, secrets)...))
			})
			return UnknownTaskError(fmt.Sprintf("--task %s: the run has no such task; use one of %s", name, strings.Join(known, ", ")))
		}
		if err := checkCombination(tasks[i], name, secrets); err != nil {
			return err
		}
	}
	return nil
}

// checkCombination rejects a value of --task that names a combination that task cannot have.
func checkCombination(task *crds.PipelineTask, name string, secrets secretmarks.Set) error {
	if !strings.HasPrefix(name, task.Name+"[") {
		return nil
	}
	if task.Matrix == nil {
		return UnknownTaskError(fmt.Sprintf("--task %s: the task has no matrix; use %s", name, task.Name))
	}
	all := literalCombinations(task.Matrix, secrets)
	if len(all) == 0 { // the combinations are known only when they start
		return nil
	}
	for _, values := range all {
		if _, ok := cutSelector(name, task.Name, values); ok {
			return nil
		}
	}
	return UnknownTaskError(fmt.Sprintf("--task %s: the task has no such combination; use one of %s", name, collect.List(combinationNames(task, secrets))))
}

func combinationNames(task *crds.PipelineTask, secrets secretmarks.Set) []string {
	return collect.Map(literalCombinations(task.Matrix, secrets), func(values map[string]string) string { return runspec.CombinationName(task.Name, values) })
}

// literalCombinations returns the combinations of a matrix, or nil if it is huge or has variables or include.
func literalCombinations(m *crds.Matrix, secrets secretmarks.Set) []map[string]string {
	const limit = 1 << 14
	if m == nil || len(m.Params) == 0 || len(m.Include) > 0 {
		return nil
	}
	all := []map[string]string{{}}
	for _, param := range m.Params {
		var next []map[string]string
		for _, values := range all {
			for _, value := range param.Value.ArrayVal {
				if strings.Contains(value, "$") || len(next) == limit {
					return nil
				}
				next = append(next, collect.Merged(values, map[string]string{param.Name: secrets.Hide(value)}))
			}
		}
		all = next
	}
	return all
}

// firstTask returns the task at the start of a path such as deploy[env=test]/smoke.
func firstTask(path string) string {
	task, _, _ := strings.Cut(runspec.Selector(path).Task(), "/")
	return task
}

// cutSelector reports whether the first element of path selects a task's combination, and returns the other elements.
// It tries each slash, because a value may contain some too.
func cutSelector(path, task string, values map[string]string) (rest string, ok bool) {
	for i, c := range path + "/" {
		if c == '/' && runspec.Selector(path[:i]).Matches(task, values) {
			return path[min(i+1, len(path)):], true
		}
	}
	return "", false
}

// A selection is the part of a run whose logs are printed. The zero value selects nothing.
type selection struct {
	name  string            // the run's path, such as deploy/test[os=linux]; empty for the top-level run
	all   bool              // the whole run is selected
	paths map[string]string // maps a value of --task to the elements that are below the run
}

func newSelection(tasks []string) selection {
	s := selection{all: len(tasks) == 0, paths: map[string]string{}}
	for _, task := range tasks {
		s.paths[task] = task
	}
	return s
}

// mayInclude reports whether child must be read to find out whether it is selected.
func (s selection) mayInclude(child childRun) bool {
	for _, path := range s.paths {
		if firstTask(path) == child.PipelineTaskName {
			return true
		}
	}
	return s.all
}

// narrow returns the selection for a child, given that of its parent, and records the child's name. run is nil for a custom task.
func (p *logPrinter) narrow(parent selection, child childRun, run metav1.Object) selection {
	name, values := child.PipelineTaskName, map[string]string(nil)
	if child.isMatrix && run != nil {
		if values = runspec.Combination(child.parent, run); len(values) > 0 {
			name = runspec.CombinationName(name, values)
		} else {
			name = strings.TrimPrefix(child.Name, child.parent.Name+"-")
		}
	}
	s := selection{name: strings.TrimPrefix(parent.name+"/"+name, "/"), all: parent.all, paths: map[string]string{}}
	p.taskNames.Store(child.Name, s.name)
	for flag, path := range parent.paths {
		if rest, ok := cutSelector(path, child.PipelineTaskName, values); ok && rest == "" {
			s.all = true
			p.foundTasks.Store(flag, true)
		} else if ok {
			s.paths[flag] = rest
		}
	}
	return s
}

// printSkipped says which tasks of run have no log because they were skipped. It covers only the tasks that Config.Tasks names.
func (p *logPrinter) printSkipped(run *crds.PipelineRun, selected selection) {
	for _, skip := range run.Status.SkippedTasks {
		if slices.ContainsFunc(run.Status.ChildReferences, func(c crds.ChildStatusReference) bool { return c.PipelineTaskName == skip.Name }) {
			continue // some combinations of the matrix have run
		}
		named := false
		for flag, path := range selected.paths {
			if firstTask(path) == skip.Name {
				named = true
				p.foundTasks.Store(flag, true)
			}
		}
		if named {
			p.writer.notef("task %q was skipped, so it has no log: %s", strings.TrimPrefix(selected.name+"/"+skip.Name, "/"), skip.Reason)
		}
	}
}

// unmatchedTask returns an error for a value of Config.Tasks that selected nothing, although the task at its start has run.
func (p *logPrinter) unmatchedTask() error {
	for _, flag := range p.Tasks {
		if _, found := p.foundTasks.Load(flag); found {
			continue
		}
		var known []string
		for _, stored := range p.taskNames.Range {
			if name, _ := stored.(string); firstTask(name) == firstTask(flag) {
				known = append(known, name)
			}
		}
		if slices.Sort(known); len(known) > 0 {
			return fmt.Errorf("--task %s: the run has started no such task or combination; use one of %s", flag, collect.List(known))
		}
	}
	return nil
}

// title names a run in a message. It adds the name of a combination, which the run's own name does not show.
func (p *logPrinter) title(kind string, key types.NamespacedName) string {
	stored, _ := p.taskNames.Load(key.Name)
	if name, _ := stored.(string); strings.Contains(name, "[") {
		return fmt.Sprintf("%s %s (%s)", kind, key, name)
	}
	return kind + " " + key.String()
}

// reportWaits follows a child that is not selected until it is running, and reports why it waits. Otherwise the user could not tell why the
// selected tasks do not start. It ignores read errors, because the user did not ask for this child.
func (p *logPrinter) reportWaits(ctx context.Context, key types.NamespacedName, kind string) {
	switch {
	case !p.Follow || p.Progress == nil:
	case kind == crds.KindPipelineRun:
		if run, err := p.PipelineRun(ctx, key); err == nil {
			p.printPipelineRun(ctx, key, run, selection{})
		}
	case kind == crds.KindTaskRun:
		wait := schedulingWait{since: time.Now()}
		run, err := p.TaskRun(ctx, key)
		for err == nil && !run.IsDone() && run.Succeeded().Reason != string(crds.TaskRunReasonRunning) {
			wait.report(ctx, p, key, run, &logPosition{})
			run, err = p.pollRun(ctx, key, run, maxPollDelay)
		}
	}
}
