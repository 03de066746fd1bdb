package informer_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"reflect"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// This file draws the schemas, Go types, objects and edits of patch_property_test.go.

// A shape is a random schema. Its Go type may declare only some of its fields. Values come from small sets, so that items often look alike.
type shape struct {
	kind   reflect.Kind // Struct, a Pointer, Map or Slice of structs, or Invalid for a leaf
	leaf   leaf
	fields []*shape

	name, options string
	declared      bool
}

// A leaf is a type without fields of its own, and the ways in which users write its values.
type leaf struct {
	goType reflect.Type
	values []string
}

var leaves = []leaf{
	{reflect.TypeFor[int](), []string{`0`, `1`, `2`}},
	{reflect.TypeFor[string](), []string{`"a"`, `"b"`, `"c"`}},
	{reflect.TypeFor[metav1.Duration](), []string{`"1h"`, `"90m"`, `"1m0s"`}},
	{reflect.TypeFor[*runtime.RawExtension](), []string{`{"a":null}`, `{"a":1,"b":[{"c":null}]}`, `{"b":2}`}},
}

// shapeOf returns the schema of the object with this seed. For one seed in four, the Go type declares every field.
func shapeOf(seed uint64) *shape {
	return randomShape(rand.New(rand.NewPCG(seed, 0)), reflect.Struct, 3, hasCompleteType(seed))
}

func hasCompleteType(seed uint64) bool { return seed%4 == 0 }

func randomShape(r *rand.Rand, kind reflect.Kind, depth int, complete bool) *shape {
	s := &shape{kind: kind, declared: r.IntN(4) > 0 || complete, options: pick(r, "", ",omitempty", ",omitzero", ",omitzero")}
	if kind == reflect.Invalid {
		s.leaf = pick(r, leaves[0], leaves[0], leaves[2], leaves[3])
		return s
	}
	if r.IntN(2) == 0 {
		s.fields = append(s.fields, &shape{leaf: leaves[1], name: "name", declared: true})
	}
	for i := range 1 + r.IntN(3) {
		fieldKind := pick(r, reflect.Invalid, reflect.Invalid, reflect.Invalid, reflect.Struct, reflect.Pointer, reflect.Map, reflect.Slice, reflect.Slice)
		if depth <= 1 {
			fieldKind = reflect.Invalid
		}
		field := randomShape(r, fieldKind, depth-1, complete)
		field.name = fmt.Sprint("f", i)
		s.fields = append(s.fields, field)
	}
	return s
}

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

// goType returns the Go type of a shape. Each struct has a field Origin, which is not encoded. In an item, it holds the place
// that the item had when it was read, counted from 1.
func (s *shape) goType() reflect.Type {
	fields := []reflect.StructField{{Name: "Origin", Type: reflect.TypeFor[int](), Tag: `json:"-"`}}
	for _, f := range s.fields {
		if f.declared {
			fields = append(fields, reflect.StructField{Name: f.goName(), Type: f.goType(), Tag: reflect.StructTag(`json:"` + f.name + f.options + `"`)})
		}
	}
	switch s.kind {
	case reflect.Struct:
		return reflect.StructOf(fields)
	case reflect.Pointer:
		return reflect.PointerTo(reflect.StructOf(fields))
	case reflect.Map:
		return reflect.MapOf(reflect.TypeFor[string](), reflect.PointerTo(reflect.StructOf(fields)))
	case reflect.Slice:
		return reflect.SliceOf(reflect.StructOf(fields))
	default:
		return s.leaf.goType
	}
}

func (s *shape) goName() string { return strings.ToUpper(s.name) }

// randomValue returns a stored value.
func (s *shape) randomValue(r *rand.Rand) any {
	switch s.kind {
	case reflect.Invalid:
		return json.RawMessage(pick(r, s.leaf.values...))
	case reflect.Map:
		return map[string]any{"k0": s.randomFields(r), "k1": s.randomFields(r)}
	case reflect.Slice:
		items := make([]any, 1+r.IntN(3))
		for i := range items {
			items[i] = s.randomFields(r)
		}
		return items
	default:
		return s.randomFields(r)
	}
}

