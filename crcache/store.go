package crcache

import (
	"iter"

	"k8s.io/apimachinery/pkg/types"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"millrace/fifo"
	"millrace/indexer"
)

// newPinnedStore returns the store that the stock cache uses, so a pinned object takes the same memory in both.
func newPinnedStore() toolscache.ThreadSafeStore {
	return toolscache.NewThreadSafeStore(toolscache.Indexers{toolscache.NamespaceIndex: toolscache.MetaNamespaceIndexFunc}, toolscache.Indices{})
}

func pinnedObject(item any) object {
	value, _ := item.(client.Object)
	return object{value: value}
}

// lookup returns the cached object, which is empty if there is none. The caller holds i.mu, or is the key's source.
func (i *informer) lookup(key types.NamespacedName) object {
	if g, ok := i.store.Metadata(key); ok {
		return object{stored: g}
	}
	item, _ := i.pinned.Get(key.String())
	return pinnedObject(item)
}

// snapshot returns the objects in a namespace, or all if it is empty. The caller holds i.mu, or is the objects' source.
func (i *informer) snapshot(namespace string) iter.Seq[object] {
	if namespace == "" {
		return concat(i.store.ListMetadata(""), i.pinned.List())
	}
	pinned, _ := i.pinned.ByIndex(toolscache.NamespaceIndex, namespace) // only an unknown index is an error
	return concat(i.store.ListMetadata(namespace), pinned)
}

func concat(stored iter.Seq[indexer.Metadata], pinned []any) iter.Seq[object] {
	return func(yield func(object) bool) {
		for g := range stored {
			if !yield(object{stored: g}) {
				return
			}
		}
		for _, item := range pinned {
			if !yield(pinnedObject(item)) {
				return
			}
		}
	}
}

// describeChange returns the event for replacing the cached object with next. If a handler or an index will need the two
// versions, it decodes them. They report an error when they try again.
func (i *informer) describeChange(next object) event {
	e := event{old: i.lookup(next.key()), new: next}
	i.mu.RLock()
	needed := len(i.listeners)+len(i.indexes) > 0
	i.mu.RUnlock()
	if !needed {
		return e
	}
	if e.old.exists() {
		e.old.value, _, _ = i.load(e.old)
	}
	e.new.value, _, _ = i.load(next)
	return e
}

// applyLocked replaces old, the result of lookup, with next. It deletes key if next is empty.
func (i *informer) applyLocked(key types.NamespacedName, old, next object, initial bool) {
	if next.isPinned() {
		i.pinned.Update(key.String(), next.value)
		i.logPinned.Do(func() {
			i.log.Info("An object stays decoded and saves no memory, because encoding would change it; further ones are not logged", "key", key)
		})
	} else if old.isPinned() {
		i.pinned.Delete(key.String())
	}
	delta := fifo.Delta{Type: fifo.Updated, Object: next.bytes, Initial: initial}
	if next.bytes == nil {
		delta.Type = fifo.Deleted
	}
	i.applying = [2]object{old, next}
	i.store.Apply(fifo.Entry{Key: key, Deltas: []fifo.Delta{delta}})
	i.applying = [2]object{}
	current := i.lookup(key)
	if current.isStored() && !initial {
		current.value = next.value
		i.compressor.countChangeLocked()
	}
	i.decoded.replace(key, old, current)
}
