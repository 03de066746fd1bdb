// Package wire reads API server responses into objects without decoding them.
//
// client-go decodes every watch event into a struct, although most events change only a
// few of its fields. This package only scans the bytes.
// It extracts the metadata needed to store, index and route an object, plus any extra
// fields declared as a Facet. The cache keeps the bytes and readers decode on demand.
// With a Decoded, they decode only the fields that changed since the previous read.
//
//	list  ─▶ Scanner.List   ─┬─▶ borrowed ─▶ Own or Cut ─▶ owned Object ─▶ fifo, indexer
//	watch ─▶ Scanner.Events ─┘    Object                    ├─▶ Facet      read one field
//	                                                        ├─▶ Decode[T]  build a struct
//	                                                        └─▶ Packer     compress
//
// Start reading at wire.go. The internal packages jsonscan and protoscan read the two
// formats, redecode compares two versions, and compress wraps zstd.
//
// # Borrowed and owned objects
//
// A borrowed Object points into the read buffer and is valid until the next read. An
// unchanged object in a relist is therefore dropped without a copy. Own returns a copy
// that is safe to keep. The FIFO calls Own after the transform, so later stages see only
// owned objects. Race builds overwrite expired objects to expose a missing Own.
//
// # Guarantees
//
//  1. A scan and the standard decoder for metav1.PartialObjectMetadata either both fail
//     or agree on the metadata. The documentation of Scan lists the exceptions.
//  2. An owned Object is immutable and does not refer to the read buffer. Objects from
//     one Scanner share repeated strings and facet values.
//  3. Cut removes only the named fields, preserves all other bytes and is idempotent.
//  4. The result of Decode shares no memory with the Object.
//  5. Changed compares content without decoding, and returns true when unsure.
//  6. An event or list item is delivered as soon as its last byte arrives. Only the
//     current object is buffered.
//  7. A malformed object, or one of the wrong kind, yields one *ScanError with as much of
//     its key as was readable. The list or stream continues.
//  8. Malicious input cannot cause a panic or deep recursion. Memory use is proportional
//     to its length, up to MaxFrame. Size reports the memory that an object uses.
//  9. ResourceVersions are compared as KEP-5504 specifies, never as int64 values.
//  10. An object's metadata, facets and decoded value are the same in JSON and protobuf,
//     and the same from a list and a watch.
//  11. A borrowed Object equals the result of Scan. A dropped event is never copied, and
//     a kept event is copied once, without the stripped fields.
//  12. A facet either equals the decoded field or is reported as unknown.
//  13. A Packed object decompresses to an identical Object, even after newer dictionaries exist.
//
// An object that scans may still fail to decode. A truncated stream returns
// io.ErrUnexpectedEOF, never a partial object. A stripped field reads as unset.
//
// # Concurrency
//
// The package starts no goroutines. Owned Objects and Scanners are safe for concurrent
// use; a Scanner holds its one lock only while interning strings. An EventReader and its
// borrowed Objects belong to one goroutine.
package wire
