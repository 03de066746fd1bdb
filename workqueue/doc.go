// Package workqueue holds the keys that need a reconcile and decides when each may run.
//
// Events arrive faster than workers reconcile, and reconciles fail. The queue stores keys
// instead of objects, so ten events for one key result in one reconcile of the latest
// object. A bounded list of causes records why the key was enqueued.
//
//	Add, AddUrgent, AddLow ───────────────────────▶ ready ──Get──▶ processing ──Done──▶ idle
//	AddAfter ────────▶ waiting ──────┐               ▲ ▲               │ Add
//	AddRateLimited ──▶ backing off ──┴─────timer─────┘ └─────Done──── dirty
//
// This table gives the next state of a key; merge implements it. "Then" means at Done, and
// * means until the earlier of the two times. AddLow acts like Add. AddTroubled,
// AddRateLimitedWithin and HoldBack act like AddRateLimited.
//
//	current state                 Add                           AddUrgent               AddAfter                      AddRateLimited
//	idle                          ready                         ready                   waiting                       backing off
//	waiting                       ready                         ready                   waiting *                     backing off
//	backing off                   backing off                   ready                   backing off                   backing off *
//	ready                         ready                         ready                   ready                         ready
//	processing                    processing, then ready        processing, then ready  processing, then waiting      processing, then backing off
//	processing, then waiting      processing, then ready        processing, then ready  processing, then waiting *    processing, then backing off
//	processing, then backing off  processing, then backing off  processing, then ready  processing, then backing off  processing, then backing off *
//	processing, then ready        processing, then ready        processing, then ready  processing, then ready        processing, then backing off
//	processing, then urgent       processing, then ready        processing, then ready  processing, then ready        processing, then ready
//
// Start reading at workqueue.go, which has Add, Get and Done. Then read delay.go for AddAfter,
// backoff.go for AddRateLimited, and ready.go for the order in which keys run. A first reading can
// skip causelist.go, which records why a key was enqueued, and release.go, which retries keys
// early after an outage.
//
// # Guarantees
//
//  1. Between Get and Done, no other Get returns the same key.
//  2. Every Add, AddUrgent or AddLow is followed by a new reconcile of the key, unless
//     ShutDown or Reset drops the key first.
//  3. All adds before a reconcile starts share that reconcile and appear in its causes.
//  4. The earliest request wins: AddAfter followed by Add or AddAfter gives one reconcile.
//     That reconcile starts with no pending delay, so it can choose a new one.
//  5. Only AddUrgent, Release and Config.EndsBackoff end a backoff early. An Add during the
//     failing reconcile also waits for the backoff.
//  6. The default per-key backoff is in [0, 1000s], and Forget restarts it at 5ms. No delay
//     or counter overflows.
//  7. Reset clears a key's failures, delay and backoff. A later Add is not delayed, even if
//     the reconcile in flight fails.
//  8. Low-priority keys go last, but get one of every LowEvery turns.
//  9. Namespaces are served round-robin at each priority. Within a namespace and priority,
//     keys run in the order in which they became ready, except for guarantee 17.
//  10. ShutDown rejects new keys and drops delayed keys. Get still returns ready and dirty
//     keys, and Drain returns when the last of them is done.
//  11. Done for a key that no worker holds only increments a counter. If another worker
//     holds the key, an extra Done releases it, which breaks guarantee 1.
//  12. Causes and failure counts are bounded, and memory is released when keys leave.
//     Keys that back off for the same reason share one copy of that cause.
//  13. A queue has no goroutine. Its single timer is set only for delayed keys.
//  14. The queue keeps nothing for an idle key that has no failures.
//  15. The cause of a delay or backoff is reported only if it expires before anything
//     supersedes it. Causes are ordered by time.
//  16. Release shortens only backoffs from AddTroubled, oldest first, spaced apart and never
//     before Retry-After. It at most doubles the number of a key's reconciles.
//  17. Within a namespace, urgent keys and their retries go first, so running work completes
//     before new work starts. Other keys get one of every PlainEvery turns.
//
// A due key still waits for a free worker. The queue is not persistent: after a restart,
// the initial list enqueues every key again.
//
// # Concurrency
//
// All methods are safe for concurrent use. One mutex guards the queue, and it is last in the
// pipeline's lock order (FIFO, indexer, queue). Config.Limiter, Config.Namespace and the
// Config.Trace hooks run under that mutex and must not call the queue.
//
// # Compared with client-go
//
// client-go stacks three queues (basic, delaying, rate limiting) that do not share state.
// There, AddAfter followed by Add gives two reconciles, a dirty key skips its backoff, failure
// counts stay until Forget, and each queue runs up to two goroutines.
package workqueue
