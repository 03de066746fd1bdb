package pipelinerun

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"millrace/crds"
)

func TestIncrementallyUpdatedListOfChildRunsMatchesARebuiltList(t *testing.T) {
	h := newHarness(t)
	taskRuns := h.caches.Children[0]
	random := rand.New(rand.NewPCG(1, 2))
	var seen childSnapshot
	for round := range 300 {
		for range random.IntN(3) {
			name := fmt.Sprintf("run-%d", random.IntN(12))
			switch {
			case h.Object(crds.KindTaskRun, name) == nil:
				h.Do("apply\n{kind: TaskRun, metadata: {name: " + name + ", ownerReferences: [{controller: true, kind: PipelineRun, name: run, uid: u-run}]}}")
			case random.IntN(3) == 0:
				h.Remove(crds.KindTaskRun, name)
			default:
				h.Do(fmt.Sprintf("patch taskrun %s\nstatus: {conditions: [{type: Succeeded, status: Unknown, reason: r%d}]}", name, round))
			}
		}
		seen = must(taskRuns.snapshot("u-run", seen))
		if fresh := must(taskRuns.snapshot("u-run", childSnapshot{})); !reflect.DeepEqual(seen.children, fresh.children) {
			t.Fatalf("round %d: %+v, want %+v", round, seen.children, fresh.children)
		}
	}
	if len(seen.children) == 0 {
		t.Error("there were no children to see")
	}
}
