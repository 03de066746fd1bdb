//go:build e2e

package e2e

import (
	"strings"
	"testing"
)

// limitTaskRuns creates a quota on TaskRuns and waits until the API server enforces it.
func (s space) limitTaskRuns(limit string) {
	s.t.Helper()
	s.must("create", "quota", "taskruns", "--hard=count/taskruns.tekton.dev="+limit)
	eventually(s.t, "the quota to have a status", func() bool { return s.field("quota/taskruns", "{.status.used}") != "" })
}

func TestMatrixBlockedByAQuotaDoesNotSucceed(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.limitTaskRuns("2")
	s.create(`
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    results: [{name: tested, type: array, value: "$(tasks.test.results.shard[*])"}]
    tasks:
    - name: test
      matrix: {params: [{name: shard, value: [a, b, c, d]}]}
      taskSpec: {params: [{name: shard}], results: [{name: shard}], steps: [{image: busybox, script: printf $(params.shard) > $(results.shard.path)}]}
    finally:
    - name: publish
      when: [{input: $(tasks.test.status), operator: in, values: [Succeeded]}]
      taskSpec: {steps: [{image: busybox, script: "true"}]}
`)
	s.untilMessage("pipelinerun/r", "exceeded quota")
	s.untilReason("r-test-0", "Succeeded")
	s.untilReason("r-test-1", "Succeeded")
	s.must("patch", "pipelinerun", "r", "--type=merge", "-p", `{"spec":{"status":"StoppedRunFinally"}}`)
	s.untilPipelineRun("r", "Cancelled")
	s.wantField("pipelinerun/r", ".status.skippedTasks[*].name", "test publish")
	s.wantField("pipelinerun/r", ".status.results", "")
	s.wantTaskRuns("r-test-0 r-test-1")
}

func TestFinallyTimesOutWhileQuotaBlocksItsTaskRun(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.limitTaskRuns("1")
	s.create(`
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  timeouts: {pipeline: 1h, finally: 2s}
  pipelineSpec:
    tasks: [{name: work, taskSpec: {steps: [{image: busybox, script: "true"}]}}]
    finally: [{name: report, taskSpec: {steps: [{image: busybox, script: "true"}]}}]
`)
	s.untilPipelineRun("r", "Failed")
	s.wantField("pipelinerun/r", ".status.conditions[0].message",
		`Tasks Completed: 1 (Failed: 0, Cancelled 0), Skipped: 1; timeouts.finally: finally tasks failed to finish within "2s"`)
}

func TestQuotaOnTaskObjectsDoesNotBlockRemoteTasks(t *testing.T) {
	t.Parallel()
	s, files := newSpace(t), serveFiles(t)
	s.must("create", "quota", "tasks", "--hard=count/tasks.tekton.dev=0")
	eventually(t, "the quota to apply", func() bool {
		out, _ := s.try(remoteTask, "create", "--dry-run=server", "-f", "-")
		return strings.Contains(out, "exceeded quota")
	})
	s.create(runYAML("TaskRun", "r", "taskRef: "+files.serve("task", remoteTask)))
	s.completes("taskrun/r", "", "Succeeded")
}
