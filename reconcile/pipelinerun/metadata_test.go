package pipelinerun

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

func TestPendingOrInvalidRunStillGetsThePipelineLabel(t *testing.T) {
	const pipeline = `
apiVersion: tekton.dev/v1
kind: Pipeline
metadata: {name: p, labels: {team: a}}
spec: {params: [{name: need}], tasks: [{name: t, taskSpec: {steps: [{image: x}]}}]}
`
	for _, c := range []struct{ spec, reason, labels string }{
		{"{pipelineRef: {name: p}}", "ParameterMissing", "map[team:a tekton.dev/pipeline:p]"},
		{"{pipelineRef: {name: absent}}", "CouldntGetPipeline", "map[tekton.dev/pipeline:absent]"},
		{"{pipelineRef: {name: p}, status: PipelineRunPending}", "PipelineRunPending", "map[tekton.dev/pipeline:p]"},
		{"{pipelineSpec: {tasks: [{name: a, pipelineRef: {name: absent}}]}}", "CouldntGetPipeline", "map[tekton.dev/pipeline:nightly]"},
	} {
		synctest.Test(t, func(t *testing.T) {
			cl := newCluster(t, pipeline, "apiVersion: tekton.dev/v1\nkind: PipelineRun\nmetadata: {name: run, generateName: nightly-}\nspec: "+c.spec)
			time.Sleep(3 * time.Second) // a newly created run waits briefly for a missing Pipeline
			cl.settleAll()
			if run := cl.run(); run.Succeeded().Reason != c.reason || fmt.Sprint(run.Labels) != c.labels || len(run.Status.ChildReferences) > 0 {
				t.Errorf("%s: want %s with %s and no children, got %s", c.spec, c.reason, c.labels, text(run))
			}
		})
	}
}
