package mutation

import "millrace/test/simulation"

func timeoutMutations() []Mutation {
	return []Mutation{
		{
			Name: "timeout-by-look", Description: "a run times out if its TaskRun has yet to report steps that finished in time", CaughtBy: "I30b",
			Dir: "internal/engine/pipelinerun/planner", Plans: workloadOnly(simulation.MissedDeadline),
			Old: `	case awaited:`, New: `	case awaited && !mutated("timeout-by-look"):`,
		},
		{
			Name: "late-steps-succeed", Description: "a run succeeds if its late steps finished before the controller looked", CaughtBy: "I30b",
			Dir: "internal/engine/pipelinerun/planner", Plans: workloadOnly(simulation.MissedDeadline),
			Old: `else if !finished.IsZero() {`, New: `else if !finished.IsZero() && !mutated("late-steps-succeed") {`,
		},
		{
			Name: "timeout-unasked", Description: "a deadline ends a task whose kubelet has yet to report that it finished", CaughtBy: "I30b",
			Dir: "internal/engine/taskrun/planner", Plans: workloadOnly(simulation.LateReports),
			Old: `case status.MayBeAhead(pl.Pod) && !pl.clusterGaveUp():`,
			New: `case status.MayBeAhead(pl.Pod) && !pl.clusterGaveUp() && !mutated("timeout-unasked"):`,
		},
		{
			Name: "silence-means-unstarted", Description: "a cancelled task whose start is unreported counts as having written no files", CaughtBy: "I31",
			Dir: "internal/engine/taskrun/status", Plans: workloadOnly(simulation.LateReports),
			Old: `return MayRunSteps(pod) && hasReadyAnnotation(pod) }`,
			New: `return MayRunSteps(pod) && hasReadyAnnotation(pod) && (PodStarted(pod) || !mutated("silence-means-unstarted")) }`,
		},
	}
}
