//go:build e2e

package e2efaults

import (
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/test/util/testcluster"
)

// quick is the spec of a TaskRun that succeeds at once.
const quick = `taskSpec: {steps: [{name: s, image: busybox, script: "true"}]}`

// sleeps returns a TaskRun spec whose step sleeps for the given number of seconds. Use at least 15 seconds if the test injects a
// fault while the step runs. On a busy machine, a shorter step could complete before the test sees it start.
func sleeps(seconds int) string {
	return fmt.Sprintf(`taskSpec: {steps: [{name: s, image: busybox, script: "sleep %d"}]}`, seconds)
}

// create creates a TaskRun from a YAML spec, and records that it should get exactly one pod.
func (s *testEnv) create(name, spec string) {
	s.t.Helper()
	run := fmt.Sprintf(`{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: %s}, spec: {managedBy: %s, %s}}`, name, s.ns, spec)
	s.post(s.ns, crds.ResourceTaskRuns, run)
	s.wantPods[name] = 1
}

// createRunning creates a TaskRun, and waits until its status shows that its step is running.
func (s *testEnv) createRunning(name, spec string) {
	s.t.Helper()
	s.create(name, spec)
	s.until(name, "running its step", func(run crds.TaskRun) bool {
		return len(run.Status.Steps) > 0 && run.Status.Steps[0].Running != nil
	})
}

func (s *testEnv) post(ns, resource, manifest string) {
	s.t.Helper()
	body, err := yaml.YAMLToJSON([]byte(manifest))
	s.must(err)
	s.must(s.cluster.Tekton.Post().Namespace(ns).Resource(resource).Body(body).Do(s.ctx).Error())
}

func (s *testEnv) get(name string) (crds.TaskRun, error) {
	return testcluster.Get[crds.TaskRun](s.ctx, s.cluster.Tekton, s.ns, crds.ResourceTaskRuns, name)
}

func (s *testEnv) mustGet(name string) *crds.TaskRun {
	s.t.Helper()
	run, err := s.get(name)
	s.must(err)
	return &run
}

func (s *testEnv) listRuns(ns string) ([]testcluster.Run, error) {
	return testcluster.List[testcluster.Run](s.ctx, s.cluster.Tekton, ns, crds.ResourceTaskRuns)
}

// until waits for is(taskRun) to return true. It fails the scenario if the TaskRun completes before that.
func (s *testEnv) until(name, what string, is func(crds.TaskRun) bool) {
	s.t.Helper()
	s.eventually("run "+name+" to be "+what, func() bool {
		run, err := s.get(name)
		if err == nil && run.IsDone() && !is(run) {
			s.t.Fatalf("run %s completed with %+v, want it to be %s", name, run.Succeeded(), what)
		}
		return err == nil && is(run)
	})
}

func (s *testEnv) completes(name, reason string) {
	s.t.Helper()
	s.until(name, reason, func(run crds.TaskRun) bool { return run.IsDone() && run.Succeeded().Reason == reason })
}

func (s *testEnv) succeeds(names ...string) {
	s.t.Helper()
	for _, name := range names {
		s.completes(name, "Succeeded")
	}
}

// wantNoStatus fails if the controller has written a TaskRun's status.
func (s *testEnv) wantNoStatus(name, because string) {
	s.t.Helper()
	if conditions := s.mustGet(name).Status.Conditions; len(conditions) > 0 {
		s.t.Fatalf("run %s has the conditions %+v, want none, because %s", name, conditions, because)
	}
}

func (s *testEnv) deleteRun(name string) {
	s.t.Helper()
	s.must(s.cluster.Tekton.Delete().Namespace(s.ns).Resource(crds.ResourceTaskRuns).Name(name).Do(s.ctx).Error())
}

// awaitPodDeleted waits until a run's pod no longer exists.
func (s *testEnv) awaitPodDeleted(run string) {
	s.t.Helper()
	s.eventually("the pod of run "+run+" to be deleted", func() bool {
		_, err := s.cluster.CoreV1().Pods(s.ns).Get(s.ctx, run+"-pod", metav1.GetOptions{})
		return apierrors.IsNotFound(err)
	})
}
