// Package deepcopy copies decoded API objects without generated code. It analyzes each type once,
// and then visits only the fields that can refer to mutable memory.
package deepcopy

import (
	"maps"
	"reflect"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
)

// Of returns a copy of v that shares no mutable memory with it. Nil and empty values stay distinct.
// v must have no cycles, and Of panics unless [Supports] accepts its type.
func Of[T any](v T) T { return *New(&v) }

// New is like [Of], but takes and returns a pointer.
func New[T any](v *T) *T {
	c := copierFor(reflect.TypeFor[T]())
	if c == nil {
		panic("deepcopy: unsupported type " + reflect.TypeFor[T]().String())
	}
	out := *v
	c.detach(reflect.ValueOf(&out).Elem(), reflect.ValueOf(v).Elem())
	return &out
}

// Supports reports whether values of t can be copied. Interfaces, functions, channels and unexported
// references cannot, except inside a time.Time, resource.Quantity or runtime.RawExtension.
// A map[string]any must hold decoded JSON.
func Supports(t reflect.Type) bool { return copierFor(t) != nil }

// A copier copies the values of one type.
type copier struct {
	kind    reflect.Kind
	flat    bool    // an assignment is a deep copy
	element *copier // of a pointer, slice or map
	fields  []field // the fields of a struct that are not flat
	special func(dst reflect.Value)
}

type field struct {
	*copier

	index int
}

// detach turns dst, a shallow copy of src, into a deep copy.
func (c *copier) detach(dst, src reflect.Value) {
	switch {
	case c.flat:
	case c.special != nil:
		c.special(dst)
	case c.kind == reflect.Struct:
		for _, f := range c.fields {
			if value := src.Field(f.index); f.kind == reflect.Struct || !value.IsNil() {
				f.detach(dst.Field(f.index), value)
			}
		}
	case src.IsNil():
	case c.kind == reflect.Pointer:
		dst.Set(c.element.clone(src.Elem()))
	case c.kind == reflect.Map:
		dst.Set(reflect.MakeMapWithSize(src.Type(), src.Len()))
		for entry := src.MapRange(); entry.Next(); {
			dst.SetMapIndex(entry.Key(), c.element.clone(entry.Value()).Elem())
		}
	default:
		c.detachSlice(dst, src)
	}
}

// clone returns a pointer to a deep copy of src.
func (c *copier) clone(src reflect.Value) reflect.Value {
	dst := reflect.New(src.Type())
	dst.Elem().Set(src)
	c.detach(dst.Elem(), src)
	return dst
}

func (c *copier) detachSlice(dst, src reflect.Value) {
	n := src.Len()
	dst.SetLen(0)
	dst.SetCap(0) // so that Grow allocates a new array
	dst.Grow(n)
	dst.SetLen(n)
	reflect.Copy(dst, src)
	for i := 0; i < n && !c.element.flat; i++ {
		c.element.detach(dst.Index(i), src.Index(i))
	}
}

var copiers sync.Map //nolint:gochecknoglobals // memoizes copierFor, a pure function

// copierFor returns nil if t is not supported.
func copierFor(t reflect.Type) *copier {
	cached, ok := copiers.Load(t)
	if !ok {
		a := analysis{seen: specialCopiers()}
		if cached = a.analyze(t); a.unsupported {
			cached = nil
		}
		copiers.Store(t, cached)
	}
	c, _ := cached.(*copier)
	return c
}

// specialCopiers handles the types that reflection cannot copy, and the most common maps, which it copies slowly.
func specialCopiers() map[reflect.Type]*copier {
	all := map[reflect.Type]*copier{reflect.TypeFor[time.Time](): {flat: true}}
	addSpecial(all, resource.Quantity.DeepCopy)
	addSpecial(all, corev1.ResourceList.DeepCopy)
	addSpecial(all, func(e runtime.RawExtension) runtime.RawExtension { return *e.DeepCopy() })
	addSpecial(all, cloneJSONObject)
	addSpecial(all, maps.Clone[map[string]string])
	return all
}

func cloneJSONObject(object map[string]any) map[string]any {
	out := maps.Clone(object)
	for name, value := range object {
		switch value.(type) {
		case map[string]any, []any:
			out[name] = runtime.DeepCopyJSONValue(value)
		}
	}
	return out
}

func addSpecial[T any](all map[reflect.Type]*copier, clone func(T) T) {
	t := reflect.TypeFor[T]()
	all[t] = &copier{kind: t.Kind(), special: func(dst reflect.Value) {
		p, _ := reflect.TypeAssert[*T](dst.Addr())
		*p = clone(*p)
	}}
}

type analysis struct {
	seen        map[reflect.Type]*copier
	unsupported bool
}

func (a *analysis) analyze(t reflect.Type) *copier {
	if c := a.seen[t]; c != nil {
		return c
	}
	c := &copier{kind: t.Kind()}
	a.seen[t] = c
	supported := true
	switch c.kind {
	case reflect.Struct:
		for f := range t.Fields() {
			if inner := a.analyze(f.Type); !inner.flat {
				c.fields = append(c.fields, field{inner, f.Index[0]})
				supported = supported && f.IsExported()
			}
		}
		c.flat = len(c.fields) == 0
	case reflect.Pointer, reflect.Slice:
		c.element = a.analyze(t.Elem())
	case reflect.Map:
		c.element, supported = a.analyze(t.Elem()), a.analyze(t.Key()).flat
	case reflect.Array:
		c.flat, supported = true, a.analyze(t.Elem()).flat
	case reflect.Interface, reflect.Func, reflect.Chan, reflect.UnsafePointer:
		supported = false
	default:
		c.flat = true
	}
	a.unsupported = a.unsupported || !supported
	return c
}
