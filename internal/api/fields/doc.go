// Package fields compares the JSON of a Tekton object with its Go type. The CRD schemas
// preserve unknown fields under spec, so that this package, and not the API server,
// decides what happens to them:
//
//	Field                     In an embedded spec   Elsewhere in spec
//	differs only in case      renamed               rejected
//	resembles a known field   rejected              rejected
//	any other unknown field   dropped with a warning, in both
//
// The webhook, lint and the resolvers call [Check]. The controller reads stored objects with [Decode],
// because they may have bypassed the webhook.
//
// Package crds imports this package, so the tables here identify its types by name.
package fields
