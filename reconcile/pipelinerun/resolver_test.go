package pipelinerun

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/reconcile/resolution"
)

func TestRemoteTasksAreCheckedBeforeAnyChildStarts(t *testing.T) {
	const task = "{apiVersion: tekton.dev/v1, kind: Task, spec: {steps: [{image: busybox}]}}"
	warning := &crds.Condition{Type: "Verified", Status: corev1.ConditionFalse}
	for reason, test := range map[string]struct {
		document string
		outcome  resolution.Outcome
		verdict  resolution.Verdict
		children int
	}{
		"ResolvingTaskRef":           {outcome: resolution.Outcome{Pending: true}},
		"CouldntGetTask":             {outcome: resolution.Outcome{Err: errors.New("missing")}},
		"PipelineValidationFailed":   {document: "{apiVersion: tekton.dev/v1, kind: Task, spec: {params: [{name: required}], steps: [{image: busybox}]}}"},
		"ResourceVerificationFailed": {document: task, verdict: resolution.Verdict{Condition: warning, Rejected: errors.New("unsigned")}},
		"Running":                    {document: task, verdict: resolution.Verdict{Condition: warning}, children: 1},
	} {
		c := newCluster(t, "{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: run}, spec: {pipelineRef: {resolver: git}}}")
		c.rec.parts.Resolution.Fetch = func(_ context.Context, q resolution.Query) ([]byte, resolution.Outcome, error) {
			if q.Ref.Resolver == "http" {
				return []byte(test.document), test.outcome, nil
			}
			return []byte(map[string]string{"hub": task, "git": `{apiVersion: tekton.dev/v1, kind: Pipeline, spec: {tasks: [
				{name: last, runAfter: [first], taskRef: {resolver: http}}, {name: first, taskRef: {resolver: hub}}]}}`}[q.Ref.Resolver]),
				resolution.Outcome{Source: &crds.RefSource{URI: "trusted"}}, nil
		}
		c.rec.parts.Resolution.Verify = func(_ context.Context, d resolution.Document) (resolution.Verdict, error) {
			if d.Source == nil {
				return test.verdict, nil
			}
			return resolution.Verdict{Condition: &crds.Condition{Type: "Verified", Status: corev1.ConditionTrue}}, nil
		}
		c.settle(nil)
		got, children := c.run().Status.Conditions, len(c.Objects[crds.ResourceTaskRuns])
		if len(got) != 2 || got[0].Reason != reason || (got[1].Status == corev1.ConditionFalse) != (test.verdict.Condition != nil) ||
			children != test.children {
			t.Errorf("%s: got %d children and %+v", reason, children, got)
		}
	}
}

// kubectl apply -f DIR creates pipelinerun.yaml before task.yaml.
func TestNewRunWaitsForDefinitionsThatAreCreatedAfterIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "{kind: PipelineRun, metadata: {name: run}, spec: {pipelineRef: {name: p}}}")
		for _, definition := range []string{
			"{kind: Pipeline, metadata: {name: p}, spec: {tasks: [{name: a, taskRef: {name: t}}, {name: b, pipelineRef: {name: inner}}]}}",
			"{kind: Task, metadata: {name: t}, spec: {steps: [{image: x}]}}",
			"{kind: Pipeline, metadata: {name: inner}, spec: {tasks: [{name: a, taskRef: {name: t}}]}}",
		} {
			result := must(c.rec.Reconcile(t.Context(), runKey))
			if conditions := c.run().Status.Conditions; result.RequeueAfter != 200*time.Millisecond || len(conditions) > 0 {
				t.Fatalf("before %s: got %+v and %+v", definition, result, conditions)
			}
			time.Sleep(result.RequeueAfter)
			c.apply(definition)
		}
		if c.settle(nil); len(c.run().Status.ChildReferences) != 2 {
			t.Errorf("got %+v", c.run().Status)
		}
	})
}

func TestInvalidRemoteTaskFailsTheRunBeforeAnyTaskStarts(t *testing.T) {
	// The references have no resolver, as if admission had not run.
	c := newCluster(t, `{kind: PipelineRun, metadata: {name: run}, spec: {pipelineSpec: {tasks: [
  {name: a, taskRef: {params: [{name: step, value: "image: x"}]}}, {name: b, runAfter: [a], taskRef: {params: [{name: step, value: "name: s"}]}}]}}}`)
	c.rec.config.DefaultResolver = "http"
	c.rec.parts.Resolution.Fetch = func(_ context.Context, q resolution.Query) ([]byte, resolution.Outcome, error) {
		return []byte("{apiVersion: tekton.dev/v1, kind: Task, spec: {steps: [{" + q.Ref.Params[0].Value.StringVal + "}]}}"), resolution.Outcome{}, nil
	}
	c.settle(nil)
	if got := c.run().Succeeded(); got.Reason != "CouldntGetTask" || !strings.Contains(got.Message, `task "b"`) ||
		!strings.Contains(got.Message, "spec.steps[0].image") || len(c.created) > 0 {
		t.Errorf("got %+v and the children %v", got, c.created)
	}
}
