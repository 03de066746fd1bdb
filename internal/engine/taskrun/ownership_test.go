package taskrun

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/test/util/reconciletest"
)

// podWithVolumeFields returns a created pod whose managedFields list the given number of volumes.
func podWithVolumeFields(volumes int) *corev1.Pod {
	var list strings.Builder
	for i := range volumes {
		fmt.Fprintf(&list, `,"k:{\"name\":\"volume-%d\"}":{".":{},"f:emptyDir":{},"f:name":{}}`, i)
	}
	fields := `{"f:metadata":{"f:labels":{"f:a":{}}},"f:spec":{"f:activeDeadlineSeconds":{},"f:volumes":{".":{}` + list.String() + `},` +
		`"f:containers":{"k:a":{".":{},"f:args":{},"f:env":{},"f:image":{},"f:name":{},"f:resources":{"f:limits":{}},"f:volumeMounts":{}}}}}`
	return &corev1.Pod{APIVersion: "v1", Kind: "Pod",
		Namespace: "ns", Name: "x", UID: "uid-1", ManagedFields: []metav1.ManagedFieldsEntry{{Manager: "millrace", FieldsV1: metav1.NewFieldsV1(fields)}}}
}

func TestOnlyLargePodsDisownTheirImmutableFields(t *testing.T) {
	const patch = `PATCH /api/v1/namespaces/ns/pods/x application/json-patch+json [{"op":"test","path":"/metadata/uid","value":"uid-1"},` +
		`{"op":"test","path":"/metadata/managedFields/0/manager","value":"millrace"},{"op":"replace","path":"/metadata/managedFields/0/fieldsV1",` +
		`"value":{"f:metadata":{"f:labels":{"f:a":{}}},"f:spec":{"f:activeDeadlineSeconds":{},` +
		`"f:containers":{"k:a":{".":{},"f:image":{},"f:name":{},"f:resources":{"f:limits":{}}}}}}}]`
	for volumes, want := range map[int][]string{10: nil, 100: {patch}} {
		server := &reconciletest.Stub{Answer: podWithVolumeFields(volumes)}
		if _, err := clientOf(server).CreatePod(t.Context(), podWithVolumeFields(0)); err != nil {
			t.Fatal(err)
		}
		if got := server.Seen[1:]; !slices.Equal(got, want) {
			t.Errorf("%d volumes: after the creation, got %q, want %q", volumes, got, want)
		}
	}
}

func TestDisowningTriesTheSecondEntryOnlyAfterAFailedTest(t *testing.T) {
	for status, want := range map[int]int{422: 2, 403: 1, 500: 1} {
		server := &reconciletest.Stub{Status: status}
		clientOf(server).disownImmutableFields(t.Context(), podWithVolumeFields(100))
		if len(server.Seen) != want || !strings.Contains(server.Seen[want-1], fmt.Sprintf("/managedFields/%d/fieldsV1", want-1)) {
			t.Errorf("after status %d: got %q, want %d requests", status, server.Seen, want)
		}
	}
}
