package crcache

import (
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"millrace/fifo"
	"millrace/indexer"
	"millrace/wire"
)

// describeChange returns the event for replacing the stored object with o. If a handler or an index will need the two
// versions, it decodes them. They report an error when they try again.
func (i *informer) describeChange(o *wire.Object) event {
	stored, _ := i.store.Glance(o.Key())
	e := event{old: object{stored: stored}, new: object{version: version{bytes: o}}}
	i.mu.RLock()
	needed := len(i.listeners)+len(i.indexes) > 0
	i.mu.RUnlock()
	if !needed {
		return e
	}
	if e.old.exists() {
		e.old.version, _, _ = i.load(e.old)
	}
	if v, err := i.decode(o, e.old.version); err == nil {
		e.new.version = v
	}
	return e
}

// applyLocked stores next under key, or deletes key if next is empty. Either version's value may be missing.
func (i *informer) applyLocked(key types.NamespacedName, old, next version, initial bool) {
	delta := fifo.Delta{Type: fifo.Updated, Object: next.bytes, Initial: initial}
	if next.bytes == nil {
		delta.Type = fifo.Deleted
	}
	i.applying = [2]version{old, next}
	i.store.Apply(fifo.Entry{Key: key, Deltas: []fifo.Delta{delta}})
	i.applying = [2]version{}
	if next.bytes != nil && !initial {
		i.compressor.countChangeLocked()
	}
	if next.value != nil {
		i.decoded.put(next)
	} else {
		i.decoded.forget(key)
	}
}

// AddIndexers implements cache.Informer.
func (i *informer) AddIndexers(indexers toolscache.Indexers) error {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.stopped {
		return errors.New("the index was not added, because the informer has stopped already")
	}
	for name := range indexers {
		if i.indexes[name] != nil || name == toolscache.NamespaceIndex {
			return fmt.Errorf("indexer conflict: map[%s:{}]", name) // controllers compare this text with client-go's
		}
	}
	for name, values := range indexers {
		i.indexes[name] = indexer.AddIndex(i.store, name, func(o *wire.Object, add func(string)) {
			found, err := i.indexValuesLocked(o, values)
			if err != nil {
				i.log.Error(err, "Cannot index an object; lists that use this index fail in its namespace", "index", name, "key", o.Key())
				found = []string{unindexed(""), unindexed(o.Key().Namespace)}
			}
			for _, value := range found {
				add(value)
			}
		})
	}
	i.applying = [2]version{}
	return nil
}

func (i *informer) indexValuesLocked(o *wire.Object, values toolscache.IndexFunc) (_ []string, err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("the index function panicked: %v", v)
		}
	}()
	v := &i.applying[0]
	if o == i.applying[1].bytes {
		v = &i.applying[1]
	}
	if v.value == nil || v.bytes.Key() != o.Key() { // AddIndex visits one object after another
		if *v, err = i.decode(o, version{}); err != nil {
			return nil, err
		}
	}
	return values(v.value)
}

// fieldIndex returns the index for IndexField. Its name and values are those of the stock cache, because controllers
// can also add such an index through AddIndexers.
func fieldIndex(field string, values client.IndexerFunc) toolscache.Indexers {
	return toolscache.Indexers{fieldIndexName(field): func(o any) (all []string, _ error) {
		object, _ := o.(client.Object)
		for _, value := range values(object) {
			all = append(all, fieldIndexValue("", value), fieldIndexValue(object.GetNamespace(), value))
		}
		return slices.Compact(all), nil
	}}
}

// unindexed returns the index value of the objects in a namespace whose values are unknown. No fieldIndexValue is equal to it.
func unindexed(namespace string) string { return "unindexed in " + namespace }

func fieldIndexName(field string) string { return "field:" + field }

func fieldIndexValue(namespace, value string) string {
	if namespace == "" {
		namespace = "__all_namespaces"
	}
	return namespace + "/" + value
}
