package indexer

import (
	"errors"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// Reader is a typed lister: it decodes cached objects into T, a struct or a pointer to one.
//
// The caller owns each result and may modify it, but must not write it back with a full update,
// because the transform may have stripped fields. Every read decodes; to check only a label, an
// owner or existence, use Indexer.Object.
type Reader[T any] struct{ indexer *Indexer }

// Read returns a Reader for x.
func Read[T any](x *Indexer) Reader[T] { return Reader[T]{x} }

// Get returns one object and whether it exists. The error is a *wire.DecodeError if the object
// cannot be decoded into T.
func (r Reader[T]) Get(key types.NamespacedName) (T, bool, error) {
	o, ok := r.indexer.Object(key)
	if !ok {
		var none T
		return none, false, nil
	}
	t, err := decode[T](r.indexer, o)
	return t, true, err
}

// List returns the objects in a namespace, or in all namespaces if it is empty, in key order. It
// omits objects that cannot be decoded, and joins a *wire.DecodeError for each into the error.
func (r Reader[T]) List(namespace string) ([]T, error) {
	return decodeAll[T](r.indexer, r.indexer.Objects(namespace))
}

// ReadIndex decodes the objects indexed under v. It reports errors as Reader.List does.
func ReadIndex[T any, V comparable](i *Index[V], v V) ([]T, error) {
	return decodeAll[T](i.indexer, i.Objects(v))
}

func decodeAll[T any](x *Indexer, objects []*wire.Object) ([]T, error) {
	list := make([]T, 0, len(objects))
	var errs []error
	for _, o := range objects {
		t, err := decode[T](x, o)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		list = append(list, t)
	}
	return list, errors.Join(errs...)
}

func decode[T any](x *Indexer, o *wire.Object) (T, error) {
	x.decodeCount.Add(1)
	return wire.Decode[T](o)
}
