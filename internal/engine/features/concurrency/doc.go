// Package concurrency limits how many runs of a group execute at once.
//
// A group has as many slots as its limit. A valid run joins its group, and becomes a member,
// by writing a label and an annotation to its own metadata. A member holds a slot from its
// start until it completes or is deleted. The slot then stays taken while a descendant (a
// child run or a pod) is active. Descendants inherit a label that names the slot. The queue
// is an index of the caches, so it survives a restart, and advancing it writes only to the
// next run.
//
// A run can join only after it has resolved its Task or Pipeline, which may name the group.
// While a run is unjoined, no newer run starts in a group that the unjoined run might join.
//
// A run in another controller's queue, such as Kueue's, joins while it is pending. It cancels and
// is cancelled like any member, but no run waits for it: the two queues could deadlock.
//
// Caches lag, which could admit too many runs in two ways:
//
//   - This process has admitted a run whose start is not cached yet. [Groups] counts the
//     run from its admission.
//   - An earlier leader started the run. Before the first admission to a group, Groups
//     lists the group from the API server and waits for the caches to catch up. It does so
//     again after a slot holder fails or is deleted, because that run's pod may not be cached.
//     The runs of a group share one list, and one backoff if it fails.
//
// [TaskRuns] and [PipelineRuns] attach the feature to the reconcilers, and [Groups] keeps the queues.
//
// A group belongs to one namespace, and therefore to one shard.
package concurrency
