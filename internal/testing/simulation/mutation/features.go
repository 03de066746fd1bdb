package mutation

// ofFeatures are faults in concurrency groups.
func ofFeatures() []Mutation {
	return []Mutation{
		{
			Name: "slot-not-counted", Description: "a running member of a group is not counted", CaughtBy: "I17",
			Dir: "reconcile/concurrency", Plans: quiet("concurrency group"),
			Old: `(other.holdsSlot() ||`, New: `(other.holdsSlot() && !planted("slot-not-counted") ||`,
		},
		{
			Name: "group-not-listed", Description: "a new leader admits runs from its caches alone", CaughtBy: "I17",
			Dir: "reconcile/concurrency", Plans: staleRestarts("concurrency group", "pipelineruns", 16),
			Old: `case !g.synced[group] &&`, New: `case !planted("group-not-listed") && !g.synced[group] &&`,
		},
		{
			Name: "newcomer-overtaken", Description: "a run does not wait for an older one that is resolving", CaughtBy: "I17b",
			Dir: "reconcile/concurrency", Plans: quiet("concurrency group: slow resolver"),
			Old: `>= 0 || !matches(`, New: `>= 0 || planted("newcomer-overtaken") || !matches(`,
		},
		{
			Name: "sibling-superseded", Description: "a task cancels another task of its PipelineRun", CaughtBy: "I17c",
			Dir: "reconcile/concurrency", Plans: quiet("concurrency group: tasks of one run"),
			Old: `&& m.root != by.root {`, New: `&& (m.root != by.root || planted("sibling-superseded")) {`,
		},
		{
			Name: "head-not-enqueued", Description: "a free slot does not enqueue the next run", CaughtBy: "I18",
			Dir: "reconcile/concurrency", Plans: quiet("concurrency group"),
			Old: `q.head(); head != nil`, New: `q.head(); head != nil && !planted("head-not-enqueued")`,
		},
	}
}
