package planner

import (
	"time"

	"millrace/crds"
	"millrace/reconcile/pipelinerun/internal/children"
	"millrace/reconcile/pipelinerun/internal/dag"
	"millrace/reconcile/pipelinerun/internal/expand"
	"millrace/reconcile/pipelinerun/internal/runinfo"
)

// maxUpcoming bounds the TaskRuns that one reconcile predicts, however wide the pipeline is.
const maxUpcoming = 64

// A Prediction lists the TaskRuns that a run is expected to create next.
type Prediction struct {
	Upcoming []Upcoming
	Results  []string // child runs whose results must be read before Predict is called again
}

// An Upcoming TaskRun has variables.Pending in place of each value that is not known yet.
type Upcoming struct {
	Run   *crds.TaskRun
	After []string // the running TaskRuns that it waits for
}

// Predict returns the TaskRuns that will start when the running ones have completed. Like Next, it
// is pure. It uses its own DAG and variables, so no placeholder can reach a real child.
func Predict(o Observation, now time.Time, config *Config, declared dag.DeclaredResults) Prediction {
	run := o.Run
	if run.Status.PipelineSpec == nil || run.IsDone() || run.IsCancelled() || run.DeletionTimestamp != nil || o.Unreadable != nil {
		return Prediction{}
	}
	p := &planner{Observation: o, now: now, config: config}
	if p.loadPipeline(run.Status.PipelineSpec) != nil || len(p.dag.Restore()) > 0 || p.dag.Evaluate() != nil {
		return Prediction{}
	}
	tasks := p.dag.Upcoming(maxUpcoming, declared)
	if needed := p.dag.NeededResults(); len(needed) > 0 {
		return Prediction{Results: needed}
	}
	var upcoming []Upcoming
	for _, t := range tasks {
		upcoming = append(upcoming, p.predictTaskRuns(t, maxUpcoming-len(upcoming))...)
	}
	return Prediction{Upcoming: upcoming}
}

// predictTaskRuns builds up to limit children of t. It reports no error, because the real attempt
// to start the task will.
func (p *planner) predictTaskRuns(t dag.Upcoming, limit int) (upcoming []Upcoming) {
	combinations, f := p.dag.Scope.Combinations(t.Node)
	if f != nil || t.DynamicMatrix && expand.HasPending(combinations) { // the children's names depend on their number
		return nil
	}
	for i, combination := range combinations[:min(limit, t.MaxChildren, len(combinations))] {
		name := runinfo.ChildName(p.Run, t.Name, i, len(combinations))
		run, err := p.childBuilder.TaskRun(children.Request{Task: t.Node, Name: name, Combination: combination, IgnoreFailure: t.IgnoresFailure()})
		if err != nil || p.dag.Scope.Vars.Overspent() != nil || expand.HasPending(run.Spec.TaskRef) || run.Annotations[crds.AnnotationConcurrencyGroup] != "" {
			return nil
		}
		upcoming = append(upcoming, Upcoming{run, t.After})
	}
	return upcoming
}
