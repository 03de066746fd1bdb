package apiserver

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/apimachinery/pkg/types"
)

// An Object is one immutable version of a stored object. Its encodings and its typed form are computed lazily and
// cached.
type Object struct {
	*unstructured.Unstructured

	resource *Resource
	version  uint64
	key      types.NamespacedName
	uid      types.UID
	owners   func() []metav1.OwnerReference
	json     func() []byte
	typed    func() any // returns a pointer to the resource's Go type
	proto    func() []byte
}

func newObject(r *Resource, u *unstructured.Unstructured, version uint64) *Object {
	o := &Object{
		Unstructured: u, resource: r, version: version,
		key: types.NamespacedName{Namespace: u.GetNamespace(), Name: u.GetName()}, uid: u.GetUID(),
	}
	o.owners = sync.OnceValue(u.GetOwnerReferences)
	o.json = sync.OnceValue(func() []byte { return must(u.MarshalJSON()) })
	if r.builtIn() {
		o.typed = sync.OnceValue(func() any { return typed(r, u) })
		o.proto = sync.OnceValue(func() []byte { return encodeProto(o.builtIn()) })
	} else {
		o.typed = sync.OnceValue(func() any { return decoded(o, r.custom()) })
	}
	return o
}

// Key returns the object's namespace and name. The value is cached, because reading fields of an unstructured object is slow.
func (o *Object) Key() types.NamespacedName { return o.key }

// GetNamespace implements metav1.Object.
func (o *Object) GetNamespace() string { return o.key.Namespace }

// GetName implements metav1.Object.
func (o *Object) GetName() string { return o.key.Name }

// GetUID implements metav1.Object.
func (o *Object) GetUID() types.UID { return o.uid }

// GetOwnerReferences implements metav1.Object. The caller must not modify the result.
func (o *Object) GetOwnerReferences() []metav1.OwnerReference { return o.owners() }

func typed(r *Resource, u *unstructured.Unstructured) runtime.Object {
	object := r.object()
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, object); err != nil {
		panic(fmt.Sprintf("convert %s from unstructured: %v", r.Kind, err))
	}
	return object
}

// builtIn returns the shared typed form of a built-in object. The caller must not modify it.
func (o *Object) builtIn() runtime.Object {
	return o.typed().(runtime.Object) //nolint:forcetypeassert // every built-in kind implements runtime.Object
}

func encodeProto(object runtime.Object) []byte {
	var out bytes.Buffer
	if err := protobuf.NewSerializer(nil, nil).Encode(object, &out); err != nil {
		panic(fmt.Sprintf("encode %T: %v", object, err))
	}
	return out.Bytes()
}

// As returns the object as its Go type. The result is shared, because decoding is expensive, and must not be modified.
func As[T any](o *Object) *T {
	return o.typed().(*T) //nolint:forcetypeassert // the caller has checked the resource
}

// mutableCopy returns a copy of the object as a T, which the caller may modify.
func mutableCopy[T any](o *Object) *T {
	if shared, ok := o.typed().(*T); ok && o.resource.builtIn() {
		return any(any(shared).(runtime.Object).DeepCopyObject()).(*T) //nolint:forcetypeassert // a copy is of the same type
	}
	return decoded(o, new(T))
}

func decoded[T any](o *Object, into T) T {
	if err := json.Unmarshal(o.json(), into); err != nil {
		panic(fmt.Sprintf("decode %s into %T: %v", o.resource.Kind, into, err))
	}
	return into
}

// withOwnMetadata returns a copy whose metadata is safe to modify. Spec and status are shared with the original,
// so the caller must not modify them in place.
func (o *Object) withOwnMetadata() *unstructured.Unstructured {
	fields := maps.Clone(o.Object)
	fields["metadata"] = runtime.DeepCopyJSONValue(fields["metadata"])
	return &unstructured.Unstructured{Object: fields}
}

// inVersion returns the object with another apiVersion of its resource.
func (o *Object) inVersion(gv schema.GroupVersion) *Object {
	if gv == o.resource.GroupVersion() {
		return o
	}
	u := o.withOwnMetadata()
	u.SetAPIVersion(gv.String())
	return newObject(o.resource, u, o.version)
}

// JSON returns the object's JSON encoding. The caller must not modify it.
func (o *Object) JSON() []byte { return o.json() }

// Version returns the object's resourceVersion as a number.
func (o *Object) Version() uint64 { return o.version }

// metadata is the object without spec and status.
func (o *Object) metadata() *metav1.PartialObjectMetadata {
	return must(decodedAs[metav1.PartialObjectMetadata](o.partial()))
}

func decodedAs[T any](raw []byte) (*T, error) {
	into := new(T)
	return into, json.Unmarshal(raw, into)
}

// partial returns the object's PartialObjectMetadata as JSON.
func (o *Object) partial() []byte {
	return must(json.Marshal(map[string]any{
		"kind": "PartialObjectMetadata", "apiVersion": metav1.SchemeGroupVersion.String(), "metadata": o.Object["metadata"],
	}))
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
