//go:build e2e

package e2efaults

import (
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/faultproxy"
)

// pods returns the scenarios in which a pod is deleted or killed, or cannot be created.
func pods() []scenario {
	return []scenario{
		{name: "pod-deleted-before-its-first-step", numbers: []int{16}, try: podDeletedBefore},
		{name: "pod-deleted-after-its-first-step", numbers: []int{16}, try: podDeletedAfter},
		{name: "pod-deleted-while-the-controller-is-dead", numbers: []int{13, 16}, try: podDeletedUnseen},
		{name: "pod-evicted", numbers: []int{16}, try: podEvicted},
		{name: "step-out-of-memory", numbers: []int{16}, try: outOfMemory},
		{name: "quota-exceeded-and-lifted", numbers: []int{17}, try: quota},
		{name: "limit-range-refuses-and-is-removed", numbers: []int{17}, try: limitRange},
		{name: "namespace-terminating", numbers: []int{17}, try: namespaceTerminating},
		{name: "service-account-missing-then-made", numbers: []int{17}, try: noServiceAccount},
	}
}

// unschedulable returns a TaskRun spec whose pod stays pending until labelNode labels the node.
func (s *testEnv) unschedulable() string {
	return fmt.Sprintf(`podTemplate: {nodeSelector: {%s: here}}, taskSpec: {steps: [{name: s, image: busybox, script: "true"}]}`, s.ns)
}

func (s *testEnv) labelNode(value string) {
	s.t.Helper()
	patch := fmt.Sprintf(`{"metadata":{"labels":{%q:%s}}}`, s.ns, value)
	_, err := s.cluster.core.Nodes().Patch(s.ctx, "localhost", types.MergePatchType, []byte(patch), metav1.PatchOptions{})
	s.must(err)
}

// awaitPod waits for a run to have a pod whose UID differs from the given one, and returns the new UID.
func (s *testEnv) awaitPod(run string, but types.UID) types.UID {
	s.t.Helper()
	var uid types.UID
	s.eventually("run "+run+" to have a pod", func() bool {
		pod, err := s.cluster.core.Pods(s.ns).Get(s.ctx, run+"-pod", metav1.GetOptions{})
		uid = pod.UID
		return err == nil && uid != but
	})
	return uid
}

func podDeletedBefore(s *testEnv) {
	s.start()
	s.create("a", s.unschedulable())
	first := s.awaitPod("a", "")
	s.deletePod("a")
	s.podCounts["a"] = 2
	s.awaitPod("a", first)
	s.labelNode(`"here"`)
	defer s.labelNode("null")
	s.succeeds("a")
	s.checkRecovery()
}

func podDeletedAfter(s *testEnv) {
	s.start()
	s.create("a", slow(600))
	s.awaitRunning("a")
	s.deletePod("a")
	s.ends("a", "PodDeleted")
	s.checkRecovery()
}

// podDeletedUnseen deletes a pod while the controller is down. The run's status shows that the step had started,
// so the run must fail instead of getting a new pod.
func podDeletedUnseen(s *testEnv) {
	s.start()
	s.create("a", slow(600))
	s.awaitRunning("a")
	s.hold()
	s.kill()
	s.deletePod("a")
	s.awaitPodDeleted("a-pod")
	s.resume()
	s.ends("a", "PodDeleted")
	s.checkRecovery()
}

func podEvicted(s *testEnv) {
	s.start()
	s.create("a", slow(600))
	s.awaitRunning("a")
	s.must(s.cluster.core.Pods(s.ns).EvictV1(s.ctx, &policyv1.Eviction{
		ObjectMeta:    metav1.ObjectMeta{Name: "a-pod", Namespace: s.ns},
		DeleteOptions: &metav1.DeleteOptions{GracePeriodSeconds: new(int64)},
	}))
	s.ends("a", "PodDeleted")
	s.checkRecovery()
}

func outOfMemory(s *testEnv) {
	s.start()
	s.create("a", `taskSpec: {steps: [{name: s, image: busybox, computeResources: {limits: {memory: 16Mi}}, script: "x=y; while :; do x=$x$x; done"}]}`)
	s.until("a", "Failed", func(run crds.TaskRun) bool {
		_, over := reason(run)
		return over && len(run.Status.Steps) == 1 && run.Status.Steps[0].Terminated != nil && run.Status.Steps[0].Terminated.Reason == "OOMKilled"
	})
	s.checkRecovery()
}

