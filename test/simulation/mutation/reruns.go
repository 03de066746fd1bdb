package mutation

import "millrace/test/simulation"

func rerunMutations() []Mutation {
	return []Mutation{
		{
			Name: "reserved-wrongly", Description: "a retest changes another annotation of the run that it continues", CaughtBy: "I5",
			Dir: "internal/engine/features/rerun", Plans: workloadOnly("reuse key"),
			Old: `crds.AnnotationContinuedBy, a.Source.UID`,
			New: `map[bool]string{false: crds.AnnotationContinuedBy, true: "other"}[mutated("reserved-wrongly")], a.Source.UID`,
		},
		{
			Name: "continued-twice", Description: "two retests continue the same run", CaughtBy: "I19",
			Dir: "internal/engine/features/rerun", Plans: []simulation.Plan{{Seed: 1, Workload: "reuse key", Registry: true}}, // a PVC has a second guard
			Old: `ok && types.UID(uid) != o.Run.UID {`, New: `ok && types.UID(uid) != o.Run.UID && !mutated("continued-twice") {`,
		},
		{
			Name: "matrix-not-reused", Description: "a rerun repeats succeeded matrix combinations", CaughtBy: "I19",
			Dir: "internal/engine/pipelinerun", Plans: workloadOnly("rerun"),
			Old: `|| t.earlierRuns != nil {`, New: `|| t.earlierRuns != nil || t.Matrix != nil && mutated("matrix-not-reused") {`,
		},
		{
			Name: "repeat-after-ignored", Description: "a rerun repeats the tasks that follow an ignored failure", CaughtBy: "I19",
			Dir: "internal/engine/rerunplan", Plans: workloadOnly(simulation.Features),
			Old: `len(kept) > 0 {`,
			New: `len(kept) > 0 && !(mutated("repeat-after-ignored") &&
	slices.ContainsFunc(t.Needs, func(i int) bool { return len(tasks[i].failedChildren) > 0 })) {`,
		},
		{
			Name: "repeat-deleted", Description: "a rerun does not report that it repeats a task whose TaskRun was deleted", CaughtBy: "I19",
			Dir: "internal/engine/rerunplan", Plans: workloadOnly(simulation.Features),
			Old: `t.setActionf(Repeat, "its %s %s has been deleted`,
			New: `t.setActionf(map[bool]Action{false: Repeat, true: Run}[mutated("repeat-deleted")], "its %s %s has been deleted`,
		},
		{
			Name: "repeat-nested", Description: "a rerun does not report the tasks that it repeats in a nested pipeline", CaughtBy: "I19",
			Dir: "internal/engine/rerunplan", Plans: workloadOnly(simulation.Features),
			Old: `if len(t.nestedTasksToRepeat) > 0 {`, New: `if len(t.nestedTasksToRepeat) > 0 && !mutated("repeat-nested") {`,
		},
		{
			Name: "copy-reuses", Description: "a copy of a rerun also reuses earlier results", CaughtBy: "I19",
			Dir: "internal/engine/rerunplan", Plans: workloadOnly(simulation.Features),
			Old: `reuseRequesterName(run) == run.Name`, New: `(reuseRequesterName(run) == run.Name || reuseRequesterName(run) != "" && mutated("copy-reuses"))`,
		},
	}
}
