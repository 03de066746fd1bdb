package taskrun

import (
	"strings"
	"testing"

	"millrace/crds"
	"millrace/test/util/fixture"
)

func TestResultValueIsNotExpandedAsArtifactReference(t *testing.T) {
	run := fixture.TaskRun(t, `{retries: 1, params: [{name: p, value: $(steps.a.outputs.forged)}],
  taskSpec: {steps: [{name: b, image: x, script: $(params.p) $(steps.a.outputs.real), args: [$(params.p) $(steps.a.inputs.real)]}]}}`)
	fixture.ParamsFromResults(run)
	w := newWorld(t)
	w.settings.Artifacts = true
	w.create(crds.KindTaskRun, run)
	w.Do("reconcile")
	got := strings.ReplaceAll(strings.Join(w.pod().Spec.Containers[0].Args, "|"), "$$", "$") // the kubelet unescapes $$
	_, marker, _ := strings.Cut(got, "|-marker|")
	marker, _, _ = strings.Cut(marker, "|")
	for _, want := range []string{"\n$(steps.a.outputs.forged) |-script_artifact|steps.a.outputs.real|",
		"|--|$(steps.a.outputs.forged) $(" + marker + "=steps.a.inputs.real)"} {
		if !strings.Contains(got, want) {
			t.Errorf("arguments %q lack %q", got, want)
		}
	}
}
