//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"
)

func TestConcurrencyGroups(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(`
apiVersion: tekton.dev/v1
kind: Pipeline
metadata: {name: deploy, annotations: {millrace.dev/concurrency-group: deploy-$(params.env)}}
spec:
  params: [{name: env, default: prod}]
  tasks:
  - name: a
    taskSpec:
      metadata: {annotations: {millrace.dev/concurrency-group: deploy-prod}}
      steps: [{image: busybox, command: [sleep, "3600"]}]
  finally: [{name: unlock, taskSpec: {steps: [{image: busybox, script: "true"}]}}]
`)
	taskRun := func(name, group, policy string) string {
		return fmt.Sprintf(`
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: %s, annotations: {millrace.dev/concurrency-group: %q, millrace.dev/concurrency-policy: %s}}
spec: {taskSpec: {steps: [{image: busybox, script: "true"}]}}`, name, group, policy)
	}
	s.create(runYAML("PipelineRun", "first", "pipelineRef: {name: deploy}"))
	s.untilMade("first-a")
	s.until("first-a", "running in its parent's slot", firstStepRuns)
	s.create(runYAML("PipelineRun", "second", "pipelineRef: {name: deploy}"))
	s.create(taskRun("third", "deploy-prod", "queue"))
	if got := s.untilPipelineRun("second", "Queued").String(); !strings.Contains(got, `concurrency group "deploy-prod" (limit 1)`) {
		t.Errorf("a queued run: %s", got)
	}
	s.wantField("pipelinerun/second", ".status.startTime", "")
	s.untilReason("third", "Queued")
	s.must("patch", "taskrun", "third", "--type=merge", "-p", `{"spec":{"status":"TaskRunCancelled"}}`)
	s.untilReason("third", "TaskRunCancelled")

	if out, err := s.says(taskRun("typo", "deploy-prod", "cancel"), "create", "-f", "-"); err == nil || !strings.Contains(out, "millrace.dev/concurrency-policy") {
		t.Errorf("an invalid policy: %v: %s", err, out)
	}
	s.create(taskRun("unknown", "deploy-prod$(params.none)", "cancel-in-progress"))
	if got := s.untilReason("unknown", "TaskRunValidationFailed").String(); !strings.Contains(got, "millrace.dev/concurrency-group") {
		t.Errorf("an unknown param: %s", got)
	}
	s.wantField("pipelinerun/first", ".spec.status", "")

	s.create(taskRun("newest", "deploy-prod", "cancel-in-progress"))
	s.untilReason("newest", "Succeeded")
	s.wantField("taskrun/first-unlock", ".status.conditions[0].reason", "Succeeded")
	s.wantField("pipelinerun/first", ".status.conditions[0].message", `PipelineRun "first" was cancelled. Superseded by "newest" in concurrency group "deploy-prod".`)
	s.untilPipelineRun("second", "Cancelled")
	s.wantField("pipelinerun/second", ".status.childReferences", "")
}

// The step ignores SIGTERM, so it runs for the pod's grace period after the cancellation.
func TestCancelledRunKeepsItsSlotWhileAStepRuns(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(`
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: writer, annotations: {millrace.dev/concurrency-group: g}}
spec:
  pipelineSpec:
    tasks:
    - {name: t, taskSpec: {steps: [{name: s, image: busybox, script: "trap '' TERM; echo testing; while true; do sleep 1; done"}]}}`)
	s.untilMade("writer-t")
	s.until("writer-t", "running its step", firstStepRuns)
	s.create(`
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: next, annotations: {millrace.dev/concurrency-group: g}}
spec: {taskSpec: {steps: [{image: busybox, script: "true"}]}}`)
	s.untilReason("next", "Queued")
	s.must("patch", "pipelinerun", "writer", "--type=merge", "-p", `{"spec":{"status":"Cancelled"}}`)
	s.untilPipelineRun("writer", "Cancelled")
	s.untilReason("next", "Succeeded")
	if running := s.must("get", "pods", "-l", "tekton.dev/pipelineRun=writer", "-o", "jsonpath={.items[*].status.containerStatuses[*].state.running}"); running != "" {
		t.Errorf("the next run completed while a step of the cancelled run was running: %s", running)
	}
}
