package taskrun

import (
	"context"
	"encoding/base64"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/reconcile/resolution"
)

const (
	remoteAction = "{apiVersion: tekton.dev/v1beta1, kind: StepAction, spec: {image: busybox, script: exit 0}}"
	remoteTask   = `{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: t}, spec: {params: [{name: p, default: dir}],
  steps: [{name: a, ref: {resolver: git, params: [{name: path, value: $(params.p)/$(context.taskRun.name)}]}}]}}`
	remoteRun = "{metadata: {name: run}, spec: {retries: 1, taskRef: {resolver: git, params: [{name: path, value: task}]}}}"
)

// fetchFrom returns a fake resolver that serves files. A fetch stays pending until its path is added to files.
func fetchFrom(files map[string]string) resolution.Hooks {
	started := time.Now()
	return resolution.Hooks{Fetch: func(_ context.Context, q resolution.Query) ([]byte, resolution.Outcome, error) {
		path := q.Ref.Params[0].Value.StringVal
		return []byte(files[path]), resolution.Outcome{Pending: files[path] == "", Started: started, Source: &crds.RefSource{URI: path}}, nil
	}}
}

func (c *cluster) settleAt(reason crds.TaskRunReason) {
	c.t.Helper()
	c.settle(nil)
	if got := c.server.run.Succeeded(); got.Reason != string(reason) {
		c.t.Fatalf("got %+v, want reason %q", got, reason)
	}
}

func TestStatusOfEachAttemptRecordsTheSourceOfARemoteStepAction(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, files := newCluster(t, remoteRun), map[string]string{}
		c.rec.deps.Resolution = fetchFrom(files)
		if c.settle(nil); len(c.server.Calls) > 0 {
			t.Errorf("a new fetch caused API calls: %v", c.server.Calls)
		}
		time.Sleep(5 * time.Second)
		c.settleAt(crds.TaskRunReasonResolvingTaskRef)
		files["task"] = remoteTask
		c.settleAt(crds.TaskRunReasonResolvingStepActionRef)
		files["dir/run"] = remoteAction
		c.settle(nil)
		c.restart() // the restarted controller has no resolvers, so it must use the stored spec
		c.report(ended(1))
		c.kubelet(ended(0))
		c.settleAt("Succeeded")
		for _, status := range []crds.TaskRunStatus{c.server.run.Status.RetriesStatus[0], c.server.run.Status} {
			if step := status.Steps[0]; status.Provenance.RefSource.URI != "task" || step.Provenance == nil || step.Provenance.RefSource.URI != "dir/run" {
				t.Errorf("provenance: run %+v, step %+v", status.Provenance, step.Provenance)
			}
		}
	})
}

func TestStepsWithTheSameRemoteRefShareOneResolutionRequest(t *testing.T) {
	c := newCluster(t, "{metadata: {name: run}, spec: {taskSpec: {steps: [{ref: {resolver: git}}, {ref: {resolver: git}}]}}}")
	c.rec.config.Resolver = func(string) bool { return true }
	must(c.rec.Reconcile(t.Context(), c.key()))
	if got := c.server.run.Succeeded(); got.Reason != string(crds.TaskRunReasonResolvingStepActionRef) {
		t.Fatalf("got %+v", got)
	}
	c.server.request.Status.Data = base64.StdEncoding.EncodeToString([]byte(remoteAction))
	if c.settle(nil); c.pod() == nil {
		t.Errorf("no pod: %+v", c.server.run.Succeeded())
	}
}

func TestTaskThatFailsSignatureVerificationGetsNoPod(t *testing.T) {
	c := newCluster(t, remoteRun)
	c.rec.deps.Resolution = fetchFrom(map[string]string{"task": remoteTask, "dir/run": remoteAction})
	c.rec.deps.Resolution.Verify = func(context.Context, resolution.Document) (resolution.Verdict, error) {
		return resolution.Verdict{Condition: &crds.Condition{Type: "Verified", Status: corev1.ConditionFalse}, Rejected: errors.New("unsigned")}, nil
	}
	c.settleAt(crds.TaskRunReasonResourceVerificationFailed)
	if got := c.server.run.Status.Conditions; c.pod() != nil || len(got) != 2 || got[1].Type != "Verified" {
		t.Errorf("pod %v, conditions %+v", c.pod(), got)
	}
}
