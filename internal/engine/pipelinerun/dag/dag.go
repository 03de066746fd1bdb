// Package dag computes the state of every task of a PipelineRun: which tasks have finished,
// which are skipped, and which can start.
//
// An Index matches the run's children to its tasks and is kept between reconciles. Each plan
// takes a DAG from the Index and calls Load, Restore and Evaluate, then Start for each Ready task.
package dag

import (
	"cmp"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/base/notes"
	"millrace/internal/engine/controls"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/matrix"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/pipelinerun/scope"
)

// Input holds the per-plan data that a DAG needs in addition to its Index.
type Input struct {
	Scope   *scope.Scope
	Expired runinfo.Expired
	Results map[string][]crds.TaskRunResult // task results, by child name; see NeededResults
	Gone    map[string]bool                 // children that the API server no longer has

	Features []Feature
}

// A DAG holds the task states of one plan.
type DAG struct {
	Input

	Tasks []*Task // in spec order, finally tasks last
	Order []*Task // non-finally tasks in dependency order

	// Feature.Load may set these two fields.
	Earlier map[string][][]crds.TaskRunResult // the results of each child that a task takes from an earlier run, by task
	Notes   notes.Set

	Controls    controls.Scheduling
	FailedFirst string // the task that made the run fail fast, or ""

	index              *Index
	neededResults      map[string]bool // children whose results are missing from Results
	runIsStopping      bool            // a task has failed, so only finally tasks may start
	statusVariablesSet bool            // the $(tasks.*.status) variables have been defined
	UsedSlots          int             // the run's unfinished children, including those that Start has planned
}

// Load applies in to the DAG. Until then, task states reflect only the child runs.
func (d *DAG) Load(in Input) *failure.Failure {
	d.Input, d.neededResults = in, map[string]bool{}
	for _, t := range d.index.withMatrixOrOnError {
		if t.OnError != "" && d.Scope.OnError(t.Node) == crds.PipelineTaskContinue {
			t.continueOnError = true
			if t.State == Failed { // the Index computed this state before params were substituted into onError
				t.State = t.failedState()
			}
		}
	}
	loadControls(d)
	for _, feature := range d.Features {
		if feature.Load != nil {
			if f := feature.Load(d); f != nil {
				return f
			}
		}
	}
	return nil
}

// Task returns the named task, or nil.
func (d *DAG) Task(name string) *Task {
	if i, ok := d.index.graph.Find(name); ok {
		return d.Tasks[i]
	}
	return nil
}

// Finally returns the finally tasks, which are the end of Tasks. The caller must not change the slice.
func (d *DAG) Finally() []*Task { return d.Tasks[len(d.Order):] }

// AnyDependency reports whether a task that t directly depends on matches.
func (d *DAG) AnyDependency(t *Task, match func(*Task) bool) bool {
	return slices.ContainsFunc(t.Needs, func(i int) bool { return match(d.Tasks[i]) })
}

// AllDone reports whether each task has finished or will never run.
func AllDone(tasks []*Task) bool {
	return !slices.ContainsFunc(tasks, func(t *Task) bool { return !t.State.Done() })
}

// FinallyStarted reports whether a finally task has a child, waits for the API server to accept
// one, or was skipped by its when expressions.
func (d *DAG) FinallyStarted() bool {
	return slices.ContainsFunc(d.Finally(), func(t *Task) bool {
		return t.Recorded || t.State == Ready || t.SkipReason == crds.SkippingReasonWhen
	})
}

// PipelineTimedOut reports whether timeouts.pipeline expired before the tasks completed.
func (d *DAG) PipelineTimedOut() bool {
	return d.Expired.Pipeline && slices.ContainsFunc(d.Tasks, func(t *Task) bool {
		return !t.State.Done() || t.missed.Pipeline || t.cutShortBy(crds.SkippingReasonPipelineTimedOut)
	})
}

// TasksTimedOut reports whether timeouts.tasks expired before the non-finally tasks completed.
// Tasks that completed in time stay so, however long finally takes or the controller is down.
func (d *DAG) TasksTimedOut() bool {
	return d.Expired.Tasks && slices.ContainsFunc(d.Order, func(t *Task) bool {
		return !t.State.Done() || t.missed.Tasks || t.cutShortBy(crds.SkippingReasonTasksTimedOut)
	})
}

// FinallyTimedOut reports whether timeouts.finally made a finally task fail or kept it from starting.
func (d *DAG) FinallyTimedOut() bool {
	return d.Expired.Finally && slices.ContainsFunc(d.Finally(), func(t *Task) bool {
		return t.State == TimedOut || t.SkipReason == crds.SkippingReasonFinallyTimedOut
	})
}

// HasUnstartedCombinations reports whether a matrix has started only some of its combinations.
func HasUnstartedCombinations(d *DAG) bool {
	return slices.ContainsFunc(d.Tasks, func(t *Task) bool { return t.isStartedMatrix() && t.unstarted() > 0 })
}

