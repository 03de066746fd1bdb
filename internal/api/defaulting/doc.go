// Package defaulting sets the unset fields of an object in place, without I/O.
//
// Defaulting is idempotent and never changes an explicit value. The object shares no
// mutable memory with [Defaults] afterwards. The reconcilers use the same defaults, so an
// object that bypassed the webhook behaves the same.
package defaulting
