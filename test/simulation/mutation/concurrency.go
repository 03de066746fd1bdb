package mutation

func concurrencyMutations() []Mutation {
	return []Mutation{
		{
			Name: "slot-not-counted", Description: "a running member of a concurrency group does not count toward the limit", CaughtBy: "I17",
			Dir: "internal/engine/features/concurrency", Plans: workloadOnly("concurrency group"),
			Old: `(other.holdsSlot() ||`, New: `(other.holdsSlot() && !mutated("slot-not-counted") ||`,
		},
		{
			Name: "group-not-listed", Description: "a new leader admits runs without listing the group from the API server", CaughtBy: "I17",
			Dir: "internal/engine/features/concurrency", Plans: staleRestarts("concurrency group", "pipelineruns", 16),
			Old: `case !g.syncStates[group].isDone() &&`, New: `case !mutated("group-not-listed") && !g.syncStates[group].isDone() &&`,
		},
		{
			Name: "newcomer-overtaken", Description: "a run does not wait for an older run that is still resolving", CaughtBy: "I17b",
			Dir: "internal/engine/features/concurrency", Plans: workloadOnly("concurrency group: slow resolver"),
			Old: `m.Version)) >= 0 ||`, New: `m.Version)) >= 0 || mutated("newcomer-overtaken") ||`,
		},
		{
			Name: "waits-for-other-group", Description: "a run waits for a resolving run that names another group", CaughtBy: "I18",
			Dir: "internal/engine/features/concurrency", Plans: workloadOnly("concurrency group: slow resolver in another group"),
			Old: `return slices.Contains(pattern, group)`,
			New: `return slices.Contains(pattern, group) || mutated("waits-for-other-group") && len(pattern) > 0`,
		},
		{
			Name: "sibling-superseded", Description: "a task cancels another task of its PipelineRun", CaughtBy: "I17c",
			Dir: "internal/engine/features/concurrency", Plans: workloadOnly("concurrency group: tasks of one run"),
			Old: `m.rootRunUID == newest.rootRunUID:`, New: `m.rootRunUID == newest.rootRunUID && !mutated("sibling-superseded"):`,
		},
		{
			Name: "head-not-enqueued", Description: "freeing a slot does not enqueue the next run", CaughtBy: "I18",
			Dir: "internal/engine/features/concurrency", Plans: workloadOnly("concurrency group"),
			Old: `q.oldestWaiting(); head != nil`, New: `q.oldestWaiting(); head != nil && !mutated("head-not-enqueued")`,
		},
	}
}
