// Package webhook serves the defaulting, validation and conversion webhooks. The rules are
// in internal/api/defaulting, internal/api/validation and internal/api/conversion. A response depends only on the
// request and the current options, so dry runs need no special handling.
//
// The package rotates its own certificate. cert-controller needs controller-runtime, which Millrace must not link,
// and it replaces the CA and the serving certificate in one write, whereas this rotation trusts both CAs for a time.
// The CA comes from crypto/x509, because client-go's is always valid for ten years.
//
// Guarantees:
//
//  1. A well-formed review gets HTTP 200 and its UID. Any other request gets a Status with
//     code 400, 405, 413 or 415. A panic fails only its own request, with code 500.
//  2. An invalid object is rejected with reason Invalid, code 422 and one cause per field.
//  3. A patch contains only the changes made by internal/api/fields and by defaulting.
//  4. Deletes, subresources, terminating objects and updates that keep the spec are always
//     allowed, so labels and finalizers stay editable when the rules change.
//  5. A conversion keeps the order of objects, and fails entirely if one object fails.
//  6. A slow client does not block others. Connections, request sizes, JSON values per
//     object and converted output are all limited, which bounds memory.
//  7. A new run cannot carry Tekton Chains annotations.
package webhook
