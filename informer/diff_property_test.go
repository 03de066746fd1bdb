package informer

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"

	"millrace/test/util/require"
)

// A shape is a random schema. Its Go type declares only some of its fields.
type shape struct {
	kind   reflect.Kind // Int, Struct, or a Pointer, Map or Slice of structs
	fields []*shape

	name, options string
	declared      bool
}

func randomShape(r *rand.Rand, kind reflect.Kind, depth int) *shape {
	s := &shape{kind: kind, declared: r.IntN(4) > 0, options: []string{"", ",omitempty", ",omitzero", ",omitzero"}[r.IntN(4)]}
	if kind == reflect.Int {
		return s
	}
	for i := range 1 + r.IntN(3) {
		kinds := []reflect.Kind{reflect.Int, reflect.Int, reflect.Struct, reflect.Struct, reflect.Pointer, reflect.Map, reflect.Slice}
		if depth == 0 {
			kinds = kinds[:1]
		}
		field := randomShape(r, kinds[r.IntN(len(kinds))], depth-1)
		field.name = fmt.Sprint("f", i)
		s.fields = append(s.fields, field)
	}
	return s
}

func (s *shape) goType() reflect.Type {
	var fields []reflect.StructField
	for _, f := range s.fields {
		if f.declared {
			tag := reflect.StructTag(`json:"` + f.name + f.options + `"`)
			fields = append(fields, reflect.StructField{Name: strings.ToUpper(f.name), Type: f.goType(), Tag: tag})
		}
	}
	switch s.kind {
	case reflect.Struct:
		return reflect.StructOf(fields)
	case reflect.Pointer:
		return reflect.PointerTo(reflect.StructOf(fields))
	case reflect.Map:
		return reflect.MapOf(reflect.TypeFor[string](), reflect.PointerTo(reflect.StructOf(fields)))
	case reflect.Slice: // an ID tells the items apart, as names or values do in practice
		return reflect.SliceOf(reflect.StructOf(append(fields, reflect.StructField{Name: "ID", Type: reflect.TypeFor[int](), Tag: `json:"id"`})))
	default:
		return reflect.TypeFor[int]()
	}
}

// randomValue returns a stored value.
func (s *shape) randomValue(r *rand.Rand) any {
	object := func() map[string]any {
		fields := map[string]any{}
		for _, f := range s.fields {
			if r.IntN(5) > 0 {
				fields[f.name] = f.randomValue(r)
			}
		}
		return fields
	}
	switch s.kind {
	case reflect.Int:
		return r.IntN(3)
	case reflect.Map:
		return map[string]any{"k0": object(), "k1": object()}
	case reflect.Slice:
		var items []any
		for id := range 1 + r.IntN(3) {
			item := object()
			item["id"] = id
			items = append(items, item)
		}
		return items
	default:
		return object()
	}
}

// A mutator changes a Go value at random, and records the paths of what it has changed or removed.
type mutator struct {
	*rand.Rand

	touched []string
}

func (m *mutator) mutateStruct(path string, value reflect.Value) {
	for field, v := range value.Fields() {
		if field.Name != "ID" {
			m.mutate(path+"/"+strings.ToLower(field.Name), v)
		}
	}
}

func (m *mutator) mutate(path string, v reflect.Value) {
	switch kind := v.Kind(); {
	case kind == reflect.Struct:
		m.mutateStruct(path, v)
	case m.IntN(4) == 0:
	case m.IntN(3) == 0 && !v.IsZero():
		v.SetZero()
		m.touched = append(m.touched, path+"/")
	case kind == reflect.Int:
		v.SetInt(v.Int() + 10)
		m.touched = append(m.touched, path+"/")
	case kind == reflect.Pointer:
		if v.IsNil() {
			v.Set(reflect.New(v.Type().Elem()))
		}
		m.mutateStruct(path, v.Elem())
	case kind == reflect.Map:
		m.mutateMap(path, v)
	default:
		m.mutateSlice(path, v)
	}
}

