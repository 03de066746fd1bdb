// Package reflector is the first stage of an informer. It lists and watches one
// resource on the API server, and delivers the objects and their changes to a [Sink].
//
// # The problem
//
// A list returns the current objects and a resourceVersion. A watch from that version
// returns every later change, but it can end at any time. The client then resumes from
// the last version it received. The server keeps only a few minutes of history, so a
// client that falls further behind gets 410 Gone and must list again.
//
// There are two ways to list. WatchListing streams the existing objects at the start of
// a watch, and Listing is the classic paged list, for servers that cannot stream.
//
//	              ┌──── relist: 410 Gone, or a skipped event ────┐
//	              ▼                                              │
//	start ─▶ WatchListing ──────── final bookmark ─────────▶ Watching ◀──┐
//	              │                                            ▲   │     │ closed:
//	              └─ unsupported ─▶ Listing ─── last page ─────┘   └─────┘ resume
//
//	any state ── network error, 403, 429, 5xx ─▶ BackingOff ─▶ retry
//	any state ── 404 ──────────────────────────▶ Suspended ──▶ list
//
// Start reading at reflector.go, which lists, watches and relists. Each step makes one
// request or waits, and a pure function maps its result to the next state.
//
// # Guarantees
//
//  1. No object is skipped silently. If an object cannot be parsed or the sink rejects
//     it, its key is quarantined and refetched. If the key is unknown, a relist follows.
//  2. An incomplete list deletes nothing. Neither does an unparsable item.
//  3. The first list is a consistent read. Later lists are never older than the sink's
//     data, unless the server itself has gone backward.
//  4. Lists are not buffered: each object goes to the sink as soon as it arrives.
//  5. A healthy watch that closes is resumed without a relist or a delay.
//  6. There are no hot loops. An outage gets at most three requests in its first
//     second, and then exponential backoff. Retry-After is honored up to five minutes.
//  7. An outage causes no relist. A 410 does, immediately if a watch has been healthy
//     since the last list.
//  8. A connection that delivers nothing for Config.SilenceTimeout is abandoned.
//  9. Run returns promptly when its context is done, and leaves nothing running.
//  10. Once the server behaves correctly again, the sink converges to its state.
//  11. A response is parsed by its actual format, whichever format was requested.
//  12. The quarantine is bounded. Refetches are limited to one per second, stop during
//     an outage, and never overwrite a newer event.
//  13. Shard support is probed before the first list. Without it, all objects arrive.
//  14. With a [RecoverySignal], the first success after an outage ends every reflector's backoff.
//  15. A wrong Kind or facet type ends Run before the first list commits, even if empty.
//  16. A resource that cannot be watched is listed again after each backoff.
//
// The sink may miss intermediate versions, receive a version twice, or learn of a
// deletion only because a list omits the object. The FIFO handles all three cases.
//
// One failure is undetectable: a server that is restored from a backup and passes the
// watch's resourceVersion before the reflector reconnects. Changes are then missed until
// the next list. Even that list does not help the FIFO with an object that got the
// resourceVersion of its lost version. Restore etcd with --bump-revision --mark-compacted.
//
// # Concurrency
//
// Run lists, watches and calls the sink on the caller's goroutine. It starts two more
// goroutines and waits for both before it returns. The refetcher runs during a watch,
// and a mutex keeps its sink calls apart from Run's. The resync goroutine calls only
// Sink.Resync, which may overlap with any other call. A dial in progress belongs to the
// HTTP transport, and may outlive Run by up to 30 s.
//
// # Compared with client-go
//
// client-go's reflector decodes a whole list before delivering it, resets its backoff
// every two minutes even during an outage, and skips events that the store rejects.
package reflector
