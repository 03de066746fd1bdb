package redecode

import (
	"encoding/json"
	"errors"
	"reflect"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	kjson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/randfill"
)

type message interface {
	Marshal() ([]byte, error)
	Unmarshal(data []byte) error
}

// This package reads field names and numbers from struct tags. The test checks that the tags of every built-in kind agree with its standard decoders.
// Package test/oracle has the tests with recorded and fuzzed input.
func TestUpdateEqualsFullDecodeForEveryBuiltInKind(t *testing.T) {
	for name, format := range map[string]struct {
		encode func(any) ([]byte, error)
		decode func([]byte, any) error
		update func(reflect.Value, []byte, []byte) bool
	}{
		"JSON": {json.Marshal, kjson.Unmarshal, func(v reflect.Value, before, after []byte) bool { return JSON(v, before, after, true) }},
		"protobuf": {
			func(v any) ([]byte, error) { return v.(message).Marshal() }, func(raw []byte, v any) error { return v.(message).Unmarshal(raw) }, Protobuf,
		},
	} {
		version := func(kind reflect.Type, seed int64) (reflect.Value, []byte) {
			raw, err := format.encode(randomObject(kind, seed))
			decoded := reflect.New(kind)
			if err = errors.Join(err, format.decode(raw, decoded.Interface())); err != nil {
				t.Fatal(kind, err)
			}
			return decoded.Elem(), raw
		}
		for _, kind := range builtInKinds() {
			got, before := version(kind, 0)
			for seed := range int64(4) {
				want, after := version(kind, seed+1)
				if ok := format.update(got, before, after); !ok || !reflect.DeepEqual(got.Interface(), want.Interface()) {
					t.Errorf("%s, %s, seed %d: the update returned %v, and must equal a full decode", name, kind, seed+1, ok)
					break
				}
				before = after
			}
		}
	}
}

func builtInKinds() (kinds []reflect.Type) {
	for _, t := range scheme.Scheme.AllKnownTypes() {
		if _, ok := t.FieldByName("ObjectMeta"); ok && strings.HasPrefix(t.PkgPath(), "k8s.io/api/") {
			kinds = append(kinds, t)
		}
	}
	return kinds
}

func randomObject(kind reflect.Type, seed int64) any {
	object := reflect.New(kind).Interface()
	randfill.NewWithSeed(seed).NumElements(0, 2).Funcs(
		func(e *runtime.RawExtension, _ randfill.Continue) { e.Raw = []byte("{}") },
		func(*metav1.FieldsV1, randfill.Continue) {},
	).Fill(object)
	return object
}
