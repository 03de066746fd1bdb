// Package certificate rotates the webhook's CA and serving certificate, which all replicas
// share through one Secret, and publishes the CA in each caBundle.
//
// There is no leader. Every write has a resourceVersion precondition, so one replica wins
// and the others retry. CA B replaces CA A in three steps:
//
//	           before   t0       t0+Propagation   A expires
//	ca.crt     A        A, B     A, B             B
//	ca.key     A        B        B                B
//	tls.crt    from A   from A   from B           from B
//
// Guarantees:
//
//  1. A CA signs only after every caBundle has contained it for Config.Propagation, unless
//     no usable certificate exists.
//  2. A CA is removed only after it expires, so a lagging replica stays trusted.
//  3. No write restores an older state; see [Keeper.Reconcile].
//  4. A deleted or overwritten Secret is recreated with the current serving certificate
//     and a new CA. Delete the Secret to force a rotation.
//  5. An overwritten caBundle is restored. Those of other Services are never changed.
//  6. Clock skew below Config.Skew is harmless.
//
// Requests can fail before the first CA is published, or if the Secret is lost while all
// replicas restart. The package starts no goroutines. All Keeper methods except Reconcile
// are safe for concurrent use.
package certificate
