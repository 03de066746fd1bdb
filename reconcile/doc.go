// Package reconcile runs a pool of workers that reconcile the keys of a work queue.
//
// This is the last stage of the informer pipeline, where keys become writes. A Func does not
// handle an event. It reads the current state, computes the desired state and writes the
// difference, so it must be idempotent. The pool supplies the rest: cache sync, retries,
// timeouts, panic recovery and read-your-writes consistency. Start in reconcile.go.
//
//	workqueue ──Get──▶ worker ──▶ Gate.Wait ──▶ Func(ctx, key) ──read───▶ caches
//	    ▲                             ▲           │  │      └────write──▶ API server
//	    │                             └───Wrote───┘  │ Result, error
//	    └─── Forget, AddAfter, AddRateLimited, Done ─┘
//
// This package knows nothing of Tekton. Millrace's two Funcs are the Reconcile methods in
// internal/engine/taskrun and internal/engine/pipelinerun. Package call makes a Func's API requests.
//
// The return value decides when the key runs again:
//
//	the Func returns                             next reconcile     failures   logged  outcome
//	Result{}, nil                                on the next event  forgotten  no      success
//	Result{RequeueAfter: d}, nil                 after d            forgotten  no      requeue_after
//	Result{RequeueAfter: d, Requeue: true}, nil  after d            forgotten  no      requeue_after
//	Result{RequeueAfter: -d}, nil                after the backoff  counted    no      requeue
//	Result{Requeue: true}, nil                   after the backoff  counted    no      requeue
//	anything, err                                after the backoff  counted    once    error
//	anything, Terminal(err)                      on the next event  forgotten  once    terminal_error
//
// Any event ends a RequeueAfter delay, but only an urgent event ends a backoff. In package
// informer, every event that the failed reconcile did not cause counts as urgent.
//
// # Guarantees
//
//  1. No reconcile starts before every Source is synced. If the wait fails, Run's error names
//     the source and its last error.
//  2. At most Workers reconciles run at once, and never two for the same key.
//  3. Results are handled as in the table above.
//  4. A panic is logged with its stack and retried like an error. Other keys are unaffected.
//  5. A reconcile's context is cancelled after Timeout.
//  6. After a server error, a key backs off for at most TroubleCeiling, or for a longer
//     Retry-After of up to 5 minutes. After a conflict or a Requeue, the backoff grows from
//     100ms to 5s. After a 401 or 403, it grows from 1s to TroubleCeiling. Other errors use
//     the queue's Limiter, by default from 5ms to 1000s.
//  7. When the API server responds again, each reconcile that reaches it ends the backoff of
//     two keys, ReleaseGap apart and not before Retry-After. A released key that fails again
//     waits out its full backoff, so an unstable server at most doubles the reconciles.
//  8. No reconcile starts before the caches reflect the key's previous writes. After
//     GateTimeout, the worker moves on to other keys. The key becomes InDoubt and runs anyway
//     after three such timeouts, a server rollback, or a write that a cache cannot confirm.
//     An object that the reflector has quarantined does not block the Gate.
//  9. With ThrottleHotLoops, a key that triggers itself ten times in a row, faster than once per
//     second, is throttled by 100ms to 30s. An external event resets the count, and an urgent
//     event skips the delay. Three panics in a row give a backoff of at least a minute. Alarms
//     lists both. Without ThrottleHotLoops, the pool adds no delay to those in the table.
//  10. When Run's context ends, workers take no more keys. Reconciles in flight are cancelled
//     after DrainTimeout, and Run returns when the last of them has returned.
//  11. A failed reconcile logs one line with its key and causes. A successful one logs only at
//     verbosity 2.
//  12. Each OnStart is followed by one OnReconcile with the causes that the Func received.
//  13. SetCondition changes lastTransitionTime only with the status, and validates its input.
//  14. SetControllerReference never gives a child a second controller.
//  15. The finalizer functions preserve other finalizers and their order.
//
// The pool cannot stop a Func that ignores its context. It also cannot make a write happen
// exactly once, because the process may crash before it sees the response. Use deterministic
// names and preconditions on UID and resourceVersion to make writes idempotent.
//
// # Concurrency
//
// Run starts Workers goroutines and one more that waits for them, and returns after all have
// exited. The workers call the Func and the Trace hooks concurrently.
package reconcile
