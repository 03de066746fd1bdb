//go:build e2e

package e2e

import (
	"strings"
	"testing"
)

// untilMessage waits until the Succeeded condition of an object, given as KIND/NAME, contains text.
func (s space) untilMessage(object, text string) {
	s.t.Helper()
	s.untilField(object, "{.status.conditions[0].message}", text)
}

func (s space) wantTaskRuns(want string) {
	s.t.Helper()
	if got := s.field("taskruns", "{.items[*].metadata.name}"); got != want {
		s.t.Errorf("TaskRuns: %s, want %s", got, want)
	}
}

func TestFailFastCancelsSiblingsAndRunsFinally(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(`
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r, annotations: {millrace.dev/fail-fast: "true"}}
spec:
  pipelineSpec:
    tasks:
    - {name: slow, taskSpec: {steps: [{image: busybox, script: sleep 3600}]}}
    - {name: broken, taskSpec: {steps: [{image: busybox, script: exit 1}]}}
    - {name: later, runAfter: [slow], taskSpec: {steps: [{image: busybox, script: "true"}]}}
    finally:
    - name: report
      params: [{name: status, value: $(tasks.status)}]
      taskSpec: {params: [{name: status}], steps: [{image: busybox, script: test $(params.status) = Failed}]}
`)
	s.untilPipelineRun("r", "Failed")
	s.wantField("pipelinerun/r", ".status.conditions[0].message",
		`Tasks Completed: 3 (Failed: 1, Cancelled 1), Skipped: 1; fail-fast: task "broken" failed first`)
	s.wantTaskRuns("r-broken r-report r-slow")
	s.wantField("taskrun/r-slow", ".status.conditions[0].reason", "TaskRunCancelled")
	s.wantField("taskrun/r-report", ".status.conditions[0].reason", "Succeeded")
}

func TestParallelismLimitDelaysTaskRunCreation(t *testing.T) {
	t.Parallel()
	for annotation, waiting := range map[string]string{
		"max-parallel":        "2 waiting for millrace.dev/max-parallel=2",
		"matrix-max-parallel": `2 of task "m" waiting for millrace.dev/matrix-max-parallel=2`,
	} {
		t.Run(annotation, func(t *testing.T) {
			t.Parallel()
			s := newSpace(t)
			finish := func(taskRun string) {
				s.must("wait", "--for=create", "pod/"+taskRun+"-pod", "--timeout="+patience.String())
				if err := setPodPhase(s.ns, "Succeeded", "pod/"+taskRun+"-pod"); err != nil {
					t.Fatal(err)
				}
			}
			s.create(unscheduledMatrix("r", "millrace.dev/"+annotation+`: "2"`, 4))
			s.untilMessage("pipelinerun/r", waiting)
			s.untilCreated("r-m-1")
			s.wantTaskRuns("r-m-0 r-m-1")
			finish("r-m-1")
			s.untilCreated("r-m-2")
			s.wantTaskRuns("r-m-0 r-m-1 r-m-2")
			for _, taskRun := range []string{"r-m-0", "r-m-2", "r-m-3"} {
				finish(taskRun)
			}
			s.untilPipelineRun("r", "Succeeded")
		})
	}
}

func TestRetryPolicyRetriesEvictedPodButNotFailedStep(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(`
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r, annotations: {millrace.dev/retry-on: PodEvicted}}
spec:
  taskRunSpecs: [{pipelineTaskName: busy, metadata: {annotations: {millrace.dev/retry-on: "75", millrace.dev/retry-backoff: 1h}}}]
  pipelineSpec:
    tasks:
    - name: evicted
      retries: 1
      taskSpec: {steps: [{image: busybox, script: "test $(context.task.retry-count) = 1 && exit; echo started; exec sleep 3600"}]}
    - name: broken
      retries: 1
      taskSpec:
        metadata: {annotations: {millrace.dev/retry-on: "1"}} # the run's value wins
        steps: [{image: busybox, script: exit 1}]
    - {name: busy, retries: 1, taskSpec: {steps: [{image: busybox, script: exit 75}]}}
`)
	s.untilCreated("r-evicted")
	s.until("r-evicted", "running", firstStepRuns)
	eventually(t, "the script to start", func() bool { return strings.Contains(s.must("logs", "r-evicted-pod"), "started") })
	eviction := `{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"r-evicted-pod"}}`
	if _, err := kubectl(eviction, "create", "--raw", "/api/v1/namespaces/"+s.ns+"/pods/r-evicted-pod/eviction", "-f", "-"); err != nil {
		t.Fatal(err)
	}
	s.untilReason("r-evicted", "Succeeded")
	s.wantField("taskrun/r-evicted", ".status.retriesStatus[*].conditions[0].reason", "PodDeleted")

	s.untilMessage("taskrun/r-broken", "not retried: millrace.dev/retry-on does not list StepFailed or exit code 1")
	s.wantField("taskrun/r-broken", ".status.retriesStatus", "")

	s.untilMessage("taskrun/r-busy", "; retry 1 of 1 starts at ")
	s.wantField("taskrun/r-busy", ".status.conditions[0].reason", "ToBeRetried")
	s.wantField("taskrun/r-busy", ".status.podName", "r-busy-pod")
	s.must("patch", "pipelinerun", "r", "--type=merge", "-p", `{"spec":{"status":"Cancelled"}}`)
	s.untilReason("r-busy", "TaskRunCancelled")
}

func TestPipelineWithInvalidMillraceAnnotationIsRejected(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create("{apiVersion: tekton.dev/v1, kind: Pipeline, metadata: {name: p}, spec: {tasks: [{name: a, taskRef: {name: t}}]}}")
	for annotation, want := range map[string]string{
		"millrace.dev/fail-fast=yes":           "metadata.annotations[millrace.dev/fail-fast]: Invalid value",
		"millrace.dev/matrix-max-parallel=a=2": `no task "a" with a matrix`,
	} {
		if _, err := kubectl("", "-n", s.ns, "annotate", "pipeline", "p", annotation); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", annotation, err, want)
		}
	}
}
