//go:build e2e

package e2e

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
)

// soakTask is a Task that appends its pod's UID to a hostPath file once a second, and appends "done" at the end. Even a partitioned
// node can write to the hostPath, so the files show which pods really ran. The step keeps running while the file hold-NODE exists, where
// NODE is its node's name. The test creates that file so that the node still has running pods when the test injects a node failure.
const soakTask = `
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: work}
spec:
  params: [{name: then, default: "true"}]
  workspaces: [{name: w, optional: true}]
  volumes: [{name: shared, hostPath: {path: %s}}]
  steps:
  - image: busybox
    volumeMounts: [{name: shared, mountPath: /shared}]
    env:
    - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
    - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
    script: |
      log=/shared/$(context.taskRun.name) attempt=$(context.task.retry-count) beats=0
      while [ $((beats += 1)) -le 3 ] || [ -e /shared/hold-$NODE ]; do echo $POD >>$log; sleep 1; done
      $(params.then)
      echo done >>$log
`

// A soakKind is a PipelineRun template for the soak test, with its expected outcome.
type soakKind struct {
	name, spec string
	tasks      []string // YAML for each pipeline task: its name, followed by any further fields
	taskRuns   int
	reason     string // the expected final condition reason; empty if it depends on the injected faults
}

func soakKinds() []soakKind {
	then := func(script string) string {
		return fmt.Sprintf(", retries: 4, params: [{name: then, value: '%s'}]", script)
	}
	chain := soakKind{"chain", "", []string{"a" + then("true"), "b, runAfter: [a]" + then("true")}, 2, "Succeeded"}
	matrix := soakKind{"matrix", "", []string{`a, retries: 4, matrix: {params: [{name: then, value: ["true 1", "true 2", "true 3"]}]}`}, 3, "Succeeded"}
	volume := soakKind{"volume", localVolume + ",",
		[]string{"a" + withDisk + then("touch /workspace/w/a"), "b, runAfter: [a]" + withDisk + then("ls /workspace/w/a")}, 2, "Succeeded"}
	flaky := soakKind{"flaky", "", []string{"a, timeout: 70s" + then("test $attempt != 0 || exit 75")}, 1, "Succeeded"}
	return []soakKind{
		chain, matrix, volume, flaky, {"failing", "", []string{"a" + then("exit 1")}, 1, "Failed"},
		chain, matrix, volume, flaky, {"unretried", "", []string{"a"}, 1, ""},
	}
}

func (k soakKind) yaml(name string) string {
	return fmt.Sprintf(`
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: %s, annotations: {millrace.dev/prestart: "true", millrace.dev/retry-on: "PodEvicted, TaskRunTimeout, 75"}}
spec: {%s
  taskRunTemplate: {podTemplate: {tolerations: [{key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 10}]}},
  pipelineSpec: {workspaces: [{name: w, optional: true}], tasks: [{taskRef: {name: work}, name: %s}]}}`,
		name, k.spec, strings.Join(k.tasks, "}, {taskRef: {name: work}, name: "))
}

func TestSoakRunsCompleteCorrectlyWhileNodesFail(t *testing.T) {
	if os.Getenv("SOAK") == "" {
		t.Skip("runs in make e2e-soak")
	}
	s, _ := newWorkerSpace(t)
	dir, kinds := t.TempDir(), map[string]soakKind{}
	s.create(fmt.Sprintf(soakTask, dir))
	for round, fault := range []string{"drain", "partition", "power-off", "delete", "reboot", "partition the leader", "drain", "delete"} {
		node := workers[round%len(workers)]
		fault, leader := strings.CutSuffix(fault, " the leader")
		if leader {
			holder := s.kubectl("-n", "tekton-pipelines", "get", "lease", "millrace-controller", "-o", "jsonpath={.spec.holderIdentity}")
			node = s.kubectl("-n", "tekton-pipelines", "get", "pod", holder, "-o", "jsonpath={.spec.nodeName}")
		}
		var runs strings.Builder
		for range 25 {
			kind := soakKinds()[len(kinds)%len(soakKinds())]
			name := fmt.Sprint(kind.name, "-", len(kinds))
			kinds[name] = kind
			runs.WriteString(kind.yaml(name))
		}
		began := time.Now()
		s.disruptRuns(runs.String(), fault, node, filepath.Join(dir, "hold-"+node))
		t.Logf("round %d: %s %s (leader: %t) took %s", round+1, fault, node, leader, time.Since(began).Round(time.Second))
	}
	s.checkSoak(dir, kinds)
	eventually(t, "every pod to stop", func() bool {
		return s.must("get", "pods", "--field-selector=status.phase!=Succeeded,status.phase!=Failed", "-o", "name") == "" &&
			s.must("get", "pods", "-l", crds.LabelWaiting, "-o", "name") == ""
	})
	s.must("delete", "pipelineruns", "--all", "--wait=false")
	eventually(t, "every pod to be deleted with its run", func() bool { return s.must("get", "pods", "-o", "name") == "" })
}

