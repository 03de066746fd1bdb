package fastjson

import (
	"encoding/json"
	"fmt"
	"reflect"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
	kjson "k8s.io/apimachinery/pkg/util/json"
)

type holder[T any] struct {
	A T `json:"a"`
}

type Leaf struct {
	A string `json:"a"`
}

type node struct {
	Leaf `json:",inline"`

	Next []*node `json:"next"`
}

type shadowing struct {
	Leaf

	A *string `json:"a"`
}

// FuzzUnmarshal checks that this package returns the same values and errors as Kubernetes' decoder. It mostly uses types on which the fast
// decoder and Kubernetes' decoder disagree. Package test/oracle makes the same comparison for whole API objects.
func FuzzUnmarshal(f *testing.F) {
	for _, value := range []string{
		`1`, `1.5`, `-0`, `4294967296`, `"1"`, `null`, `true`, `"YQ=="`, `"YR=="`, `[]`, `[1,null]`, `{ "a": 1 }`, `"\ud800"`, "\"\xff\"",
		`1,"A":2`, `1,"a":null`, `"2020-01-01T1:00:00Z"`, `1}{`, `[`, `1e2`, `1e999`, `9223372036854775808`,
		`{"a":"x","\u0061":null}`, `{"k":{"a":"x"},"l":null}`, `[{"a":"x","next":[{},null]},{"a":"\n"}]`, `"2020-01-01T01:00:00+02:00"`, `{"cpu":"1"}`,
	} {
		f.Add([]byte(`{"a":` + value + `}`))
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		var wantObject map[string]any
		wantErr := kjson.Unmarshal(raw, &wantObject)
		if got, err := Object(raw, nil); fmt.Sprint(err) != fmt.Sprint(wantErr) || !reflect.DeepEqual(got, wantObject) {
			t.Errorf("Object(%s) = %#v, %v; want %#v, %v", raw, got, err, wantObject, wantErr)
		}
		for _, initial := range []any{
			holder[int32]{}, holder[int]{7}, holder[*bool]{}, holder[string]{}, holder[[]byte]{}, holder[[]int]{}, holder[[1]int]{}, holder[any]{},
			holder[json.Number]{}, holder[json.RawMessage]{}, holder[time.Duration]{}, holder[time.Time]{}, holder[*metav1.Time]{},
			holder[intstr.IntOrString]{}, holder[runtime.RawExtension]{}, holder[map[string]int]{}, struct{ A int }{}, struct{ holder[int] }{},
			holder[map[string]any]{}, holder[map[string]string]{}, holder[map[string]*node]{}, holder[[]node]{}, holder[metav1.Time]{}, holder[bool]{},
			holder[corev1.ResourceList]{}, holder[[]metav1.Duration]{}, holder[metav1.ObjectMeta]{}, holder[shadowing]{}, map[string]string(nil), node{},
			struct {
				B holder[int] `json:",inline"`
			}{},
		} {
			got, want := reflect.New(reflect.TypeOf(initial)), reflect.New(reflect.TypeOf(initial))
			got.Elem().Set(reflect.ValueOf(initial))
			want.Elem().Set(reflect.ValueOf(initial))
			gotErr, wantErr := Unmarshal(raw, got.Interface()), kjson.Unmarshal(raw, want.Interface())
			if fmt.Sprint(gotErr) != fmt.Sprint(wantErr) || !reflect.DeepEqual(got.Interface(), want.Interface()) {
				t.Errorf("%s: got %#v, %v; want %#v, %v", raw, got.Elem(), gotErr, want.Elem(), wantErr)
			}
		}
	})
}

func TestOpaqueValueSurvivesARoundTrip(t *testing.T) {
	const text = `{"a":{"b":{"z":1,"y":2}},"b":[1]}`
	got, err := Object([]byte(text), Opaque{"a": {"b": nil}})
	want := map[string]any{"a": map[string]any{"b": json.RawMessage(`{"z":1,"y":2}`)}, "b": []any{int64(1)}}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Fatalf("got %#v, %v, want %#v", got, err, want)
	}
	if raw, err := json.Marshal(got); err != nil || string(raw) != text {
		t.Errorf("got %s, %v, want %s", raw, err, text)
	}
}

// The fuzzer cannot tell whether the fast decoder gave up, because the result is the same.
func TestFastDecoderHandlesAnOrdinaryObject(t *testing.T) {
	const text = `{"kind":"Pod","metadata":{"name":"é\n","creationTimestamp":"2020-01-01T01:00:00Z","labels":{"a":"b"}},"new":[1],
		"spec":{"containers":[{"args":[],"resources":{"limits":{"cpu":"1"}},"ports":[{"containerPort":80}],"tty":true}],"priority":null}}`
	var got, want corev1.Pod
	if err := kjson.Unmarshal([]byte(text), &want); err != nil {
		t.Fatal(err)
	}
	if !Try([]byte(text), &got, false) || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if Try([]byte(text), new(corev1.Pod), true) {
		t.Error("the strict decoder accepted an unknown field")
	}
}
