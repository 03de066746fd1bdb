// Package inspect explains why a key was reconciled and serves a live view of the informer
// pipelines, at /debug/key, /debug/pipeline and /debug/events.
//
// Hooks on each stage record a history per key: enqueues, filtered events and reconciles.
// Current state, such as the cached object and the causes of the next reconcile, is read from
// the stages on each request. The history is kept only in memory and is not an audit log.
//
// # Guarantees
//
//  1. A Report lists a key's recorded events in order and counts the discarded ones.
//  2. A Report gives the causes of the current and next reconcile, and when the next is due.
//  3. An unknown key is distinguished from a key that has no history.
//  4. A key's history takes at most 16 KiB, and a controller's at most DefaultBudget. The
//     least recently used keys are evicted first. No retained string keeps an object alive.
//  5. The page loads no external resources and renders names and errors only as text.
//
// The package starts no goroutines. A hook takes one lock briefly and allocates only to grow a
// key's history or to copy a cause's strings. A report takes the stages' locks in turn.
package inspect
