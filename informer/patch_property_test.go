package informer_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"millrace/informer"
	"millrace/reflector"
	"millrace/test/util/require"
	"millrace/transform"
	"millrace/wire"
)

var (
	firstSeed = flag.Uint64("from", 1, "the first seed of the random patches")
	seedCount = flag.Uint64("seeds", 600, "the number of random patches")
)

// Guarantee 5: a patch either fails and changes nothing, or stores the change and leaves each field that the program
// could not see with its own item.
func TestServerRandomEditsThroughRandomTypesAndTransforms(t *testing.T) {
	server := newServer(t)
	client := server.client(widgetResource)
	specs := map[uint64]any{}
	for seed := *firstSeed; seed < *firstSeed+*seedCount; seed++ {
		var object unstructured.Unstructured
		spec := shapeOf(seed).randomValue(rand.New(rand.NewPCG(seed, 1)))
		require.NoError(t, object.UnmarshalJSON(fmt.Appendf(nil,
			`{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"seed-%d"},"spec":%s}`, seed, encode(spec))))
		created, err := client.Create(t.Context(), &object, metav1.CreateOptions{})
		require.NoError(t, err)
		specs[seed] = created.Object["spec"]
	}
	watch := func(strip transform.Func) *informer.Informer[randomObject] {
		source := reflector.Config{Kind: "Widget", Namespace: server.namespace}
		return informer.New[randomObject](server.group, informer.Config{Resource: widgetResource, Reflector: source, Transform: strip})
	}
	plain, stripped := watch(nil), watch(stripAtRandom)
	server.start()

	var rejected int
	for _, seed := range slices.Sorted(maps.Keys(specs)) {
		widgets, key := plain, server.key(fmt.Sprint("seed-", seed))
		if seed%3 == 0 {
			widgets = stripped
		}
		object, _, err := widgets.Get(key)
		require.NoError(t, err)
		s, m, spec := shapeOf(seed), &mutator{Rand: rand.New(rand.NewPCG(seed, 2))}, reflect.ValueOf(object.Spec).Elem()
		before := decodeAs(spec.Type(), object.Spec)
		patchErr := widgets.Patch(t.Context(), &object, func() { m.mutateFields(s, spec) })
		result, err := client.Get(t.Context(), key.Name, metav1.GetOptions{})
		require.NoError(t, err)

		var c patchCheck
		if patchErr == nil {
			c.fields("spec", s, versions{specs[seed], result.Object["spec"], before, spec})
		} else {
			rejected++
			c.rejection(patchErr, widgets == plain && hasCompleteType(seed), specs[seed], result.Object["spec"])
		}
		if len(c.problems) > 0 {
			t.Errorf("seed %d, edits %q: %s\nstored %s\nbefore %s\nafter  %s\nresult %s", seed, m.edits, strings.Join(c.problems, "; "),
				encode(specs[seed]), encode(before.Interface()), encode(spec.Interface()), encode(result.Object["spec"]))
		}
	}
	t.Logf("seeds %d to %d: %d patches were rejected", *firstSeed, *firstSeed+*seedCount-1, rejected)
}

// stripAtRandom is a transform that removes a field or an item, at any depth of the spec. The object's seed decides which.
func stripAtRandom(o *wire.Object) (*wire.Object, error) {
	var object map[string]any
	if err := json.Unmarshal(o.Bytes(), &object); err != nil {
		return nil, err
	}
	seed, _ := strconv.ParseUint(strings.TrimPrefix(o.Key().Name, "seed-"), 10, 64)
	object["spec"] = withoutOnePart(rand.New(rand.NewPCG(seed, 3)), object["spec"])
	return wire.Scan(wire.JSON, []byte(encode(object)))
}

func withoutOnePart(r *rand.Rand, value any) any {
	if items, _ := value.([]any); len(items) > 0 {
		at := r.IntN(len(items))
		if r.IntN(2) == 0 {
			return slices.Delete(items, at, at+1)
		}
		items[at] = withoutOnePart(r, items[at])
	}
	if fields := fieldsIn(value); len(fields) > 0 && fields["a"] == nil && fields["b"] == nil { // a RawExtension stays whole
		name := pick(r, slices.Sorted(maps.Keys(fields))...)
		if fields[name] = withoutOnePart(r, fields[name]); r.IntN(2) == 0 {
			delete(fields, name)
		}
	}
	return value
}

func fieldsIn(value any) map[string]any {
	fields, _ := value.(map[string]any)
	return fields
}

// versions holds one part of an object: on the server before and after a patch, and in the program before and after its change.
type versions struct {
	stored, result any
	before, after  reflect.Value
}

func (v versions) isUnchanged() bool {
	return encode(v.before.Interface()) == encode(v.after.Interface())
}

