//go:build e2e

package parity

import (
	"bytes"
	"context"
	"flag"
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"sigs.k8s.io/yaml"

	"millrace/crds"
)

var prestart = flag.Bool("prestart", false, "turn prestart on in every PipelineRun, and skip the files that have none")

// withAnnotation adds an annotation to each object of the given kinds in a file. It skips the test if there is none.
func withAnnotation(t *testing.T, text []byte, key, value string, kinds ...string) []byte {
	t.Helper()
	var documents [][]byte
	found := false
	for _, document := range documentSeparator.Split(string(text), -1) {
		raw, err := yaml.YAMLToJSON([]byte(document))
		var object unstructured.Unstructured
		if err != nil || object.UnmarshalJSON(raw) != nil || !slices.Contains(kinds, object.GetKind()) {
			documents = append(documents, []byte(document))
			continue
		}
		check(t, unstructured.SetNestedField(object.Object, value, "metadata", "annotations", key))
		raw, err = yaml.Marshal(object.Object)
		check(t, err)
		documents, found = append(documents, raw), true
	}
	if !found {
		t.Skipf("no object of the kinds %v", kinds)
	}
	return bytes.Join(documents, []byte("\n---\n"))
}

// checkWaitingPods fails if an unused prestarted pod remains after the runs complete, and returns how many prestarted
// pods were used.
func checkWaitingPods(t *testing.T, pods typedcorev1.PodInterface) (adopted int) {
	t.Helper()
	if err := wait.PollUntilContextTimeout(t.Context(), 500*time.Millisecond, *timeout, true, func(ctx context.Context) (bool, error) {
		waiting, err := pods.List(ctx, metav1.ListOptions{LabelSelector: crds.LabelWaiting})
		return err == nil && len(waiting.Items) == 0, err
	}); err != nil {
		t.Errorf("waiting pods remain: %v", err)
	}
	all, err := pods.List(t.Context(), metav1.ListOptions{})
	check(t, err)
	for _, pod := range all.Items {
		if pod.Annotations["millrace.dev/late-values"] != "" {
			adopted++
		}
	}
	t.Logf("%d of %d pods were prestarted", adopted, len(all.Items))
	return adopted
}
