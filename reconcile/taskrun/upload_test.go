package taskrun

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"millrace/crds"
)

func TestRunWithAnUnfinishedUploadFailsWithoutAPod(t *testing.T) {
	for _, pending := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, oneStep)
			c.server.run.Labels = map[string]string{crds.LabelUploading: "true"}
			c.server.store(c.server.run)
			if pending {
				c.server.run.Spec.Status = crds.TaskRunSpecStatusPending
				c.server.store(c.server.run)
				c.settle(nil)
				c.wantCondition(crds.TaskRunReasonSpecPending, "")
				if got := c.reconcile().RequeueAfter; got != 65*time.Minute {
					t.Errorf("the run is requeued after %s, want 65m", got)
				}
				time.Sleep(65 * time.Minute)
			}
			c.settle(nil)
			c.wantCondition(crds.TaskRunReasonFailed, "the upload of this run's files did not complete")
			if got := c.countCalls("create pod"); got != 0 {
				t.Errorf("%d pods were created", got)
			}
		})
	}
}

func TestPendingRunReportsItsTasksRepositoryToTheCommand(t *testing.T) {
	const task = "{apiVersion: tekton.dev/v1, kind: Task, metadata: {annotations: {%s}}, spec: {steps: [{image: i, command: [c]}]}}"
	for document, want := range map[string]string{
		fmt.Sprintf(task, "millrace.dev/workspace-repository: none"): `TaskRunPending map[millrace.dev/definition-repository:none]`,
		fmt.Sprintf(task, ""):                         `TaskRunPending map[millrace.dev/definition-repository:]`,
		"{apiVersion: tekton.dev/v1, kind: Pipeline}": `TaskRunResolutionFailed map[]`,
	} {
		synctest.Test(t, func(t *testing.T) {
			c, files := newCluster(t, `{metadata: {name: run, labels: {millrace.dev/uploading: awaits-repository}},
  spec: {status: TaskRunPending, taskRef: {resolver: git, params: [{name: path, value: task}]}}}`), map[string]string{}
			c.rec.deps.Resolution = fetchFrom(files)
			time.Sleep(5 * time.Second)
			c.settleAt(crds.TaskRunReasonResolvingTaskRef)
			files["task"] = document
			c.settle(nil)
			run := c.server.run
			if got := fmt.Sprint(run.Succeeded().Reason, " ", run.Status.Annotations); got != want || c.pod() != nil || run.Status.TaskSpec != nil {
				t.Errorf("got %s, want %s and a run that has not started", got, want)
			}
		})
	}
}
