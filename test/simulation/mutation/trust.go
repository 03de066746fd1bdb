package mutation

import (
	"millrace/test/simulation"
	"millrace/test/simulation/schedule"
)

func trustMutations() []Mutation {
	return []Mutation{
		{
			Name: "any-volume-reused", Description: "a retest reuses files in a volume that other runs can change", CaughtBy: "I33",
			Dir: "reconcile/internal/features/reuse", Plans: history(4),
			Old: `if !c.isKnownSafe(v) {`, New: `if !c.isKnownSafe(v) && !mutated("any-volume-reused") {`,
		},
		{
			Name: "merge-is-pull-request", Description: "the push of a merge restores the cache of the merged pull request", CaughtBy: "I34",
			Dir: "internal/origin", Plans: history(4),
			Old: `case number != "" && (!sameRef ||`, New: `case number != "" && (mutated("merge-is-pull-request") || !sameRef ||`,
		},
		{
			Name: "own-pvc-distrusted", Description: "a retest never reuses the files in its source's PVC", CaughtBy: "I35",
			Dir: "reconcile/internal/features/reuse", Plans: history(1),
			Old: `|| c.isOwnClaim(v))`, New: `|| c.isOwnClaim(v) && !mutated("own-pvc-distrusted"))`,
		},
	}
}

// history returns a plan without faults. In the workload Trust, the seed also decides which runs there are.
func history(seed schedule.Seed) []simulation.Plan {
	return []simulation.Plan{{Seed: seed, Workload: simulation.Trust}}
}
