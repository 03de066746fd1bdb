package wire

import (
	"errors"
	"fmt"
	"reflect"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"millrace/internal/base/fastjson"
	"millrace/wire/internal/protoscan"
)

// ErrNoUnmarshal means that a protobuf object was decoded into a type without protobuf support.
var ErrNoUnmarshal = errors.New("the object is protobuf, and the type has no Unmarshal method; use a generated API type or wire.JSON")

// decodeInto decodes o into *into, which must hold T's zero value. The result ordinary is true if it succeeded without T's DecodeJSON method.
func decodeInto[T any](o *Object, into *T) (ordinary bool, err error) {
	custom, isCustom := any(into).(jsonDecoder)
	_, onlyForUnknownFields := any(into).(unknownFieldDecoder[T])
	switch ordinary = true; {
	case o.format == Protobuf:
		err = o.unmarshalProtobuf(into, reflect.ValueOf(into).Elem())
	case !isCustom:
		err = fastjson.UnmarshalValid(o.Bytes(), into)
	case !onlyForUnknownFields || !fastjson.Try(o.Bytes(), into, true):
		*into = *new(T)
		ordinary, err = false, custom.DecodeJSON(o.Bytes())
	}
	if err != nil {
		return false, &DecodeError{Key: o.key, Type: reflect.TypeFor[T]().String(), Err: err}
	}
	return ordinary, nil
}

// DecodeInto is like [Decode], for a type that is known only at run time. into must point to a zero value.
// A DecodeJSON method is not used.
func (o *Object) DecodeInto(into any) (err error) {
	if o.format == Protobuf {
		err = o.unmarshalProtobuf(into, reflect.ValueOf(into).Elem())
	} else {
		err = fastjson.UnmarshalValid(o.Bytes(), into)
	}
	if err != nil {
		return &DecodeError{Key: o.key, Type: reflect.TypeOf(into).Elem().String(), Err: err}
	}
	return nil
}

// DecodeChangesInto is like DecodeInto, but decodes only the fields in which o differs from before, if it can.
// into must point to a shallow copy of the struct that before was decoded into. The two structs then share the unchanged fields.
func (o *Object) DecodeChangesInto(into any, before *Object) error {
	v := reflect.ValueOf(into).Elem()
	if o.format == before.format && updateValue(v, before.Own(), o.Own(), false) {
		return nil
	}
	v.SetZero()
	return o.DecodeInto(into)
}

// unmarshalProtobuf decodes o into *into, whose reflect.Value is value. If *into is itself a
// pointer, a new object is allocated for it.
func (o *Object) unmarshalProtobuf(into any, value reflect.Value) error {
	if value.Kind() == reflect.Pointer {
		value.Set(reflect.New(value.Type().Elem()))
		into = value.Interface()
	}
	t, ok := into.(interface{ Unmarshal(data []byte) error })
	if !ok {
		return ErrNoUnmarshal
	}
	apiVersion, kind, body := o.protobufParts()
	// body needs no copy, because generated Unmarshal methods do not retain their input.
	if err := t.Unmarshal(body); err != nil {
		return fmt.Errorf("unmarshal protobuf: %w", err)
	}
	// The kind is in the envelope, so Unmarshal did not set it.
	if t, ok := into.(interface{ GetObjectKind() schema.ObjectKind }); ok {
		t.GetObjectKind().SetGroupVersionKind(schema.FromAPIVersionAndKind(string(apiVersion), string(kind)))
	}
	return nil
}

// protobufParts returns the apiVersion, kind and message body of a protobuf object.
func (o *Object) protobufParts() (apiVersion, kind, body []byte) {
	if b := o.borrowedFrom; b != nil {
		return b.apiVersion, b.kind, o.raw
	}
	return protoscan.Unwrap(o.raw)
}
