// Package oracle tests Millrace's informer pipeline and work queue against client-go's. A wrong
// assumption can be in both the code and its tests, but it is unlikely to be in client-go too.
//
//	                    ┌─ server ─▶ client-go: Reflector ▶ RealFIFO ▶ Indexer ▶ handler ─┐
//	script (a seed) ──▶ │                                                                 ├─▶ equal?
//	                    └─ server ─▶ Millrace:  reflector ▶ fifo ▶ indexer ▶ handler ─────┘
//
// A seed generates a script. Objects are created, updated, deleted, recreated, corrupted or rejected
// by a transform. Watches end cleanly, within an event or with 410. The server restarts with or
// without its history, continue tokens expire, and streaming lists end early. Each side has its own
// model API server (test/simulation/apiserver) in a testing/synctest bubble. A failing script is
// shrunk step by step.
//
// The objects are arbitrary JSON, pods in protobuf or JSON, or the traffic that bench/objects
// recorded. The seed also switches cache compression and field extraction (facets) on or off, which must not change the result.
//
// # Compared
//
//  1. The cache at each idle point: keys, UIDs, resourceVersions, decoded fields, facets and two
//     indexes. Millrace's cache must also match the server.
//  2. The last event for each key since the previous idle point: its type, object and version, and
//     whether the final state was observed.
//  3. The objects that a resync delivers.
//  4. With a server that keeps failing independently for each side, the final caches.
//  5. The keys that the queues return, their order and their times.
//
// Request counts are compared in one case: a streaming list that closes before its bookmark makes
// client-go retry without delay, and costs Millrace three requests. The queue features that
// client-go lacks are tested against a model in package workqueue.
//
// # Intended differences
//
// Each intended difference from client-go is a documented constant in exceptions_test.go or queue_exceptions_test.go,
// and has a script that reproduces the difference.
//
// Only this package may import client-go's tools/cache and util/workqueue.
package oracle
