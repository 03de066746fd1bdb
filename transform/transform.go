package transform

import (
	"encoding/json"
	"fmt"

	"millrace/wire"
)

// A transform strips unused fields from an object to save memory. The FIFO calls it before it queues the object, so the cache, the
// handlers and the reconcilers never see those fields. Facets, which the reflector has already extracted, remain readable.

// Func converts a received object into the object to cache. It must be idempotent and safe for
// concurrent use, and must not change the key, UID or resourceVersion. If it returns an error, that
// version of the object is not cached.
//
// The argument points into the read buffer, so call Own to retain it. A Func may return the
// argument itself without calling Own.
type Func func(*wire.Object) (*wire.Object, error)

// Default strips managedFields and kubectl's last-applied-configuration annotation. Both are large,
// and a controller that writes patches needs neither.
func Default() Func {
	return Cut(
		wire.Path{"metadata", "managedFields"},
		wire.Path{"metadata", "annotations", "kubectl.kubernetes.io/last-applied-configuration"},
	)
}

// Cut returns a Func that strips the fields at paths without decoding.
func Cut(paths ...wire.Path) Func {
	return func(o *wire.Object) (*wire.Object, error) { return o.Cut(paths...) }
}

// Chain applies funcs in order and stops at the first error.
func Chain(funcs ...Func) Func {
	return func(o *wire.Object) (*wire.Object, error) {
		for _, f := range funcs {
			var err error
			if o, err = f(o); err != nil {
				return nil, err
			}
		}
		return o, nil
	}
}

// Typed returns a Func that decodes the object, calls change and encodes the result. Prefer Cut:
// Typed costs a decode and an encode per event, and loses fields that T lacks. Facets (fields
// extracted when the object arrived) keep their original values.
func Typed[T any](change func(*T)) Func {
	return func(o *wire.Object) (*wire.Object, error) {
		t, err := wire.Decode[T](o)
		if err != nil {
			return nil, err
		}
		change(&t)
		raw, err := json.Marshal(t)
		if err != nil {
			return nil, fmt.Errorf("encode %s: %w", o.Key(), err)
		}
		changed, err := wire.Scan(wire.JSON, raw)
		if err != nil {
			return nil, err
		}
		return changed.WithFacetsOf(o), nil
	}
}
