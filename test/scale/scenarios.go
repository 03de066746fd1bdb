package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"millrace/test/util/benchmark"
)

// These constants name the scenarios, which -only selects. Each is a column of the results table.
const (
	few       = "taskruns-few"
	floor     = "floor"    // creates pods without a controller, for comparison; measured in turn with taskruns-few
	baseline  = "baseline" // like taskruns-few, but runs the controller binary given by the flag -baseline
	many      = "taskruns-many"
	pipelines = "pipelineruns"
	short     = "chain-short"
	long      = "chain-long" // measured in turn with chain-short
	lease     = "lease"
	completed = "completed"
)

// workloads returns all scenarios in the order in which they run. Scenarios that are compared with each other take turns in one Workload.
// The "completed" scenario is last, because it leaves its runs in the cluster.
func (s benchEnv) workloads() []benchmark.Workload {
	small, large := cmp.Or(s.runs, 1000), cmp.Or(s.runs, 10_000)
	finished := max(200, cmp.Or(s.runs, 50_000)) // with too few runs, measureIdle would wait forever for the cache to be compressed
	pipelineRuns := max(1, cmp.Or(s.runs, 5000)/pipelineTasks)
	beside := cmp.Or(s.runs, 20_000)
	earlier := s
	earlier.program = s.baseline
	once := func(side benchmark.Side) benchmark.Workload {
		return benchmark.Workload{Name: side.Name, Rounds: 1, Sides: []benchmark.Side{side}}
	}
	return []benchmark.Workload{
		{Name: few, Rounds: s.Rounds, Sides: []benchmark.Side{
			scenario(few, thousands(small)+" TaskRuns", s.load, batch{name: "few", runs: small}),
			scenario(floor, thousands(small)+" bare pods", s.barePods, small),
			scenario(baseline, "baseline release", earlier.load, batch{name: "few", runs: small}),
		}},
		once(scenario(many, thousands(large)+" TaskRuns", s.load, batch{name: "many", runs: large})),
		once(scenario(pipelines, fmt.Sprintf("%s PipelineRuns of %d", thousands(pipelineRuns), pipelineTasks), s.load,
			batch{name: "pipelines", runs: pipelineRuns, pipelines: true})),
		{Name: short, Rounds: s.Rounds, Sides: []benchmark.Side{
			scenario(short, fmt.Sprint("Chain of ", shortChain), s.chain, shortChain),
			scenario(long, fmt.Sprint("Chain of ", longChain), s.chain, longChain),
		}},
		once(scenario(lease, thousands(beside)+" completed", s.regainLease, beside)),
		once(scenario(completed, thousands(finished)+" completed", s.amongCompleted, finished)),
	}
}

// scenario returns a benchmark.Side that calls measure(ctx, size) in each round.
func scenario[T any](name, title string, measure func(context.Context, T) (benchmark.Sample, error), size T) benchmark.Side {
	return benchmark.Side{Name: name, Title: title, Measure: func(ctx context.Context, _ int) (benchmark.Sample, error) { return measure(ctx, size) }}
}

// selectedWorkloads returns the scenarios that -only and -baseline select.
func (s benchEnv) selectedWorkloads() (selected []benchmark.Workload) {
	for _, w := range s.workloads() {
		w.Sides = slices.DeleteFunc(w.Sides, func(side benchmark.Side) bool {
			if side.Name == baseline {
				return s.baseline == "" || !s.Only.MatchString(few)
			}
			return !s.Only.MatchString(side.Name)
		})
		if len(w.Sides) > 0 {
			selected = append(selected, w)
		}
	}
	return selected
}
