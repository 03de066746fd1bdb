// Package handler turns cache changes into work queue keys.
//
//	indexer(pods) ──Change──▶ handler ──TaskRun key + Cause──▶ workqueue(taskruns)
//
// The queue holds only keys, so ten changes to a waiting key lead to one reconcile of the
// latest state. A Cause records why the key was enqueued. Enqueue, EnqueueOwner and
// EnqueueMapped correspond to controller-runtime's EnqueueRequestForObject,
// EnqueueRequestForOwner and EnqueueRequestsFromMapFunc.
//
// # Guarantees
//
//  1. A handler only enqueues. It does not decode, block, fail or allocate.
//  2. Changes from the initial list and from resyncs get low priority.
//  3. Enqueue treats a deletion, a new deletionTimestamp or a new generation as urgent,
//     which ends the key's backoff. A creation resets the failures recorded for its key.
//  4. By default, EnqueueOwner treats only a deletion as urgent, and EnqueueMapped nothing.
//     An owner's reconcile causes most other changes, so ending its backoff would hot-loop.
//  5. EnqueueOwner enqueues every current and previous owner that matches the group and
//     kind, in any API version, whether or not it is the controller. It uses the child's
//     namespace. EnqueueClusterOwner does the same for cluster-scoped owners.
//  6. A nil Old or New causes no panic, and Enqueue still enqueues the key.
//  7. WhenElse can report the keys for which a predicate dropped a change.
//  8. A Cause records when its event was received, to measure end-to-end latency.
//
// # Concurrency
//
// The package has no goroutines or locks. A handler runs in the goroutine of Indexer.Run,
// after the cache is updated and with no lock held. Handlers of different indexers may
// add to one queue concurrently.
package handler
