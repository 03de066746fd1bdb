package pipelinerun

import (
	"strings"
	"testing"

	"millrace/crds"
	"millrace/crds/defaulting"
)

func TestStatusOmitsDescriptionsUnlessConfiguredToKeepThem(t *testing.T) {
	for keep, want := range map[bool]int{false: 0, true: 3} {
		cl := newCluster(t, `
kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    description: prose
    params: [{name: p, default: x}]
    tasks: [{name: a, description: prose, taskSpec: {description: prose, steps: [{image: $(params.p)}]}}]
`)
		cl.rec = New(Config{OmitDescriptions: !keep}, Parts{Caches: cl.cachesOf(), Client: cl.server, Gate: cl.gate, Recorder: cl})
		cl.settleAll()
		run := cl.pipelineRun("run")
		if got := strings.Count(text(run.Status.PipelineSpec), "prose"); got != want {
			t.Errorf("keep %v: %d descriptions in the status, want %d", keep, got, want)
		}
		if got := cl.taskRun("run-a").Spec.TaskSpec.Description; (got == "prose") != keep {
			t.Errorf("keep %v: the child's description is %q", keep, got)
		}
		defaulting.Defaults{}.PipelineSpec(run.Spec.PipelineSpec)
		if !RanPipeline(run, &crds.Pipeline{Spec: *run.Spec.PipelineSpec}) {
			t.Errorf("keep %v: the stored pipeline differs from the one that ran", keep)
		}
	}
}
