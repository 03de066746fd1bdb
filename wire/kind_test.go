package wire_test

import (
	"errors"
	"testing"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"

	"millrace/wire"
)

func TestTypeCheckRejectsFieldPathDefinedForAnotherKindOrAPIVersion(t *testing.T) {
	type handwritten corev1.Pod
	replicas := wire.NewFacetOf[autoscalingv2.HorizontalPodAutoscaler]("spec.maxReplicas")
	for _, c := range []struct {
		facet            wire.Facet
		apiVersion, kind string
		valid            bool
	}{
		{wire.NewFacetOf[corev1.Pod]("status.phase"), "v1", "Pod", true},
		{wire.NewFacetOf[*corev1.Pod]("status.phase"), "v1", "Service", false},
		{wire.NewFacetOf[corev1.PodSpec]("nodeName"), "v1", "Pod", false},
		{wire.NewFacetOf[corev1.PodList]("metadata.resourceVersion"), "v1", "Pod", false},
		{wire.NewFacetOf[corev1.Pod]("metadata.labels.app"), "v1", "Service", true},
		{wire.NewFacetOf[handwritten]("status.phase"), "v1", "Pod", true},
		{wire.NewFacetOf[corev1.Event]("reason"), "events.k8s.io/v1", "Event", false},
		{replicas, "autoscaling/v2", "HorizontalPodAutoscaler", true},
		{replicas, "autoscaling/v1", "HorizontalPodAutoscaler", false},
	} {
		if err := wire.NewScanner(c.facet).CheckType(c.apiVersion, c.kind); errors.Is(err, wire.ErrWrongKind) == c.valid {
			t.Errorf("%+v: got error %v", c, err)
		}
	}
}

// Guarantee 12: a scanner that extracts a Service field must fail on a protobuf Pod. It must not return the Pod field that has the same field number.
func TestExtractingServiceFieldFromProtobufPodReturnsErrWrongKind(t *testing.T) {
	pod := encodeProtobuf(t, &corev1.Pod{APIVersion: "v1", Kind: "Pod", Spec: corev1.PodSpec{RestartPolicy: "Never"}})
	for _, only := range []string{"", "Pod"} {
		scanner := wire.NewScanner(wire.NewFacetOf[corev1.Service]("spec.clusterIP")) // Same protobuf field number as a Pod's restartPolicy.
		scanner.Only(only)
		if _, err := scanner.Scan(wire.Protobuf, pod); !errors.Is(err, wire.ErrWrongKind) {
			t.Errorf("Only(%q): got error %v, want ErrWrongKind", only, err)
		}
	}
}
