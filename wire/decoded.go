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
	value  T // shares memory with the Decoded that Update returns, so callers get only copies
	// updatable is false if T's DecodeJSON method decoded the object. That method may derive one field from others, so Update cannot decode single fields.
	updatable bool
}

type jsonDecoder interface{ DecodeJSON(raw []byte) error }

// unknownFieldDecoder is implemented by a type whose DecodeJSON method decodes all known fields in the standard way.
// A struct that embeds T inherits the method. It still does not implement the interface, because the argument's type remains *T.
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

// Object returns the encoded object that d was decoded from.
func (d *Decoded[T]) Object() *Object { return d.object }

// Copy returns a deep copy of the decoded value, equal to what [Decode] would return. The caller may modify the copy.
func (d *Decoded[T]) Copy() T { return *deepcopy.New(&d.value) }

// Update returns a new Decoded for o, which must be another version of the same Kubernetes object. It decodes only the fields
// that differ. If Update returns false, for example because o is invalid, call [NewDecoded] instead.
func (d *Decoded[T]) Update(o *Object) (*Decoded[T], bool) {
	if !d.updatable || o.format != d.object.format {
		return nil, false
	}
	next := &Decoded[T]{object: o.Own(), value: d.value, updatable: true}
	v := reflect.ValueOf(&next.value).Elem()
	if v.Kind() == reflect.Pointer { // T is a pointer, so copy the struct that it points to; d's struct must not change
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
