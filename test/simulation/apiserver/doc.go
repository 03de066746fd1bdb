// Package apiserver models the Kubernetes API server and the network in front of it.
//
//	controller ─▶ REST client ─▶ Link (net.Pipe) ─▶ HTTP ─▶ Interference ─▶ store ─▶ watches
//	kubelets, users ─────────────────────────────────────────── Actor ─────▶──┤
//	                                                                          ▼
//	                                                              Exchange ─▶ invariants
//
// It serves HTTP/1.1 to an unmodified client. It uses pipes because a real socket would stop the
// clock of a testing/synctest bubble. To add a resource, add a line to resources.go. Package
// test/util/testserver runs the model for a single unit test.
//
// # Modelled
//
//   - One resourceVersion counter for all resources, conflicts, UID and resourceVersion
//     preconditions, generation, the status subresource and dry run.
//   - Consistent, not-older-than and exact lists; pages with expiring continue tokens; streaming
//     lists; watches with history, a bookmark every minute, and 410 after compaction.
//   - JSON merge patch, JSON patch, and strategic merge patch for built-in kinds.
//   - With Config.FieldManagement: managedFields and server-side apply, for built-in kinds and for the list
//     and map types of a CRD. A custom resource without a CRD has atomic lists, except in its metadata.
//   - With Config.Resources: every built-in kind ([BuiltIn]), and custom resources with the scope, status
//     subresource, selectable fields, defaults and OpenAPI validation of their CRD ([ParseCRDs]).
//   - Finalizers, pod grace periods, deletecollection and garbage collection ([Actor.Collect]).
//   - JSON, protobuf for built-in kinds, PartialObjectMetadata, and the errors for unsupported
//     paths, methods and encodings.
//   - Defaulting of the built-in kinds in kinds.go, pruning of unknown fields, and validation of metadata, of
//     types and required fields in custom resources, and of some pod fields.
//   - Restore from a backup, with or without a resourceVersion bump.
//
// Package conformance compares the model with responses recorded from a real API server.
//
// # Not modelled
//
// Admission, except for namespaces, ServiceAccounts, object count quotas and injected rejections;
// tables; PVC protection; most built-in defaulting and validation; subresources other than status
// and log; conversion between API versions; a CRD's CEL rules, validation ratcheting and check for
// duplicate list keys outside an apply; discovery; aggregation; OpenAPI; HTTP/2.
//
// A real server ignores a wrong metadata.uid in a patch of a custom resource's status. The model does so only with
// Config.FieldManagement, and otherwise rejects the patch.
//
// # Guarantees
//
//  1. No two requests or watch events are handled at the same instant if [Interference] gives each a different delay.
//  2. Requests are passed to Config.OnExchange in commit order, under the store's lock. The callback must not call the server.
//  3. Returned objects are shared and immutable.
//  4. [Server.Run] returns after every connection has closed and every handler has returned.
package apiserver
