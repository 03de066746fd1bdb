//go:build e2e

package e2e

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
)

func TestRunInBusyConcurrencyGroupWaitsOrCancelsOlderRuns(t *testing.T) {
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
	s.untilCreated("first-a")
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

	if out, err := s.try(taskRun("typo", "deploy-prod", "cancel"), "create", "-f", "-"); err == nil ||
		!strings.Contains(out, "millrace.dev/concurrency-policy") {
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
	s.wantField("pipelinerun/first", ".status.conditions[0].message",
		`PipelineRun "first" was cancelled. Superseded by "newest" in concurrency group "deploy-prod".`)
	s.untilPipelineRun("second", "Cancelled")
	s.wantField("pipelinerun/second", ".status.childReferences", "")
}

// The step ignores SIGTERM, so it runs for the pod's grace period after the cancellation.
func TestCancelledRunHoldsConcurrencySlotUntilItsStepExits(t *testing.T) {
	slow(t)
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
	s.untilCreated("writer-t")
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
	if running := s.must("get", "pods", "-l", "tekton.dev/pipelineRun=writer",
		"-o", "jsonpath={.items[*].status.containerStatuses[*].state.running}"); running != "" {
		t.Errorf("the next run completed while a step of the cancelled run was running: %s", running)
	}
}

func TestDeletedRunWithFinalizerFreesItsConcurrencySlot(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(`
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: h, finalizers: [example.com/archive], annotations: {millrace.dev/concurrency-group: prod}}
spec: {pipelineSpec: {tasks: [{name: a, taskSpec: {steps: [{name: s, image: busybox, script: "until [ -e /tmp/go ]; do sleep 1; done"}]}}]}}
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: next, annotations: {millrace.dev/concurrency-group: prod}}
spec: {pipelineSpec: {tasks: [{name: a, taskSpec: {steps: [{image: busybox, script: "true"}]}}]}}`)
	defer s.must("patch", "pipelinerun", "h", "--type=merge", "-p", `{"metadata":{"finalizers":null}}`)
	s.untilCreated("h-a")
	s.until("h-a", "running its step", firstStepRuns)
	s.must("delete", "pipelinerun", "h", "--wait=false")
	s.untilMessage("pipelinerun/next", `held by the remaining pods of PipelineRun "h"`)
	s.must("exec", "h-a-pod", "-c", "step-s", "--", "touch", "/tmp/go")
	s.untilPipelineRun("next", "Succeeded")
	s.wantField("pipelinerun/h", ".metadata.finalizers[0]", "example.com/archive")
}

// The test acts as the external resolver, so that it controls how long the ResolutionRequest takes.
func TestQueuedRunsStartInOrderEvenIfARemoteResolverIsSlow(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(`
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: z-older}
spec: {taskRef: {resolver: external, params: [{name: commit, value: "1"}]}}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: a-newer, annotations: {millrace.dev/concurrency-group: prod}}
spec: {taskSpec: {steps: [{image: busybox, script: "true"}]}}`)
	s.untilMessage("taskrun/a-newer", `for the older TaskRun "z-older"`)
	var request string
	eventually(t, "the ResolutionRequest", func() bool { request = s.must("get", "resolutionrequests", "-o", "name"); return request != "" })
	task := `{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: t, annotations: {millrace.dev/concurrency-group: prod}},
  spec: {steps: [{image: busybox, command: [sleep, "3600"]}]}}`
	s.must("patch", request, "--subresource=status", "--type=merge",
		"-p", fmt.Sprintf(`{"status":{"data":%q}}`, base64.StdEncoding.EncodeToString([]byte(task))))
	s.untilMessage("taskrun/a-newer", `held by TaskRun "z-older"`)
	s.must("delete", "taskrun", "z-older")
	s.untilReason("a-newer", "Succeeded")
}

func TestDeadlockBetweenConcurrencyGroupsIsReported(t *testing.T) {
	slow(t)
	t.Parallel()
	s := newSpace(t)
	for _, groups := range [][2]string{{"db", "web"}, {"web", "db"}} {
		s.create(fmt.Sprintf(`
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: %[1]s, annotations: {millrace.dev/concurrency-group: %[1]s}}
spec:
  pipelineSpec:
    tasks:
    - {name: a, taskSpec: {steps: [{name: s, image: busybox, script: "until [ -e /tmp/go ]; do sleep 1; done"}]}}
    - {name: b, runAfter: [a], taskSpec: {metadata: {annotations: {millrace.dev/concurrency-group: %[2]s}}, steps: [{image: busybox, script: "true"}]}}`,
			groups[0], groups[1]))
		s.untilCreated(groups[0] + "-a")
		s.until(groups[0]+"-a", "running its step", firstStepRuns)
	}
	for _, run := range []string{"db", "web"} {
		s.must("exec", run+"-a-pod", "-c", "step-s", "--", "touch", "/tmp/go")
	}
	for _, task := range []string{"taskrun/db-b", "taskrun/web-b"} {
		s.untilMessage(task, `cycle: PipelineRun "db" holds "db" and waits for "web", PipelineRun "web" holds "web" and waits for "db"`)
	}
	s.must("patch", "pipelinerun", "db", "--type=merge", "-p", `{"spec":{"status":"Cancelled"}}`)
	s.untilPipelineRun("web", "Succeeded")
}
