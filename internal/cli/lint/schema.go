package lint

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/util/validation/field"
)

// A schemaCheck stands in for the CRD schemas, using the Go types that they are generated
// from. It checks types, required fields and unknown fields, and removes null fields as
// the API server does. The schemas' other rules are also in crds/validation.
type schemaCheck struct {
	strict    bool // reject unknown fields instead of pruning them
	converted bool // from v1beta1

	pruned   []string
	mistyped field.ErrorList // these prevent decoding
	errs     field.ErrorList
}

func (c *schemaCheck) value(value any, t reflect.Type, at *field.Path) {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]()) {
		return // durations, quantities and param values, which admission checks
	}
	members, isObject := value.(map[string]any)
	switch t.Kind() {
	case reflect.Struct:
		if c.expect(isObject, at, "a mapping of fields: check the indentation") {
			c.object(members, shapeOf(t), at)
		}
	case reflect.Map:
		c.expect(isObject, at, "a mapping of keys to values")
		for _, key := range slices.Sorted(maps.Keys(members)) {
			if members[key] != nil {
				c.value(members[key], t.Elem(), at.Key(key))
			}
		}
	case reflect.Slice:
		items, ok := value.([]any)
		c.expect(ok, at, `a list: start each item with "- "`)
		for i, item := range items {
			c.value(item, t.Elem(), at.Index(i))
		}
	case reflect.String:
		_, ok := value.(string)
		c.expect(ok || value == nil, at, "a string: put the value in quotes")
	case reflect.Bool:
		_, ok := value.(bool)
		c.expect(ok, at, "true or false, without quotes")
	case reflect.Int, reflect.Int32, reflect.Int64:
		_, ok := value.(int64)
		c.expect(ok, at, "an integer, without quotes")
	}
}

func (c *schemaCheck) expect(ok bool, at *field.Path, want string) bool {
	if !ok {
		c.mistyped = append(c.mistyped, field.TypeInvalid(at, field.OmitValueType{}, "must be "+want))
	}
	return ok
}

func (c *schemaCheck) object(members map[string]any, s shape, at *field.Path) {
	maps.DeleteFunc(members, func(name string, member any) bool { return member == nil && s.fields[name] != nil })
	for _, name := range slices.Sorted(maps.Keys(members)) {
		if t, known := s.fields[name]; known {
			c.value(members[name], t, at.Child(name))
		} else if c.prunes(at.String()) {
			c.pruned = append(c.pruned, at.Child(name).String())
			delete(members, name)
		} else {
			c.errs = append(c.errs, field.Forbidden(at.Child(name), "unknown field: check its spelling and indentation, or remove it"))
		}
	}
	for _, name := range s.required {
		if members[name] == nil {
			c.errs = append(c.errs, field.Required(at.Child(name), "add this field"))
		}
	}
}

// prunes reports whether unknown fields under a path are dropped. A v1beta1 spec and a
// task's pipelineSpec have no schema, so admission sees those fields and rejects them.
func (c *schemaCheck) prunes(path string) bool {
	schemaless := c.converted && strings.HasPrefix(path, "spec") || strings.Contains(path, "].pipelineSpec")
	return !c.strict && !schemaless
}

// A shape lists the JSON fields of a struct.
type shape struct {
	fields   map[string]reflect.Type
	required []string
}

var shapes sync.Map //nolint:gochecknoglobals // a cache from reflect.Type to shape

func shapeOf(t reflect.Type) shape {
	cached, _ := shapes.Load(t)
	if s, ok := cached.(shape); ok {
		return s
	}
	s := shape{fields: map[string]reflect.Type{}}
	for f := range t.Fields() {
		if name, options, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" {
			if s.fields[name] = f.Type; isRequired(t.Name()+"."+name, options) {
				s.required = append(s.required, name)
			}
		} else if f.Anonymous {
			inlined := shapeOf(f.Type)
			maps.Copy(s.fields, inlined.fields)
			s.required = append(s.required, inlined.required...)
		}
	}
	shapes.Store(t, s)
	return s
}

// isRequired follows the JSON tag, except where a marker comment or a default overrides it.
func isRequired(name, tagOptions string) bool {
	switch name {
	case "Param.value", "GRPCAction.service", "ProjectedVolumeSource.sources", "TypedLocalObjectReference.apiGroup", "TypedObjectReference.apiGroup":
		return false
	case "PodCertificateProjection.keyType", "PodCertificateProjection.signerName":
		return true
	default:
		return !strings.Contains(tagOptions, "omit")
	}
}
