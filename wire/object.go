package wire

import (
	"iter"
	"unsafe"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire/internal/jsonscan"
	"millrace/wire/internal/protoscan"
)

// Object is an API object's encoded bytes and the metadata scanned from them. An owned Object is
// immutable and safe for concurrent use.
//
// List and EventReader return borrowed Objects, which point into the read buffer and are valid, in
// one goroutine, until the next read. So are their labels, owners and facets. Call Own to keep one.
// The key, UID and resourceVersion are always safe to keep.
type Object struct {
	// raw is the encoded object. If the Object is borrowed, the full encoding is
	// borrowedFrom.rawPrefix followed by raw.
	raw []byte

	key             types.NamespacedName
	uid             types.UID
	resourceVersion string // shares one allocation with key.Name and uid

	generation  int64
	labels      []label // in the order received, with unique keys
	owners      []Owner
	facetValues *facetValues // the facet values; nil if unknown

	// borrowedFrom is the reusable buffer that holds this object, or nil if the object owns its
	// memory.
	borrowedFrom *objectBuffer

	// metadataStart and metadataEnd locate the "metadata" value in Bytes, to speed up Cut. They are 0
	// in protobuf, and if metadata is missing or duplicated.
	metadataStart, metadataEnd uint32
	strippedBytes              uint32 // total bytes stripped by Cut
	format                     Format
	deleting                   bool
}

type label struct{ key, value string }

// Owner is one entry of metadata.ownerReferences.
type Owner struct {
	APIVersion, Kind, Name string
	UID                    types.UID
	Controller             bool
}

// Key returns the namespace and name. Cluster-scoped objects have no namespace, and bookmarks have
// no name.
func (o *Object) Key() types.NamespacedName { return o.key }

// UID returns metadata.uid. Some aggregated APIs leave it empty.
func (o *Object) UID() types.UID { return o.uid }

// ResourceVersion returns metadata.resourceVersion. Order it only with CompareResourceVersions.
func (o *Object) ResourceVersion() string { return o.resourceVersion }

// Generation returns metadata.generation, or 0 if the server does not track it.
func (o *Object) Generation() int64 { return o.generation }

// Deleting reports whether metadata.deletionTimestamp is set.
func (o *Object) Deleting() bool { return o.deleting }

// Label returns the value of a label and whether it is set. It uses a linear search.
func (o *Object) Label(key string) (string, bool) {
	for i := range o.labels {
		if o.labels[i].key == key {
			return o.labels[i].value, true
		}
	}
	return "", false
}

// Labels iterates over the labels in the order that the server sent them.
func (o *Object) Labels() iter.Seq2[string, string] {
	return func(yield func(string, string) bool) {
		for i := range o.labels {
			if !yield(o.labels[i].key, o.labels[i].value) {
				return
			}
		}
	}
}

// Owners returns the owner references in their original order. The caller must not modify them.
func (o *Object) Owners() []Owner { return o.owners }

// Controller returns the owner reference with controller: true, if there is one.
func (o *Object) Controller() (Owner, bool) {
	for _, owner := range o.owners {
		if owner.Controller {
			return owner, true
		}
	}
	return Owner{}, false
}

// String returns only the key and resourceVersion, because other fields may hold secrets.
func (o *Object) String() string { return o.key.String() + "@" + o.resourceVersion }

// Format returns the encoding of Bytes.
func (o *Object) Format() Format { return o.format }

// Bytes returns the encoded object in a form that Scan accepts. The caller must not modify it.
func (o *Object) Bytes() []byte {
	if prefix := o.borrowedRawPrefix(); len(prefix) > 0 {
		return concat(prefix, o.raw)
	}
	return o.raw
}

// Size returns the memory in bytes that an owned copy of o uses. It includes interned strings.
func (o *Object) Size() int {
	n := int(unsafe.Sizeof(*o)) + o.encodedLength() + len(o.key.Name) + len(o.key.Namespace) + len(o.uid) + len(o.resourceVersion)
	for i := range o.labels {
		n += int(unsafe.Sizeof(o.labels[i])) + len(o.labels[i].key) + len(o.labels[i].value)
	}
	for i := range o.owners {
		owner := &o.owners[i]
		n += int(unsafe.Sizeof(*owner)) + len(owner.APIVersion) + len(owner.Kind) + len(owner.Name) + len(owner.UID)
	}
	return n + o.facetValuesSize()
}

// Saved returns the number of bytes that Cut has stripped since the scan.
func (o *Object) Saved() int { return int(o.strippedBytes) }

// Annotation returns the value of an annotation and whether it is set. It parses the object's bytes
// on each call, so it does not find an annotation that a transform has stripped. Unlike a Facet,
// the value may have any size.
func (o *Object) Annotation(key string) (string, bool) {
	if o.format == Protobuf {
		_, _, body := o.protobufParts()
		return protoscan.Annotation(body, key)
	}
	return jsonscan.Annotation(o.Bytes(), key)
}
