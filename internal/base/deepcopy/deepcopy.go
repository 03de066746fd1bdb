// Package deepcopy makes deep copies of decoded API objects, without generated code. It analyzes each type once,
// and then visits only the fields that can refer to mutable memory.
package deepcopy

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"
	"unsafe"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// New returns a copy of *v that shares no mutable memory with it. Nil and empty values stay distinct.
// v must have no cycles, and New panics unless [Supports] accepts its type.
func New[T any](v *T) *T {
	c := copierFor(reflect.TypeFor[T]())
	if c == nil {
		panic("deepcopy: unsupported type " + reflect.TypeFor[T]().String())
	}
	out := new(T)
	if generated, ok := any(v).(interface{ DeepCopyInto(out *T) }); ok && isBuiltIn(reflect.TypeFor[T]()) {
		generated.DeepCopyInto(out)
		return out
	}
	*out = *v
	c.detach(reflect.ValueOf(out).Elem(), reflect.ValueOf(v).Elem())
	return out
}

// isBuiltIn reports whether t is one of Kubernetes' own API types, whose generated DeepCopy methods take half the time of reflection.
// The methods of other types are not used, because an outdated one would return a copy that shares memory with the original.
func isBuiltIn(t reflect.Type) bool { return strings.HasPrefix(t.PkgPath(), "k8s.io/api/") }

// Supports reports whether values of t can be copied. Interfaces, functions and channels cannot, nor can unexported pointers, slices and maps.
// The types time.Time, resource.Quantity, metav1.FieldsV1 and runtime.RawExtension are supported anyway. So is map[string]any,
// but it must hold decoded JSON.
func Supports(t reflect.Type) bool { return copierFor(t) != nil }

// A copier copies the values of one type.
type copier struct {
	kind    reflect.Kind
	flat    bool    // true if a plain assignment already makes a deep copy
	element *copier // copies the elements of a pointer, slice or map
	fields  []field // the fields that an assignment does not copy deeply, including those of nested structs
	special func(dst reflect.Value)
}

type field struct {
	offset  uintptr
	nilable bool
	copier  *copier
	index   []int
}

// detach turns dst, a shallow copy of src, into a deep copy.
func (c *copier) detach(dst, src reflect.Value) {
	switch {
	case c.flat:
	case c.special != nil:
		c.special(dst)
	case c.kind == reflect.Struct:
		// Most fields are nil. A nil pointer, map or slice starts with a nil machine word, and reading that word is much faster than reflection.
		base := unsafe.Pointer(dst.UnsafeAddr()) //nolint:gosec // only read, at offsets from reflect
		for i := range c.fields {
			if f := &c.fields[i]; !f.nilable || *(*unsafe.Pointer)(unsafe.Add(base, f.offset)) != nil {
				f.copier.detach(dst.FieldByIndex(f.index), src.FieldByIndex(f.index))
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

// specialCopiers returns copiers for the types that reflection cannot copy, and for the most common map types, where reflection is slow.
func specialCopiers() map[reflect.Type]*copier {
	all := map[reflect.Type]*copier{reflect.TypeFor[time.Time](): {flat: true}, reflect.TypeFor[resource.Quantity](): {flat: true}}
	addSpecial(all, func(f metav1.FieldsV1) metav1.FieldsV1 { return *f.DeepCopy() })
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
		c.fields = a.fieldsOf(t, field{}, true)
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

// fieldsOf lists the fields of the struct type t that need more than an assignment to copy. If t is inside another struct, parent is the field of type t.
func (a *analysis) fieldsOf(t reflect.Type, parent field, exported bool) (fields []field) {
	for f := range t.Fields() {
		next := field{parent.offset + f.Offset, f.Type.Kind() != reflect.Struct, a.analyze(f.Type), slices.Concat(parent.index, f.Index)}
		switch {
		case next.copier.flat:
		case next.nilable || next.copier.special != nil:
			fields = append(fields, next)
			a.unsupported = a.unsupported || !exported || !f.IsExported()
		default:
			fields = append(fields, a.fieldsOf(f.Type, next, exported && f.IsExported())...)
		}
	}
	return fields
}
