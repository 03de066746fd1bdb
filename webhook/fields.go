package webhook

import (
	"bytes"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/crds/conversion"
)

const maxFieldErrors = 50

// A fieldCheck compares the JSON of a spec with its Go type. It covers what the CRD
// schemas cannot: v1beta1 and nested pipelines have no complete schema, and a schema
// reports a bad duration or quantity by printing a regular expression.
type fieldCheck struct {
	unknown   field.ErrorList // fields that the API server would drop silently
	malformed field.ErrorList // durations, quantities and unquoted strings
	rewrites  patcher         // input that Tekton accepts, in the form the schema requires

	fields map[reflect.Type]map[string]reflect.Type
}

// checkFields checks the spec of an object of type T. It finds nothing in input that
// is too large or not an object; decoding reports those.
func checkFields[T any](raw []byte) *fieldCheck {
	c := &fieldCheck{fields: map[reflect.Type]map[string]reflect.Type{}}
	var object struct {
		Spec any `json:"spec"`
	}
	decoder := json.NewDecoder(bytes.NewReader(raw))
	decoder.UseNumber()
	if values(raw) > mostValues || decoder.Decode(&object) != nil {
		return c
	}
	c.child("spec", object.Spec, c.fieldsOf(reflect.TypeFor[T]())["spec"], field.NewPath("spec"))
	c.unknown = append(c.unknown, conversion.Removed(raw)...)
	return c
}

func (c *fieldCheck) child(name string, value any, t reflect.Type, at *field.Path) {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if value != nil && len(c.unknown)+len(c.malformed) < maxFieldErrors {
		c.rewrites.at(name, func() { c.check(value, t, at) })
	}
}

func (c *fieldCheck) check(value any, t reflect.Type, at *field.Path) {
	switch {
	case t == reflect.TypeFor[metav1.Duration]():
		if new(metav1.Duration).UnmarshalJSON(encode(value)) != nil {
			c.reject(at, value, `not a duration: use the units h, m or s, for example "24h", "1h30m" or "90s", or "0s" for no timeout`)
		}
	case t == reflect.TypeFor[resource.Quantity]():
		c.quantity(value, at)
	case reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]()):
	case t.Kind() == reflect.Struct:
		c.object(value, t, at)
	case t.Kind() == reflect.Map:
		entries, _ := value.(map[string]any)
		for _, key := range slices.Sorted(maps.Keys(entries)) {
			c.child(key, entries[key], t.Elem(), at.Child(key))
		}
	case t.Kind() == reflect.Slice:
		elements, _ := value.([]any)
		for i, element := range elements {
			if element == nil && t.Elem().Kind() == reflect.String {
				c.rewrites.at(strconv.Itoa(i), func() { c.rewrites.add("replace", "") })
			}
			c.child(strconv.Itoa(i), element, t.Elem(), at.Index(i))
		}
	case t.Kind() == reflect.String:
		switch value.(type) {
		case bool, json.Number: // not converted: YAML has already turned 1.10 into 1.1 and no into false
			c.reject(at, value, "must be a string: put the value in quotes")
		}
	}
}

func (c *fieldCheck) quantity(value any, at *field.Path) {
	var q resource.Quantity
	if q.UnmarshalJSON(encode(value)) != nil {
		c.reject(at, value, `not a quantity: use a number with an optional suffix, for example "1Gi" or "512Mi" for memory and storage, "500m" or "2" for CPU`)
	} else if number, ok := value.(json.Number); ok && strings.ContainsAny(string(number), ".eE") {
		c.rewrites.add("replace", q.String())
	}
}

func (c *fieldCheck) object(value any, t reflect.Type, at *field.Path) {
	members, ok := value.(map[string]any)
	if ok && t == reflect.TypeFor[crds.Param]() && members["value"] == nil {
		// The API server removes an empty "value:" before admission.
		c.rewrites.at("value", func() { c.rewrites.add("add", "") })
	}
	fields := c.fieldsOf(t)
	for _, name := range slices.Sorted(maps.Keys(members)) {
		if member, known := fields[name]; known {
			c.child(name, members[name], member, at.Child(name))
		} else if len(c.unknown) < maxFieldErrors {
			c.unknown = append(c.unknown, field.Forbidden(at.Child(name), "unknown field "+strconv.Quote(name)+": check its spelling and indentation, or remove it"))
		}
	}
}

func (c *fieldCheck) reject(at *field.Path, value any, detail string) {
	if len(encode(value)) > 80 {
		value = field.OmitValueType{}
	}
	c.malformed = append(c.malformed, field.Invalid(at, value, detail))
}

// fieldsOf returns the types of a struct's fields by JSON name, inlined ones included.
func (c *fieldCheck) fieldsOf(t reflect.Type) map[string]reflect.Type {
	if fields, ok := c.fields[t]; ok {
		return fields
	}
	fields := map[string]reflect.Type{}
	for f := range t.Fields() {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" {
			fields[name] = f.Type
		} else if f.Anonymous {
			maps.Copy(fields, c.fieldsOf(f.Type))
		}
	}
	c.fields[t] = fields
	return fields
}
