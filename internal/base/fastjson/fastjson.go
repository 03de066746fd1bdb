// Package fastjson decodes JSON with the results of Kubernetes' decoder, in less time.
//
// It first tries a faster and stricter decoder, for the types on which both are known to agree.
// Whatever that decoder rejects, such as a duplicate field or invalid UTF-8, goes to Kubernetes'
// decoder, which therefore produces every error.
package fastjson

import (
	"encoding"
	"encoding/json"
	"reflect"
	"regexp"
	"strings"
	"sync"

	jsonv2 "github.com/go-json-experiment/json"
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

// Try runs only the fast decoder, and reports whether it succeeded. If strict is set, an unknown
// field is a failure. The fields that raw sets must be zero in *into, and are undefined after a failure.
func Try(raw []byte, into any, strict bool) bool {
	t := traitsOf(reflect.TypeOf(into))
	if t.hasUntypedObject { // the option slows down every value
		return t.supported && jsonv2.Unmarshal(raw, into, jsonv2.RejectUnknownMembers(strict), untypedObjects) == nil
	}
	return t.supported && jsonv2.Unmarshal(raw, into, jsonv2.RejectUnknownMembers(strict)) == nil
}

// untypedObjects leaves each map[string]any to Kubernetes' decoder, which stores whole numbers as int64.
var untypedObjects = jsonv2.WithUnmarshalers(jsonv2.UnmarshalFunc(func(raw []byte, into *map[string]any) error { //nolint:gochecknoglobals // constant
	return kjson.UnmarshalCaseSensitivePreserveInts(raw, into)
}))

// Supports reports whether the fast decoder is used for t. The decoded value of such a type is a
// tree that depends only on the input.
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

// DecodesItself reports whether t has a method that replaces the decoding of its fields.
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
	if DecodesItself(t) { // other methods might have side effects or build cycles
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

// hasOrdinaryTag rejects the options that the decoders treat differently. Kubernetes' decoder
// ignores "inline", so that option is harmless only where a field is inlined anyway.
func hasOrdinaryTag(f reflect.StructField) bool {
	tag := f.Tag.Get("json")
	if f.Anonymous && (tag == "" || tag[0] == ',') {
		return f.IsExported() && f.Type.Kind() == reflect.Struct && (tag == "" || tag == ",inline")
	}
	return f.IsExported() && ordinaryTag.MatchString(tag)
}
