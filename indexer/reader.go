package indexer

import (
	"errors"
	"reflect"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// Reader is a typed lister: it decodes cached objects into T, which is a struct or a pointer to a struct.
//
// The caller owns each result and may modify it. Do not send a result to the API server in an Update, because the
// informer's transform may have stripped fields. To check only an object's labels, owners or existence, use Indexer.Object.
type Reader[T any] struct {
	indexer  *Indexer
	reusable bool
}

// Read returns a Reader for x. If T is the Go type of another kind than the cached objects, as [wire.CheckKind]
// defines it, reading an object fails with wire.ErrWrongKind. The package informer rules that out at compile time.
func Read[T any](x *Indexer) Reader[T] { return Reader[T]{x, wire.Reusable[T]()} }

// Get returns one object and whether it exists. The error is a *wire.DecodeError if the object
// cannot be decoded into T.
//
// If T is [wire.Reusable], Get caches the decoded values of recently read objects, and returns copies. When
// such an object is updated, the next Get decodes only the fields that changed. See [Indexer.KeepDecoded].
func (r Reader[T]) Get(key types.NamespacedName) (t T, found bool, err error) {
	o, wasIdle := r.indexer.readKey(key)
	if o == nil {
		return t, false, nil
	}
	r.indexer.counts.reads.Add(1)
	kept, keep := r.indexer.recent.get(reflect.TypeFor[T](), key)
	if wasIdle || !keep || !r.reusable { // an idle object is rarely read twice, so do not cache its decoded value
		t, err = decode[T](r.indexer, o)
		return t, true, err
	}
	decoded, _ := kept.(*wire.Decoded[T])
	if decoded == nil || decoded.Object() != o {
		if decoded, err = r.decodeChanges(decoded, o); err != nil {
			return t, true, err
		}
		r.indexer.recent.put(reflect.TypeFor[T](), o, decoded)
	}
	return decoded.Copy(), true, nil
}

// decodeChanges decodes o. The argument other is nil, or another version of o that is already decoded. If possible, its unchanged fields are reused.
func (r Reader[T]) decodeChanges(other *wire.Decoded[T], o *wire.Object) (*wire.Decoded[T], error) {
	if err := wire.CheckKind[T](o); err != nil {
		return nil, err
	}
	if other != nil {
		if updated, ok := other.Update(o); ok {
			r.indexer.counts.partialDecodes.Add(1)
			return updated, nil
		}
	}
	r.indexer.counts.decodes.Add(1)
	return wire.NewDecoded[T](o)
}

// List returns the objects in a namespace, or in all namespaces if it is empty, in key order. It
// omits objects that cannot be decoded, and joins a *wire.DecodeError for each into the error.
// A wrong kind is reported only for the first object. List decodes every object in full.
func (r Reader[T]) List(namespace string) ([]T, error) {
	return decodeAll[T](r.indexer, r.indexer.Objects(namespace))
}

// ReadIndex decodes the objects indexed under v. It reports errors as Reader.List does.
func ReadIndex[T any, V comparable](i *Index[V], v V) ([]T, error) {
	return decodeAll[T](i.indexer, i.Objects(v))
}

func decodeAll[T any](x *Indexer, objects []*wire.Object) ([]T, error) {
	list := make([]T, 0, len(objects))
	x.counts.reads.Add(int64(len(objects)))
	var errs []error
	wrongKindReported := false
	for _, o := range objects {
		switch t, err := decode[T](x, o); {
		case err == nil:
			list = append(list, t)
		case !errors.Is(err, wire.ErrWrongKind):
			errs = append(errs, err)
		case !wrongKindReported:
			errs, wrongKindReported = append(errs, err), true
		}
	}
	return list, errors.Join(errs...)
}

func decode[T any](x *Indexer, o *wire.Object) (t T, err error) {
	if err := wire.CheckKind[T](o); err != nil {
		return t, err
	}
	x.counts.decodes.Add(1)
	return wire.Decode[T](o)
}
