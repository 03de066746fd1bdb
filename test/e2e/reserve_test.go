//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"
)

// createReservingRun creates a TaskRun on the given node. The memory argument is each step's request, in bytes.
func (s space) createReservingRun(name, node string, reserve bool, steps int, memory int64, script string) {
	step := fmt.Sprintf("{image: busybox, script: %q, computeResources: {requests: {memory: %d}}},", script, memory)
	s.create(fmt.Sprintf(`{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: %s, annotations: {millrace.dev/reserve-largest-step: "%t"}},
  spec: {podTemplate: {nodeSelector: {kubernetes.io/hostname: %s}}, taskSpec: {results: [{name: out}], steps: [%s]}}}`,
		name, reserve, node, strings.Repeat(step, steps)))
}

func TestWorkersFitMorePodsThatReserveTheirLargestStep(t *testing.T) {
	const gib, free = 1 << 30, 11 << 29
	s, node := newWorkerSpace(t)
	allocatable := resource.MustParse(s.kubectl("get", "node", node, "-o", "jsonpath={.status.allocatable.memory}"))
	if allocatable.Value() <= free {
		t.Fatalf("the node has %s of memory, but the test needs more than 5.5Gi", &allocatable)
	}
	// The run "filler" requests all but 5.5 GiB of the node's memory, whatever the size of the machine.
	s.createReservingRun("filler", node, false, 1, allocatable.Value()-free, "sleep 3600")
	s.untilReason("filler", "Running")
	const others = "--selector=tekton.dev/taskRun!=filler"

	for _, test := range []struct {
		reserve bool
		want    int
	}{{false, 1}, {true, 5}} {
		for i := range 6 {
			s.createReservingRun(fmt.Sprintf("%t-%d", test.reserve, i), node, test.reserve, 5, gib, "sleep 3600")
		}
		var scheduled []string
		eventually(t, "the scheduler to decide", func() bool {
			scheduled = strings.Fields(s.must("get", "pods", others, "-o", `jsonpath={.items[*].status.conditions[?(@.type=="PodScheduled")].status}`))
			return len(scheduled) == 6
		})
		if got := strings.Count(strings.Join(scheduled, " "), "True"); got != test.want {
			t.Errorf("with reserve-largest-step %t, %d of 6 pods fit, want %d", test.reserve, got, test.want)
		}
		s.must("delete", "taskruns", "--field-selector=metadata.name!=filler")
		eventually(t, "the pods to be deleted", func() bool { return s.must("get", "pods", others, "-o", "name") == "" })
	}

	// Only the first step keeps its memory request, so the second must get the higher oom_score_adj, which makes the OOM killer prefer it.
	// In the test cluster, a container's value is never below that of this test process, so both steps may get that minimum.
	s.createReservingRun("scores", node, true, 2, 5*gib, "cat /proc/self/oom_score_adj >>$(results.out.path)")
	s.completes("taskrun/scores", "", "Succeeded")
	own, err := os.ReadFile("/proc/self/oom_score_adj")
	if err != nil {
		t.Fatal(err)
	}
	var least, kept, lowered int
	_, err = fmt.Sscan(string(own)+s.field("taskrun/scores", "{.status.results[0].value}"), &least, &kept, &lowered)
	if err != nil || lowered != max(999, least) || kept >= lowered && kept != least {
		t.Errorf("the OOM score adjustment is %d with the request and %d without it (%v)", kept, lowered, err)
	}
}
