package indexer_test

import (
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/indexer"
	"millrace/wire"
)

func TestReaderReturnsPrivateCopies(t *testing.T) {
	x := indexerWith(t, obj(t, "a", "u1", "1", "app=web"))
	pods := indexer.Read[*corev1.Pod](x)
	p, ok, err := pods.Get(key("a"))
	if err != nil || !ok || p.Labels["app"] != "web" {
		t.Fatalf("Get = %v, %v, %v; want the pod with app=web", p, ok, err)
	}
	p.Labels["app"] = "changed"
	again, _, _ := pods.Get(key("a"))
	if again.Labels["app"] != "web" {
		t.Error("modifying a returned object changed the cache")
	}
	if s := x.Stats(); s.Reads != 2 || s.Decodes != 1 {
		t.Errorf("got %d reads and %d decodes, want 2 and 1", s.Reads, s.Decodes)
	}
}

func TestGetOfMissingObjectDoesNotDecode(t *testing.T) {
	x := indexerWith(t)
	p, ok, err := indexer.Read[*corev1.Pod](x).Get(key("a"))
	if p != nil || ok || err != nil || x.Stats().Decodes != 0 {
		t.Errorf("Get of a missing pod = %v, %v, %v with %d decodes; want nil, false, nil and 0", p, ok, err, x.Stats().Decodes)
	}
}

func TestReaderListsInKeyOrder(t *testing.T) {
	x := indexerWith(t, obj(t, "b", "u2", "1", "app=web", "^o1"), obj(t, "a", "u1", "1", "app=web"), scan(t, `{"metadata":{"namespace":"m","name":"c"}}`))
	list, err := indexer.Read[metav1.PartialObjectMetadata](x).List("n")
	if err != nil || len(list) != 2 || list[0].Name != "a" || list[1].Name != "b" {
		t.Errorf("List of one namespace = %v, %v; want a and b", list, err)
	}
	list, err = indexer.Read[metav1.PartialObjectMetadata](x).List("")
	if err != nil || len(list) != 3 || list[0].Name != "c" {
		t.Errorf("List of all namespaces = %v, %v; want three objects, c first", list, err)
	}
	apps := indexer.AddIndex(x, "app", indexer.Label("app"))
	pods, err := indexer.ReadIndex[corev1.Pod](apps, "web")
	if err != nil || len(pods) != 2 || pods[0].Name != "a" || pods[1].Name != "b" {
		t.Errorf("ReadIndex = %v, %v; want a and b", pods, err)
	}
}

// Guarantee 9: an object that fails to decode does not prevent reading other objects.
func TestDecodeErrorAffectsOnlyOneObject(t *testing.T) {
	bad := scan(t, `{"metadata":{"namespace":"n","name":"bad"},"spec":{"nodeName":7}}`)
	x := indexerWith(t, obj(t, "a", "u1", "1"), bad, obj(t, "c", "u3", "1"))
	pods := indexer.Read[corev1.Pod](x)
	var decode *wire.DecodeError
	if _, ok, err := pods.Get(bad.Key()); !ok || !errors.As(err, &decode) || decode.Key != bad.Key() {
		t.Errorf("Get of an undecodable object = %v, %v; want true and its DecodeError", ok, err)
	}
	list, err := pods.List("n")
	if len(list) != 2 || !errors.As(err, &decode) || decode.Key != bad.Key() {
		t.Errorf("List returned %d objects and %v, want 2 and a DecodeError", len(list), err)
	}
}
