package crcache

import (
	"fmt"
	"maps"
	"reflect"

	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"millrace/internal/base/fastjson"
	"millrace/wire"
)

// prepare returns what to store for o, which may be borrowed. That is bytes if they decode to exactly the value that
// the stock cache would hold, and otherwise that value, pinned. transform may be nil.
func (c codec) prepare(o *wire.Object, transform toolscache.TransformFunc) (object, error) {
	o = o.Own()
	if transform == nil && c.standard {
		return object{bytes: o}, nil
	}
	value, err := c.decode(o)
	if err != nil {
		return object{bytes: o}, nil //nolint:nilerr // The reads of this object report the error.
	}
	if transform != nil {
		if value, err = applyTransform(transform, value); err != nil {
			return object{}, fmt.Errorf("transform %s: %w", o.Key(), err)
		}
	}
	return object{bytes: c.exactBytes(value, o, transform != nil), value: value}, nil
}

func applyTransform(transform toolscache.TransformFunc, value client.Object) (client.Object, error) {
	result, err := transform(value)
	if err != nil {
		return nil, err
	}
	changed, ok := result.(client.Object)
	if v := reflect.ValueOf(result); !ok || v.Kind() != reflect.Pointer || v.IsNil() || changed.GetName() == "" {
		return nil, fmt.Errorf("the result of type %T is not an object with a name; return the object that the transform received", result)
	}
	return changed, nil
}

// exactBytes returns bytes that can stand for value, which came from received, or nil if it finds none.
// It encodes value again if the transform or the Go type may have dropped fields, so that those take no memory.
func (c codec) exactBytes(value client.Object, received *wire.Object, transformed bool) *wire.Object {
	raw, err := c.encode(value, received.Format())
	if !transformed && (err != nil || !isMuchSmaller(raw, received.Bytes())) {
		// Only a custom unmarshal method can give two results for the same bytes.
		if hasKeyAndLabels(received, value) && (fastjson.Supports(c.goType) || c.decodesTo(received, value)) {
			return received
		}
		return nil
	}
	if err != nil {
		return nil
	}
	encoded, err := wire.Scan(received.Format(), raw)
	if err != nil || !hasKeyAndLabels(encoded, value) || !c.decodesTo(encoded, value) {
		return nil
	}
	return encoded
}

// isMuchSmaller allows for a fifth more, and for 256 bytes, which is less than the struct of any object takes.
func isMuchSmaller(encoded, received []byte) bool { return len(received) > len(encoded)*6/5+256 }

// hasKeyAndLabels compares the fields that reads select by without decoding.
func hasKeyAndLabels(o *wire.Object, value client.Object) bool {
	return o.Key() == client.ObjectKeyFromObject(value) && maps.Equal(maps.Collect(o.Labels()), value.GetLabels())
}

func (c codec) decodesTo(o *wire.Object, value client.Object) bool {
	defer func() { _ = recover() }() // a custom unmarshal method may rely on fields that the transform has removed
	decoded, err := c.decode(o)
	return err == nil && reflect.DeepEqual(decoded, value)
}
