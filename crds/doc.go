// Package crds defines the Tekton API as Go types. `make crds` generates the
// CustomResourceDefinitions in this folder from them, and comments become descriptions.
//
// Guarantees:
//
//  1. The package does no I/O, reads no clock and starts no goroutines.
//  2. The types use Tekton's JSON format, so they interoperate with Tekton's clients.
//  3. A [ParamValue] keeps its type through decoding and encoding.
//  4. A condition's lastTransitionTime changes only when its status changes.
//  5. Each CRD is under 240,000 bytes of JSON, because client-side `kubectl apply`
//     stores a copy in an annotation, and annotations are limited to 256 KiB.
//  6. CRD validation rules apply only to spec and reject nothing that Tekton accepts.
//     Stored objects may violate them, and their status and metadata stay writable.
//
// Package conversion handles v1beta1, which has no Go types. There is no DeepCopy,
// because every cache read decodes a private copy.
//
// +groupName=tekton.dev
// +versionName=v1
package crds
