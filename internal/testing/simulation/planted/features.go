package planted

// ofFeatures are faults in concurrency groups.
func ofFeatures() []Fault {
	return []Fault{
		{
			Name: "slot-not-counted", Says: "a running member of a group is not counted", Caught: "I17",
			In: "reconcile/concurrency", Plans: quiet("concurrency group"),
			Old: `(other.holdsSlot() ||`, New: `(other.holdsSlot() && !planted("slot-not-counted") ||`,
		},
		{
			Name: "group-not-listed", Says: "a new leader admits runs from its caches alone", Caught: "I17",
			In: "reconcile/concurrency", Plans: staleRestarts("concurrency group", "pipelineruns", 16),
			Old: `case !g.synced[group] &&`, New: `case !planted("group-not-listed") && !g.synced[group] &&`,
		},
		{
			Name: "newcomer-overtaken", Says: "a run does not wait for an older one that is resolving", Caught: "I17b",
			In: "reconcile/concurrency", Plans: quiet("concurrency group: slow resolver"),
			Old: `>= 0 || !matches(`, New: `>= 0 || planted("newcomer-overtaken") || !matches(`,
		},
		{
			Name: "sibling-superseded", Says: "a task cancels another task of its PipelineRun", Caught: "I17c",
			In: "reconcile/concurrency", Plans: quiet("concurrency group: tasks of one run"),
			Old: `&& m.root != by.root {`, New: `&& (m.root != by.root || planted("sibling-superseded")) {`,
		},
		{
			Name: "head-not-enqueued", Says: "a free slot does not enqueue the next run", Caught: "I18",
			In: "reconcile/concurrency", Plans: quiet("concurrency group"),
			Old: `q.head(); head != nil`, New: `q.head(); head != nil && !planted("head-not-enqueued")`,
		},
	}
}
