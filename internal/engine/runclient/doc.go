// Package runclient holds the API reads and writes that the TaskRun and PipelineRun reconcilers share.
// [Runs] reads and patches the run itself, [Tracker] handles a stale cache, and [APIClient] makes the other common requests.
//
// # Guarantees
//
//  1. A status patch holds only the changes and has a resourceVersion precondition, so stale
//     writes fail ([StatusPatch], [StatusAppend]). It replaces a changed list, so the Go type
//     must declare every field of the status.
//  2. Both reconcilers handle a failed write by the same rules ([Tracker.WriteFailed], [KeepStoreError]).
//  3. A deleted run is not reconciled from a stale cache ([Tracker.DeferIfDeleted]).
package runclient
