package mutation

import "millrace/internal/testing/simulation"

// ofReruns are faults in reruns.
func ofReruns() []Mutation {
	return []Mutation{
		{
			Name: "matrix-not-reused", Description: "a rerun repeats succeeded matrix combinations", CaughtBy: "I19",
			Dir: "reconcile/pipelinerun", Plans: quiet("rerun"),
			Old: `|| t.reused != nil {`, New: `|| t.reused != nil || t.Matrix != nil && planted("matrix-not-reused") {`,
		},
		{
			Name: "repeat-after-ignored", Description: "a rerun repeats the tasks that follow an ignored failure", CaughtBy: "I19",
			Dir: "internal/runs/reuse", Plans: quiet(simulation.Features),
			Old: `len(kept) > 0 {`,
			New: `len(kept) > 0 && !(planted("repeat-after-ignored") && slices.ContainsFunc(t.Needs, func(i int) bool { return len(tasks[i].failed) > 0 })) {`,
		},
		{
			Name: "repeat-deleted", Description: "a rerun repeats a task whose TaskRun was deleted", CaughtBy: "I19",
			Dir: "internal/runs/reuse", Plans: quiet(simulation.Features),
			Old: `case len(t.gone) > 0:`, New: `case len(t.gone) > 0 && !planted("repeat-deleted"):`,
		},
		{
			Name: "repeat-nested", Description: "a rerun does not announce the repeats in a nested pipeline", CaughtBy: "I19",
			Dir: "internal/runs/reuse", Plans: quiet(simulation.Features),
			Old: `if len(t.nested) > 0 {`, New: `if len(t.nested) > 0 && !planted("repeat-nested") {`,
		},
		{
			Name: "copy-reuses", Description: "a copy of a rerun is a rerun too", CaughtBy: "I19",
			Dir: "reconcile/pipelinerun", Plans: quiet(simulation.Features),
			Old: `requester(run) == run.Name`, New: `requester(run) == run.Name || requester(run) != "" && planted("copy-reuses")`,
		},
	}
}
