package wire

import (
	"bytes"
	"fmt"
	"reflect"

	"millrace/internal/base/deepcopy"
	"millrace/internal/base/fastjson"
	"millrace/wire/internal/redecode"
)

// Decoded is one version of an object together with its decoded value. It makes repeated reads
// cheap: Copy decodes nothing, and Update decodes only what a new version changes. It is immutable
// and safe for concurrent use.
type Decoded[T any] struct {
	object *Object
	value  T // never handed out, because later versions share its unchanged fields
	// updatable is false if a DecodeJSON method produced value. Such a method may derive one field from others, so a partial update is unsafe.
	updatable bool
}

type jsonDecoder interface{ DecodeJSON(raw []byte) error }

// unknownFieldDecoder marks a type whose DecodeJSON differs from ordinary decoding only if the JSON has unknown
// fields. The method takes a *T so that a struct that embeds T does not satisfy the interface for its own type.
type unknownFieldDecoder[T any] interface{ DecodesKnownFieldsNormally(self *T) }

// Reusable reports whether T can be used with [NewDecoded]. Ordinary API structs can. Types with
// interfaces, floats, unexported fields or their own decoding methods generally cannot.
func Reusable[T any]() bool {
	_, custom := any((*T)(nil)).(jsonDecoder)
	_, normal := any((*T)(nil)).(unknownFieldDecoder[T])
	t := reflect.TypeFor[T]()
	return (!custom || normal) && fastjson.Supports(t) && deepcopy.Supports(t)
}

// NewDecoded decodes the whole of o, as [Decode] does. It fails if T is not [Reusable].
func NewDecoded[T any](o *Object) (*Decoded[T], error) {
	if !Reusable[T]() {
		return nil, fmt.Errorf("a decoded %s cannot be reused; call wire.Decode for each read", reflect.TypeFor[T]())
	}
	d := &Decoded[T]{object: o.Own()}
	var err error
	if d.updatable, err = decodeInto(o, &d.value); err != nil {
		return nil, err
	}
	return d, nil
}

// Object returns the version that was decoded.
func (d *Decoded[T]) Object() *Object { return d.object }

// Copy returns what [Decode] would return. The caller owns the result.
func (d *Decoded[T]) Copy() T { return *deepcopy.New(&d.value) }

// Update returns the Decoded for another version of the object, and decodes only the fields that
// differ. If it returns false, for example because o is invalid, use [NewDecoded].
func (d *Decoded[T]) Update(o *Object) (*Decoded[T], bool) {
	if !d.updatable || o.format != d.object.format {
		return nil, false
	}
	next := &Decoded[T]{object: o.Own(), value: d.value, updatable: true}
	v := reflect.ValueOf(&next.value).Elem()
	if v.Kind() == reflect.Pointer { // copy the struct, which d still uses
		shared := v.Elem()
		v.Set(reflect.New(shared.Type()))
		v = v.Elem()
		v.Set(shared)
	}
	_, strict := any(&next.value).(jsonDecoder)
	if !updateValue(v, d.object, next.object, strict) {
		return nil, false
	}
	return next, true
}

func updateValue(v reflect.Value, before, after *Object, strict bool) bool {
	if after.format == JSON {
		return redecode.JSON(v, before.raw, after.raw, strict)
	}
	oldVersion, oldKind, oldBody := before.protobufParts()
	version, kind, body := after.protobufParts()
	return bytes.Equal(oldVersion, version) && bytes.Equal(oldKind, kind) && redecode.Protobuf(v, oldBody, body)
}
