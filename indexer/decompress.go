package indexer

import (
	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// decompress returns the stored object, decompressing it if necessary.
func decompress(c storedObject) *wire.Object {
	if c.uncompressed != nil {
		return c.uncompressed
	}
	o, err := c.compressed.Object()
	if err != nil {
		// Pack verified that the object decompresses, so this can only be memory corruption.
		panic(err)
	}
	return o
}

func (x *Indexer) decompressAndCount(c storedObject) *wire.Object {
	if c.uncompressed == nil {
		x.counts.decompressions.Add(1)
	}
	return decompress(c)
}

// objectForWriter returns the cached object for a key, or nil. It decompresses the object without holding the
// lock. The object cannot change meanwhile, because the caller is the only goroutine that updates objects.
func (x *Indexer) objectForWriter(key types.NamespacedName) *wire.Object {
	ref, ok := x.lookup(key)
	if !ok {
		return nil
	}
	return x.decompressAndCount(ref.stored)
}

// readKey returns the object for a key, or nil, and updates the object's access time. wasIdle is true
// if the object is stored compressed, or if this is its first read since the initial list.
func (x *Indexer) readKey(key types.NamespacedName) (o *wire.Object, wasIdle bool) {
	ref, ok := x.lookup(key)
	if !ok {
		x.scope.checkMissingKey(x.name, key)
		return nil, false
	}
	wasIdle = ref.stored.compressed != nil || ref.lastAccess.Load() == neverRead
	return x.readObject(ref), wasIdle
}

// readObject returns an object and records the read. If a compressed object is read twice within
// PackConfig.After, it is in use again, so readObject stores it uncompressed.
func (x *Indexer) readObject(ref objectRef) *wire.Object {
	previous := x.objects.clock.recordRead(ref.lastAccess)
	o := x.decompressAndCount(ref.stored)
	if ref.stored.compressed != nil && !x.objects.clock.isIdle(previous) {
		x.replaceIfUnchanged(ref, storedObject{uncompressed: o})
	}
	return o
}

// replaceIfUnchanged replaces an object with its compressed or uncompressed form. It does nothing
// if the stored object has changed since ref was taken.
func (x *Indexer) replaceIfUnchanged(ref objectRef, replacement storedObject) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.replaceIfUnchangedLocked(ref, replacement)
}

func (x *Indexer) replaceIfUnchangedLocked(ref objectRef, replacement storedObject) bool {
	if int(ref.id) >= x.objects.table.capacity() || x.objects.table.objectAt(ref.id) != ref.stored {
		return false
	}
	x.objects.sizes.remove(ref.stored)
	x.objects.table.set(ref.id, replacement)
	x.objects.sizes.add(replacement)
	return true
}
