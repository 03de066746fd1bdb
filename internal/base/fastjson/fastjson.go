// Package fastjson decodes JSON faster than Kubernetes' decoder does, with the same results.
//
// It first tries a faster and stricter decoder, but only for types on which the two decoders are known to agree.
// If the fast decoder rejects the input, for example for a duplicate field or invalid UTF-8, Kubernetes'
// decoder runs instead. Every error therefore comes from Kubernetes' decoder.
package fastjson

import (
	"encoding"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"reflect"
	"regexp"
	"strings"
	"sync"

	kjson "sigs.k8s.io/json"
)

// Unmarshal is equivalent to Unmarshal in k8s.io/apimachinery/pkg/util/json.
func Unmarshal(raw []byte, into any) error {
	if v := reflect.ValueOf(into); v.Kind() == reflect.Pointer && !v.IsNil() && v.Elem().Kind() != reflect.Map && v.Elem().IsZero() {
		if Try(raw, into, false) {
			return nil
		}
		v.Elem().SetZero()
	}
	return kjson.UnmarshalCaseSensitivePreserveInts(raw, into)
}

// Try runs only the fast decoder, and reports whether it succeeded. If strict is set, an unknown field is a failure.
// Each field of *into that appears in raw must be zero before the call. After a failure, those fields are undefined.
func Try(raw []byte, into any, strict bool) bool {
	t := traitsOf(reflect.TypeOf(into))
	if t.hasUntypedObject { // pass untypedObjects only when needed, because that option slows down all decoding
		return t.supported && jsonv2.Unmarshal(raw, into, jsonv2.RejectUnknownMembers(strict), untypedObjects) == nil
	}
	return t.supported && jsonv2.Unmarshal(raw, into, jsonv2.RejectUnknownMembers(strict)) == nil
}

// untypedObjects is an option that hands each map[string]any to Kubernetes' decoder, which stores whole numbers as int64.
var untypedObjects = jsonv2.WithUnmarshalers(jsonv2.UnmarshalFunc(func(raw []byte, into *map[string]any) error { //nolint:gochecknoglobals // constant
	return kjson.UnmarshalCaseSensitivePreserveInts(raw, into)
}))

// Supports reports whether the fast decoder is used for t. Decoding such a type is deterministic,
// and the result has no pointer cycles.
func Supports(t reflect.Type) bool { return traitsOf(t).supported }

type traits struct{ supported, hasUntypedObject bool }

var traitsByType sync.Map //nolint:gochecknoglobals // memoizes traitsOf, a pure function

func traitsOf(t reflect.Type) traits {
	cached, known := traitsByType.Load(t)
	if !known {
		seen := map[reflect.Type]bool{}
		supported := decodersAgree(t, seen)
		cached = traits{supported, seen[reflect.TypeFor[map[string]any]()]}
		traitsByType.Store(t, cached)
	}
	found, _ := cached.(traits)
	return found
}

// DecodesItself reports whether t has a custom unmarshal method, such as UnmarshalJSON or UnmarshalText.
func DecodesItself(t reflect.Type) bool {
	p := reflect.PointerTo(t)
	return p.Implements(reflect.TypeFor[json.Unmarshaler]()) || p.Implements(reflect.TypeFor[encoding.TextUnmarshaler]()) ||
		p.Implements(reflect.TypeFor[jsonv2.UnmarshalerFrom]())
}

func decodersAgree(t reflect.Type, seen map[reflect.Type]bool) bool {
	if seen[t] {
		return true
	}
	seen[t] = true
	if DecodesItself(t) { // trust only known unmarshal methods; others might have side effects or build cycles
		return strings.HasPrefix(t.PkgPath(), "k8s.io/apimachinery/") || t.PkgPath() == "millrace/crds" || t == reflect.TypeFor[json.RawMessage]()
	}
	switch t.Kind() {
	case reflect.Struct:
		for f := range t.Fields() {
			if f.Tag.Get("json") != "-" && (!hasOrdinaryTag(f) || !decodersAgree(f.Type, seen)) {
				return false
			}
		}
		return true
	case reflect.Pointer, reflect.Slice:
		return t == reflect.TypeFor[[]byte]() || decodersAgree(t.Elem(), seen)
	case reflect.Map:
		return t == reflect.TypeFor[map[string]any]() || t.Key().Kind() == reflect.String && !DecodesItself(t.Key()) && decodersAgree(t.Elem(), seen)
	case reflect.String:
		return t != reflect.TypeFor[json.Number]()
	case reflect.Bool, reflect.Int, reflect.Int32, reflect.Int64:
		return true
	default:
		return false
	}
}

var ordinaryTag = regexp.MustCompile(`^([a-zA-Z][\w-]*)?(,omitempty|,omitzero)*$`)

// hasOrdinaryTag reports whether both decoders treat f's JSON tag the same way. Kubernetes' decoder
// ignores the option "inline", so that option is allowed only on an embedded struct, which is inlined anyway.
func hasOrdinaryTag(f reflect.StructField) bool {
	tag := f.Tag.Get("json")
	if f.Anonymous && (tag == "" || tag[0] == ',') {
		return f.IsExported() && f.Type.Kind() == reflect.Struct && (tag == "" || tag == ",inline")
	}
	return f.IsExported() && ordinaryTag.MatchString(tag)
}