func (m *mutator) mutateMap(path string, v reflect.Value) {
	for i := range v.Len() {
		key := reflect.ValueOf(fmt.Sprint("k", i))
		if m.IntN(2) == 0 {
			m.mutateStruct(path+"/"+key.String(), v.MapIndex(key).Elem())
			continue
		}
		v.SetMapIndex(key, reflect.Value{})
		m.touched = append(m.touched, path+"/"+key.String()+"/")
	}
}

func (m *mutator) mutateSlice(path string, v reflect.Value) {
	switch choice := m.IntN(4); {
	case choice == 0 || v.Len() == 0:
		v.Set(reflect.Append(v, reflect.Zero(v.Type().Elem())))
		v.Index(v.Len() - 1).FieldByName("ID").SetInt(9)
	case choice == 1:
		v.Set(v.Slice(1, v.Len()))
		m.touched = append(m.touched, path+"/0/")
	case choice == 2:
		m.Shuffle(v.Len(), reflect.Swapper(v.Interface()))
	default:
		for i, item := range v.Seq2() {
			m.mutateStruct(fmt.Sprint(path, "/", i), item)
		}
	}
}

// leaves adds each number in value to found, by its path. An item's path has its ID.
func leaves(found map[string]any, path string, value any) map[string]any {
	switch value := value.(type) {
	case map[string]any:
		for name, field := range value {
			leaves(found, path+"/"+name, field)
		}
	case []any:
		for _, item := range value {
			leaves(found, fmt.Sprint(path, "/", asObject(item)["id"]), item)
		}
	case json.Number:
		found[path+"/"] = value
	}
	return found
}

// Guarantee 5: every field that the function did not change survives, and every change arrives.
func TestRandomChangesThroughRandomPartialTypes(t *testing.T) {
	for seed := range uint64(2000) {
		m := &mutator{Rand: rand.New(rand.NewPCG(seed, 0))}
		s := randomShape(m.Rand, reflect.Struct, 3)
		raw, err := json.Marshal(s.randomValue(m.Rand))
		require.NoError(t, err)
		object := reflect.New(s.goType())
		require.NoError(t, json.Unmarshal(raw, object.Interface()))
		patch := patchFrom(t, raw, object, func() { m.mutateStruct("", object.Elem()) })
		patched, err := jsonpatch.MergePatch(raw, patch)
		require.NoError(t, err)

		readBack := reflect.New(s.goType())
		require.NoError(t, json.Unmarshal(patched, readBack.Interface()))
		problems := lostOrStale(leavesOf(t, json.RawMessage(raw)), leavesOf(t, json.RawMessage(patched)), leavesOf(t, object.Interface()), m.touched)
		if got, want := leavesOf(t, readBack.Interface()), leavesOf(t, object.Interface()); !reflect.DeepEqual(got, want) {
			problems = append(problems, fmt.Sprintf("the type reads %v, want %v", got, want))
		}
		if len(problems) > 0 {
			t.Fatalf("seed %d: %q\ntype %s\nstored %s\npatch %s\nchanged %q", seed, problems, s.goType(), raw, patch, m.touched)
		}
	}
}

// lostOrStale names the stored fields that are gone although they were not touched, or that remain although they were removed.
func lostOrStale(stored, patched, wanted map[string]any, touched []string) (problems []string) {
	for path, value := range stored {
		isTouched := slices.ContainsFunc(touched, func(prefix string) bool { return strings.HasPrefix(path, prefix) })
		if !isTouched && patched[path] != value {
			problems = append(problems, path+" is lost")
		} else if isTouched && wanted[path] == nil && patched[path] == value {
			problems = append(problems, path+" remains")
		}
	}
	return problems
}

func leavesOf(t *testing.T, object any) map[string]any {
	t.Helper()
	fields, err := fieldsOf(object)
	require.NoError(t, err)
	return leaves(map[string]any{}, "", fields)
}

func patchFrom(t *testing.T, raw []byte, object reflect.Value, change func()) []byte {
	t.Helper()
	before, err := fieldsOf(object.Interface())
	require.NoError(t, err)
	change()
	patch, err := patchFor(object.Interface(), before, func() (map[string]any, error) { return decodeFields(raw) })
	require.NoError(t, err)
	body, err := json.Marshal(patch)
	require.NoError(t, err)
	return body
}
