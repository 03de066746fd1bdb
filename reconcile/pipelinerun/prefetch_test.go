package pipelinerun

import (
	"encoding/json"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

func TestResultReachesTheNextTaskWithOnePlanAndOneRead(t *testing.T) {
	run := &crds.PipelineRun{Spec: crds.PipelineRunSpec{PipelineSpec: &crds.PipelineSpec{Tasks: shapes["chain"](2)}}}
	run.Kind, run.Name = crds.KindPipelineRun, "run"
	c := newCluster(t, string(must(json.Marshal(run))))
	c.settle(nil)
	plans := 0
	c.rec.parts.Trace.Planned = func(types.NamespacedName, Plan) { plans++ }
	for i := range 2 { // no task uses the result of the second task, so it is not read
		c.patch(crds.ResourceTaskRuns, c.created[i], `{"status":{"results":[{"name":"r","type":"string","value":"emitted"}],`+
			`"conditions":[{"type":"Succeeded","status":"True","reason":"Succeeded"}]}}`)
		must(c.rec.Reconcile(t.Context(), runKey))
		if plans != i+1 || c.decodedTRs != 1 {
			t.Fatalf("after task %d: %d plans and %d reads, want %d and 1", i, plans, c.decodedTRs, i+1)
		}
	}
	if got := must(c.GetTaskRun(t.Context(), keyInSameNamespace(runKey, c.created[1]))).Spec.Params[0].Value.StringVal; got != "emitted" {
		t.Errorf("the second task got %q, want the result", got)
	}
}
