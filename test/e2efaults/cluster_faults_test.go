//go:build e2e

package e2efaults

import (
	"slices"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/test/faultproxy"
)

// wholeCluster returns the scenarios that break the cluster itself, and so must run one at a time.
func wholeCluster() []scenario {
	all := []scenario{
		{name: "api-server-restarts", numbers: []int{10}, try: restarts("kube-apiserver", syscall.SIGTERM)},
		{name: "api-server-is-killed", numbers: []int{10}, try: restarts("kube-apiserver", syscall.SIGKILL)},
		{name: "etcd-is-killed", numbers: []int{10}, try: restarts("etcd", syscall.SIGKILL)},
		{name: "api-server-and-etcd-down-for-60-s", numbers: []int{10, 11}, try: bothDown},
		{name: "etcd-compacted-while-the-watches-are-cut", numbers: []int{1, 10}, try: compacted},
		{name: "backup-restored-with-its-versions-raised", numbers: []int{10}, try: restored},
		{name: "crd-deleted-and-applied-again", numbers: []int{23}, try: crdDeleted},
		{name: "kubelet-stopped-for-20-s", numbers: []int{16}, try: kubeletStopped},
		{name: "node-lost", numbers: []int{16}, try: nodeLost},
	}
	for i := range all {
		all[i].alone = true
	}
	return all
}

// restarts stops a control plane component during a run and starts it again. The controller may lose its Lease and exit.
func restarts(part string, signal syscall.Signal) func(*testEnv) {
	return func(s *testEnv) {
		s.allowedExits = 1000
		s.start()
		s.create("a", sleep15s)
		s.awaitRunning("a")
		s.create("b", quick)
		s.must(s.cluster.kill(part, signal))
		over := func() bool { _, err := s.cluster.pid(part); return err != nil }
		for end := time.Now().Add(10 * time.Second); !over() && time.Now().Before(end); {
			s.sleep(time.Second / 4)
		}
		if !over() { // after SIGTERM, the API server waits up to a minute for open watches
			s.must(s.cluster.kill(part, syscall.SIGKILL))
			s.eventually(part+" to end", over)
		}
		s.must(s.cluster.restartStopped(s.ctx))
		s.succeeds("a")
		s.succeeds("b")
		s.checkRecovery()
	}
}

func bothDown(s *testEnv) {
	s.withoutLease() // keeps the same controller process alive through the outage
	s.start()
	s.create("a", sleep15s)
	s.awaitRunning("a")
	from := time.Now()
	s.must(s.cluster.kill("kube-apiserver", syscall.SIGKILL))
	s.must(s.cluster.kill("etcd", syscall.SIGKILL))
	s.sleep(60 * time.Second)
	s.checkRequestRate(from)
	s.must(s.cluster.restartStopped(s.ctx))
	s.succeeds("a")
	s.checkRecovery()
}

// compacted compacts etcd while the controller is disconnected, so that its watches fail with 410. It also
// restarts the API server, whose watch cache would otherwise still have the events.
func compacted(s *testEnv) {
	s.withoutLease()
	s.start()
	s.create("a", sleep15s)
	s.create("gone", slow(600))
	s.awaitRunning("a")
	s.awaitRunning("gone")
	s.must(s.proxy.RefuseConnections())
	cut := time.Now()
	s.deleteRun("gone")
	s.awaitPodDeleted("gone-pod")
	s.create("b", quick)
	s.eventually("the pod of a to end", func() bool {
		pod, err := s.cluster.core.Pods(s.ns).Get(s.ctx, "a-pod", metav1.GetOptions{})
		return err == nil && pod.Status.Phase == corev1.PodSucceeded
	})
	s.must(s.cluster.compact(s.ctx))
	s.must(s.cluster.kill("kube-apiserver", syscall.SIGKILL))
	s.must(s.cluster.restartStopped(s.ctx))
	s.must(s.proxy.AcceptConnections())
	s.succeeds("a")
	s.succeeds("b")
	expired := map[string]bool{}
	for _, x := range s.proxy.Matching(faultproxy.Selector{Verb: "watch"}) {
		if x.Sent.After(cut) && (x.Error || x.Code == 410) {
			expired[x.Resource] = true
		}
	}
	if !expired[crds.ResourceTaskRuns] || !expired["pods"] {
		s.fatalf("want expired watches of TaskRuns and pods, got %v", expired)
	}
	s.checkRecovery()
}

