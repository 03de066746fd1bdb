package pod

import (
	"strings"
	"testing"

	"millrace/crds"
)

// The collector prints a value once per argument, and the controller joins the lines.
func TestCollectorListsEachResultOnce(t *testing.T) {
	const spec = `
taskSpec:
  results: [{name: replicas}, {name: replicas}]
  steps: [{name: count, image: x, script: x, results: [{name: shard}, {name: shard}]}]`
	args := strings.Join(podBuilder{Spec: parseRun(t, spec).Spec.TaskSpec}.resultsSidecar(crds.PodTemplate{}).Args, " ")
	if strings.Count(args, "replicas") != 1 || strings.Count(args, "step-count/shard") != 1 {
		t.Errorf("collector arguments: %s", args)
	}
}
