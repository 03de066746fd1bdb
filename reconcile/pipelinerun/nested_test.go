package pipelinerun

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/crds/defaulting"
	"millrace/reconcile/pipelinerun/internal/check"
	"millrace/reconcile/pipelinerun/internal/runinfo"
)

// settleAll reconciles all PipelineRuns until no reconcile makes an API call.
func (c *cluster) settleAll() {
	c.t.Helper()
	for range 100 {
		before := len(c.Calls)
		for _, name := range slices.Sorted(maps.Keys(c.Objects[crds.ResourcePipelineRuns])) {
			if _, err := c.rec.Reconcile(context.Background(), types.NamespacedName{Namespace: "default", Name: name}); err != nil {
				c.t.Fatal(err)
			}
		}
		if len(c.Calls) == before {
			return
		}
	}
	c.t.Fatal("the reconciler is still making API calls after 100 rounds")
}

func (c *cluster) pipelineRun(name string) *crds.PipelineRun {
	c.t.Helper()
	run := &crds.PipelineRun{}
	raw := c.Objects[crds.ResourcePipelineRuns][name]
	if raw == nil {
		c.t.Fatalf("there is no PipelineRun %s among %v", name, slices.Sorted(maps.Keys(c.Objects[crds.ResourcePipelineRuns])))
	}
	mustSucceed(json.Unmarshal(raw, run))
	return run
}

func pipelineOfOne(name, task string) string {
	return fmt.Sprintf("apiVersion: tekton.dev/v1\nkind: Pipeline\nmetadata: {name: %s}\nspec: {params: [{name: next, default: none}], tasks: [%s]}",
		name, task)
}

const outerRun = `
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: run}
spec: {pipelineRef: {name: outer}}
`

// Guarantee 9: a nested PipelineRun is labelled with its own Pipeline, appears in childReferences and passes results to later tasks.
func TestNestedPipelineRunsAsAChild(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t,
			pipelineOfOne("outer", "{name: a, pipelineRef: {name: inner}}, "+
				"{name: b, params: [{name: p, value: $(tasks.a.results.r)}], taskSpec: {params: [{name: p}], steps: [{image: x}]}}"),
			"apiVersion: tekton.dev/v1\nkind: Pipeline\nmetadata: {name: inner}\n"+
				"spec: {tasks: [{name: c, taskSpec: {results: [{name: r}], steps: [{image: x}]}}], results: [{name: r, value: $(tasks.c.results.r)}]}",
			outerRun)
		c.settleAll()
		inner := c.pipelineRun("run-a")
		for label, want := range map[string]string{crds.LabelPipeline: "inner", runinfo.LabelPipelineRun: "run",
			runinfo.LabelPipelineTask: "a", "tekton.dev/memberOf": "tasks"} {
			if got := inner.Labels[label]; got != want {
				t.Errorf("%s is %q, want %q", label, got, want)
			}
		}
		if got := c.taskRun("run-a-c").Labels; got[runinfo.LabelPipelineRun] != "run-a" || got[crds.LabelPipeline] != "inner" ||
			got[runinfo.LabelPipelineTask] != "c" || got[defaulting.LabelManagedBy] != "tekton-pipelines" {
			t.Errorf("labels of the TaskRun: %v", got)
		}
		c.succeedsWith("run-a-c", "x")
		c.settleAll()
		if got := c.taskRun("run-b").Spec.Params[0].Value.StringVal; got != "x" {
			t.Errorf("got nested pipeline result %q, want x", got)
		}
		c.setCondition("run-b", corev1.ConditionTrue, "Succeeded")
		c.settleAll()
		if run := c.run(); run.Succeeded().Status != corev1.ConditionTrue || len(run.Status.ChildReferences) != 2 ||
			run.Status.ChildReferences[0].Kind != crds.KindPipelineRun {
			t.Errorf("%+v", run.Status)
		}
	})
}

