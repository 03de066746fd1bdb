//go:build e2e

package parity

import (
	"maps"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// expectRuntime replaces the values that depend on the cluster's container runtime with those in runtimes/RUNTIME.json.
// The outcomes were recorded on containerd, which therefore has no such file.
func expectRuntime(t *testing.T, client cluster, inputs []*input) {
	t.Helper()
	nodes, err := client.CoreV1().Nodes().List(t.Context(), metav1.ListOptions{Limit: 1})
	check(t, err)
	runtime, _, _ := strings.Cut(nodes.Items[0].Status.NodeInfo.ContainerRuntimeVersion, "://")
	for _, file := range glob(t, "test/parity/runtimes/"+runtime+".json") {
		byInput := readValues(t, fromRoot(file))
		for _, in := range inputs {
			values := byInput[in.name]
			for _, recorded := range in.expected {
				maps.DeleteFunc(recorded, func(key string, _ any) bool { _, replaced := values[key]; return replaced })
			}
			in.expected[file] = values
			in.promises = slices.DeleteFunc(in.promises, func(p promise) bool { _, replaced := values[p.fact]; return replaced })
		}
	}
}
