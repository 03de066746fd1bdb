package apiserver

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// A shape is a simplified OpenAPI schema derived from a Go type or a CRD. A Go type with its own UnmarshalJSON accepts any value.
type shape struct {
	kind     string // object, array, string, boolean, integer, number; empty: anything
	fields   map[string]*shape
	required []string // names of required fields
	elements *shape   // schema of array items or map values

	// Only a CRD sets the following fields.
	preserve bool // unknown fields are kept
	dropNull bool // a null counts as a missing field
	fallback any  // the default
}

type shapes map[reflect.Type]*shape

// of derives the schema of a Go type. It caches the results, which prevents infinite recursion on self-referential types.
func (known shapes) of(t reflect.Type) *shape {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if s := known[t]; s != nil {
		return s
	}
	s := &shape{}
	known[t] = s
	if reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]()) {
		return s
	}
	switch t.Kind() {
	case reflect.String:
		s.kind = "string"
	case reflect.Bool:
		s.kind = "boolean"
	case reflect.Int, reflect.Int32, reflect.Int64:
		s.kind = "integer"
	case reflect.Float64:
		s.kind = "number"
	case reflect.Slice:
		s.kind, s.elements = "array", known.of(t.Elem())
		if t.Elem().Kind() == reflect.Uint8 {
			s.kind, s.elements = "string", nil
		}
	case reflect.Map:
		s.kind, s.elements = "object", known.of(t.Elem())
	case reflect.Struct:
		s.kind, s.fields = "object", map[string]*shape{}
		known.addFields(s, t)
	default:
	}
	return s
}

func (known shapes) addFields(s *shape, t reflect.Type) {
	for f := range t.Fields() {
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		switch {
		case name == "-" || !f.IsExported():
		case name == "" && f.Anonymous:
			of := f.Type
			for of.Kind() == reflect.Pointer {
				of = of.Elem()
			}
			known.addFields(s, of)
		case name != "":
			s.fields[name] = known.of(f.Type)
			if !strings.Contains(options, "omit") && s.fields[name].kind == "string" {
				s.required = append(s.required, name)
			}
		}
	}
}

// prune removes unknown fields from a value. It returns their paths, and the validation errors of the remaining fields.
func (s *shape) prune(value any, at *field.Path) (unknown []string, errs field.ErrorList) {
	if is := kindOf(value); s.kind != "" && is != "null" && is != s.kind && (s.kind != "number" || is != "integer") {
		return nil, field.ErrorList{field.TypeInvalid(at, is, fmt.Sprintf("%s in body must be of type %s: %q", at, s.kind, is))}
	}
	visit := func(of *shape, value any, at *field.Path) {
		more, bad := of.prune(value, at)
		unknown, errs = append(unknown, more...), append(errs, bad...)
	}
	switch x := value.(type) {
	case map[string]any:
		for _, name := range sortedKeys(x) {
			switch of, known := s.fields[name]; {
			case known:
				visit(of, x[name], at.Child(name))
			case s.elements != nil:
				visit(s.elements, x[name], at.Key(name))
			case s.fields != nil && !s.preserve:
				unknown = append(unknown, at.Child(name).String())
				delete(x, name)
			}
		}
		for _, name := range s.required {
			if _, ok := x[name]; !ok {
				errs = append(errs, field.Required(at.Child(name), ""))
			}
		}
	case []any:
		for i, each := range x {
			if s.elements != nil {
				visit(s.elements, each, at.Index(i))
			}
		}
	}
	return unknown, errs
}

// fill removes the nulls that the schema does not allow from a value, and then applies the defaults.
func (s *shape) fill(value any) {
	switch x := value.(type) {
	case map[string]any:
		for name, each := range x {
			if of := cmp.Or(s.fields[name], s.elements); of != nil && of.dropNull && each == nil {
				delete(x, name)
			}
		}
		for name, of := range s.fields {
			if _, set := x[name]; !set && of.fallback != nil {
				x[name] = runtime.DeepCopyJSONValue(of.fallback)
			}
		}
		for name, each := range x {
			if of := cmp.Or(s.fields[name], s.elements); of != nil {
				of.fill(each)
			}
		}
	case []any:
		for _, each := range x {
			if s.elements != nil {
				s.elements.fill(each)
			}
		}
	}
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

func kindOf(value any) string {
	switch value.(type) {
	case nil:
		return "null"
	case map[string]any:
		return "object"
	case []any:
		return "array"
	case string:
		return "string"
	case bool:
		return "boolean"
	case int64:
		return "integer"
	default:
		return "number"
	}
}
