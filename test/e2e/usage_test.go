//go:build e2e

package e2e

import (
	"encoding/json"
	"fmt"
	"testing"

	"millrace/internal/formats/stepusage"
	"millrace/test/util/require"
)

// dd holds its buffer until the reader of its pipe has ended. The file is sparse, so it takes page cache but no disk.
func TestUsageOfRealStepsIsMeasured(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(`{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: r}, spec: {taskSpec: {stepTemplate: {image: busybox}, steps: [
  {name: brief, script: "dd if=/dev/zero bs=200M count=1 | { head -c1; sleep 0.1; } >/dev/null"},
  {name: children, script: "for i in 1 2 3 4; do
    dd if=/dev/zero bs=100M count=1 | { head -c1 >/tmp/$i; until ls /tmp/1 /tmp/2 /tmp/3 /tmp/4 && [ $(cat /tmp/[1-4] | wc -c) = 4 ]; do sleep 0.1; done; } &
    done >/dev/null 2>&1; wait"},
  {name: reads, script: "dd if=/dev/zero of=/workspace/big bs=1 count=1 seek=2G; dd if=/workspace/big of=/dev/null bs=1M"},
  {name: throttled, computeResources: {limits: {cpu: 50m}},
    script: "until grep -qs '^nr_throttled [1-9][0-9]' /sys/fs/cgroup/cpu.stat /sys/fs/cgroup/cpu/cpu.stat; do :; done;
    i=0; while [ $i -lt 20000 ]; do i=$((i+1)); done"},
  {name: killed, computeResources: {limits: {memory: 64Mi}}, script: "dd if=/dev/zero of=/dev/null bs=200M count=1"}]}}}`)
	s.untilField("taskrun/r", "{.status.completionTime}", "Z")
	var steps []stepusage.Step
	require.NoError(t, json.Unmarshal([]byte(s.field("taskrun/r", `{.status.annotations.millrace\.dev/step-usage}`)), &steps))
	require.Equal(t, len(steps), 5)
	for i, want := range [][2]int64{{170, 230}, {340, 460}, {0, 100}, {0, 100}, {64, 70}} {
		step := steps[i]
		got := fmt.Sprintf("%s: %d MiB, %.2f s of CPU and %.2f s throttled in %.2f s", step.Name, step.MemoryBytes>>20,
			step.CPUSeconds, step.ThrottledSeconds, step.Seconds)
		t.Log(got)
		if step.MemoryBytes>>20 < want[0] || step.MemoryBytes>>20 > want[1] || step.OOMKilled != (step.Name == "killed") ||
			(step.ThrottledSeconds > 0) != (step.Name == "throttled") || step.CPUSeconds == 0 && !step.OOMKilled {
			t.Errorf("got %s, want %d to %d MiB", got, want[0], want[1])
		}
	}
}
