// Package informer wires the stages for programs that do not need to see them. [New] connects the reflector, FIFO and
// indexer of one Go type, and [NewController] adds a handler, a work queue and a worker pool.
//
//	Group.Run
//	 ├─ Informer[T]   reflector ─▶ transform ─▶ fifo ─▶ indexer ─▶ handlers      Get, List, Patch, Delete
//	 │                                                                │            ▲
//	 └─ Controller                                                 workqueue ─▶ reconcile
//
// Start reading at informer.go. controller.go has the workers, write.go the writes, and group.go runs everything.
// mergepatch.go builds a patch. The package uses only the stages' exported API, so a program that outgrows it
// can wire them by hand.
//
// # Guarantees
//
//  1. An Informer[T] reads and writes only T. If T is not the resource's kind, Run fails before any reconcile.
//  2. The QPS, rate limiter and Timeout of a rest.Config do not apply.
//  3. No reconcile starts before every cache in the group has synced. An earlier read returns an error.
//  4. A key is not reconciled again until the caches contain its previous reconcile's creates and patches, or the
//     [reconcile.Gate] has timed out three times. A write that a cache's selectors exclude delays nothing.
//  5. A patch changes only the fields that its function changed, even if T lacks fields, and fails if the object has
//     changed since it was read. If nothing changed, no request is sent.
//  6. A change to an owned object enqueues its owner, whether the owner is namespaced or cluster-scoped.
//  7. On shutdown, running reconciles finish before the caches stop.
//  8. Any event for a key ends its backoff. After an error, the events of the key's own writes do not.
//
// # Concurrency
//
// Set up a group on one goroutine, and then call [Group.Run]. Setup calls panic after that. Everything else is safe for
// concurrent use. Run starts all goroutines, and returns after they have exited.
package informer