// checkRejectedPod creates a run while pod creation fails with the given HTTP status. The run must report the error,
// retry at a low rate, and succeed after the callback removes the cause.
func (s *testEnv) checkRejectedPod(code int, message string, lift func()) {
	s.t.Helper()
	from := time.Now()
	s.create("a", quick)
	s.awaitStatusCode(from, code)
	s.sleep(10 * time.Second)
	run := s.mustGet("a")
	why, over := reason(run)
	if text := fmt.Sprint(run.Status.Conditions); over || why == "" || !strings.Contains(text, message) {
		s.fatalf("want a pending run that reports %q, got completed=%v with conditions %s", message, over, text)
	}
	if _, rate := s.rate(from, time.Now()); rate > 3 {
		s.fatalf("%.1f requests per second while pod creation is rejected, want at most 3", rate)
	}
	lift()
	s.succeeds("a")
	s.checkRecovery()
}

func quota(s *testEnv) {
	s.start()
	quotas := s.cluster.core.ResourceQuotas(s.ns)
	_, err := quotas.Create(s.ctx, &corev1.ResourceQuota{
		ObjectMeta: metav1.ObjectMeta{Name: "none"},
		Spec:       corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{corev1.ResourcePods: resource.MustParse("0")}},
	}, metav1.CreateOptions{})
	s.must(err)
	s.eventually("the quota to be in force", func() bool {
		q, err := quotas.Get(s.ctx, "none", metav1.GetOptions{})
		return err == nil && len(q.Status.Hard) > 0
	})
	s.checkRejectedPod(403, "exceeded quota", func() { s.must(quotas.Delete(s.ctx, "none", metav1.DeleteOptions{})) })
}

func limitRange(s *testEnv) {
	s.start()
	ranges := s.cluster.core.LimitRanges(s.ns)
	_, err := ranges.Create(s.ctx, &corev1.LimitRange{
		ObjectMeta: metav1.ObjectMeta{Name: "none"},
		Spec: corev1.LimitRangeSpec{Limits: []corev1.LimitRangeItem{{
			Type: corev1.LimitTypePod, Max: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("1m")},
		}}},
	}, metav1.CreateOptions{})
	s.must(err)
	s.sleep(2 * time.Second) // wait for the admission plugin's informer to see the LimitRange
	s.checkRejectedPod(403, "cpu", func() { s.must(ranges.Delete(s.ctx, "none", metav1.DeleteOptions{})) })
}

func noServiceAccount(s *testEnv) {
	s.start()
	s.create("a", `serviceAccountName: builder, `+quick)
	s.sleep(10 * time.Second)
	run := s.mustGet("a")
	if c := run.Succeeded(); c.Reason != "Pending" || !strings.Contains(c.Message, "builder") {
		s.fatalf("got %+v, want a pending run that names its ServiceAccount", c)
	}
	_, err := s.cluster.core.ServiceAccounts(s.ns).Create(s.ctx, &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Name: "builder"}}, metav1.CreateOptions{})
	s.must(err)
	s.succeeds("a")
	s.checkRecovery()
}

// namespaceTerminating deletes a namespace while a finalizer keeps one of its runs from being deleted. The controller
// cannot recreate the run's pod in the terminating namespace, and must not retry in a hot loop.
func namespaceTerminating(s *testEnv) {
	s.start()
	going := s.ns + "-going"
	_, err := s.cluster.core.Namespaces().Create(s.ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: going}}, metav1.CreateOptions{})
	s.must(err)
	s.post(going, "taskruns", fmt.Sprintf(`{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: held, finalizers: [example.com/held]},
	  spec: {managedBy: %s, podTemplate: {nodeSelector: {no-node: has-this}}, %s}}`, s.ns, quick))
	s.eventually("a pod of the run", func() bool {
		_, err := s.cluster.core.Pods(going).Get(s.ctx, "held-pod", metav1.GetOptions{})
		return err == nil
	})
	from := time.Now()
	s.must(s.cluster.core.Namespaces().Delete(s.ctx, going, metav1.DeleteOptions{}))
	s.eventually("the pod to be deleted with the namespace", func() bool {
		list, err := s.cluster.core.Pods(going).List(s.ctx, metav1.ListOptions{})
		return err == nil && len(list.Items) == 0
	})
	s.create("elsewhere", quick)
	s.succeeds("elsewhere")
	s.sleep(10 * time.Second)
	if n := len(s.proxy.Matching(faultproxy.Selector{Verb: "create", Resource: "pods", Namespace: going})); n > 8 {
		s.fatalf("%d pod creates in a terminating namespace, want at most 8", n)
	}
	if what, rate := s.rate(from, time.Now()); rate > 4 {
		s.fatalf("%.1f requests per second for %s, want at most 4", rate, what)
	}
	s.must(s.cluster.tekton.Patch(types.MergePatchType).Namespace(going).Resource("taskruns").Name("held").
		Body([]byte(`{"metadata":{"finalizers":null}}`)).Do(s.ctx).Error())
	s.eventually("the namespace to be deleted", func() bool {
		_, err := s.cluster.core.Namespaces().Get(s.ctx, going, metav1.GetOptions{})
		return err != nil
	})
	s.checkRecovery()
}
