// Package crcache gives a controller-runtime manager Millrace's byte cache, for the kinds that you choose:
//
//	ctrl.NewManager(config, ctrl.Options{NewCache: crcache.For(&corev1.Pod{})})
//
// The stock cache keeps a struct for each object. This cache keeps the bytes that the API server sent, compresses
// them when they stop changing, and keeps only recently used objects decoded. It saves memory, and makes reads of
// other objects slower. docs/learn/controller-runtime.md explains when that is the right choice.
//
//	reflector ─▶ source ─▶ prepare ─▶ store ─▶ reader ─▶ Get, List
//	(one per namespace)                  └───▶ listener (one per handler) ─▶ OnAdd, OnUpdate, OnDelete
//
// An object is pinned if bytes would not decode to exactly its value, for example because a transform has set an
// unexported field. A pinned object stays decoded, as in the stock cache. prepare.go decides that for each version.
//
// Start reading at cache.go, which creates an informer for each kind, and then read source.go.
//
// # Guarantees
//
//  1. Each handler receives every event, in order, as from client-go. That is why the pipeline has no FIFO, which
//     would merge events. A slow handler delays only itself.
//  2. The cache has an event's change, or a newer one, before any handler receives the event.
//  3. Readers see all of a relist or none of it.
//  4. A list decodes only the objects that it returns.
//  5. The cache has not synced while an object of the initial list is missing from it.
//  6. A read equals the stock cache's read, even if the Go type or a transform's result does not survive encoding.
//  7. An edit to the old object of an event does not reach the cache. The resync of a pinned object relies on
//     DeepCopyObject for that.
//
// The package is a module of its own, so that Millrace does not depend on controller-runtime.
package crcache