// Guarantee 9: cancelling a PipelineRun cancels its nested PipelineRun and that run's TaskRun, without waiting for the TaskRun to stop.
func TestCancelReachesNestedPipelines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, pipelineOfOne("outer", "{name: a, pipelineRef: {name: inner}}"),
			pipelineOfOne("inner", "{name: c, taskSpec: {steps: [{image: x}]}}"), outerRun)
		c.settleAll()
		c.patch(crds.ResourcePipelineRuns, "run", `{"spec":{"status":"Cancelled"}}`)
		c.settleAll()
		if got := c.taskRun("run-a-c").Spec.Status; got != crds.TaskRunSpecStatusCancelled {
			t.Errorf("the TaskRun has spec.status %q, want it cancelled", got)
		}
		for _, name := range []string{"run", "run-a"} {
			if got := c.pipelineRun(name).Succeeded().Reason; got != "Cancelled" {
				t.Errorf("%s: %q", name, got)
			}
		}
	})
}

// Guarantee 9: a Pipeline that refers to itself, directly or indirectly, must fail instead of creating runs forever.
func TestRecursivePipelineFails(t *testing.T) {
	again := func(name string) string {
		return fmt.Sprintf("{name: a, params: [{name: next, value: $(params.next)}], pipelineRef: %s}", name)
	}
	const byParam = "{resolver: cluster, params: [{name: kind, value: pipeline}, {name: namespace, value: default}, {name: name, value: $(params.next)}]}"
	for name, one := range map[string]struct {
		pipelines   []string
		runs        int
		wantMessage string
	}{
		"itself":  {[]string{pipelineOfOne("outer", again("{name: outer}"))}, 1, "outer runs outer"},
		"another": {[]string{pipelineOfOne("outer", again("{name: other}")), pipelineOfOne("other", again("{name: outer}"))}, 2, "outer runs other runs outer"},
		// The resolver's default namespace could hold a different Pipeline named outer, so the cycle is detected one level later.
		"default namespace": {[]string{pipelineOfOne("outer", again("{resolver: cluster, params: [{name: name, value: outer}]}"))}, 2, "outer runs outer"},
		"a parameter":       {[]string{strings.Replace(pipelineOfOne("outer", again(byParam)), "none", "outer", 1)}, 1, "outer runs outer"},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, append(one.pipelines, outerRun)...)
			c.settleAll()
			var messages []string
			for name := range c.Objects[crds.ResourcePipelineRuns] {
				if condition := c.pipelineRun(name).Succeeded(); condition.Status == corev1.ConditionFalse {
					messages = append(messages, condition.Reason+condition.Message)
				}
			}
			if len(messages) != one.runs || !strings.Contains(strings.Join(messages, "\n"), "PipelineInvalidGraph") ||
				!strings.Contains(strings.Join(messages, "\n"), one.wantMessage) {
				t.Errorf("%s: %d runs say %q", name, len(messages), messages)
			}
		})
	}
}

// Embedded pipelines have no names for cycle detection to compare, so only the depth limit applies to them.
func TestNestingDepthIsLimited(t *testing.T) {
	for depth, want := range map[int]corev1.ConditionStatus{check.MaxNesting: corev1.ConditionUnknown, check.MaxNesting + 1: corev1.ConditionFalse} {
		synctest.Test(t, func(t *testing.T) {
			inner := "{tasks: [{name: t, taskSpec: {steps: [{image: x}]}}]}"
			for range depth {
				inner = "{tasks: [{name: a, pipelineSpec: " + inner + "}]}"
			}
			c := newCluster(t, "apiVersion: tekton.dev/v1\nkind: PipelineRun\nmetadata: {name: run}\nspec: {pipelineSpec: "+inner+"}")
			c.settleAll()
			if got := c.run().Succeeded(); got.Status != want {
				t.Errorf("%d deep: %+v", depth, got)
			}
			if n := len(c.Objects[crds.ResourcePipelineRuns]); n != depth+1 {
				t.Errorf("%d deep: %d runs", depth, n)
			}
		})
	}
}