// A patchCheck collects the problems of one patch.
type patchCheck struct{ problems []string }

func (c *patchCheck) expect(ok bool, path, problem string) {
	if !ok {
		c.problems = append(c.problems, path+" "+problem)
	}
}

func (c *patchCheck) rejection(err error, seesEverything bool, stored, result any) {
	c.expect(!seesEverything, "the patch", "failed although the program sees every field: "+err.Error())
	c.expect(strings.Contains(err.Error(), "use Apply"), "the error", "does not name Apply: "+err.Error())
	c.expect(encode(stored) == encode(result), "the object", "changed although the patch failed")
}

func (c *patchCheck) fields(path string, s *shape, v versions) {
	for _, f := range s.fields {
		stored, result, fieldPath := fieldsIn(v.stored)[f.name], fieldsIn(v.result)[f.name], path+"."+f.name
		if f.declared {
			c.field(fieldPath, f, versions{stored, result, v.before.FieldByName(f.goName()), v.after.FieldByName(f.goName())})
		} else {
			c.expect(encode(stored) == encode(result), fieldPath, "is not declared, and is "+encode(result)+" instead of "+encode(stored))
		}
	}
}

func (c *patchCheck) field(path string, s *shape, v versions) {
	goType := v.after.Type()
	switch {
	case s.leaf.goType == leaves[3].goType && v.before.IsNil() && v.stored != nil && !v.after.IsNil():
		// The transform has stripped this RawExtension, so the fields that the program has not set must remain.
		want := fieldsIn(decodeAs(reflect.TypeFor[any](), v.stored).Interface())
		maps.Copy(want, fieldsIn(decodeAs(reflect.TypeFor[any](), v.after.Interface()).Interface()))
		c.expect(encode(v.result) == encode(want), path, "is not "+encode(want))
	case s.kind == reflect.Invalid:
		want := v.after
		if v.isUnchanged() {
			want = decodeAs(goType, v.stored)
		}
		if old := encode(decodeAs(goType, v.stored).Interface()); v.stored != nil && goType != leaves[3].goType && old != encode(want.Interface()) {
			c.expect(old == encode(v.before.Interface()), path, "was overwritten, although the program had not seen its value")
		}
		c.expect(encode(decodeAs(goType, v.result).Interface()) == encode(want.Interface()), path, "is not "+encode(want.Interface()))
	case s.kind == reflect.Struct:
		c.fields(path, s, v)
	case v.before.IsNil() && (v.after.IsNil() || s.kind == reflect.Slice && v.after.Len() == 0):
		c.expect(encode(v.stored) == encode(v.result) || v.stored == nil, path, "changed, although the program left it alone")
	case s.kind == reflect.Slice:
		c.items(path, s, v)
	case v.after.IsNil():
		c.expect(v.result == nil, path, "was set to nil, and remains")
	case s.kind == reflect.Pointer:
		c.fields(path, s, versions{v.stored, v.result, elemOrZero(v.before, goType), v.after.Elem()})
	default:
		for _, name := range []string{"k0", "k1"} {
			element, key := *s, reflect.ValueOf(name)
			element.kind = reflect.Pointer
			before, after := orZero(v.before.MapIndex(key), goType.Elem()), orZero(v.after.MapIndex(key), goType.Elem())
			c.field(path+"."+name, &element, versions{fieldsIn(v.stored)[name], fieldsIn(v.result)[name], before, after})
		}
	}
}

func (c *patchCheck) items(path string, s *shape, v versions) {
	stored, _ := v.stored.([]any)
	result, _ := v.result.([]any)
	if v.isUnchanged() && encode(stored) == encode(result) {
		return
	}
	c.expect(len(stored) == v.before.Len(), path, "was rewritten, although the transform had stripped items")
	c.expect(len(result) == v.after.Len(), path, "has the wrong length")
	if len(stored) != v.before.Len() || len(result) != v.after.Len() {
		return
	}
	for j := range result {
		item := versions{nil, result[j], reflect.Zero(v.after.Type().Elem()), v.after.Index(j)}
		origin := int(item.after.FieldByName("Origin").Int())
		if v.isUnchanged() { // no program can tell this from a list that it has left alone
			origin = j + 1
		}
		if origin > 0 {
			item.stored, item.before = stored[origin-1], v.before.Index(origin-1)
		}
		c.fields(fmt.Sprintf("%s[%d]", path, j), s, item)
	}
}

func orZero(v reflect.Value, goType reflect.Type) reflect.Value {
	if v.IsValid() {
		return v
	}
	return reflect.Zero(goType)
}

func elemOrZero(pointer reflect.Value, pointerType reflect.Type) reflect.Value {
	return orZero(pointer.Elem(), pointerType.Elem())
}
