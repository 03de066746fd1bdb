//go:build e2e

package e2e

import (
	"strings"
	"testing"

	"millrace/test/util/require"
)

// With prestart, the pod of "other" exists before the failure, and that of "notify" must not.
func TestFinallyTaskReadsMaskedFailuresAsText(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.must("create", "secret", "generic", "token", "--from-literal=token=planted-secret")
	s.create(`
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: r
  annotations: {millrace.dev/prestart: "true", millrace.dev/keep-failed-log: "true"}
spec:
  pipelineSpec:
    tasks:
    - name: test
      taskSpec:
        steps:
        - name: s
          image: busybox
          env: [{name: TOKEN, valueFrom: {secretKeyRef: {name: token, key: token}}}]
          script: printf '%s "; $(exit 9) $''(tasks.test.status)\n' "$TOKEN"; exit 3
    finally:
    - {name: other, taskSpec: {steps: [{name: s, image: busybox, script: "true"}]}}
    - name: notify
      taskSpec:
        steps:
        - name: s
          image: busybox
          env: [{name: FAILURES, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['millrace.dev/failures']"}}}]
          script: echo "$FAILURES"`)
	s.untilPipelineRun("r", "Failed")
	require.Equal(t, s.must("logs", "-l", "tekton.dev/pipelineTask=notify", "-c", "step-s"), `test: StepFailed: "step-s" exited with code 3: Error
  | *** "; $(exit 9) $(tasks.test.status)`)
	s.wantField("taskrun/r-other", ".status.conditions[0].reason", "Succeeded")
	require.Equal(t, strings.Contains(s.must("get", "pipelineruns,taskruns,pods,events", "-o", "yaml"), "planted-secret"), false)
}

// The containers that move a workspace and a cache run beside the step. The kept log and the usage are those of the step's last attempt.
func (s registrySpace) failureOutlivesItsPod(cli string) {
	const options = `millrace.dev/prestart: shared-files, millrace.dev/cache: "test: out=/out", ` +
		`millrace.dev/keep-failed-log: "true"`
	s.create(s.pipelineRun("r", options, fileTask("clone", "", "echo broken >source")+
		fileTask("test", "runAfter: [clone], retries: 1", "echo attempt $(context.task.retry-count) is `cat source` >&2; exit 3"), ""))
	s.untilPipelineRun("r", "Failed")
	s.must("delete", "pods", "--all")
	s.wantField("taskrun/r-test", `.status.annotations.millrace\.dev/failed-log`, "attempt 1 is broken")
	s.expectParts(s.cliOutput(cli, 0, "describe", "r"), "│ attempt 1 is broken", "clone : s ", "test : s ")
}
