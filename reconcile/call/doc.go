// Package call makes single API requests for a reconciler, and classifies their errors.
//
// Guarantees:
//
//  1. Each call sends one request and ignores Retry-After. A retry here would block a
//     worker, so the work queue retries instead.
//  2. Every error is in one of three classes: rejected by the API server ([IsAnswer]),
//     outcome unknown ([InDoubt]), or not applied and retryable.
//  3. An object that cannot be decoded is distinct from a transient error ([UnreadableError]).
package call
