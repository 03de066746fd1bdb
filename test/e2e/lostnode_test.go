//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

var workers = []string{"node-1", "node-2", "node-3"}

// newWorkerSpace returns a new test namespace, and a worker node that runs none of Millrace's own pods.
func newWorkerSpace(t *testing.T) (s space, node string) {
	t.Helper()
	if os.Getenv("NODE_FAULT") == "" {
		t.Skip("needs the three kubelets of make e2e-lost-nodes")
	}
	s = newSpace(t)
	used := strings.Fields(s.kubectl("-n", "tekton-pipelines", "get", "pods", "-o", "jsonpath={.items[*].spec.nodeName}"))
	node = workers[slices.IndexFunc(workers, func(name string) bool { return !slices.Contains(used, name) })]
	t.Cleanup(func() { s.fault("restore", node) })
	return s, node
}

func (s space) fault(kind, node string) {
	s.t.Helper()
	if out, err := exec.Command(os.Getenv("NODE_FAULT"), kind, node).CombinedOutput(); err != nil {
		s.t.Fatalf("%s %s: %v\n%s", kind, node, err, out)
	}
}

// prefers returns a pod template that prefers the given node. The seconds argument is the pod's tolerationSeconds for an unreachable node.
func prefers(node string, seconds int) string {
	return fmt.Sprintf(`{tolerations: [{key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: %d}],
  affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution:
    [{weight: 100, preference: {matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [%s]}]}}]}}}`, seconds, node)
}

// startOn starts TaskRuns on node and waits until each is sleeping in its second step. Each retries once if its pod is evicted.
func (s space) startOn(node string, names ...string) {
	s.t.Helper()
	for _, name := range names {
		s.create(fmt.Sprintf(`
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: %s, annotations: {millrace.dev/retry-on: PodEvicted}}
spec:
  retries: 1
  podTemplate: %s
  taskSpec:
    steps:
    - {name: first, image: busybox, script: "true"}
    - {name: work, image: busybox, script: "test $(context.task.retry-count) = 1 && exit; echo started; exec sleep 3600"}`, name, prefers(node, 1)))
	}
	for _, name := range names {
		s.until(name, "in its second step", func(r run) bool {
			return len(r.Status.Steps) == 2 && r.Status.Steps[0].Terminated != nil && r.Status.Steps[1].Running != nil
		})
		eventually(s.t, "the script to start", func() bool { return strings.Contains(s.must("logs", name+"-pod", "-c", "step-work"), "started") })
		s.wantField("pod/"+name+"-pod", ".spec.nodeName", node)
	}
}

// wantRetried waits for a TaskRun to succeed, and checks that its status.retriesStatus contains the given text.
func (s space) wantRetried(name, text string) {
	s.t.Helper()
	s.untilReason(name, "Succeeded")
	if attempts := s.field("taskrun/"+name, "{.status.retriesStatus}"); !strings.Contains(attempts, text) {
		s.t.Errorf("%s: the failed attempt lacks %q: %s", name, text, attempts)
	}
}

func TestWorkersPartitionDelaysRetryUntilNodeIsOutOfService(t *testing.T) {
	s, node := newWorkerSpace(t)
	other := workers[(slices.Index(workers, node)+1)%len(workers)]
	s.startOn(node, "cut-off")
	s.create(strings.Replace(gatedPipelineRun("early", true, "x", taskB), "\nspec:\n",
		fmt.Sprintf("\nspec:\n  taskRunSpecs: [{pipelineTaskName: b, podTemplate: %s},\n"+
			"    {pipelineTaskName: a, podTemplate: {nodeSelector: {kubernetes.io/hostname: %s}}}]\n", prefers(node, 3600), other), 1))
	waiting := s.untilWaitingPod("early-b")
	s.wantField("pod/early-b-pod", ".spec.nodeName", node)

	s.fault("partition", node)
	unreachable := fmt.Sprintf("node %q is unreachable", node)
	s.untilMessage("taskrun/cut-off", unreachable)
	if out, err := millrace(t, program(t), "describe", "-n", s.ns, "taskrun/cut-off"); err != nil || !strings.Contains(out, unreachable) {
		t.Errorf("describe does not name the node: %v\n%s", err, out)
	}
	s.untilField("pod/cut-off-pod", "{.status.conditions[*].reason}", "DeletionByTaintManager")

	s.openGate("early", 0)
	s.untilPipelineRun("early", "Succeeded")
	if uid := s.field("pod/early-b-pod", "{.metadata.uid}"); uid == waiting {
		t.Error("the waiting pod on the unreachable node was adopted")
	}
	s.wantField("taskrun/cut-off", ".status.retriesStatus", "") // no retry yet: the step still runs on the partitioned node

	s.fault("power-off", node)
	s.kubectl("taint", "node", node, "node.kubernetes.io/out-of-service=:NoExecute")
	defer s.kubectl("taint", "node", node, "node.kubernetes.io/out-of-service-")
	s.wantRetried("cut-off", `"reason":"PodDeleted"`)
}

