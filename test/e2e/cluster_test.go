//go:build e2e

package e2e

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/util/yaml"

	"millrace/test/util/testcluster"
)

// slow leaves a test to the long suites. The gate passes -short.
func slow(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("is slow; run make test WHAT=long SUITES=e2e")
	}
}

// needsKubernetes skips a test whose set-up does not work on an older cluster.
func needsKubernetes(t *testing.T, oldest, because string) {
	t.Helper()
	server, err := space{t: t}.cluster().ServerVersion()
	if err != nil {
		t.Fatal(err)
	}
	if version.MustParseGeneric(server.GitVersion).LessThan(version.MustParseGeneric(oldest)) {
		t.Skipf("needs Kubernetes %s, because %s", oldest, because)
	}
}

const usesMutatingPolicy = "it uses a MutatingAdmissionPolicy"

// A space is a namespace that belongs to one test.
type space struct {
	t  *testing.T
	ns string
}

// newSpace creates a namespace named after the test. The name has a random suffix, so that a repeated test neither waits
// for the deletion of its last namespace nor finds that namespace's requests in the audit log.
func newSpace(t *testing.T) space {
	t.Helper()
	name := "e2e-" + strings.ToLower(strings.NewReplacer("_", "-", "/", "-").Replace(t.Name()))
	return newNamedSpace(t, fmt.Sprintf("%.48s-%s", name, randomName(5)))
}

func randomName(length int) string { return strings.ToLower(rand.Text()[:length]) }

// newNamedSpace creates a namespace, and deletes it after the test. After a failed test, it logs the namespace's TaskRuns, pods and events.
func newNamedSpace(t *testing.T, name string) space {
	t.Helper()
	s := space{t, testcluster.FromEnv(t).Namespace(t, metav1.ObjectMeta{Name: name})}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log("\n" + s.must("get", "taskruns,pods", "-o", "wide"))
			t.Log("\n" + s.must("get", "events", "--sort-by=.lastTimestamp"))
		}
	})
	return s
}

// deleteNamespaceAndWait deletes a namespace and waits until it is gone, so that a test with a fixed namespace name can run again.
func deleteNamespaceAndWait(t *testing.T, name string) {
	t.Helper()
	space{t: t}.kubectl("delete", "namespace", name, "--ignore-not-found", "--timeout="+patience.String())
}

// kubectl runs kubectl without a namespace flag, and fails the test on error.
func (s space) kubectl(args ...string) string {
	s.t.Helper()
	out, err := kubectl("", args...)
	if err != nil {
		s.t.Fatal(err)
	}
	return out
}

func (s space) must(args ...string) string {
	s.t.Helper()
	return s.kubectl(append([]string{"-n", s.ns}, args...)...)
}

// create creates the objects in the YAML documents. Like kubectl create, it fails if one has an unknown field.
func (s space) create(documents string) {
	s.t.Helper()
	for decoder := yaml.NewYAMLToJSONDecoder(strings.NewReader(documents)); ; {
		var o unstructured.Unstructured
		err := decoder.Decode(&o.Object)
		if errors.Is(err, io.EOF) {
			return
		}
		if err == nil && o.Object != nil {
			_, err = s.cluster().Create(context.Background(), s.ns, &o, metav1.CreateOptions{FieldValidation: metav1.FieldValidationStrict})
		}
		if err != nil {
			s.t.Fatalf("create %s %s: %v", o.GetKind(), o.GetName(), err)
		}
	}
}

// field returns what "kubectl get OBJECT -o jsonpath=TEMPLATE" prints. The object must exist.
func (s space) field(object, template string) string {
	s.t.Helper()
	value, err := s.cluster().JSONPath(context.Background(), s.ns, object, template)
	if err != nil {
		s.t.Fatal(err)
	}
	return value
}

// untilField waits for an object to exist and for a field to contain the text, and returns the field. An empty field never matches.
func (s space) untilField(object, template, text string) (value string) {
	s.t.Helper()
	eventually(s.t, fmt.Sprintf("%q in %s of %s", text, template, object), func() bool {
		var err error
		if value, err = s.cluster().JSONPath(context.Background(), s.ns, object, template); err != nil && !apierrors.IsNotFound(err) {
			s.t.Fatal(err)
		}
		return value != "" && strings.Contains(value, text)
	})
	return value
}

// sharedCluster is used by all tests, so that the API resources are discovered only once.
var sharedCluster atomic.Pointer[testcluster.Cluster]

