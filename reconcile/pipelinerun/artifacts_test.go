package pipelinerun

import (
	"strings"
	"testing"

	"millrace/crds"
	"millrace/reconcile/pipelinerun/internal/dag"
)

const artifactsRun = `
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: a, matrix: {params: [{name: p, value: [u, v]}]}, taskSpec: {params: [{name: p}], steps: [{image: x}]}}
    - {name: b, params: [{name: p, value: $(tasks.a.outputs)}], taskSpec: {steps: [{image: x, script: $(tasks.a.outputs.o) $(tasks.a.inputs.none)}]}}
`

func TestLaterTaskReceivesTheArtifactsOfAllMatrixCombinations(t *testing.T) {
	w := newWorld(t, parse(t, artifactsRun))
	w.config.Artifacts = true
	w.reconcile()
	for name, uri := range map[string]string{"run-a-0": "first", "run-a-1": "$(context.pipelineRun.name)"} {
		artifacts := &crds.Artifacts{Outputs: []crds.Artifact{{Name: "o", Values: []crds.ArtifactValue{{URI: uri}}}, {Name: "second"}}}
		w.end(name, "Succeeded", dag.TaskRunResults(&crds.TaskRun{Status: crds.TaskRunStatus{Artifacts: artifacts}})...)
	}
	w.reconcile()
	const want = `[{"uri":"first"},{"uri":"$(context.pipelineRun.name)"}]`
	if spec := w.taskRuns["run-b"].Spec; spec.Params[0].Value.StringVal != want || spec.TaskSpec.Steps[0].Script != want+" $(tasks.a.inputs.none)" {
		t.Errorf("child: %s", text(spec))
	}
}

func TestReconcilerEnforcesFeatureFlagsWithoutTheWebhook(t *testing.T) {
	for _, c := range []struct {
		config Config
		want   string
	}{
		{Config{}, "enable-artifacts"},
		{Config{Stable: true}, "enable-api-fields"},
		{Config{DisableInlineSpec: []string{"pipeline"}}, "disable-inline-spec"},
		{Config{DisableInlineSpec: []string{"pipelinerun"}}, "disable-inline-spec"},
	} {
		w := newWorld(t, parse(t, artifactsRun))
		w.config = c.config
		w.reconcile()
		if got := w.run.Succeeded(); got.Status != "False" || !strings.Contains(got.Message, c.want) || len(w.created) > 0 {
			t.Errorf("%s: %+v, children %v", c.want, got, w.created)
		}
	}
}