// EndsEarly reports whether a failure, a timeout or a cancellation keeps tasks from starting.
func (d *DAG) EndsEarly() bool {
	stoppedByUser := d.Scope.Run.IsCancelled() || runinfo.IsEndingGracefully(d.Scope.Run)
	return d.runIsStopping || d.Expired != runinfo.Expired{} || stoppedByUser
}

// A CreateFunc plans the creation of one child. It returns false to postpone the child.
type CreateFunc func(name string, combination crds.Params) (planned bool, _ *failure.Failure)

// Start calls create for each missing child of a Ready task. Unless a child is postponed or
// waits for a slot, the task becomes Running, or done if all its children already exist and have
// completed.
func (d *DAG) Start(t *Task, create CreateFunc) *failure.Failure {
	if problem := d.InvalidInput(t); problem != "" {
		return t.Reject(failure.Invalid("Validation failed for pipelinerun %s with error %s", d.Scope.Run.Name, problem))
	}
	if t.size > 0 {
		return limitedMatrix{d, t}.start(create)
	}
	if len(t.Runs) > 0 { // some children exist, but status.childReferences does not list them yet
		if !d.loadInputsAgain(t) {
			return nil
		}
	} else if free, _ := freeSlots(d, t); free == 0 {
		t.Hold = Hold{Children: 1}
		return nil
	}
	v := d.Scope.ForTask(t.Node)
	combinations, f := d.Scope.Combinations(t.Node)
	if f != nil {
		return t.Reject(f)
	}
	existing := runinfo.ByName(slices.Concat(t.Runs, t.earlierRuns), func(r Run) string { return r.Name })
	runs := make([]Run, 0, len(combinations))
	names, complete := d.ChildNames(t, len(combinations)), true
	for i, combination := range combinations {
		name := names[i]
		if t.Matrix == nil && len(t.Runs) > 0 {
			name = t.Runs[0].Name // keep the existing child's name, which may differ from the generated one
		}
		ref := t.childReference(t.Kind(), name)
		ref.DisplayName, ref.WhenExpressions = matrix.DisplayName(v, t.PipelineTask, combination), t.EvaluatedWhen
		runs = append(runs, Run{ChildStatusReference: ref, Child: existing[name].Child, alreadyInStatus: existing[name].alreadyInStatus})
		if existing[name].Child != nil {
			continue
		}
		d.UsedSlots++
		planned, f := create(name, combination)
		if f != nil {
			return f
		}
		complete = complete && planned
	}
	if err := d.Scope.Vars.Overspent(); err != nil {
		return t.Reject(failure.Invalid("%v", err))
	}
	if complete {
		t.Runs, t.Recorded, t.State = runs, true, Running
		if !slices.ContainsFunc(runs, func(r Run) bool { return r.Child == nil }) {
			t.State = t.stateFromRuns()
		}
	}
	return nil
}

// InvalidInput returns why t fails instead of starting, or "". The checks before the run stored that.
func (d *DAG) InvalidInput(t *Task) string {
	return d.Scope.Run.Status.Annotations[crds.StatusMistyped+t.Name]
}

// loadInputsAgain defines the variables of a task that started in an earlier plan, and expands its
// when expressions. It returns false if the results of a child still have to be read.
func (d *DAG) loadInputsAgain(t *Task) bool {
	if t.Final {
		d.SetStatusVariables()
	}
	if !d.LoadReferencedResults(t) {
		return false
	}
	if _, when, f := evaluateWhen(d.Scope.Vars, t); f == nil {
		t.EvaluatedWhen = when
	}
	return true
}

// RecordAll marks every task that has children as Recorded, so that a run that completes early
// lists all of its children in status.childReferences.
func (d *DAG) RecordAll() {
	for _, t := range d.Tasks {
		t.Recorded = t.Recorded || len(t.Runs) > 0
	}
}

// DropUncreated forgets the children that Start planned, if the run fails before creating them.
func (d *DAG) DropUncreated() {
	for _, t := range d.Tasks {
		t.Runs = collect.Filter(t.Runs, func(r Run) bool { return r.Child != nil })
	}
}

// AppendReferences appends the children that refs does not list yet. It may write to the spare
// capacity of refs. That is safe, because the old status never reads past its own length.
func (d *DAG) AppendReferences(refs []crds.ChildStatusReference) []crds.ChildStatusReference {
	for _, t := range d.Tasks {
		for _, r := range t.Runs {
			if t.Recorded && !r.alreadyInStatus {
				if len(refs) == cap(refs) {
					refs = slices.Grow(refs, len(d.Tasks)) // one entry per task is usually enough, because most tasks have one child
				}
				refs = append(refs, *r.ChildStatusReference)
			}
		}
	}
	return refs
}

// SortReferences returns refs in Tekton's order: by task, then by name.
func (d *DAG) SortReferences(refs []crds.ChildStatusReference) []crds.ChildStatusReference {
	return slices.SortedFunc(slices.Values(refs), func(a, b crds.ChildStatusReference) int {
		i, _ := d.index.graph.Find(a.PipelineTaskName)
		j, _ := d.index.graph.Find(b.PipelineTaskName)
		return cmp.Or(cmp.Compare(i, j), strings.Compare(a.Name, b.Name))
	})
}