func (s space) cluster() *testcluster.Cluster {
	s.t.Helper()
	if sharedCluster.Load() == nil {
		sharedCluster.Store(testcluster.FromEnv(s.t))
	}
	return sharedCluster.Load()
}

func kubectl(stdin string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 2*patience) // longer than any --timeout that the tests pass to kubectl
	defer cancel()
	return new(testcluster.Cluster).Kubectl(ctx, stdin, args...)
}

// waitForRollout waits until only the current pods of the controller's Deployment exist. The argument install is the Deployment's namespace.
func (s space) waitForRollout(install string) {
	s.t.Helper()
	s.kubectl("-n", install, "rollout", "status", "deployment/millrace-controller", "--timeout="+patience.String())
	// kubectl does not wait for terminating pods, and one of them may still be the leader.
	eventually(s.t, "the previous controller to exit", func() bool {
		return s.kubectl("-n", install, "get", "pods", "-l", "app.kubernetes.io/name=millrace", "-o", "jsonpath={.items[*].metadata.deletionTimestamp}") == ""
	})
}

// A run holds the fields of a TaskRun or PipelineRun that the tests check.
type run struct {
	Metadata struct{ UID, Name string }
	Status   struct {
		Conditions []struct{ Type, Status, Reason, Message string }
		PodName    string
		Steps      []struct {
			Name              string
			TerminationReason string
			Running           *struct{ StartedAt time.Time }
			Terminated        *struct{ ExitCode int }
		}
		Results []struct{ Name, Value string }
	}
}

func (r run) reason() string {
	for _, c := range r.Status.Conditions {
		if c.Type == "Succeeded" {
			return c.Reason
		}
	}
	return ""
}

func (r run) String() string {
	return fmt.Sprintf("%+v", r.Status)
}

// patience is the timeout of every wait. It is long enough for a slow, busy machine.
const patience = 5 * time.Minute

// eventually polls a condition, and fails the test if the condition is still false after five minutes. Most conditions
// start kubectl, so the pause between two checks grows to a second.
func eventually(t *testing.T, what string, is func() bool) {
	t.Helper()
	pauses := pollPauses()
	for end := time.After(patience); !is(); {
		select {
		case <-time.After(pauses()):
		case <-end:
			t.Fatalf("timed out after %s waiting for %s", patience, what)
		}
	}
}

// pollPauses grows from 0.1 s to 1 s, because quick polling by parallel tests takes CPU time from the pods that they wait for.
func pollPauses() wait.DelayFunc {
	return wait.Backoff{Duration: 100 * time.Millisecond, Factor: 1.4, Steps: 7}.DelayFunc()
}

// get returns a TaskRun, which must exist.
func (s space) get(name string) run {
	s.t.Helper()
	r, err := s.getRun("taskruns", name)
	if err != nil {
		s.t.Fatal(err)
	}
	return r
}

// getRun reads a TaskRun or PipelineRun. It avoids kubectl, because tests call it in polling loops and starting kubectl costs 0.1 s of CPU time.
func (s space) getRun(resource, name string) (run, error) {
	s.t.Helper()
	return testcluster.Get[run](context.Background(), s.cluster().Tekton, s.ns, resource, name)
}

// untilRun waits for a run to exist and to satisfy the predicate, and returns the run.
func (s space) untilRun(resource, name, what string, wanted func(run) bool) (last run) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	err := pollPauses().Until(ctx, true, true, func(context.Context) (done bool, err error) {
		if last, err = s.getRun(resource, name); apierrors.IsNotFound(err) {
			return false, nil
		}
		return err == nil && wanted(last), err
	})
	if err != nil {
		s.t.Fatalf("waiting for %s/%s to be %s: %v; its last status was %s", resource, name, what, err, last)
	}
	return last
}

func (s space) untilPipelineRun(name, reason string) run {
	s.t.Helper()
	return s.untilRun("pipelineruns", name, reason, func(r run) bool { return r.reason() == reason })
}

// until waits for a TaskRun to exist and to satisfy the predicate, and returns the TaskRun.
func (s space) until(name, what string, wanted func(run) bool) run {
	s.t.Helper()
	return s.untilRun("taskruns", name, what, wanted)
}

func (s space) untilReason(name, reason string) run {
	s.t.Helper()
	return s.until(name, reason, func(r run) bool { return r.reason() == reason })
}

func firstStepRuns(r run) bool { return len(r.Status.Steps) > 0 && r.Status.Steps[0].Running != nil }