func TestWorkersTaskRunIsRetriedIfItsNodeIsDeleted(t *testing.T) {
	s, node := newWorkerSpace(t)
	names := strings.Fields("a b c d e f g h")
	s.startOn(node, names...)
	s.fault("delete", node)
	for _, name := range names {
		s.wantRetried(name, "") // accept any message: the pod garbage collector marks the pod Failed and then deletes it, and the controller may see either
		t.Log(s.field("taskrun/"+name, "{.status.retriesStatus[0].conditions[0].message}"))
		s.wantField("taskrun/"+name, ".status.retriesStatus[*].podName", name+"-pod")
	}
}

func TestWorkersThatRebootCauseTheirTaskRunsToBeRetried(t *testing.T) {
	s, node := newWorkerSpace(t)
	s.startOn(node, "r")
	s.fault("reboot", node)
	s.wantRetried("r", "exited with code 255: Unknown: its node or container runtime restarted")
}

func TestWorkersTaskRunIsRetriedIfItsNodeIsDrained(t *testing.T) {
	s, node := newWorkerSpace(t)
	s.startOn(node, "r")
	s.fault("drain", node)
	s.wantRetried("r", "EvictionByEvictionAPI")
}

// For compatibility, retry-on: PodEvicted also matches a pod that is evicted for exceeding its own storage limit.
func TestWorkersEvictAPodOverItsStorageLimitAndTheRunIsRetried(t *testing.T) {
	s, _ := newWorkerSpace(t)
	s.create(`
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r, annotations: {millrace.dev/retry-on: PodEvicted}}
spec:
  retries: 1
  workspaces: [{name: w, emptyDir: {sizeLimit: 1Mi}}]
  taskSpec: {workspaces: [{name: w}], steps: [{image: busybox, ` +
		`script: "test $(context.task.retry-count) = 1 && exit; head -c 4000000 /dev/zero >/workspace/w/file; exec sleep 3600"}]}`)
	s.wantRetried("r", "Usage of EmptyDir volume")
}

func TestWorkersTasksSharingALocalVolumeRunOnOneNode(t *testing.T) {
	s, _ := newWorkerSpace(t)
	task := func(name, script string) string {
		return fmt.Sprintf("{name: %s, workspaces: [{name: w}], taskSpec: {workspaces: [{name: w}], steps: [{image: busybox, script: 'cd /workspace/w; %s'}]}}",
			name, script)
	}
	const runs = 6
	for i := range runs {
		s.create(runYAML("PipelineRun", fmt.Sprint("r", i), localVolume+", pipelineSpec: {workspaces: [{name: w}], tasks: ["+
			task("a", "touch a; until test -e b; do sleep 1; done")+", "+task("b", "touch b; until test -e a; do sleep 1; done")+", "+
			task("c, runAfter: [a, b]", "ls a b")+"]}"))
	}
	used := map[string]bool{}
	for i := range runs {
		name := fmt.Sprint("r", i)
		s.untilPipelineRun(name, "Succeeded")
		nodes := slices.Compact(strings.Fields(s.must("get", "pods", "-l", "tekton.dev/pipelineRun="+name, "-o", "jsonpath={.items[*].spec.nodeName}")))
		if used[nodes[0]] = true; len(nodes) != 1 {
			t.Errorf("%s ran on %s", name, nodes)
		}
	}
	if len(used) < 2 {
		t.Errorf("all runs are on %v", used)
	}
}

const localVolume = "workspaces: [{name: w, volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}}]"