// disruptRuns creates runs, and injects a fault into the given node once four pods are running on it. It then waits until all runs complete.
func (s space) disruptRuns(runs, fault, node, hold string) {
	s.t.Helper()
	if err := os.WriteFile(hold, nil, 0o600); err != nil {
		s.t.Fatal(err)
	}
	s.create(runs)
	eventually(s.t, "pods on "+node, func() bool {
		return len(strings.Fields(s.must("get", "pods", "--field-selector=status.phase=Running,spec.nodeName="+node, "-o", "name"))) >= 4
	})
	s.fault(fault, node)
	if fault != "drain" && fault != "reboot" {
		eventually(s.t, "Kubernetes to give up the pods of "+node, func() bool { return s.podsGivenUp(node) })
	}
	s.fault("restore", node)
	if err := os.Remove(hold); err != nil {
		s.t.Fatal(err)
	}
	s.must("wait", "pipelineruns", "--all", "--for=jsonpath={.status.completionTime}", "--timeout="+patience.String())
	s.waitForRollout("tekton-pipelines")
}

// podsGivenUp reports whether the cluster has reacted to a node failure. That is so when every unfinished pod on the node is being deleted,
// and the pods of "flaky" runs have also timed out. Only those runs set a task timeout.
func (s space) podsGivenUp(node string) bool {
	s.t.Helper()
	pods := listOf[corev1.Pod](s, "pods", "--field-selector=status.phase!=Succeeded,status.phase!=Failed,spec.nodeName="+node)
	return !slices.ContainsFunc(pods, func(pod corev1.Pod) bool {
		run := pod.Labels["tekton.dev/taskRun"]
		return pod.DeletionTimestamp == nil || strings.HasPrefix(run, "flaky") &&
			slices.Contains([]string{"Started", "Pending", "Running"}, s.field("taskrun/"+run, "{.status.conditions[0].reason}"))
	})
}

func listOf[T any](s space, args ...string) []T {
	s.t.Helper()
	var list struct{ Items []T }
	if err := json.Unmarshal([]byte(s.must(append([]string{"get", "-o", "json"}, args...)...)), &list); err != nil {
		s.t.Fatal(err)
	}
	return list.Items
}

// checkSoak compares the runs' statuses with the files that their steps wrote.
func (s space) checkSoak(dir string, kinds map[string]soakKind) {
	s.t.Helper()
	finished, failedAttempts, outcomes := map[string]int{}, map[string]int{}, map[string]int{}
	for _, run := range listOf[crds.TaskRun](s, "taskruns") {
		log, _ := os.ReadFile(filepath.Join(dir, run.Name)) // the file is missing if no step started
		lines := slices.Compact(strings.Fields(string(log)))
		pods := collect.Filter(lines, func(line string) bool { return line != "done" })
		if len(slices.Compact(slices.Sorted(slices.Values(pods)))) != len(pods) {
			s.t.Errorf("%s: attempts overlapped: %s", run.Name, lines)
		}
		if len(lines) > 0 && lines[len(lines)-1] == "done" {
			finished[run.Labels["tekton.dev/pipelineRun"]]++
		} else if run.Succeeded().Status == "True" {
			s.t.Errorf("%s succeeded, but its step did not finish: %s", run.Name, lines)
		}
		for _, attempt := range run.Status.RetriesStatus {
			failedAttempts[attempt.Conditions[0].Reason]++
		}
	}
	for _, run := range listOf[crds.PipelineRun](s, "pipelineruns") {
		kind, reason := kinds[run.Name], run.Succeeded().Reason
		outcomes[kind.name+" "+reason]++
		if kind.reason != "" && reason != kind.reason || reason == "Succeeded" && finished[run.Name] != kind.taskRuns {
			s.t.Errorf("%s: %s with %d finished tasks, want %s with %d", run.Name, reason, finished[run.Name], kind.reason, kind.taskRuns)
		}
		delete(kinds, run.Name)
	}
	s.t.Logf("outcomes: %v; retried attempts: %v", outcomes, failedAttempts)
	if len(kinds) > 0 || failedAttempts["PodDeleted"] == 0 {
		s.t.Errorf("%d runs are missing, and %d attempts were retried after their pod was deleted", len(kinds), failedAttempts["PodDeleted"])
	}
}