func (s *shape) randomFields(r *rand.Rand) map[string]any {
	fields := map[string]any{}
	for _, f := range s.fields {
		if r.IntN(5) > 0 {
			fields[f.name] = f.randomValue(r)
		}
	}
	return fields
}

// A randomObject decodes its spec into the Go type of the seed in its name.
type randomObject struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec any `json:"spec"`
}

func (o *randomObject) UnmarshalJSON(raw []byte) error {
	type plain randomObject
	if err := json.Unmarshal(raw, (*plain)(o)); err != nil {
		return err
	}
	seed, _ := strconv.ParseUint(strings.TrimPrefix(o.Name, "seed-"), 10, 64)
	o.Spec = reflect.New(shapeOf(seed).goType()).Interface()
	return json.Unmarshal(raw, (*plain)(o))
}

// A mutator changes a Go value at random.
type mutator struct {
	*rand.Rand

	edits []string // what it has done to lists
}

func (m *mutator) mutateFields(s *shape, v reflect.Value) {
	for _, f := range s.fields {
		if f.declared && m.IntN(3) > 0 {
			m.mutate(f, v.FieldByName(f.goName()))
		}
	}
}

func (m *mutator) mutate(s *shape, v reflect.Value) {
	switch {
	case s.kind == reflect.Struct:
		m.mutateFields(s, v)
	case m.IntN(6) == 0:
		v.SetZero()
	case s.kind == reflect.Invalid:
		v.Set(decodeAs(v.Type(), s.randomValue(m.Rand)))
	case s.kind == reflect.Pointer:
		if v.IsNil() {
			v.Set(reflect.New(v.Type().Elem()))
		}
		m.mutateFields(s, v.Elem())
	case s.kind == reflect.Map:
		key := reflect.ValueOf(pick(m.Rand, "k0", "k1"))
		if element := v.MapIndex(key); element.IsValid() && m.IntN(2) == 0 {
			m.mutateFields(s, element.Elem())
		} else if element.IsValid() {
			v.SetMapIndex(key, reflect.Value{})
		}
	default:
		m.mutateSlice(s, v)
	}
}

func (m *mutator) mutateSlice(s *shape, v reflect.Value) {
	for i, item := range v.Seq2() {
		item.FieldByName("Origin").SetInt(i.Int() + 1)
	}
	edit, n := "insert", v.Len()
	if n > 0 {
		edit = pick(m.Rand, "insert", "remove", "replace", "reorder", "exchange values", "edit")
	}
	m.edits = append(m.edits, edit)
	fresh, at := decodeAs(v.Type().Elem(), s.randomFields(m.Rand)), m.IntN(max(n, 1))
	switch edit {
	case "insert":
		v.Set(reflect.Append(v, fresh))
		for i := n; i > at+m.IntN(2); i-- {
			reflect.Swapper(v.Interface())(i, i-1)
		}
	case "remove":
		v.Set(reflect.AppendSlice(v.Slice(0, at), v.Slice(at+1, n)))
	case "replace":
		v.Index(at).Set(fresh)
	case "reorder":
		m.Shuffle(n, reflect.Swapper(v.Interface()))
	case "exchange values":
		reflect.Swapper(v.Interface())(0, at)
		v.Index(0).FieldByName("Origin").SetInt(1)
		v.Index(at).FieldByName("Origin").SetInt(int64(at) + 1)
	default:
		m.mutateFields(s, v.Index(at))
	}
}

// decodeAs returns what a Go type reads of a JSON value.
func decodeAs(goType reflect.Type, value any) reflect.Value {
	decoded := reflect.New(goType)
	if value == nil {
		return decoded.Elem()
	}
	if err := json.Unmarshal([]byte(encode(value)), decoded.Interface()); err != nil {
		panic(err)
	}
	return decoded.Elem()
}

func encode(value any) string {
	raw, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return string(raw)
}
