//go:build e2e

package e2efaults

import (
	"os"
	"os/exec"
	"path/filepath"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

// compacted is a scenario that compacts etcd while the controller is disconnected, so that the controller's watches fail with 410 Gone.
// It also restarts the API server, which could otherwise resume the watches from its watch cache.
func compacted(s *testEnv) {
	s.startWithoutLease()
	s.createRunning("deleted", sleeps(600))
	s.createRunning("a", sleeps(15))
	s.must(s.proxy.RefuseConnections())
	s.deleteRun("deleted")
	s.awaitPodDeleted("deleted")
	s.create("b", quick)
	s.eventually("the pod of run a to succeed", func() bool {
		pod, err := s.cluster.CoreV1().Pods(s.ns).Get(s.ctx, "a-pod", metav1.GetOptions{})
		return err == nil && pod.Status.Phase == corev1.PodSucceeded
	})
	s.compactEtcd()
	s.killComponents("kube-apiserver")
	s.restartComponents()
	s.must(s.proxy.AcceptConnections())
	s.succeeds("a", "b")
	for _, resource := range []string{crds.ResourceTaskRuns, "pods"} {
		s.eventually("a relist of "+resource+" for an expired watch", func() bool {
			return s.metrics().Sum("informer_relists_total", "cause", "expired", "resource", resource) > 0
		})
	}
}

// restored is a scenario that restores an etcd backup while the controller is running. Runs created after the backup must disappear from the
// controller's cache. Runs that the restore reverted from completed to running must complete again.
func restored(s *testEnv) {
	s.startWithoutLease()
	s.create("undeleted", quick)
	s.succeeds("undeleted")
	s.createRunning("reverted", sleeps(15))
	s.backUpEtcd()
	s.succeeds("reverted")
	s.createRunning("lost", sleeps(600))
	s.deleteRun("undeleted")
	s.must(s.proxy.RefuseConnections())
	s.restoreEtcd()
	s.restoredAt = time.Now()
	s.must(s.proxy.AcceptConnections())
	s.succeeds("reverted")
	if _, err := s.get("lost"); !apierrors.IsNotFound(err) {
		s.t.Errorf("get a run that is newer than the backup: got error %v, want NotFound", err)
	}
	if reason := s.mustGet("undeleted").Succeeded().Reason; reason != "Succeeded" {
		s.t.Errorf("a run that was deleted after the backup is %q, want Succeeded", reason)
	}
	s.eventually("the controller to cache as many TaskRuns as the API server has (I7)", func() bool {
		runs, err := s.listRuns(metav1.NamespaceAll)
		return err == nil && s.metrics().Sum("informer_store_objects", "resource", crds.ResourceTaskRuns) == float64(len(runs))
	})
}

// etcdData is etcd's data directory in the devcluster's state directory.
var etcdData = filepath.Join(filepath.Dir(kubeconfig), "etcd")

// backUpEtcd stops etcd, copies its data directory and restarts it.
func (s *testEnv) backUpEtcd() {
	s.killComponents("kube-apiserver", "etcd")
	s.must(os.RemoveAll(etcdData + ".backup"))
	s.must(exec.CommandContext(s.ctx, "cp", "-a", etcdData, etcdData+".backup").Run())
	s.restartComponents()
}

// restoreEtcd replaces etcd's data with the backup, and then raises etcd's revision above its value before the restore. The Kubernetes
// components are running before the revision is raised, so it restarts them again to make them forget the backup's old resourceVersions.
func (s *testEnv) restoreEtcd() {
	latest := s.etcdRevision()
	s.killComponents("kube-scheduler", "kube-controller-manager", "kube-apiserver", "etcd")
	s.must(os.RemoveAll(etcdData))
	s.must(os.Rename(etcdData+".backup", etcdData))
	s.restartComponents()
	s.bumpRevision(latest + 1000)
	s.killComponents("kube-scheduler", "kube-controller-manager", "kube-apiserver")
	s.restartComponents()
}

// bumpRevision writes to etcd until its revision exceeds the given one, and then compacts etcd. This has the effect of
// etcdutl's --bump-revision --mark-compacted.
func (s *testEnv) bumpRevision(past int64) {
	for s.etcdRevision() <= past {
		// Each put raises the revision by only one, so send many with one command.
		puts, err := s.cluster.EtcdCommand(s.ctx, "kv/put", map[string]any{"key": []byte("bump")}, 500)
		s.must(err)
		s.must(puts.Run())
	}
	s.compactEtcd()
}

// compactEtcd compacts etcd's history up to the current revision.
func (s *testEnv) compactEtcd() {
	s.must(s.cluster.Etcd(s.ctx, "kv/compaction", map[string]any{"revision": s.etcdRevision(), "physical": true}, &struct{}{}))
}

func (s *testEnv) etcdRevision() int64 {
	revision, err := s.cluster.EtcdRevision(s.ctx)
	s.must(err)
	return revision
}
