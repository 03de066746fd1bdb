package indexer_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	carpv1 "k8s.io/apimachinery/pkg/apis/testapigroup/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"millrace/indexer"
	"millrace/wire"
)

// cacheOfKind returns a cache with the objects n/a and n/b. Apart from their type, they have only metadata.
func cacheOfKind(tb testing.TB, format wire.Format, apiVersion, kind string) *indexer.Indexer {
	tb.Helper()
	x := indexerWith(tb)
	for _, name := range []string{"a", "b"} {
		object := metav1.PartialObjectMetadata{
			APIVersion: apiVersion, Kind: kind,
			Namespace: "n", Name: name, Labels: map[string]string{"app": "web"},
		}
		raw, jsonErr := json.Marshal(object)
		body, bodyErr := object.Marshal()
		envelope, envelopeErr := (&runtime.Unknown{APIVersion: apiVersion, Kind: kind, Raw: body}).Marshal()
		if format == wire.Protobuf {
			raw = append([]byte("k8s\x00"), envelope...)
		}
		o, err := wire.Scan(format, raw)
		if err = errors.Join(jsonErr, bodyErr, envelopeErr, err); err != nil {
			tb.Fatal(err)
		}
		put(x, o)
	}
	return x
}

// readEveryWay reads x as T, and describes the result of each read. A second Get takes the path that keeps decoded values.
func readEveryWay[T any](x *indexer.Indexer) string {
	var results []string
	record := func(objects int, err error) {
		if errors.Is(err, wire.ErrWrongKind) {
			err = wire.ErrWrongKind
		}
		results = append(results, fmt.Sprint(objects, " ", err))
	}
	for range 3 {
		_, _, err := indexer.Read[T](x).Get(key("a"))
		record(map[bool]int{true: 1}[err == nil], err)
	}
	list, err := indexer.Read[T](x).List("")
	record(len(list), err)
	list, err = indexer.ReadIndex[T](indexer.AddIndex(x, "app", indexer.Label("app")), "web")
	record(len(list), err)
	return strings.Join(results, ", ")
}

// Handwritten and Embedding are partial views, whose names say nothing about a kind.
type (
	Handwritten struct {
		metav1.TypeMeta   `json:",inline"`
		metav1.ObjectMeta `json:"metadata"`
	}
	Embedding struct{ corev1.ConfigMap }
)

func TestReadFailsOnlyForTheTypeOfAnotherKind(t *testing.T) {
	const (
		accepted = "1 <nil>, 1 <nil>, 1 <nil>, 2 <nil>, 2 <nil>"
		rejected = "0 wrong kind, 0 wrong kind, 0 wrong kind, 0 wrong kind, 0 wrong kind"
	)
	for name, c := range map[string]struct {
		read             func(*indexer.Indexer) string
		apiVersion, kind string
		want             string
		jsonOnly         bool
	}{
		"same kind":              {readEveryWay[corev1.ConfigMap], "v1", "ConfigMap", accepted, false},
		"same kind, pointer":     {readEveryWay[*appsv1.Deployment], "apps/v1", "Deployment", accepted, false},
		"other kind":             {readEveryWay[corev1.Secret], "v1", "ConfigMap", rejected, false},
		"other kind, pointer":    {readEveryWay[*corev1.Secret], "v1", "ConfigMap", rejected, false},
		"other group":            {readEveryWay[eventsv1.Event], "v1", "Event", rejected, false},
		"other version":          {readEveryWay[appsv1.Deployment], "apps/v1beta2", "Deployment", accepted, false},
		"custom group":           {readEveryWay[corev1.Service], "serving.knative.dev/v1", "Service", rejected, true},
		"similar custom group":   {readEveryWay[appsv1.StatefulSet], "apps.kruise.io/v1", "StatefulSet", rejected, true},
		"generated, same kind":   {readEveryWay[carpv1.Carp], "example.com/v2", "Carp", accepted, false},
		"generated, other kind":  {readEveryWay[carpv1.Carp], "v1", "ConfigMap", rejected, false},
		"object without a kind":  {readEveryWay[corev1.Secret], "", "", accepted, true},
		"object without a group": {readEveryWay[appsv1.Deployment], "", "Deployment", accepted, true},
		"metadata-only object":   {readEveryWay[corev1.Secret], "meta.k8s.io/v1", "PartialObjectMetadata", accepted, false},
		"metadata":               {readEveryWay[metav1.PartialObjectMetadata], "v1", "ConfigMap", accepted, false},
		"embedding struct":       {readEveryWay[Embedding], "v1", "ConfigMap", accepted, false},
		"handwritten struct":     {readEveryWay[Handwritten], "v1", "ConfigMap", accepted, true},
		"part of an API type":    {readEveryWay[corev1.PodTemplateSpec], "v1", "Pod", accepted, false},
		"map":                    {readEveryWay[map[string]any], "v1", "ConfigMap", accepted, true},
		"unstructured":           {readEveryWay[*unstructured.Unstructured], "v1", "ConfigMap", accepted, true},
	} {
		for _, format := range []wire.Format{wire.JSON, wire.Protobuf} {
			if c.jsonOnly && format == wire.Protobuf {
				continue
			}
			if got := c.read(cacheOfKind(t, format, c.apiVersion, c.kind)); got != c.want {
				t.Errorf("%s in %s: got %s, want %s", name, format, got, c.want)
			}
		}
	}
}

func TestWrongKindErrorNamesBothKindsOnce(t *testing.T) {
	const want = `decode n/a as v1.Secret: wrong kind: the object is "v1 ConfigMap", not k8s.io/api/core/v1.Secret; use the Go type of the object's kind`
	secrets := indexer.Read[corev1.Secret](cacheOfKind(t, wire.Protobuf, "v1", "ConfigMap"))
	if secret, found, err := secrets.Get(key("a")); secret.Name != "" || !found || fmt.Sprint(err) != want {
		t.Errorf("Get = %q, %t, %v; want an empty object, true and %s", secret.Name, found, err, want)
	}
	if _, err := secrets.List(""); fmt.Sprint(err) != want {
		t.Errorf("List returned %v, want %s", err, want)
	}
}

func TestKindIsFoundAnywhereInJSON(t *testing.T) {
	x := indexerWith(t, scan(t, ` { "data": {"kind": "Secret"}, "metadata": {"namespace": "n", "name": "a"}, "kind": "Config\u004dap", "apiVersion": "v1" }`))
	if configMap, _, err := indexer.Read[corev1.ConfigMap](x).Get(key("a")); err != nil || configMap.Data["kind"] != "Secret" {
		t.Errorf("reading a ConfigMap returned %v, %v", configMap.Data, err)
	}
	if _, _, err := indexer.Read[corev1.Secret](x).Get(key("a")); !errors.Is(err, wire.ErrWrongKind) {
		t.Errorf("reading a Secret returned %v, want ErrWrongKind", err)
	}
}

func BenchmarkCheckKind(b *testing.B) {
	for _, format := range []wire.Format{wire.JSON, wire.Protobuf} {
		o, _ := cacheOfKind(b, format, "apps/v1", "Deployment").Object(key("a"))
		b.Run(format.String(), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if err := wire.CheckKind[appsv1.Deployment](o); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
