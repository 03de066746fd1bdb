package mutation

import "millrace/test/simulation"

func timeoutMutations() []Mutation {
	return []Mutation{
		{
			Name: "timeout-by-look", Description: "a run times out if its TaskRun has yet to report steps that finished in time", CaughtBy: "I30b",
			Dir: "internal/engine/pipelinerun/planner", Plans: workloadOnly(simulation.MissedDeadline),
			Old: `p.waitForOutcomes(running); wait > 0 {`, New: `p.waitForOutcomes(running); wait > 0 && !mutated("timeout-by-look") {`,
		},
		{
			Name: "late-steps-succeed", Description: "a run succeeds if its late steps finished before the controller looked", CaughtBy: "I30b",
			Dir: "internal/engine/pipelinerun/planner", Plans: workloadOnly(simulation.MissedDeadline),
			Old: `!progress.Finished.IsZero() {`, New: `!progress.Finished.IsZero() && !mutated("late-steps-succeed") {`,
		},
	}
}
