// Package indexer is the informer's cache: a local copy of one resource, with
// secondary indexes and event handlers.
//
// # The problem
//
// A controller reads far more often than objects change, so it reads from memory
// instead of the API server. It must also learn about each change, and find related
// objects, such as the pods of one owner, without scanning the whole cache.
//
//	               ┌──────────── indexer ─────────────┐
//	fifo ──Pop────▶│ 1. store the object              │◀── Get, List, Index.Objects
//	               │ 2. update the indexes            │◀── WaitFor(resourceVersion)
//	               │ 3. call the handlers ────────────┼──▶ keys for a work queue
//	               └──────────────────────────────────┘
//	               uncompressed ⇄ compressed (Packer)
//
// Start reading at indexer.go, which has these three steps and the reads. index.go has
// the indexes, reader.go the decoding, and version.go has WaitFor.
//
// The cache stores the bytes that the server sent, and a [Reader] decodes them. A reader
// owns the result and needs no deep copy. Recently read objects also stay decoded, so that
// the next read decodes only the fields that changed. Most objects in a cluster are finished
// and rarely read, so an optional [Packer] compresses ("packs") the idle ones to less
// than a tenth of their decoded size.
//
// # Optimizations
//
// A first reading can skip these files. They only save memory or time.
//
//	storage.go      stores each object under a numeric ID, with objecttable.go, hashtable.go and sortedset.go
//	bucket.go       stores an index value that has only one object without allocating
//	snapshot.go     lets a reader list objects without holding the lock
//	compact.go      frees memory after a mass deletion
//	recent.go       keeps recently read objects decoded
//	packer.go       compresses idle objects, with idle.go, dictionary.go and packer_initial_list.go
//	decompress.go   decompresses an object when it is needed again
//
// # Guarantees
//
//  1. Apply is deterministic: the same entries produce the same cache and changes.
//  2. Replaying the changes reproduces the cache. A new UID under an existing key
//     produces a Deleted and then a Created.
//  3. An entry updates the objects and the indexes atomically.
//  4. Handlers run one at a time, in order, after the whole entry has been applied.
//  5. Synced is closed only after the handlers have processed the initial list.
//  6. Lists and index lookups return a consistent snapshot in key order.
//  7. Unused index values are removed, and memory is freed after a mass deletion.
//  8. After WaitFor returns nil, every change up to that resourceVersion is readable.
//  9. An object that cannot be decoded causes an error for that object only.
//  10. Stats are exact, and their cost does not depend on the number of objects.
//  11. Compression affects only speed and memory. A relist decompresses no unchanged object.
//  12. If an index function panics, only that index omits only that object.
//  13. An update that keeps its index values does not allocate.
//  14. Readers that iterate over a list do not block the writer.
//  15. Kept decoded values affect only speed, and their memory is bounded.
//
// The cache is not guaranteed to be current. It lags the server by milliseconds, or by
// minutes during an outage. A list or a resync must decompress every object, so use
// keys or a [Metadata] if metadata is enough.
//
// # Concurrency
//
// The package starts no goroutines. Indexer.Run is the only writer. The Packer and
// readers may compress or decompress an object, but never change its content.
//
// One mutex guards the cache. It is held while index functions run, but not while
// handlers run or while a reader decodes, decompresses or iterates. Handlers may therefore
// read the cache. They have no buffers: a slow handler delays the indexer, and the FIFO
// merges the events that arrive in the meantime.
//
// # Compared with client-go
//
// client-go's informer shares one decoded object among all readers, so a forgotten
// deep copy corrupts the cache. It gives each handler an unbounded buffer, copies lists
// under a lock, and crashes if an index function fails.
package indexer
