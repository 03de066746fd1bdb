//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

const onKwok = "podTemplate: {nodeSelector: {type: kwok}, tolerations: [{key: kwok, operator: Exists}]}"

func needKwok(tb testing.TB) {
	tb.Helper()
	if os.Getenv("KWOK") == "" {
		tb.Skip("needs the kwok nodes of make e2e-nodes or make bench-queue")
	}
}

// newNodeSpace sets the coschedule mode, and returns a namespace with a PVC "disk" that any node can attach.
func newNodeSpace(t *testing.T, mode string) space {
	t.Helper()
	needKwok(t)
	s := newSpace(t)
	s.configure("feature-flags", "coschedule="+mode)
	t.Cleanup(func() {
		s.kubectl("uncordon", "-l", "type=kwok")
		s.must("delete", "pipelineruns", "--all", "--wait=false")
		eventually(t, "the nodes to be empty for the next test", func() bool { return s.must("get", "pods", "-o", "name") == "" })
		s.kubectl("delete", "pv", s.ns, "--wait=false")
	})
	s.create(fmt.Sprintf(`
apiVersion: v1
kind: PersistentVolume
metadata: {name: %[1]s}
spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Mi}, hostPath: {path: /unused}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: disk}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}, storageClassName: "", volumeName: %[1]s}
---
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: work}
spec:
  workspaces: [{name: w, optional: true}]
  # Each pod requests a hundredth of a kwok node. Smaller pods leave the nodes' scores equal, and the scheduler may then always pick the same node.
  steps: [{image: busybox, script: "true", computeResources: {requests: {cpu: 1k, memory: 10Ti}}}]
`, s.ns))
	eventually(t, "the mode to apply", func() bool {
		s.create(runYAML("PipelineRun", "probe", "pipelineSpec: {tasks: [{name: a, taskRef: {name: missing}}]}"))
		defer s.must("delete", "pipelinerun", "probe")
		s.untilPipelineRun("probe", "CouldntGetTask")
		return s.field("pipelinerun/probe", "{.status.provenance.featureFlags.coschedule}") == mode
	})
	return s
}

// diskRun returns a PipelineRun that binds the PVC "disk". Each task is given as "NAME[, FIELD...]".
func diskRun(name string, tasks ...string) string {
	return fmt.Sprintf(`
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: %s}
spec:
  taskRunTemplate: {%s}
  workspaces: [{name: w, persistentVolumeClaim: {claimName: disk}}]
  pipelineSpec: {tasks: [{taskRef: {name: work}, name: %s}]}`, name, onKwok, strings.Join(tasks, "}, {taskRef: {name: work}, name: "))
}

const withDisk = ", workspaces: [{name: w}]"

func (s space) nodeOf(task string) string {
	return s.untilField("pod/"+task+"-pod", "{.spec.nodeName}", "")
}
func (s space) finish(task string) { s.must("label", "pod", task+"-pod", "finish=now") }

// placeRuns creates n PipelineRuns of four parallel tasks each. It returns how many runs had all their pods on a single node,
// in total and per node.
func (s space) placeRuns(n int) (together int, byNode map[string]int) {
	var all strings.Builder
	for i := range n {
		all.WriteString(diskRun(fmt.Sprint("r", i), "a"+withDisk, "b"+withDisk, "c"+withDisk, "d"+withDisk))
	}
	s.create(all.String())
	var nodes []string // in the order of the pods' names
	eventually(s.t, "all pods to be scheduled", func() bool {
		time.Sleep(2 * time.Second)
		nodes = strings.Fields(s.field("pods", "{.items[*].spec.nodeName}"))
		return len(nodes) == 4*n
	})
	byNode = map[string]int{}
	for run := range slices.Chunk(nodes, 4) {
		if len(slices.Compact(run)) == 1 {
			together++
			byNode[run[0]]++
		}
	}
	s.t.Logf("%d of %d runs are on one node: %v", together, n, byNode)
	return together, byNode
}

func TestNodesPodsSharingAPVCAreColocated(t *testing.T) {
	if together, byNode := newNodeSpace(t, "workspaces").placeRuns(50); together != 50 || min(byNode["kwok-0"], byNode["kwok-1"], byNode["kwok-2"]) < 10 {
		t.Error("want every run on one node, and at least 10 runs on each node")
	}
}

