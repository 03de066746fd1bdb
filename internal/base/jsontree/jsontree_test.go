package jsontree_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/randfill"

	"millrace/crds"
	"millrace/internal/base/jsontree"
	"millrace/test/util/require"
)

func TestConversionsMatchEncodingJSON(t *testing.T) {
	type Inner struct {
		A string `json:"a"`
	}
	type objects struct {
		Task     crds.TaskRunSpec     `json:"task"`
		Pipeline crds.PipelineRunSpec `json:"pipeline"`
		Bytes    []byte               `json:"bytes"`
		Untagged struct{ A string }   `json:"untagged"`
		Shadowed struct {
			Inner

			B string `json:"a,omitempty"`
		} `json:"shadowed"`
		Quoted struct {
			N int `json:"n,string"`
		} `json:"quoted"`
	}
	texts := []string{"", "a", "$(b)", "<\"\n", "\xff", "\uFDD0"}
	for seed := range int64(200) {
		var value objects
		randfill.NewWithSeed(seed).NilChance(0.4).NumElements(0, 2).MaxDepth(12).Funcs(
			func(s *string, c randfill.Continue) { *s = texts[c.Intn(len(texts))] },
			func(v *any, _ randfill.Continue) { *v = []any{1, "a"} },
			func(e *runtime.RawExtension, _ randfill.Continue) { e.Raw = []byte(`{"b": 1.0, "a": "\u0024"}`) },
			func(*metav1.FieldsV1, randfill.Continue) {},
			func(m *json.RawMessage, _ randfill.Continue) { *m = []byte(`["a"]`) },
			func(q *resource.Quantity, _ randfill.Continue) { *q = resource.MustParse("1000m") },
			func(v *crds.ParamValue, c randfill.Continue) {
				s := texts[c.Intn(len(texts))]
				*v = []crds.ParamValue{{}, crds.NewString(s), crds.NewArray(s), crds.NewObject(map[string]string{s: s})}[c.Intn(4)]
			},
		).Fill(&value)
		var want any
		decoder := json.NewDecoder(bytes.NewReader(marshal(t, value)))
		decoder.UseNumber()
		require.NoError(t, decoder.Decode(&want))
		if got, err := jsontree.Of(value); err != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("seed %d: the tree differs; error %v", seed, err)
		}
		wantSameDecoding[objects](t, want)
	}
}

func TestUnusualTreesDecodeAsWithEncodingJSON(t *testing.T) {
	for _, step := range []map[string]any{nil, {"timeout": "soon"}, {"args": "a"}, {"args": []any{}}, {"Name": "a"}, {"unknown": "a"}, {"name": "\xff"}} {
		wantSameDecoding[crds.TaskSpec](t, map[string]any{"steps": []any{step}})
	}
}

func TestMayContainFindsEveryString(t *testing.T) {
	for document, want := range map[string]bool{
		`{"steps":[{},{"args":["a","$(tasks.a)"]}]}`:            true,
		`{"steps":[{"params":[{"value":{"k":"$(tasks.a)"}}]}]}`: true,
		`{"stepTemplate":{"image":"$(tasks.a)"}}`:               true,
		`{"metadata":{"labels":{"k":"$(tasks.a)"}}}`:            true,
		`{"spec":{"k":"$(\u0074asks.a)"}}`:                      true,
		`{"steps":[{"script":"$(params.a)","timeout":"1s"}]}`:   false,
	} {
		var task crds.EmbeddedTask
		if err := json.Unmarshal([]byte(document), &task); err != nil || jsontree.MayContain(&task, "$(tasks.") != want {
			t.Errorf("%s: want %v; error %v", document, want, err)
		}
	}
}

func wantSameDecoding[T any](t *testing.T, tree any) {
	t.Helper()
	var want T
	wantErr := json.Unmarshal(marshal(t, tree), &want)
	if got, err := jsontree.To[T](tree); fmt.Sprint(err) != fmt.Sprint(wantErr) || !reflect.DeepEqual(got, want) {
		t.Fatalf("%.300s decodes differently: error %v, want %v", marshal(t, tree), err, wantErr)
	}
}

func marshal(t *testing.T, value any) []byte {
	t.Helper()
	raw, err := json.Marshal(value)
	require.NoError(t, err)
	return raw
}
