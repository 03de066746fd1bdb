//go:build e2e

package e2efaults

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/test/faultproxy"
	"millrace/test/util/testcluster"
)

// A testEnv holds one scenario's resources: a namespace, a controller that handles only the scenario's runs, and a
// fault proxy between that controller and the API server.
type testEnv struct {
	*replica // the controller replica that every scenario has

	t        *testing.T
	ctx      context.Context      //nolint:containedctx // the test's context
	cluster  *testcluster.Cluster // bypasses the proxy
	pods     *podRecorder
	ns       string
	dir      string // holds the logs and the controller's credentials
	replicas []*replica
	started  time.Time

	wantPods   map[string]int // the expected number of pods, by run name
	leaseless  bool           // leader election is disabled
	restoredAt time.Time      // when the etcd backup was restored
}

const (
	// waitLimit is the default timeout of a wait. It is long enough for a busy machine.
	waitLimit = 4 * time.Minute
	// propagationDelay is how long the API server may take to enforce a new role, LimitRange or webhook configuration.
	propagationDelay = 2 * time.Second
)

// logDirectory returns the directory of a scenario's logs, relative to the repository's root.
func logDirectory(scenario string) string { return filepath.Join(".build/e2e-faults", scenario) }

func newTestEnv(t *testing.T, name string, cluster *testcluster.Cluster, pods *podRecorder) *testEnv {
	t.Helper()
	s := &testEnv{t: t, ctx: t.Context(), cluster: cluster, pods: pods, started: time.Now(), wantPods: map[string]int{}}
	var err error
	s.dir, err = filepath.Abs(filepath.Join(root, logDirectory(name)))
	s.must(err)
	s.must(os.RemoveAll(s.dir))
	s.must(os.MkdirAll(s.dir, 0o755))
	s.ns, err = cluster.CreateNamespace(s.ctx, metav1.ObjectMeta{GenerateName: fmt.Sprintf("%.40s-", name)})
	s.must(err)
	t.Cleanup(func() {
		if os.Getenv("KEEP") != "1" {
			s.must(cluster.DeleteNamespace(s.ctx, s.ns))
		}
	})
	s.copyRBAC()
	t.Cleanup(s.writeTimeline)
	s.replica = s.newReplica("a")
	return s
}

// copyRBAC copies Millrace's RBAC objects for one test scenario, so that the scenario can change permissions without affecting other scenarios.
func (s *testEnv) copyRBAC() {
	s.t.Helper()
	shipped, err := os.ReadFile(filepath.Join(root, "manifests/base/rbac.yaml"))
	s.must(err)
	rename := strings.NewReplacer("namespace: "+testcluster.SystemNamespace, "namespace: "+s.ns, "name: millrace-", "name: "+s.ns+"-")
	s.createObjects(rename.Replace(string(shipped)))
}

// account returns the name that this scenario uses for the controller's ServiceAccount and for the ClusterRole that allows reconciling runs.
func (s *testEnv) account() string { return s.ns + "-controller" }

// createObjects creates the objects of a manifest, and deletes them when the scenario ends.
func (s *testEnv) createObjects(manifest string) {
	s.t.Helper()
	s.kubectl(manifest, "create", "-f", "-")
	s.t.Cleanup(func() { s.kubectl(manifest, "delete", "--ignore-not-found", "--wait=false", "-f", "-") })
}

// kubectl runs kubectl in the scenario's namespace. It also works in a cleanup function.
func (s *testEnv) kubectl(stdin string, args ...string) {
	s.t.Helper()
	_, err := s.cluster.Kubectl(context.WithoutCancel(s.ctx), stdin, append(args, "--namespace", s.ns)...)
	s.must(err)
}

// writeTimeline saves the scenario's requests, process exits and TaskRuns in timeline.txt.
func (s *testEnv) writeTimeline() {
	var text strings.Builder
	for _, r := range s.replicas {
		for _, x := range r.proxy.Exchanges() {
			fmt.Fprintf(&text, "%8.3f  %s: %s\n", x.Sent.Sub(s.started).Seconds(), r.name, x)
		}
		for _, p := range r.exitedProcesses() {
			fmt.Fprintf(&text, "%8.3f  %s: %s\n", p.exitedAt.Sub(s.started).Seconds(), r.name, p.cmd.ProcessState)
		}
	}
	runs, err := s.cluster.Tekton.Get().Namespace(s.ns).Resource(crds.ResourceTaskRuns).Do(context.WithoutCancel(s.ctx)).Raw()
	fmt.Fprintf(&text, "\n%s %v\n", runs, err)
	s.must(os.WriteFile(filepath.Join(s.dir, "timeline.txt"), []byte(text.String()), 0o600))
}

func (s *testEnv) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// eventually polls a condition, and fails the scenario if it is still false after waitLimit.
func (s *testEnv) eventually(what string, done func() bool) {
	s.t.Helper()
	testcluster.Eventually(s.t, waitLimit, what, done)
}

// awaitStatusCode waits until the controller gets a response with the given HTTP status code, to a request that it sent after the given time.
func (s *testEnv) awaitStatusCode(from time.Time, code int) {
	s.t.Helper()
	s.eventually(fmt.Sprint("the API server to respond with ", code), func() bool {
		return slices.ContainsFunc(s.exchangesSince(from), func(x faultproxy.Exchange) bool { return x.Code == code })
	})
}

// awaitWatch waits until the controller has opened a watch of a resource after the given time. It fails the scenario at from.Add(limit).
func (s *testEnv) awaitWatch(resource string, from time.Time, limit time.Duration) {
	s.t.Helper()
	testcluster.Eventually(s.t, time.Until(from.Add(limit)), "a new watch of "+resource, func() bool {
		return slices.ContainsFunc(s.exchangesSince(from), func(x faultproxy.Exchange) bool {
			return x.Verb == "watch" && x.Resource == resource && x.Code == 200
		})
	})
}

// exchangesSince returns the requests that the first replica sent after the given time.
func (s *testEnv) exchangesSince(from time.Time) []faultproxy.Exchange {
	return slices.DeleteFunc(s.proxy.Exchanges(), func(x faultproxy.Exchange) bool { return x.Sent.Before(from) })
}