// crdDeleted deletes the TaskRun CRD, and with it all TaskRuns. The controller must keep running and resume when
// the CRD is reapplied.
func crdDeleted(s *testEnv) {
	s.start()
	s.create("a", slow(600))
	s.awaitRunning("a")
	first := s.current()
	s.must(s.cluster.sh(s.ctx, "devcluster/.build/bin/kubectl", "delete", "crd", "taskruns.tekton.dev", "--timeout=60s"))
	from := time.Now()
	s.awaitPodDeleted("a-pod")
	s.sleep(5 * time.Second)
	s.checkRequestRate(from)
	s.must(s.cluster.sh(s.ctx, "devcluster/.build/bin/kubectl", "apply", "-k", "crds"))
	s.eventually("the TaskRun CRD to be served again", func() bool { return s.list(&struct{}{}) == nil })
	s.checkRecovery()
	if first != s.current() {
		s.fatalf("the controller exited: %s", first.reason)
	}
}

// kubeletStopped suspends the kubelet for 20 s during a run.
func kubeletStopped(s *testEnv) {
	s.start()
	s.create("a", sleep15s)
	s.awaitRunning("a")
	pid, err := s.cluster.kubelet()
	s.must(err)
	s.must(syscall.Kill(pid, syscall.SIGSTOP))
	s.create("b", quick)
	s.sleep(20 * time.Second)
	s.must(syscall.Kill(pid, syscall.SIGCONT))
	s.succeeds("a")
	s.succeeds("b")
	s.checkRecovery()
}

// nodeLost suspends the kubelet until the node is NotReady, and then adds the out-of-service taint to force-delete the node's pods.
// The taint is needed because Kubernetes stops evicting pods when all nodes are NotReady, and this cluster has only one node.
func nodeLost(s *testEnv) {
	s.start()
	s.create("a", slow(600))
	s.awaitRunning("a")
	pid, err := s.cluster.kubelet()
	s.must(err)
	s.must(syscall.Kill(pid, syscall.SIGSTOP))
	defer syscall.Kill(pid, syscall.SIGCONT) //nolint:errcheck // the kubelet may have been resumed already
	s.eventually("the node to become NotReady", func() bool { return !s.nodeReady() })
	s.taintNode(corev1.Taint{Key: corev1.TaintNodeOutOfService, Effect: corev1.TaintEffectNoExecute})
	defer s.taintNode()
	s.awaitPodDeleted("a-pod")
	s.ends("a", "PodDeleted")
	s.must(syscall.Kill(pid, syscall.SIGCONT))
	s.eventually("the node to be ready", s.nodeReady)
	s.taintNode()
	s.checkRecovery()
}

// taintNode replaces the node's out-of-service taints with the given ones.
func (s *testEnv) taintNode(taints ...corev1.Taint) {
	s.t.Helper()
	s.eventually("the update of the node's taints", func() bool {
		node, err := s.cluster.core.Nodes().Get(s.ctx, "localhost", metav1.GetOptions{})
		if err != nil {
			return false
		}
		node.Spec.Taints = append(slices.DeleteFunc(node.Spec.Taints, func(t corev1.Taint) bool { return t.Key == corev1.TaintNodeOutOfService }), taints...)
		_, err = s.cluster.core.Nodes().Update(s.ctx, node, metav1.UpdateOptions{})
		return err == nil
	})
}

func (s *testEnv) nodeReady() bool {
	node, err := s.cluster.core.Nodes().Get(s.ctx, "localhost", metav1.GetOptions{})
	return err == nil && ready(node)
}

func ready(node *corev1.Node) bool {
	for _, c := range node.Status.Conditions {
		if c.Type == corev1.NodeReady {
			return c.Status == corev1.ConditionTrue
		}
	}
	return false
}
