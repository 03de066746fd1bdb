// Package fastjson decodes JSON faster than Kubernetes' decoder does, with the same results.
//
// A cache of encoded objects decodes on every first read, so that has to cost about as much as the deep copy which a
// cache of structs makes. The standard library's decoder takes several times as long as such a copy: it checks the
// syntax again, and allocates each string and each step of a slice's growth.
//
// The fast decoder handles only the types and the input that API servers commonly use. For anything else, such as a
// duplicate field or a value of the wrong type, Kubernetes' decoder runs instead. Every error therefore comes from it.
package fastjson

import (
	"encoding"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"reflect"

	kjson "sigs.k8s.io/json"

	"millrace/internal/base/jsoncursor"
)

// Unmarshal is equivalent to Unmarshal in k8s.io/apimachinery/pkg/util/json.
func Unmarshal(raw []byte, into any) error {
	if !jsoncursor.Valid(raw) {
		return kjson.UnmarshalCaseSensitivePreserveInts(raw, into)
	}
	return UnmarshalValid(raw, into)
}

// UnmarshalValid is like Unmarshal, for raw that is known to be valid JSON.
func UnmarshalValid(raw []byte, into any) error {
	if v := reflect.ValueOf(into); v.Kind() == reflect.Pointer && !v.IsNil() && v.Elem().IsZero() {
		if Try(raw, into, false) {
			return nil
		}
		v.Elem().SetZero()
	}
	return kjson.UnmarshalCaseSensitivePreserveInts(raw, into)
}

// Try runs only the fast decoder on valid JSON, and reports whether it succeeded. If strict is set, an unknown field is a failure.
// Each field of *into that appears in raw must be zero before the call. After a failure, those fields are undefined.
func Try(raw []byte, into any, strict bool) bool {
	v := reflect.ValueOf(into).Elem()
	p := planOf(v.Type())
	d := decoder{Data: raw, strict: strict}
	return p != nil && d.decode(p, v)
}

// Supports reports whether the fast decoder is used for t. Decoding such a type is deterministic,
// and the result has no pointer cycles.
func Supports(t reflect.Type) bool { return planOf(t) != nil }

// DecodesItself reports whether t has a custom unmarshal method, such as UnmarshalJSON or UnmarshalText.
func DecodesItself(t reflect.Type) bool {
	p := reflect.PointerTo(t)
	return p.Implements(reflect.TypeFor[json.Unmarshaler]()) || p.Implements(reflect.TypeFor[encoding.TextUnmarshaler]()) ||
		p.Implements(reflect.TypeFor[jsonv2.UnmarshalerFrom]())
}