func TestNodesAreReusedByConsecutiveTasksThatShareAWorkspace(t *testing.T) {
	s := newNodeSpace(t, "workspaces")
	// Start all runs on one node, so that the two empty nodes attract their second tasks as much as possible.
	const runs = 3
	s.kubectl("cordon", "kwok-1", "kwok-2")
	for i := range runs {
		s.create(diskRun(fmt.Sprint("r", i), "a"+withDisk, "b, runAfter: [a]"+withDisk))
		s.nodeOf(fmt.Sprint("r", i, "-a"))
	}
	s.kubectl("uncordon", "kwok-1", "kwok-2")
	for i := range runs {
		run := fmt.Sprint("r", i)
		first := s.nodeOf(run + "-a")
		s.finish(run + "-a")
		if second := s.nodeOf(run + "-b"); second != first {
			t.Errorf("%s moved from %s to %s", run, first, second)
		}
	}
}

func TestNodesDifferForARunsPodsIfCoschedulingIsDisabled(t *testing.T) {
	if together, _ := newNodeSpace(t, "disabled").placeRuns(10); together == 10 {
		t.Error("pods are colocated even without coscheduling, so the coscheduling tests prove nothing")
	}
}

func TestNodesNextTaskMovesOffCordonedNodeOncePVCIsUnused(t *testing.T) {
	s := newNodeSpace(t, "workspaces")
	s.create(diskRun("r", "slow"+withDisk, "quick"+withDisk, "next, runAfter: [quick]"+withDisk))
	s.nodeOf("r-quick")
	cordoned := s.nodeOf("r-slow")
	s.kubectl("cordon", cordoned)
	s.finish("r-quick")
	s.untilField("pod/r-next-pod", "{.status.conditions[*].message}", "pod affinity") // unschedulable while task "slow" uses the PVC on the cordoned node
	s.finish("r-slow")
	from := time.Now()
	if node := s.nodeOf("r-next"); node == cordoned {
		t.Errorf("the next task is on %s", node)
	}
	t.Logf("the next task moved after %s", time.Since(from).Round(time.Second))
	s.finish("r-next")
	s.untilPipelineRun("r", "Succeeded")
}

func TestNodesAreReusedByTasksOfACoscheduledPipelineRunUnlessCordoned(t *testing.T) {
	s := newNodeSpace(t, "pipelineruns")
	s.create(diskRun("r", "a"+withDisk, "b, runAfter: [a]", "c, runAfter: [b]"))
	first := s.nodeOf("r-a")
	s.finish("r-a")
	second := s.nodeOf("r-b")
	s.kubectl("cordon", first)
	s.finish("r-b")
	if third := s.nodeOf("r-c"); second != first || third == first {
		t.Errorf("tasks ran on %s and %s, and after the cordon on %s", first, second, third)
	}
	s.finish("r-c")
	// Use the real node, where the affinity assistant's container runs and the PVC is provisioned.
	s.must("create", "-f", "../../examples/rerun.yaml")
	s.untilPipelineRun("r", "Succeeded")
	s.untilPipelineRun("flaky", "Failed")
	s.wantField("taskrun/flaky-build", ".status.conditions[0].reason", "Succeeded")
	if left := s.must("get", "statefulsets,pvc", "-o", "name"); left != "persistentvolumeclaim/disk" {
		t.Errorf("want only the user's PVC left, got %q", left)
	}
	s.create(runYAML("PipelineRun", "long", `pipelineSpec: {tasks: [{name: a, taskSpec: {steps: [{image: busybox, command: [sleep, "3600"]}]}}]}`))
	s.nodeOf("long-a")
	s.must("wait", "--for=condition=Ready", "pods", "-l", "tekton.dev/pipelineRun=long", "--timeout="+patience.String())
}

func TestNodesHostOnePipelineRunEachInIsolateMode(t *testing.T) {
	s := newNodeSpace(t, "isolate-pipelinerun")
	s.create(diskRun("r0", "a") + diskRun("r1", "a") + diskRun("r2", "a"))
	a, b, c := s.nodeOf("r0-a"), s.nodeOf("r1-a"), s.nodeOf("r2-a")
	s.create(diskRun("r3", "a"))
	eventually(t, "the fourth assistant to find no node", func() bool {
		return strings.Contains(s.field("pods", "{.items[*].status.conditions[*].message}"), "anti-affinity")
	})
	s.finish("r1-a")
	if d := s.nodeOf("r3-a"); a == b || b == c || a == c || d != b {
		t.Errorf("three runs are on %s, %s and %s; the one that followed the second is on %s", a, b, c, d)
	}
}
