package wire_test

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/wire"
)

// Guarantee 7: an invalid object causes one ScanError, and reading continues with the next object. After a call to Scanner.Only("Pod"),
// objects of other kinds are invalid. A list item without a kind gets its kind from the list.
func TestScannerRestrictedToOneKindRejectsOthers(t *testing.T) {
	about := metav1.ObjectMeta{Namespace: "ci", Name: "b", ResourceVersion: "7"}
	asPod := &corev1.Pod{APIVersion: "v1", Kind: "Pod", ObjectMeta: about}
	asMap := &corev1.ConfigMap{APIVersion: "v1", Kind: "ConfigMap", ObjectMeta: about}
	otherKind := `{"kind":"ConfigMap","apiVersion":"v1","metadata":{"namespace":"ci","name":"b","resourceVersion":"7"}}`

	var scanner wire.Scanner
	scanner.Only("Pod")
	events := map[string]*wire.EventReader{
		"JSON": scanner.Events(wire.JSON, strings.NewReader(`{"type":"MODIFIED","object":`+
			otherKind+`}{"type":"MODIFIED","object":`+strings.Replace(otherKind, "ConfigMap", "Pod", 1)+`}`)),
		"protobuf": scanner.Events(wire.Protobuf,
			bytes.NewReader(append(framed(t, "MODIFIED", encodeProtobuf(t, asMap)), framed(t, "MODIFIED", encodeProtobuf(t, asPod))...))),
	}
	for format, e := range events {
		_, err := e.Next()
		var bad *wire.ScanError
		if !errors.As(err, &bad) || bad.Key.Name != "b" || bad.ResourceVersion != "7" {
			t.Errorf("%s: an event of a ConfigMap: %v", format, err)
		}
		if event, err := e.Next(); err != nil || event.Object.Key().Name != "b" {
			t.Errorf("%s: the next event: %v", format, err)
		}
	}

	lists := map[string]func(func(*wire.Object, error) error) error{
		"JSON": func(item func(*wire.Object, error) error) error {
			_, err := scanner.List(wire.JSON,
				strings.NewReader(`{"kind":"PodList","apiVersion":"v1","metadata":{},"items":[{"metadata":{"name":"a"}},`+otherKind+`]}`), item)
			return err
		},
		"protobuf": func(item func(*wire.Object, error) error) error {
			_, err := scanner.List(wire.Protobuf, bytes.NewReader(listOf(t, "ConfigMapList", tagged(2, 2, marshalled(t, asMap)))), item)
			return err
		},
	}
	wanted := map[string]int{"JSON": 1, "protobuf": 0}
	for format, list := range lists {
		good, bad := 0, 0
		if err := list(func(_ *wire.Object, err error) error {
			if err != nil {
				bad++
			} else {
				good++
			}
			return nil
		}); err != nil {
			t.Errorf("scanning %s failed: %v", format, err)
		}
		if want := wanted[format]; bad != 1 || good != want {
			t.Errorf("%s: %d valid items, want %d; %d invalid items, want 1", format, good, want, bad)
		}
	}
}
