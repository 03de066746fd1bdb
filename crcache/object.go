package crcache

import (
	"bytes"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"millrace/indexer"
	"millrace/wire"
)

// An object is one version of an API object, or is empty. It has bytes in at most one of stored and bytes.
// A pinned object has none, because no bytes decode to its value.
type object struct {
	stored indexer.Metadata // in a snapshot of the store
	bytes  *wire.Object     // on its way to the store
	// value is nil if the bytes have not been decoded. It shares no memory with another version of the object.
	value client.Object
}

func (o object) exists() bool   { return o != object{} }
func (o object) isStored() bool { return o.stored != indexer.Metadata{} }
func (o object) isPinned() bool { return o.value != nil && o.bytes == nil && !o.isStored() }

func (o object) key() types.NamespacedName {
	switch {
	case o.isStored():
		return o.stored.Key()
	case o.bytes != nil:
		return o.bytes.Key()
	default:
		return client.ObjectKeyFromObject(o.value)
	}
}

// encoded returns the uncompressed bytes of an object that is not pinned.
func (o object) encoded() *wire.Object {
	if o.isStored() {
		return o.stored.Peek()
	}
	return o.bytes
}

// isStoredAs compares the bytes too, because a server that was restored from a backup uses resourceVersions again.
func (o object) isStoredAs(other *wire.Object) bool {
	return o.isStored() && o.stored.ResourceVersion() == other.ResourceVersion() && bytes.Equal(o.encoded().Bytes(), other.Bytes())
}

// decodedSize estimates the memory of a stored object's bytes and struct together. It is 0 for any other object.
func (o object) decodedSize() int {
	if !o.isStored() {
		return 0
	}
	return 4 * o.stored.PlainSize()
}

// load returns o decoded. If shared is false, the value was decoded just now, and nothing else refers to it.
func (i *informer) load(o object) (value client.Object, shared bool, err error) {
	if value = o.value; value == nil && o.isStored() {
		value = i.decoded.get(o)
	}
	if value != nil {
		return value, true, nil
	}
	value, err = i.decode(o.encoded())
	return value, false, err
}

// loadPrivate is like load, but nothing else refers to the result. It decodes a custom type again, because that
// type's DeepCopyObject may be shallow or omit fields.
func (i *informer) loadPrivate(o object) (client.Object, error) {
	if o.isPinned() || o.value != nil && i.standard {
		value, _ := o.value.DeepCopyObject().(client.Object)
		return value, nil
	}
	return i.decode(o.encoded())
}
