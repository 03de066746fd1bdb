package pipelinerun

import (
	"context"
	"errors"
	"testing"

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
		"PipelineValidationFailed":   {document: "{apiVersion: tekton.dev/v1, kind: Task, spec: {params: [{name: required}]}}"},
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
		got, children := c.run().Status.Conditions, len(c.objects[crds.ResourceTaskRuns])
		if len(got) != 2 || got[0].Reason != reason || (got[1].Status == corev1.ConditionFalse) != (test.verdict.Condition != nil) || children != test.children {
			t.Errorf("%s: got %d children and %+v", reason, children, got)
		}
	}
}
