package yamlread

import (
	"cmp"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"
	"sync"

	"go.yaml.in/yaml/v3"
)

// derefType strips pointers from t. It returns nil for an interface type, which accepts any value.
func derefType(t reflect.Type) reflect.Type {
	for t != nil && t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t != nil && t.Kind() == reflect.Interface {
		return nil
	}
	return t
}

// hasKind reports whether t is of one of the kinds, and has no decoding method of its own.
func hasKind(t reflect.Type, kinds ...reflect.Kind) bool {
	pointer := reflect.PointerTo(t)
	return slices.Contains(kinds, t.Kind()) &&
		!pointer.Implements(reflect.TypeFor[json.Unmarshaler]()) && !pointer.Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
}

// fieldCache holds the result of fieldsOf for each type.
var fieldCache sync.Map //nolint:gochecknoglobals // types never change

// fieldsOf returns the fields of a struct by JSON name, including those of embedded structs.
func fieldsOf(t reflect.Type) map[string]reflect.Type {
	cached, _ := fieldCache.Load(t)
	if fields, ok := cached.(map[string]reflect.Type); ok {
		return fields
	}
	fields, own := map[string]reflect.Type{}, map[string]reflect.Type{}
	for field := range t.Fields() {
		tag := field.Tag.Get("json")
		name, _, _ := strings.Cut(tag, ",")
		isEmbedded := field.Anonymous && name == ""
		if inner := derefType(field.Type); isEmbedded && inner != nil && inner.Kind() == reflect.Struct {
			maps.Copy(fields, fieldsOf(inner))
		} else if field.IsExported() && tag != "-" {
			own[cmp.Or(name, field.Name)] = field.Type
		}
	}
	maps.Copy(fields, own)
	fieldCache.Store(t, fields)
	return fields
}

// lookupField returns the name and type of the struct field or map entry that a key selects in t.
func (c *converter) lookupField(key *yaml.Node, keyText string, t reflect.Type) (string, reflect.Type, error) {
	if t == nil {
		return keyText, nil, nil
	}
	if t.Kind() == reflect.Map {
		return keyText, t.Elem(), nil
	}
	fields := fieldsOf(t)
	if field, ok := fields[keyText]; ok {
		return keyText, field, nil
	}
	message := func() string {
		if near := Nearest(keyText, slices.Sorted(maps.Keys(fields))); near != "" {
			return fmt.Sprintf("unknown field: did you mean %q?", near)
		}
		return "unknown field: remove it, or check its indentation"
	}
	if !c.lenient {
		return "", nil, c.errorAt(key, message(), keyText)
	}
	for name, field := range fields {
		if strings.EqualFold(name, keyText) {
			return name, field, nil
		}
	}
	c.addWarning(key, "", message, keyText)
	return keyText, nil, nil
}

// convertAndCheckType converts n without a target type, then checks that it unmarshals into t.
func (c *converter) convertAndCheckType(n *yaml.Node, t reflect.Type) (any, error) {
	value, err := c.convertValue(n, nil)
	if err != nil || value == nil {
		return nil, err
	}
	_, isString := value.(string)
	mayReadAsString := isString || c.lenient && n.Kind == yaml.ScalarNode
	if hasKind(t, reflect.String) && mayReadAsString {
		return c.asString(n, value), nil
	}
	raw, err := json.Marshal(value)
	if err == nil {
		err = json.Unmarshal(raw, reflect.New(t).Interface())
	}
	if err == nil {
		return value, nil
	}
	if mismatch, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return nil, c.errorAt(n, wrongTypeMessage(derefType(mismatch.Type), mismatch.Value))
	}
	invalid := c.errorAt(n, fmt.Sprintf("invalid value: %.300s", err))
	invalid.redactedMessage = "invalid value"
	return nil, invalid
}

// wrongTypeMessage describes a json.UnmarshalTypeError in YAML terms, without Go's type names.
func wrongTypeMessage(want reflect.Type, jsonType string) string {
	jsonType, _, _ = strings.Cut(jsonType, " ") // encoding/json reports a number as, for example, "number 1.5"
	got := map[string]string{"object": "a mapping", "array": "a list", "bool": "a boolean", "number": "a number", "string": "a string"}[jsonType]
	expected, fix := "a number", "write one without quotes or a unit"
	switch zero := reflect.Zero(want); {
	case want.Kind() == reflect.String && jsonType == "array":
		expected, fix = "a string", "write a single value, in quotes if it starts with ["
	case want.Kind() == reflect.String:
		expected, fix = "a string", "put the value in quotes"
	case want.Kind() == reflect.Bool:
		expected, fix = "a boolean", "write true or false without quotes"
	case want.Kind() == reflect.Slice || want.Kind() == reflect.Array:
		expected, fix = "a list", `start each item with "- ", or put the items in [ ]`
	case want.Kind() == reflect.Struct || want.Kind() == reflect.Map:
		expected, fix = "a mapping", `write "key: value" on indented lines`
	case zero.CanInt() && jsonType == "number":
		limit := int64(math.MaxInt64) >> (64 - want.Bits())
		return fmt.Sprintf("the number does not fit: write a whole number from %d to %d", -limit-1, limit)
	case zero.CanUint() && jsonType == "number":
		return fmt.Sprintf("the number does not fit: write a whole number from 0 to %d", uint64(math.MaxUint64)>>(64-want.Bits()))
	case zero.CanInt() || zero.CanUint():
		expected = "a whole number"
	}
	return fmt.Sprintf("must be %s, not %s: %s", expected, got, fix)
}
