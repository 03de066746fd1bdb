package fastjson

import (
	"encoding/json"
	"reflect"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/internal/base/jsonfields"
)

// A plan says how to decode one Go type.
type plan struct {
	method  method
	element *plan            // of a pointer, slice or map
	fields  map[string]field // of a struct, by JSON name
}

type method uint8

const (
	unsupported method = iota
	asString
	asBool
	asInteger
	asStruct
	asPointer
	asSlice
	asMap
	asStringMap  // map[string]string, which is too common to fill by reflection
	asTime       // metav1.Time, whose own method starts a second decoder for each value
	asUntypedMap // map[string]any
	byOwnMethod  // the type's UnmarshalJSON
	byKubernetes // a rare type, which Kubernetes' decoder handles
)

// maxFields limits the fields of a struct, so that those seen so far fit in a fieldSet.
const maxFields = 256

type field struct {
	number int   // from 0 to maxFields-1
	index  []int // for reflect.Value.FieldByIndex
	plan   *plan
}

var plans sync.Map //nolint:gochecknoglobals // memoizes planOf, a pure function

// planOf returns nil unless the fast decoder is known to agree with Kubernetes' decoder on t and on every type in it.
func planOf(t reflect.Type) *plan {
	cached, known := plans.Load(t)
	if !known {
		all := planner{}
		cached = all.plan(t)
		for _, p := range all {
			if p.method == unsupported {
				cached = nil
			}
		}
		plans.Store(t, cached)
	}
	p, _ := cached.(*plan)
	return p
}

// A planner holds the plans of the types visited so far, which ends the recursion for a type that contains itself.
type planner map[reflect.Type]*plan

func (all planner) plan(t reflect.Type) *plan {
	if p := all[t]; p != nil {
		return p
	}
	p := &plan{method: methodFor(t)}
	all[t] = p
	switch p.method {
	case asPointer, asSlice, asMap:
		p.element = all.plan(t.Elem())
	case asStruct:
		if p.fields = all.fields(t); p.fields == nil {
			p.method = unsupported
		}
	default:
	}
	return p
}

func methodFor(t reflect.Type) method {
	switch t {
	case reflect.TypeFor[metav1.Time]():
		return asTime
	case reflect.TypeFor[map[string]string]():
		return asStringMap
	case reflect.TypeFor[map[string]any]():
		return asUntypedMap
	case reflect.TypeFor[[]byte]():
		return byKubernetes
	case reflect.TypeFor[json.Number]():
		return unsupported
	}
	if DecodesItself(t) {
		if hasTrustedMethod(t) {
			return byOwnMethod
		}
		return unsupported
	}
	switch t.Kind() {
	case reflect.String:
		return asString
	case reflect.Bool:
		return asBool
	case reflect.Int, reflect.Int32, reflect.Int64:
		return asInteger
	case reflect.Struct:
		return asStruct
	case reflect.Pointer:
		return asPointer
	case reflect.Slice:
		return asSlice
	case reflect.Map:
		if t.Key().Kind() == reflect.String && !DecodesItself(t.Key()) {
			return asMap
		}
	default:
	}
	return unsupported
}

// hasTrustedMethod reports whether t has an UnmarshalJSON method that is known to have no side effects and to build no cycles.
func hasTrustedMethod(t reflect.Type) bool {
	known := strings.HasPrefix(t.PkgPath(), "k8s.io/apimachinery/") || t.PkgPath() == "millrace/crds" || t == reflect.TypeFor[json.RawMessage]()
	return known && reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]())
}

// fields returns the fields of the struct t by their JSON names, or nil if the fast decoder cannot fill them.
func (all planner) fields(t reflect.Type) map[string]field {
	declared, ok := jsonfields.Of(t, DecodesItself)
	if !ok || len(declared) > maxFields {
		return nil
	}
	fields := make(map[string]field, len(declared))
	for number, f := range declared {
		fields[f.Name] = field{number: number, index: f.Index, plan: all.plan(f.Type)}
	}
	return fields
}
