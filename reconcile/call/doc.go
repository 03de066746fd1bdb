// Package call makes the API requests that both reconcilers need, and classifies their errors.
//
// Guarantees:
//
//  1. Each call sends one request and ignores Retry-After. A retry here would block a
//     worker, so the work queue retries instead.
//  2. Every error is in one of three classes: rejected by the API server ([IsAnswer]),
//     outcome unknown ([InDoubt]), or not applied and retryable.
//  3. A status patch holds only the changes and has a resourceVersion precondition, so stale
//     writes fail ([StatusPatch], [StatusAppend]). It replaces a changed list, so the Go type
//     must declare every field of the status. Package informer can patch a partial type.
//  4. An object that cannot be decoded is distinct from a transient error ([UnreadableError]).
//  5. Both reconcilers handle a failed write by the same rules ([Stopped], [Judged]).
//  6. A deleted run is not reconciled from a stale cache ([Absent]).
package call
