package pipelinerun

import (
	"fmt"
	"testing"
	"testing/synctest"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/reconcile/pipelinerun/internal/dag"
)

// A user who retries a TaskRun by copying it also copies its labels and owner reference. The copy must not affect the PipelineRun.
func TestPipelineRunDoesNotAdoptAUsersCopyOfItsTaskRun(t *testing.T) {
	const (
		one  = `{name: a, taskSpec: {steps: [{image: x}]}}`
		skip = `{name: a, when: [{input: x, operator: in, values: [y]}], taskSpec: {steps: [{image: x}]}}`
		many = `{name: a, matrix: {params: [{name: p, value: [v, w]}]}, taskSpec: {params: [{name: p}], steps: [{image: x}]}}`
		sole = `{name: a, matrix: {params: [{name: p, value: [v]}]}, taskSpec: {params: [{name: p}], steps: [{image: x}]}}`
	)
	for name, tc := range map[string]struct {
		task  string
		runs  []string // the real children of task a
		copy  string
		kind  string
		ended corev1.ConditionStatus
	}{
		"failed copy":                     {one, []string{"run-a"}, "run-a-again", crds.KindTaskRun, corev1.ConditionFalse},
		"running copy":                    {one, []string{"run-a"}, "run-a-again", crds.KindTaskRun, ""},
		"same name, different kind":       {one, []string{"run-a"}, "run-a", crds.KindCustomRun, ""},
		"numeric suffix":                  {one, []string{"run-a"}, "run-a-1", crds.KindTaskRun, ""},
		"skipped task":                    {skip, nil, "run-a-again", crds.KindTaskRun, ""},
		"matrix":                          {many, []string{"run-a-0", "run-a-1"}, "run-a-1-again", crds.KindTaskRun, corev1.ConditionFalse},
		"matrix, no index":                {many, []string{"run-a-0", "run-a-1"}, "run-a", crds.KindTaskRun, ""},
		"matrix, next index":              {many, []string{"run-a-0", "run-a-1"}, "run-a-2", crds.KindTaskRun, corev1.ConditionFalse},
		"single combination, next index":  {sole, []string{"run-a"}, "run-a-1", crds.KindTaskRun, ""},
		"single combination, failed copy": {sole, []string{"run-a"}, "run-a-again", crds.KindTaskRun, corev1.ConditionFalse},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, parse(t, "{metadata: {name: run}, spec: {pipelineSpec: {tasks: ["+tc.task+
				", {name: b, runAfter: [a], taskSpec: {steps: [{image: x}]}}, {name: c, taskSpec: {steps: [{image: x}]}}]}}}"))
			w.reconcile()
			for _, run := range tc.runs {
				w.end(run, "Succeeded")
			}
			w.reconcile()
			before := text(w.run.Status)
			w.children = append(w.children, dag.Child{Kind: tc.kind, Name: tc.copy, UID: "copy", PipelineTask: "a", Status: tc.ended})
			w.reconcile()
			if after := text(w.run.Status); after != before {
				t.Errorf("with the copy the status is\n%s\nand was\n%s", after, before)
			}
			for _, run := range w.created {
				w.end(run, "Succeeded")
			}
			w.reconcile()
			if end := w.run.Succeeded(); end.Status != corev1.ConditionTrue || len(w.run.Status.ChildReferences) != len(w.created) {
				t.Errorf("unexpected condition %+v and %+v", end, w.run.Status.ChildReferences)
			}
		})
	}
}

// A matrix of literal values has a known number of children, even if the task's other params use results.
func TestManuallyCopiedTaskRunIsIgnoredByAMatrixTaskThatUsesResults(t *testing.T) {
	w := newWorld(t, parse(t, `{metadata: {name: run}, spec: {pipelineSpec: {tasks: [
		{name: z, taskSpec: {results: [{name: r}], steps: [{image: x}]}},
		{name: a, params: [{name: q, value: $(tasks.z.results.r)}], matrix: {params: [{name: p, value: [v, w]}]}, `+
		`taskSpec: {params: [{name: p}, {name: q}], steps: [{image: x}]}}]}}}`))
	w.reconcile()
	w.end("run-z", "Succeeded", crds.TaskRunResult{Name: "r", Value: crds.NewString("said")})
	w.reconcile()
	w.children = append(w.children, dag.Child{Kind: crds.KindTaskRun, Name: "run-a-2", UID: "copy", PipelineTask: "a", Status: corev1.ConditionFalse})
	w.end("run-a-0", "Succeeded")
	w.end("run-a-1", "Succeeded")
	w.reconcile()
	if end := w.run.Succeeded(); end.Status != corev1.ConditionTrue || len(w.run.Status.ChildReferences) != 3 {
		t.Errorf("unexpected condition %+v and %+v", end, w.run.Status.ChildReferences)
	}
}

// A user copies a matrix child before the status records any child. The reconciler must still create the missing
// combination, and must not wait for the copy to complete.
func TestMatrixTaskSucceedsWithoutWaitingForAUsersCopyOfItsTaskRun(t *testing.T) {
	const many = "{kind: PipelineRun, metadata: {name: run}, " +
		"spec: {pipelineSpec: {tasks: [{name: a, matrix: {params: [{name: p, value: [v, w]}]}, taskSpec: {params: [{name: p}], steps: [{image: x}]}}]}}}"
	for _, copied := range []string{"run-a", "run-a-2", "run-a-again"} {
		for _, there := range [][]string{{"run-a-0"}, {"run-a-0", "run-a-1"}} {
			t.Run(fmt.Sprint(copied, " beside ", there), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					c := newCluster(t, many)
					for _, name := range append(there, copied) {
						c.insertChild(crds.ResourceTaskRuns, crds.KindTaskRun, name)
					}
					for _, name := range there {
						c.setCondition(name, corev1.ConditionTrue, "Succeeded")
					}
					c.settle(nil)
					if len(there) == 1 {
						c.setCondition("run-a-1", corev1.ConditionTrue, "Succeeded")
						c.settle(nil)
					}
					if end, refs := c.run().Succeeded(), c.run().Status.ChildReferences; end.Status != corev1.ConditionTrue ||
						len(refs) != 2 || refs[0].Name != "run-a-0" || refs[1].Name != "run-a-1" {
						t.Errorf("unexpected condition %+v, of %+v", end, refs)
					}
				})
			})
		}
	}
}

func TestChildMissingFromTheStatusIsFoundByName(t *testing.T) {
	w := newWorld(t, parse(t, "{metadata: {name: run}, "+
		"spec: {pipelineSpec: {tasks: [{name: a, matrix: {params: [{name: p, value: [v, w]}]}, taskSpec: {params: [{name: p}], steps: [{image: x}]}}]}}}"))
	w.reconcile()
	for _, label := range []string{"a", ""} {
		w.run.Status.ChildReferences = w.run.Status.ChildReferences[:1] // drops the second child from the status
		w.child("run-a-1").PipelineTask = label
		w.reconcile()
		if refs := w.run.Status.ChildReferences; len(refs) != 2 || refs[1].Name != "run-a-1" {
			t.Errorf("labelled %q: %+v", label, refs)
		}
	}
}
