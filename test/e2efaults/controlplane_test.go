//go:build e2e

package e2efaults

import (
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"
	"time"
)

// restarts returns a scenario that stops a control plane component during a run and then starts it again. The controller may lose its Lease.
func restarts(component string, signal syscall.Signal) func(*testEnv) {
	return func(s *testEnv) {
		s.start()
		s.createRunning("a", sleeps(15))
		s.create("b", quick)
		s.stopComponent(component, signal)
		s.restartComponents()
		s.succeeds("a", "b")
	}
}

// apiServerSuspended returns a scenario in which the API server answers nothing for a while, as during the upgrade of a managed control plane.
func apiServerSuspended(lasts time.Duration) func(*testEnv) {
	return func(s *testEnv) {
		s.start()
		s.createRunning("a", sleeps(15))
		s.create("b", quick)
		pid, err := s.cluster.Process("kube-apiserver")
		s.must(err)
		s.must(syscall.Kill(int(pid), syscall.SIGSTOP))
		resume := sync.OnceFunc(func() { s.must(syscall.Kill(int(pid), syscall.SIGCONT)) })
		defer resume()
		time.Sleep(lasts)
		s.wantHealthy()
		resume()
		s.succeeds("a", "b")
	}
}

// controlPlaneDown checks that the controller backs off during an outage of a minute.
func controlPlaneDown(s *testEnv) {
	s.startWithoutLease()
	s.createRunning("a", sleeps(15))
	from := time.Now()
	s.killComponents("kube-apiserver", "etcd")
	time.Sleep(time.Minute)
	s.checkRequestRate(from, 1, 6)
	s.restartComponents()
	s.succeeds("a")
}

// crdDeleted deletes the TaskRun CRD, and with it all TaskRuns. The controller must keep running and resume when
// the CRD is reapplied.
func crdDeleted(s *testEnv) {
	s.start()
	s.createRunning("a", sleeps(600))
	s.kubectl("", "delete", "crd", "taskruns.tekton.dev", "--timeout=60s")
	from := time.Now()
	s.awaitPodDeleted("a")
	time.Sleep(5 * time.Second)
	s.checkRequestRate(from, 1, 6)
	s.kubectl("", "apply", "-k", filepath.Join(root, "crds"))
	s.eventually("the TaskRun CRD to be served again", func() bool {
		_, err := s.listRuns(s.ns)
		return err == nil
	})
}

// stopComponent signals a control plane component and waits for it to exit. If the component still runs after ten seconds, stopComponent
// sends SIGKILL. After SIGTERM, the API server would otherwise wait up to a minute for open watches.
func (s *testEnv) stopComponent(component string, signal syscall.Signal) {
	s.t.Helper()
	pid, err := s.cluster.Process(component)
	s.must(err)
	s.must(syscall.Kill(int(pid), signal))
	killAt := time.Now().Add(10 * time.Second)
	s.eventually(component+" to exit", func() bool {
		_, err := s.cluster.Process(component)
		if err == nil && time.Now().After(killAt) {
			_ = syscall.Kill(int(pid), syscall.SIGKILL) // ignore the error: the process may have just exited
		}
		return err != nil
	})
}

func (s *testEnv) killComponents(components ...string) {
	s.t.Helper()
	for _, component := range components {
		s.stopComponent(component, syscall.SIGKILL)
	}
}

// restartComponents starts the cluster components that are not running.
func (s *testEnv) restartComponents() {
	s.t.Helper()
	up := exec.CommandContext(s.ctx, filepath.Join(root, "devcluster/up.sh"))
	up.Env = append(os.Environ(), "NAME="+filepath.Base(filepath.Dir(kubeconfig)))
	if out, err := up.CombinedOutput(); err != nil {
		s.t.Fatalf("%s: %v: %s", up, err, out)
	}
}
