// Package fifo is the informer's DeltaFIFO: the queue between the reflector, which
// reads from the API server, and the indexer, which updates the cache.
//
// # The problem
//
// The API server closes a watch that is not read, so a busy cache must not block the
// reflector. A queue of every event could grow without bound. But a controller needs
// only the latest version of an object, so this queue merges the changes of each key.
//
// Also, a list contains only the objects that exist. To find out what was added,
// updated or deleted, the FIFO compares the list with the cache, through [Known].
//
//	reflector                             fifo                    indexer
//	Add, Update, Delete ─┐                ┌──────────────┐
//	                     ├─▶ transform ──▶│ ns/a Added   │──Pop──▶ Apply
//	Begin, Item, Commit ─┘                │ ns/b Updated │           │
//	                                      │ ns/c Deleted │◀──Known───┘
//	                                      └──────────────┘  key → UID, resourceVersion
//
// Start reading at fifo.go, which adds, pops and relists. merge.go combines the deltas of one key.
//
// # Merging
//
// A key has at most three pending deltas. Here u1 and u2 are UIDs under one key:
//
//	pending                 event      result
//	none, u1 is cached      update u1  Updated u1
//	Updated u1              update u1  Updated u1 (merged)
//	Updated u1              delete u1  Deleted u1
//	Deleted u1              add u2     Deleted u1, Added u2
//	Deleted u1, Added u2    update u2  Deleted u1, Added u2, Updated u2
//	Deleted u1, Added u2    delete u2  Deleted u1
//	Added u1                delete u1  Deleted u1
//
// The last row reports the deletion of an object that was never cached. Otherwise
// the controller that created the object could wait for it forever.
//
// # Guarantees
//
//  1. Entries are popped in arrival order. A key that changes again keeps its position.
//  2. An object whose UID and resourceVersion are known is not queued or copied.
//  3. A new UID under a known key is a deletion and an addition, never an update.
//  4. A list deletes nothing until it is committed.
//  5. An entry counts as its key's latest state until the consumer has processed it.
//  6. After applying an entry, the consumer has every change up to
//     Entry.ResourceVersion. Objects that failed to parse or transform are the
//     exception, so that one bad object cannot stall read-your-writes for all others.
//  7. Synced is closed once the initial list is processed, even if the consumer failed.
//  8. The transform runs once per new version. An error affects only that object.
//  9. A resync queues a Sync delta for each cached object without a pending delta.
//  10. After Close, Pop drains the queue before it returns ErrClosed.
//  11. A list does not delete an object that it contains but that could not be parsed.
//     If that object's name is unreadable, all deletions wait for the next list.
//  12. Refetching a single object does not advance Entry.ResourceVersion.
//  13. Incoming objects may be borrowed. Queued objects own their memory.
//  14. A slow consumer never blocks a watch, and the queue holds one entry per key.
//     Only the initial list can be made to wait, through [FIFO.Room].
//
// Because of merging, the consumer may not see every version of an object.
//
// # Concurrency
//
// The package starts no goroutines. There is one producer and one consumer. One mutex
// guards the queue, and it is not held while the transform or the consumer runs. It is
// held during calls to Known, so the lock order is FIFO, then indexer.
//
// # Compared with client-go
//
// client-go's DeltaFIFO and RealFIFO keep every event. They hold a whole relist in
// memory, report each listed object as an update, and treat a new UID as an update.
package fifo
