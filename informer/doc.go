// Package informer wires the stages for programs that do not need to see them. [New] connects the reflector, FIFO and
// indexer of one Go type, and [NewController] adds a handler, a work queue and a worker pool.
//
//	Group.Run
//	 ├─ Informer[T]   reflector ─▶ transform ─▶ fifo ─▶ indexer ─▶ handlers      Get, List, Apply, Patch
//	 │                                                                │            ▲
//	 └─ Controller                                                 workqueue ─▶ reconcile
//
// Start reading at informer.go and pipeline.go. controller.go has the workers, apply.go and write.go the writes, and group.go
// runs everything. The package uses only the stages' exported API, so a program that outgrows it can wire them by hand.
// Package informertest tests a controller without a cluster.
//
// # Guarantees
//
//  1. An Informer[T] reads and writes only T. If T is not the resource's kind, Run fails before any reconcile.
//  2. The QPS, rate limiter and Timeout of a rest.Config do not apply.
//  3. No reconcile starts before every cache in the group has synced. An earlier read returns an error.
//  4. A key is not reconciled again until the caches contain its previous reconcile's writes, other than deletions, or the
//     [reconcile.Gate] has timed out three times. A write that a cache's selectors exclude delays nothing.
//  5. A patch stores what its function changed, and leaves each field that the program cannot see with its own item. It fails
//     if it cannot be sure of that, or if the object has changed since it was read. It also fails rather than erase a value
//     that the transform has hidden. If nothing changed, no request is sent.
//  6. A change to an owned object enqueues its owner, whether the owner is namespaced or cluster-scoped.
//  7. On shutdown, running reconciles finish before the caches stop.
//  8. Any event for a key ends its backoff. After an error, the events of the key's own writes do not.
//  9. A read returns an error, instead of "not found", for a namespace or a name that the informer does not watch.
//  10. With [Group.ElectLeader], a replica's reconciles finish or are cancelled before another replica can start any.
//
// # Concurrency
//
// Set up a group on one goroutine, and then call [Group.Run]. Setup calls panic after that. Everything else is safe for
// concurrent use. Run starts all goroutines, and returns after they have exited.
package informer
