package crcache

import (
	"errors"
	"fmt"
	"slices"

	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"millrace/indexer"
	"millrace/wire"
)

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
	forPinned := toolscache.Indexers{}
	for name, values := range indexers {
		forPinned[name] = func(item any) ([]string, error) { return i.indexValues(name, values, new(pinnedObject(item))), nil }
		i.indexes[name] = indexer.AddIndex(i.store, name, func(o *wire.Object, add func(string)) {
			for _, value := range i.indexValues(name, values, i.applyingLocked(o)) {
				add(value)
			}
		})
	}
	i.applying = [2]object{}
	return i.pinned.AddIndexers(forPinned)
}

// applyingLocked returns the element of i.applying for the bytes that the store is indexing.
func (i *informer) applyingLocked(o *wire.Object) *object {
	old, next := &i.applying[0], &i.applying[1]
	if o == next.bytes {
		return next
	}
	if old.value == nil || old.key() != o.Key() { // AddIndex visits one object after another
		*old = object{bytes: o}
	}
	return old
}

// indexValues returns the values of o in one index, and leaves o decoded for the other indexes.
func (i *informer) indexValues(name string, values toolscache.IndexFunc, o *object) (found []string) {
	var err error
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("the index function panicked: %v", v)
		}
		if err != nil {
			i.log.Error(err, "Cannot index an object; lists that use this index fail in its namespace", "index", name, "key", o.key())
			found = []string{unindexed(""), unindexed(o.key().Namespace)}
		}
	}()
	if o.value, _, err = i.load(*o); err == nil {
		found, err = values(o.value)
	}
	return found
}

// indexedLocked returns the objects under one value of an existing index.
func (i *informer) indexedLocked(name, value string) []object {
	pinned, _ := i.pinned.ByIndex(name, value) // only an unknown index is an error
	return slices.Collect(concat(slices.Values(i.indexes[name].ListMetadata(value)), pinned))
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
