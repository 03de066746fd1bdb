package planted

import "millrace/internal/testing/simulation"

// ofReruns are faults in reruns.
func ofReruns() []Fault {
	return []Fault{
		{
			Name: "matrix-not-reused", Says: "a rerun repeats succeeded matrix combinations", Caught: "I19",
			In: "reconcile/pipelinerun", Plans: quiet("rerun"),
			Old: `|| t.reused != nil {`, New: `|| t.reused != nil || t.Matrix != nil && planted("matrix-not-reused") {`,
		},
		{
			Name: "repeat-after-ignored", Says: "a rerun repeats the tasks that follow an ignored failure", Caught: "I19",
			In: "internal/runs/reuse", Plans: quiet(simulation.Features),
			Old: `len(kept) > 0 {`,
			New: `len(kept) > 0 && !(planted("repeat-after-ignored") && slices.ContainsFunc(t.Needs, func(i int) bool { return len(tasks[i].failed) > 0 })) {`,
		},
		{
			Name: "repeat-deleted", Says: "a rerun repeats a task whose TaskRun was deleted", Caught: "I19",
			In: "internal/runs/reuse", Plans: quiet(simulation.Features),
			Old: `case len(t.gone) > 0:`, New: `case len(t.gone) > 0 && !planted("repeat-deleted"):`,
		},
		{
			Name: "repeat-nested", Says: "a rerun does not announce the repeats in a nested pipeline", Caught: "I19",
			In: "internal/runs/reuse", Plans: quiet(simulation.Features),
			Old: `if len(t.nested) > 0 {`, New: `if len(t.nested) > 0 && !planted("repeat-nested") {`,
		},
		{
			Name: "copy-reuses", Says: "a copy of a rerun is a rerun too", Caught: "I19",
			In: "reconcile/pipelinerun", Plans: quiet(simulation.Features),
			Old: `requester(run) == run.Name`, New: `requester(run) == run.Name || requester(run) != "" && planted("copy-reuses")`,
		},
	}
}
