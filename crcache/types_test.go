package crcache_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/cache"
)

// custom is a Go type for widgets with any spec. Its copy shares the spec, and omits NotCopied.
type custom[S any] struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`

	Spec      S      `json:"spec"`
	NotCopied string `json:"notCopied,omitempty"`
	Computed  string `json:"-"`
}

func (c *custom[S]) DeepCopyObject() runtime.Object {
	return &custom[S]{TypeMeta: c.TypeMeta, ObjectMeta: *c.DeepCopy(), Spec: c.Spec, Computed: c.Computed}
}

type listOf[T any] struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata"`

	Items []T `json:"items"`
}

func (l *listOf[T]) DeepCopyObject() runtime.Object {
	return &listOf[T]{l.TypeMeta, l.ListMeta, slices.Clone(l.Items)} // only empty lists are copied
}

func customView[S any]() view { return view{"widgets", &custom[S]{}, &listOf[custom[S]]{}} }

// withView is like withKinds, but registers the Go types of v for widgets.
func withView(opts cache.Options, v view) cache.Options {
	opts = withKinds(opts)
	if _, _, err := opts.Scheme.ObjectKinds(v.object); err != nil && v.object.GetObjectKind().GroupVersionKind().Empty() {
		opts.Scheme = runtime.NewScheme()
		opts.Scheme.AddKnownTypeWithName(widgets.GroupVersion().WithKind("Widget"), v.object)
		opts.Scheme.AddKnownTypeWithName(widgets.GroupVersion().WithKind("WidgetList"), v.list)
		metav1.AddToGroupVersion(opts.Scheme, widgets.GroupVersion())
	}
	return opts
}

// defaulted loses false and the empty list when it is encoded.
type defaulted struct {
	Enabled bool              `json:"enabled,omitempty"`
	Allow   []string          `json:"allow,omitempty"`
	Opts    map[string]string `json:"opts,omitempty"`
}

func (d *defaulted) UnmarshalJSON(raw []byte) error {
	type plain defaulted
	*d = defaulted{Enabled: true}
	return json.Unmarshal(raw, (*plain)(d))
}

// lossy is a string whose encoding loses the case, fails, panics, or cannot be decoded.
type lossy string

func (l lossy) MarshalText() ([]byte, error) {
	switch l {
	case "fail":
		return nil, errors.New("cannot be encoded")
	case "panic":
		panic("cannot be encoded")
	default:
		return []byte(strings.ToLower(string(l))), nil
	}
}

func (l *lossy) UnmarshalText(text []byte) error {
	if *l = lossy(text); *l == "invalid" {
		panic("cannot be decoded")
	}
	return nil
}

// verbatim decodes into an unexported field.
type verbatim struct{ text string }

func (v *verbatim) UnmarshalJSON(raw []byte) error {
	v.text = string(raw)
	return nil
}

// selfLabeled has a label that is not in its bytes.
type selfLabeled struct{ custom[struct{}] }

func (s *selfLabeled) DeepCopyObject() runtime.Object { return new(*s) }

func (s *selfLabeled) UnmarshalJSON(raw []byte) error {
	s.Labels = map[string]string{"color": "red"}
	return json.Unmarshal(raw, &s.custom)
}

// A shape is a Go type and a generator of JSON values for it.
type shape struct {
	goType reflect.Type
	sample func() any
}

func leaf[T any](random *rand.Rand, samples ...string) shape {
	return shape{reflect.TypeFor[T](), func() any { return json.RawMessage(pick(random, samples...)) }}
}

func randomShape(r *rand.Rand, depth int) shape {
	if depth == 0 || r.IntN(2) == 0 {
		times := []string{`"2026-01-02T03:04:05Z"`, `"2026-01-02T03:04:05.678+02:00"`, `null`}
		return pick(r,
			leaf[bool](r, `true`, `false`), leaf[string](r, `""`, `"é<"`), leaf[[]byte](r, `""`, `"YQ=="`),
			leaf[int64](r, `0`, `9007199254740993`), leaf[float32](r, `0`, `0.1`), leaf[any](r, `1`, `1.5`, `1e30`, `[]`, `null`),
			leaf[metav1.Time](r, times...), leaf[time.Time](r, times...), leaf[resource.Quantity](r, `"1"`, `"0.50"`, `"1024Mi"`),
			leaf[intstr.IntOrString](r, `0`, `"0"`), leaf[runtime.RawExtension](r, `{}`, `null`), leaf[verbatim](r, `{}`, `1`),
			leaf[defaulted](r, `{}`, `{"enabled":false}`, `{"allow":[]}`), leaf[lossy](r, `"a"`, `"A"`, `"fail"`, `"panic"`, `"INVALID"`))
	}
	element := randomShape(r, depth-1)
	return pick(r, randomStruct(r, depth-1),
		shape{reflect.PointerTo(element.goType), func() any { return pick(r, nil, element.sample()) }},
		shape{reflect.SliceOf(element.goType), func() any { return pick(r, nil, []any{}, []any{element.sample()}) }},
		shape{reflect.MapOf(reflect.TypeFor[string](), element.goType), func() any { return pick(r, nil, fieldMap{}, fieldMap{"k": element.sample()}) }})
}

type fieldMap = map[string]any

func randomStruct(r *rand.Rand, depth int) shape {
	var fields []reflect.StructField
	var shapes []shape
	for n := range 2 + r.IntN(2) {
		shapes = append(shapes, randomShape(r, depth))
		tag := fmt.Sprintf("json:%q", pick(r, "", ",omitempty", ",omitempty", ",omitzero"))
		fields = append(fields, reflect.StructField{Name: fmt.Sprint("F", n), Type: shapes[n].goType, Tag: reflect.StructTag(tag)})
	}
	return shape{reflect.StructOf(fields), func() any {
		sample := fieldMap{}
		for n, s := range shapes {
			if r.IntN(4) > 0 {
				sample[fields[n].Name] = s.sample()
			}
		}
		return sample
	}}
}

// generatedType is the spec of the running test. A type from reflect has no methods, so it cannot be a whole object.
var generatedType reflect.Type

type generated struct {
	value any // a pointer to a generatedType
	note  string
}

func (g generated) MarshalJSON() ([]byte, error) { return json.Marshal(g.value) }

func (g *generated) UnmarshalJSON(raw []byte) error {
	g.value = reflect.New(generatedType).Interface()
	return json.Unmarshal(raw, g.value)
}
