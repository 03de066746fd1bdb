// Package transform strips unneeded fields from objects to keep the cache small.
//
//	reflector ──▶ transform ──▶ fifo ──▶ indexer
//
// A stripped field reads as unset, with no error. Check a resource's transform before
// reading a new field from its cache. Never write a whole cached object back, because
// that would delete the stripped fields on the server: send a patch, or read the object
// from the API server first.
//
// Default strips only fields that no controller reads. Even the status of a completed
// run is needed, because a PipelineRun reads its children's results.
//
// # Guarantees
//
//  1. A transform built from Cut is idempotent and preserves all other bytes.
//  2. Cut never changes an Object's key, UID, resourceVersion, labels or owners.
//
// # Concurrency
//
// The package has no goroutines or state, so pipelines can share a Func. The FIFO calls
// it once per new object state, and not for resyncs or deletions inferred from a relist.
package transform
