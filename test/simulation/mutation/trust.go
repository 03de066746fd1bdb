package mutation

import (
	"millrace/test/simulation"
	"millrace/test/simulation/schedule"
)

func trustMutations() []Mutation {
	return []Mutation{
		{
			Name: "any-volume-reused", Description: "a retest reuses files in a volume that other runs can change", CaughtBy: "I33",
			Dir: "internal/engine/rerunplan", Plans: history(4),
			Old: `case !e.reused, vol.isPrivate(),`, New: `case mutated("any-volume-reused"), !e.reused, vol.isPrivate(),`,
		},
		{
			Name: "leftovers-reused", Description: "a retest finds what its failed task wrote", CaughtBy: "I33",
			Dir: "internal/engine/rerunplan", Plans: history(1),
			Old: `v.leftovers(claim),`, New: `map[bool]string{false: v.leftovers(claim)}[mutated("leftovers-reused")],`,
		},
		{
			Name: "changed-secret-reused", Description: "a retest reuses a task whose settings have changed", CaughtBy: "I33",
			Dir: "internal/engine/rerunplan", Plans: history(27),
			Old: `case now != before:`, New: `case now != before && !mutated("changed-secret-reused"):`,
		},
		{
			Name: "key-without-commit", Description: "a run reuses the clone of a branch that has moved", CaughtBy: "I33",
			Dir: "internal/engine/features/rerun", Plans: history(70),
			Old: `return commitHash.MatchString(key) &&`, New: `return (commitHash.MatchString(key) || mutated("key-without-commit")) &&`,
		},
		{
			Name: "rerun-refused", Description: "a rerun is refused although its source is whole", CaughtBy: "I33",
			Dir: "internal/engine/rerunplan", Plans: history(4),
			Old: `case !source.IsDone():`, New: `case !source.IsDone(), mutated("rerun-refused"):`,
		},
		{
			Name: "merge-is-pull-request", Description: "the push of a merge restores the cache of the merged pull request", CaughtBy: "I34",
			Dir: "internal/formats/origin", Plans: history(4),
			Old: `case number != "" && !looksLikePush:`, New: `case number != "" && (mutated("merge-is-pull-request") || !looksLikePush):`,
		},
		{
			Name: "own-pvc-distrusted", Description: "a retest never reuses the files in its source's PVC", CaughtBy: "I35",
			Dir: "internal/engine/rerunplan", Plans: history(3),
			Old: `v.isOwnClaim(vol):`, New: `v.isOwnClaim(vol) && !mutated("own-pvc-distrusted"):`,
		},
		{
			Name: "undeclared-reused", Description: "a retest reuses a task that its author has not declared reusable", CaughtBy: "I36",
			Dir: "internal/engine/rerunplan", Plans: deployments(3),
			Old: `case t.undeclared &&`, New: `case t.undeclared && !mutated("undeclared-reused") &&`,
		},
		{
			Name: "nightly-reuses", Description: "a nightly run reuses an earlier scan", CaughtBy: "I36",
			Dir: "internal/engine/features/rerun", Plans: deployments(1),
			Old: `== pac.Incoming:`, New: `== pac.Incoming && !mutated("nightly-reuses"):`,
		},
		{
			Name: "edit-ignored", Description: "a rerun reuses tasks after an edit to the Pipeline", CaughtBy: "I36",
			Dir: "internal/engine/features/rerun", Plans: deployments(36),
			Old: `if !rerunplan.IsRerun(p.Run) ||`, New: `if mutated("edit-ignored") || !rerunplan.IsRerun(p.Run) ||`,
		},
		{
			Name: "redelivery-cancels", Description: "a redelivered webhook cancels the run of a newer commit", CaughtBy: "I37",
			Dir: "internal/engine/features/concurrency", Plans: deployments(3),
			Old: `return m.repeats &&`, New: `return m.repeats && !mutated("redelivery-cancels") &&`,
		},
	}
}

// deployments is like history, for the workload Deployments.
func deployments(seed schedule.Seed) []simulation.Plan {
	return []simulation.Plan{{Seed: seed, Workload: simulation.Deployments}}
}

// history returns a plan without faults. In the workload Trust, the seed also decides which runs there are.
func history(seed schedule.Seed) []simulation.Plan {
	return []simulation.Plan{{Seed: seed, Workload: simulation.Trust}}
}
