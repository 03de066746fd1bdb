//go:build e2e

package e2efaults

import (
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/faultproxy"
)

// objects returns the scenarios in which a user changes or deletes an object during a run.
func objects() []scenario {
	return []scenario{
		{name: "run-deleted-in-mid-run", numbers: []int{18}, try: runDeleted},
		{name: "run-deleted-between-its-writes", numbers: []int{18}, try: runDeletedAtOnce},
		{name: "run-deleted-its-pod-orphaned-run-made-again", numbers: []int{18}, try: orphaned},
		{name: "task-edited-then-deleted-in-mid-run", numbers: []int{19}, try: taskChanged},
		{name: "labels-and-owners-of-a-pod-are-taken-away", numbers: []int{20}, try: podDamaged},
		{name: "a-run-of-a-megabyte", numbers: []int{12}, try: bigRun},
	}
}

func runDeleted(s *testEnv) {
	s.start()
	s.create("a", slow(600))
	s.awaitRunning("a")
	s.deleteRun("a")
	s.awaitPodDeleted("a-pod")
	from := time.Now()
	s.sleep(5 * time.Second)
	for _, x := range s.proxy.Exchanges() {
		if faultproxy.IsWorkloadWrite(x.Request) && strings.HasPrefix(x.Key.Name, "a") && x.Sent.After(from) {
			s.fatalf("the controller wrote for a deleted run: %s", x)
		}
	}
	s.checkRecovery()
}

// runDeletedAtOnce deletes runs at various points while they start. Their pods must be deleted too, including
// those that were being created at that moment.
func runDeletedAtOnce(s *testEnv) {
	s.start()
	for i := range 8 {
		name := fmt.Sprint("d", i)
		s.create(name, quick)
		delete(s.podCounts, name) // the run may or may not get a pod
		s.sleep(time.Duration(i*i) * 15 * time.Millisecond)
		s.deleteRun(name)
	}
	for i := range 8 {
		s.awaitPodDeleted(fmt.Sprintf("d%d-pod", i))
	}
	s.checkRecovery()
}

// orphaned recreates a run while the orphaned pod of the old run still exists. The new run must fail instead of
// adopting that pod.
func orphaned(s *testEnv) {
	s.start()
	s.create("a", slow(600))
	s.awaitRunning("a")
	orphan := metav1.DeletePropagationOrphan
	s.must(s.cluster.tekton.Delete().Namespace(s.ns).Resource(crds.ResourceTaskRuns).Name("a").
		Body(&metav1.DeleteOptions{PropagationPolicy: &orphan}).Do(s.ctx).Error())
	s.eventually("run a to be gone", func() bool { _, err := s.get("a"); return err != nil })
	s.create("a", quick)
	run := s.until("a", "over", func(run crds.TaskRun) bool { _, over := reason(run); return over })
	if why, _ := reason(run); why == "Succeeded" {
		s.fatalf("the run adopted another run's pod: %+v", run.Status)
	}
	s.deletePod("a")
	s.checkRecovery()
}

// taskChanged edits and then deletes a Task during a run. The run must keep the spec that was stored in its status
// when it started.
func taskChanged(s *testEnv) {
	s.start()
	s.post(s.ns, crds.ResourceTasks, `{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: labelled}, `+
		`spec: {steps: [{name: s, image: busybox, script: "sleep 15"}]}}`)
	s.create("a", fromTask)
	s.awaitRunning("a")
	s.must(s.cluster.tekton.Patch(types.MergePatchType).Namespace(s.ns).Resource(crds.ResourceTasks).Name("labelled").
		Body([]byte(`{"spec":{"steps":[{"name":"other","image":"busybox","script":"exit 9"}]}}`)).Do(s.ctx).Error())
	s.kill() // restart the controller, so that it cannot use a copy of the Task in memory
	s.must(s.cluster.tekton.Delete().Namespace(s.ns).Resource(crds.ResourceTasks).Name("labelled").Do(s.ctx).Error())
	s.succeeds("a")
	if run := s.mustGet("a"); len(run.Status.Steps) != 1 || run.Status.Steps[0].Name != "s" {
		s.fatalf("steps: %+v", run.Status.Steps)
	}
	s.checkRecovery()
}

// podDamaged removes a pod's labels and owners, so the pod leaves the controller's label-filtered watch and looks
// deleted. The controller must not create a second pod, and the run must complete with any outcome.
func podDamaged(s *testEnv) {
	s.start()
	s.create("a", sleep15s)
	s.awaitRunning("a")
	_, err := s.cluster.core.Pods(s.ns).Patch(s.ctx, "a-pod", types.MergePatchType,
		[]byte(`{"metadata":{"labels":null,"ownerReferences":null}}`), metav1.PatchOptions{})
	s.must(err)
	run := s.until("a", "over", func(run crds.TaskRun) bool { _, over := reason(run); return over })
	why, _ := reason(run)
	s.t.Logf("the run ended with %s", why)
	s.checkRecovery()
}

func bigRun(s *testEnv) {
	s.start()
	s.create("a", fmt.Sprintf(`params: [{name: big, value: %s}], taskSpec: {params: [{name: big}], steps: [{name: s, image: busybox, script: "true"}]}`,
		strings.Repeat("x", 900<<10)))
	s.create("b", quick)
	s.succeeds("b")
	s.succeeds("a")
	s.checkRecovery()
}
