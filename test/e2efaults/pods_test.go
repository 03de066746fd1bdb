//go:build e2e

package e2efaults

import (
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

func limitRange(s *testEnv) {
	s.start()
	s.createObjects(`{apiVersion: v1, kind: LimitRange, metadata: {name: tiny}, spec: {limits: [{type: Pod, max: {cpu: 1m}}]}}`)
	time.Sleep(propagationDelay)
	s.checkRejectedPod(403, "cpu", func() { s.kubectl("", "delete", "limitrange", "tiny") })
}

// namespaceTerminating deletes a namespace while a finalizer keeps one of its runs from being deleted. The controller
// cannot recreate the run's pod in the terminating namespace, and must not retry in a hot loop.
func namespaceTerminating(s *testEnv) {
	s.start()
	doomed, err := s.cluster.CreateNamespace(s.ctx, metav1.ObjectMeta{Name: s.ns + "-doomed"})
	s.must(err)
	s.post(doomed, crds.ResourceTaskRuns, fmt.Sprintf(`{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: held, finalizers: [example.com/held]},
	  spec: {managedBy: %s, podTemplate: {nodeSelector: {no-node: has-this}}, %s}}`, s.ns, quick))
	getPod := func() error {
		_, err := s.cluster.CoreV1().Pods(doomed).Get(s.ctx, "held-pod", metav1.GetOptions{})
		return err
	}
	s.eventually("the run to have a pod", func() bool { return getPod() == nil })

	from := time.Now()
	s.must(s.cluster.DeleteNamespace(s.ctx, doomed))
	s.eventually("the pod to be deleted with the namespace", func() bool { return apierrors.IsNotFound(getPod()) })
	s.create("elsewhere", quick)
	s.succeeds("elsewhere")
	time.Sleep(10 * time.Second)
	s.checkRequestRate(from, 4, 0)
	creates := 0
	for _, x := range s.proxy.Exchanges() {
		if x.Verb == "create" && x.Resource == "pods" && x.Namespace == doomed {
			creates++
		}
	}
	if creates > 8 {
		s.t.Errorf("the controller sent %d requests to create a pod in the terminating namespace, want at most 8", creates)
	}

	s.must(s.cluster.Tekton.Patch(types.MergePatchType).Namespace(doomed).Resource(crds.ResourceTaskRuns).Name("held").
		Body([]byte(`{"metadata":{"finalizers":null}}`)).Do(s.ctx).Error())
	s.eventually("the namespace to be deleted", func() bool {
		_, err := s.cluster.CoreV1().Namespaces().Get(s.ctx, doomed, metav1.GetOptions{})
		return apierrors.IsNotFound(err)
	})
}

// runsDeletedWhileStarting deletes runs shortly after creating them, each after a different delay. Their pods must be deleted too,
// even if the controller was creating the pod when its run was deleted.
func runsDeletedWhileStarting(s *testEnv) {
	const runs = 8
	s.start()
	for i := range runs {
		name := fmt.Sprint("run-", i)
		s.create(name, quick)
		delete(s.wantPods, name) // the run may or may not get a pod
		time.Sleep(time.Duration(i*i) * 15 * time.Millisecond)
		s.deleteRun(name)
	}
	for i := range runs {
		s.awaitPodDeleted(fmt.Sprint("run-", i))
	}
}

func outOfMemory(s *testEnv) {
	s.start()
	s.create("a", `taskSpec: {steps: [{name: s, image: busybox, computeResources: {limits: {memory: 16Mi}}, script: "x=y; while :; do x=$x$x; done"}]}`)
	s.until("a", "OOMKilled", func(run crds.TaskRun) bool {
		steps := run.Status.Steps
		return run.IsDone() && len(steps) == 1 && steps[0].Terminated != nil && steps[0].Terminated.Reason == "OOMKilled"
	})
}

func largeRun(s *testEnv) {
	s.start()
	s.create("a", fmt.Sprintf(`params: [{name: big, value: %s}], taskSpec: {params: [{name: big}], steps: [{name: s, image: busybox, script: "true"}]}`,
		strings.Repeat("x", 900<<10)))
	s.create("b", quick)
	s.succeeds("b", "a")
}
