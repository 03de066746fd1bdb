package wire_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"reflect"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"millrace/wire"
)

func TestDecodeReturnsIndependentCopy(t *testing.T) {
	o := scan(t, pod)
	first, err := wire.Decode[*corev1.Pod](o)
	if err != nil {
		t.Fatal(err)
	}
	first.Labels["tekton.dev/taskRun"] = "changed"
	first.Spec.Containers[0].Args[0] = "changed"
	second, err := wire.Decode[*corev1.Pod](o)
	if err != nil {
		t.Fatal(err)
	}
	if string(o.Bytes()) != pod || second.Labels["tekton.dev/taskRun"] != "hello" || second.Spec.Containers[0].Args[0] == "changed" {
		t.Error("modifying the decoded pod changed the Object")
	}
}

// Guarantee 4: a decoded value shares no memory with the Object. FieldsV1 in managedFields is the likeliest field
// to alias, because it stores raw bytes.
func TestDecodeDoesNotAliasObject(t *testing.T) {
	o := scan(t, pod)
	p, err := wire.Decode[corev1.Pod](o)
	if err != nil {
		t.Fatal(err)
	}
	want, err := p.Marshal()
	if err != nil {
		t.Fatal(err)
	}
	before := bytes.Clone(o.Bytes())
	clear(o.Bytes()) // overwrite the source bytes to detect aliasing
	got, err := p.Marshal()
	copy(o.Bytes(), before)
	if err != nil || !bytes.Equal(got, want) {
		t.Error("the decoded pod has changed with the bytes it was decoded from")
	}
}

func TestDecodeIsCaseSensitive(t *testing.T) {
	p, err := wire.Decode[corev1.Pod](scan(t, `{"metadata":{"name":"a"},"Spec":{"nodeName":"x"},"spec":{"NodeName":"y"}}`))
	if err != nil || p.Spec.NodeName != "" {
		t.Errorf("node %q, %v", p.Spec.NodeName, err)
	}
}

func TestDecodeTypeMismatchIsDecodeError(t *testing.T) {
	o := scan(t, `{"metadata":{"name":"a","namespace":"n"},"spec":{"containers":5}}`)
	_, err := wire.Decode[corev1.Pod](o)
	var decode *wire.DecodeError
	if !errors.As(err, &decode) {
		t.Fatalf("decoding returned the %T %v, want a DecodeError", err, err)
	}
	if decode.Key != o.Key() || decode.Type != "v1.Pod" || !strings.Contains(err.Error(), "n/a") {
		t.Errorf("%v of type %q: %v", decode.Key, decode.Type, err)
	}
}

func TestDecodedListItemGetsKindAndAPIVersionFromItsList(t *testing.T) {
	items, _, err := list(`{"kind":"PodList","apiVersion":"v1","items":[` + pod + `]}`)
	if err != nil {
		t.Fatal(err)
	}
	u, err := wire.Decode[unstructured.Unstructured](items[0])
	if err != nil || u.GetKind() != "Pod" || u.GetAPIVersion() != "v1" {
		t.Errorf("decoded the kind %s %s with the error %v, want v1 Pod", u.GetAPIVersion(), u.GetKind(), err)
	}
}

func TestDecodingOnlyTheChangesGivesTheWholeObjectAndKeepsTheOldOne(t *testing.T) {
	for format, encode := range map[string]func(*corev1.Pod) *wire.Object{
		"JSON": func(p *corev1.Pod) *wire.Object {
			raw, err := json.Marshal(p)
			if err != nil {
				t.Fatal(err)
			}
			return scan(t, string(raw))
		},
		"protobuf": func(p *corev1.Pod) *wire.Object { return scanProtobuf(t, p) },
	} {
		decode := func(o *wire.Object) (p corev1.Pod) {
			if err := o.DecodeInto(&p); err != nil {
				t.Fatal(err)
			}
			return p
		}
		samples := newSamples(1)
		first := samples.pod()
		newStatus, noLabels := first.DeepCopy(), first.DeepCopy()
		newStatus.Status.Message, noLabels.Labels = "changed", nil
		for n, next := range []*corev1.Pod{first, newStatus, noLabels, samples.pod()} {
			before, o := encode(first), encode(next)
			old := decode(before)
			got := old
			err := o.DecodeChangesInto(&got, before)
			if err != nil || !reflect.DeepEqual(got, decode(o)) || got.Name != next.Name || !reflect.DeepEqual(old, decode(before)) {
				t.Errorf("%s, change %d: got %v, %v from %v", format, n, &got, err, &old)
			}
		}
	}
}
