//go:build e2e

package e2e

import (
	"strings"
	"testing"
	"time"
)

// The controller may make five API calls for the PipelineRun and five for its TaskRun. Events do not count, and neither do
// the extra status updates that report a slow pod start.
func TestOneStepPipelineRunMakesAtMostTenAPICalls(t *testing.T) {
	s := newSpace(t)
	before := calls(t, s.ns)
	s.create(`
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: one}
spec: {pipelineSpec: {tasks: [{name: a, taskSpec: {steps: [{name: s, image: busybox, script: "true"}]}}]}}
`)
	s.untilPipelineRun("one", "Succeeded")
	time.Sleep(2 * time.Second) // also count calls that the controller makes after the run completes
	made, total := calls(t, s.ns), 0
	for call, n := range made {
		made[call] = n - before[call]
		total += made[call]
	}
	if most := 10 + s.slowStarts("one-a"); total > most || made["create pods"] != 1 || made["patch pods"] > 1 || made["create taskruns"] != 1 {
		t.Errorf("the controller made %d calls: %v", total, made)
	}
}

const threeTasks = `
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: three}
spec:
  pipelineSpec:
    results: [{name: all, value: $(tasks.third.results.said)}]
    tasks:
    - name: first
      taskSpec: {results: [{name: said}], steps: [{name: s, image: busybox, script: "sleep 4; printf first >$(results.said.path)"}]}
    - name: second
      params: [{name: p, value: $(tasks.first.results.said)}]
      taskSpec: {params: [{name: p}], results: [{name: said}], steps: [{name: s, image: busybox, script: "printf '$(params.p) second' >$(results.said.path)"}]}
    - name: third
      params: [{name: p, value: $(tasks.second.results.said)}]
      taskSpec: {params: [{name: p}], results: [{name: said}], steps: [{name: s, image: busybox, script: "printf '$(params.p) third' >$(results.said.path)"}]}
    finally:
    - name: last
      taskSpec: {steps: [{name: s, image: busybox, script: "true"}]}
`

// The controller is killed three times: after the run is created, and after each of the first two TaskRuns is
// created. Each task must still run exactly once.
func TestAPipelineSurvivesKill9OfTheController(t *testing.T) {
	s := newSpace(t)
	s.create(threeTasks)
	killController(t)
	s.untilCreated("three-first")
	killController(t)
	s.untilCreated("three-second")
	killController(t)
	r := s.untilPipelineRun("three", "Succeeded")
	if len(r.Status.Results) != 1 || r.Status.Results[0].Value != "first second third" {
		t.Errorf("results: %v", r.Status.Results)
	}
	if runs := strings.Fields(s.must("get", "taskruns", "-o", "name")); len(runs) != 4 {
		t.Errorf("TaskRuns: %v, want 4", runs)
	}
	if pods := strings.Fields(s.must("get", "pods", "-o", "name")); len(pods) != 4 {
		t.Errorf("pods: %v, want 4", pods)
	}
}

// untilCreated waits for a TaskRun to exist.
func (s space) untilCreated(name string) {
	s.t.Helper()
	eventually(s.t, "TaskRun "+name, func() bool {
		_, err := kubectl("", "-n", s.ns, "get", "taskrun", name)
		return err == nil
	})
}

// Cancelling a PipelineRun cancels its TaskRuns. With spec.status CancelledRunFinally, its finally tasks still run.
func TestCancelledPipelineRunCancelsItsTasks(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	for _, how := range []struct{ name, status, reason, last string }{
		{"all", "Cancelled", "Cancelled", ""},
		{"finally", "CancelledRunFinally", "Cancelled", "Succeeded"},
	} {
		s.create(strings.NewReplacer("name: three}", "name: "+how.name+"}", "sleep 4", "sleep 300").Replace(threeTasks))
		s.until(how.name+"-first", "running its step", firstStepRuns)
		s.must("patch", "pipelinerun", how.name, "--type=merge", "-p", `{"spec":{"status":"`+how.status+`"}}`)
		s.untilPipelineRun(how.name, how.reason)
		s.untilReason(how.name+"-first", "TaskRunCancelled")
		if how.last != "" && s.get(how.name+"-last").reason() != how.last {
			t.Errorf("%s: finally is %s", how.status, s.get(how.name+"-last"))
		}
		if _, err := kubectl("", "-n", s.ns, "get", "taskrun", how.name+"-second"); err == nil {
			t.Errorf("%s: the next task started after the cancellation", how.status)
		}
	}
}

// kubectl output and tkn depend on these printer columns, labels and Events.
func TestPipelineRunHasTektonColumnsLabelsAndEvents(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(`
apiVersion: tekton.dev/v1
kind: Pipeline
metadata: {name: greet, labels: {team: red}}
spec: {tasks: [{name: hello, taskSpec: {steps: [{name: s, image: busybox, script: "true"}]}}]}
`)
	s.create(`{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: seen}, spec: {pipelineRef: {name: greet}}}`)
	s.untilPipelineRun("seen", "Succeeded")
	if got := strings.Fields(strings.SplitN(s.must("get", "pr"), "\n", 2)[0]); strings.Join(got, " ") != "NAME SUCCEEDED REASON STARTTIME COMPLETIONTIME" {
		t.Errorf("columns: %v", got)
	}
	const labels = "tekton.dev/pipeline=greet,tekton.dev/pipelineRun=seen,tekton.dev/pipelineTask=hello,tekton.dev/memberOf=tasks,team=red"
	if got := s.must("get", "taskruns", "-l", labels, "-o", "name"); got != "taskrun.tekton.dev/seen-hello" {
		t.Errorf("TaskRuns with the labels that tkn looks for: %q", got)
	}
	if got := s.must("get", "pipelineruns", "-l", "tekton.dev/pipeline=greet,team=red", "-o", "name"); got != "pipelinerun.tekton.dev/seen" {
		t.Errorf("PipelineRuns with the labels that tkn looks for: %q", got)
	}
	eventually(t, "the events of a PipelineRun", func() bool {
		got := s.must("get", "events", "--field-selector=involvedObject.kind=PipelineRun", "-o", "jsonpath={.items[*].reason}")
		return got == "Started Running Succeeded"
	})
}
