package pipelinerun

import (
	"fmt"
	"slices"
	"strconv"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

// The previous release started this run and stopped at each point of creating its
// matrix. It merged the first two include entries, hashed the index into long names
// and did not expand param values.
func TestLegacyRunCompletes(t *testing.T) {
	names := []string{
		"rrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrfa85bc3e53ff9608682883b906660db3",
		"rrrrrrrrrrrrrrrrrrrrrrrrrrrrrrr0f44052d79530d8c8f54fe567456cf38",
	}
	for existing := range len(names) + 1 {
		w := newWorld(t, parse(t, `
metadata: {name: rrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrr, uid: legacy}
spec:
  pipelineRef: {name: deleted}
  timeouts: {pipeline: 3h}
  workspaces: [{name: w, volumeClaimTemplate: {spec: {}}}]
status:
  startTime: "2026-01-01T00:00:00Z"
  conditions: [{type: Succeeded, status: Unknown, reason: Started}]
  pipelineSpec:
    params: [{name: dir, default: $(context.pipelineRun.uid)}, {name: greeting, default: hello}]
    workspaces: [{name: w}]
    tasks:
    - name: mmmmmmmmmmmmmmmmmmmmmmmmmmmmmm
      matrix:
        include:
        - params: [{name: os, value: linux}]
        - params: [{name: os, value: linux}, {name: flags, value: race}]
        - params: [{name: os, value: mac}]
      taskRef: {name: build}
    finally:
    - name: f
      workspaces: [{name: w, subPath: $(params.dir)}]
      taskSpec: {steps: [{image: x, script: $(params.greeting), args: ["$(tasks.mmmmmmmmmmmmmmmmmmmmmmmmmmmmmm.results.r[*])"]}]}
`))
		for _, name := range names[:existing] {
			w.children = append(w.children, child{Kind: crds.KindTaskRun, Name: name, UID: types.UID(name), PipelineTask: w.run.Status.PipelineSpec.Tasks[0].Name})
		}
		w.reconcile()
		if !slices.Equal(w.created, names[existing:]) {
			t.Fatalf("created %v, want %v", w.created, names[existing:])
		}
		if run := w.taskRuns[names[1]]; run != nil && text(run.Spec.Params) != `[{"name":"os","value":"mac"}]` {
			t.Errorf("second combination: %s", text(run.Spec.Params))
		}
		for i, name := range names {
			w.end(name, "Succeeded", crds.TaskRunResult{Name: "r", Value: crds.NewString(strconv.Itoa(i))})
		}
		w.reconcile()
		spec := w.taskRuns[w.run.Name+"-f"].Spec
		step, binding := spec.TaskSpec.Steps[0], spec.Workspaces[0]
		got := fmt.Sprintln(step.Script, step.Args, binding.PersistentVolumeClaim.ClaimName, binding.SubPath, spec.Timeout.Duration)
		if want := "hello [0 1] pvc-ab5c080ea4 $(context.pipelineRun.uid) 3h0m0s\n"; got != want {
			t.Errorf("finally task: got %q, want %q", got, want)
		}
		w.end(w.run.Name+"-f", "Succeeded")
		w.reconcile()
		if got := w.run.Succeeded(); got.Reason != "Succeeded" {
			t.Errorf("condition: %+v", got)
		}
	}
}
