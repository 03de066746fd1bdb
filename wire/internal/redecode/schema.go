package redecode

import (
	"reflect"
	"strconv"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/internal/base/fastjson"
	"millrace/internal/base/jsonfields"
)

// maxFields is the upper bound on field numbers. A struct with higher field numbers is always decoded in full, not field by field.
const maxFields = 64

// A schema maps the fields of an encoding to those of a struct. JSON fields are numbered in the order of their declaration.
type schema struct {
	fields       []field
	numberByName map[string]int
}

type field struct {
	index  []int   // for reflect.Value.FieldByIndex
	nested *schema // the schema of a struct-typed field; nil if any change requires decoding the whole field
}

type schemas struct{ json, protobuf *schema }

var schemasByType sync.Map //nolint:gochecknoglobals // memoizes schemasOf, a pure function

func schemasOf(t reflect.Type) schemas {
	cached, ok := schemasByType.Load(t)
	if !ok {
		cached = schemas{jsonSchema(t), protobufSchema(t)}
		schemasByType.Store(t, cached)
	}
	s, _ := cached.(schemas)
	return s
}

func jsonSchema(t reflect.Type) *schema {
	if t.Kind() != reflect.Struct || fastjson.DecodesItself(t) || !fastjson.Supports(t) {
		return nil
	}
	declared, ok := jsonfields.Of(t, fastjson.DecodesItself)
	if !ok || len(declared) > maxFields {
		return nil
	}
	s := &schema{numberByName: map[string]int{}}
	for number, f := range declared {
		s.numberByName[f.Name] = number
		s.fields = append(s.fields, field{index: f.Index, nested: jsonSchema(f.Type)})
	}
	return s
}

// protobufSchema builds a schema from t's protobuf struct tags. It returns nil unless t is ObjectMeta or a struct
// from k8s.io/api, because only those types are known to have an Unmarshal method that matches their tags.
func protobufSchema(t reflect.Type) *schema {
	if t.Kind() != reflect.Struct || !strings.HasPrefix(t.PkgPath(), "k8s.io/api/") && t != reflect.TypeFor[metav1.ObjectMeta]() {
		return nil
	}
	s := &schema{fields: make([]field, maxFields)}
	for f := range t.Fields() {
		if f.Type == reflect.TypeFor[metav1.TypeMeta]() {
			continue // it is in the envelope
		}
		n, err := strconv.Atoi(strings.Split(f.Tag.Get("protobuf")+",", ",")[1])
		if err != nil || n >= maxFields || s.fields[n].index != nil {
			return nil
		}
		s.fields[n] = field{f.Index, protobufSchema(f.Type)}
	}
	return s
}
