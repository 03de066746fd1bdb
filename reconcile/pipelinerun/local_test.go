package pipelinerun

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"millrace/crds"
	"millrace/reconcile/resolution"
)

// Tekton Chains signs each TaskRun separately, and children bypass the webhook that marks their parent.
func TestChildrenOfARunWithUploadedSourceAreNotSigned(t *testing.T) {
	w := newWorld(t, parse(t, twoAtOnce))
	w.run.Annotations = map[string]string{crds.AnnotationLocalSource: "source"}
	w.reconcile()
	if got := text(w.taskRuns["run-a"].Annotations); got != `{"chains.tekton.dev/signed":"failed","millrace.dev/local-source":"source"}` {
		t.Errorf("the child has %s", got)
	}
}

func TestRunWithAnUnfinishedUploadFailsWithoutChildren(t *testing.T) {
	for _, pending := range []bool{true, false} {
		w := newWorld(t, parse(t, twoAtOnce))
		w.run.Labels = map[string]string{crds.LabelUploading: "true"}
		if pending {
			w.run.Spec.Status = crds.PipelineRunSpecStatusPending
			if plans := w.reconcile(); plans[len(plans)-1].Requeue != 65*time.Minute || w.run.IsDone() {
				t.Errorf("the run is %s after %s", w.run.Succeeded().Reason, text(plans))
			}
			w.now = w.now.Add(65 * time.Minute)
		}
		w.reconcile()
		const want = "False: the upload of this run's files did not complete; use millrace run to upload them again"
		if c := w.run.Succeeded(); string(c.Status)+": "+c.Message != want || len(w.taskRuns) > 0 {
			t.Errorf("pending=%t: %+v, with %d children", pending, c, len(w.taskRuns))
		}
	}
}

func TestPendingRunReportsItsPipelinesRepositoryToTheCommand(t *testing.T) {
	const pipeline = "{apiVersion: tekton.dev/v1, kind: Pipeline, metadata: {name: p, annotations: {%s}}, spec: {tasks: [{name: a, taskRef: {name: t}}]}}"
	const own, reported = "millrace.dev/workspace-repository: r.example/own", "PipelineRunPending map[millrace.dev/definition-repository:%s]"
	for name, test := range map[string]struct {
		ref, document string
		outcome       resolution.Outcome
		want          string
	}{
		"in the cluster": {ref: "name: p", document: fmt.Sprintf(pipeline, own), want: fmt.Sprintf(reported, "r.example/own")},
		"remote":         {ref: "resolver: git", document: fmt.Sprintf(pipeline, own), want: fmt.Sprintf(reported, "r.example/own")},
		"no annotation":  {ref: "resolver: git", document: fmt.Sprintf(pipeline, ""), want: fmt.Sprintf(reported, "")},
		"slow":           {ref: "resolver: git", outcome: resolution.Outcome{Pending: true}, want: "ResolvingPipelineRef map[]"},
		"missing":        {ref: "resolver: git", outcome: resolution.Outcome{Err: errors.New("missing")}, want: "CouldntGetPipeline map[]"},
	} {
		c := newCluster(t, `{kind: PipelineRun, metadata: {name: run, labels: {millrace.dev/uploading: awaits-repository}},
  spec: {status: PipelineRunPending, pipelineRef: {`+test.ref+`}}}`)
		if test.ref == "name: p" {
			c.apply(test.document)
		}
		c.rec.parts.Resolution.Fetch = func(context.Context, resolution.Query) ([]byte, resolution.Outcome, error) {
			return []byte(test.document), test.outcome, nil
		}
		c.settle(nil)
		run := c.run()
		if got := fmt.Sprint(run.Succeeded().Reason, " ", run.Status.Annotations); got != test.want || run.Status.PipelineSpec != nil || len(c.created) > 0 {
			t.Errorf("%s: got %s, want %s and a run that has not started", name, got, test.want)
		}
	}
}
