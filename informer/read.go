package informer

import (
	"cmp"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/types"

	"millrace/indexer"
	"millrace/wire"
)

// Get returns a copy of a cached object, and whether it exists. Like every read from the cache, it fails until the
// cache has synced, because an object that is not listed yet would look deleted. For the same reason, it fails with
// [ErrNotWatched] for a key that the informer does not watch. An object that a label selector excludes does look deleted.
func (i *Informer[T]) Get(key types.NamespacedName) (object T, found bool, err error) {
	if err := i.checkSynced(); err != nil {
		return object, false, err
	}
	if cache := i.cacheOf(key.Namespace); cache != nil {
		if object, found, err = indexer.Read[T](cache).Get(key); found {
			return object, true, err
		}
	}
	return object, false, i.checkWatched(key)
}

// List returns copies of the cached objects in a namespace, or in all watched namespaces if it is empty. See [indexer.Reader.List].
func (i *Informer[T]) List(namespace string) ([]T, error) {
	if err := i.checkSynced(); err != nil {
		return nil, err
	}
	if namespace == "" {
		return readEach(i.Indexers(), func(cache *indexer.Indexer) ([]T, error) { return indexer.Read[T](cache).List("") })
	}
	if err := i.checkWatched(types.NamespacedName{Namespace: namespace}); err != nil {
		return nil, err
	}
	return indexer.Read[T](i.cacheOf(namespace)).List(namespace)
}

// IndexBy adds an index, and returns a function that lists the objects under one value. values returns the values to index an
// object under. It must depend only on the object, and must not read from an informer. The index decodes each changed object
// twice, so prefer [AddIndex] for a label, an annotation or an owner.
func IndexBy[T any, V comparable](i *Informer[T], name string, values func(*T) []V) func(V) ([]T, error) {
	return AddIndex(i, name, func(o *wire.Object, add func(V)) {
		object, err := wire.Decode[T](o)
		if err != nil {
			panic(err) // the indexer logs and counts it, and leaves the object out of the index
		}
		for _, value := range values(&object) {
			add(value)
		}
	})
}

// AddIndex is like IndexBy, but values reads the object without decoding it. See [indexer.AddIndex].
func AddIndex[T any, V comparable](i *Informer[T], name string, values func(o *wire.Object, add func(V))) func(V) ([]T, error) {
	indexes := make([]*indexer.Index[V], len(i.pipelines))
	for n, p := range i.pipelines {
		indexes[n] = indexer.AddIndex(p.cache, name, values)
	}
	return func(value V) ([]T, error) {
		if err := i.checkSynced(); err != nil {
			return nil, err
		}
		return readEach(indexes, func(index *indexer.Index[V]) ([]T, error) { return indexer.ReadIndex[T](index, value) })
	}
}

// readEach joins the objects and the errors of one read for each pipeline.
func readEach[T, Source any](sources []Source, read func(Source) ([]T, error)) ([]T, error) {
	all, err := read(sources[0])
	for _, source := range sources[1:] {
		objects, readErr := read(source)
		all, err = append(all, objects...), errors.Join(err, readErr)
	}
	return all, err
}

// ErrNotSynced is wrapped by the error of a read from a cache that has not synced. Handlers run during the initial lists,
// so their reads can get it. They may ignore it, because every object is reconciled once all caches have synced.
var ErrNotSynced = errors.New("has not synced")

func (s *stages) checkSynced() error {
	for _, p := range s.pipelines {
		select {
		case <-p.cache.Synced():
		default:
			return fmt.Errorf("the cache of %s %w: %w", s.kind.Kind, ErrNotSynced, cmp.Or(s.err, p.reflector.LastError(), s.group.whyNotSynced()))
		}
	}
	return nil
}

func (g *Group) whyNotSynced() error {
	switch {
	case !g.started.Load():
		return errors.New("call Group.Run, and wait until Group.Ready returns nil")
	case g.isStandby():
		if denial := g.election.denial.Load(); denial != nil {
			return denial
		}
		return errors.New("this replica is not the leader, and only the leader fills its caches")
	default:
		return errors.New("its initial list is in progress; a handler may ignore this error, and other code must wait until Group.Ready returns nil")
	}
}
