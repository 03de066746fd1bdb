package controllers

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"syscall"
	"testing"
	"time"

	"millrace/test/util/require"
)

// A replica is a process of examples/foo, or of its version on controller-runtime.
type replica struct {
	cmd             *exec.Cmd
	metrics, probes string // addresses
}

// The two programs watch all namespaces and share a Lease, so they run one after the other.
func TestFooBehavesAsOnControllerRuntime(t *testing.T) {
	if *kubeconfig == "" {
		t.Skip("needs a cluster; run make e2e WHAT=controllers")
	}
	ours, theirs := &side{namespace: "foo-ours"}, &side{namespace: "foo-theirs"}
	for s, dir := range map[*side]string{ours: "../../examples/foo", theirs: "foo"} {
		t.Run(s.namespace, func(t *testing.T) {
			s.t, s.waits = t, map[string]time.Duration{}
			binary := filepath.Join(t.TempDir(), "foo")
			if out, err := exec.CommandContext(t.Context(), "go", "-C", dir, "build", "-o", binary, ".").CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			s.useFoo(func() replica { return startReplica(t, binary, s == theirs) })
		})
	}
	t.Logf("informer: waits %v\ncontroller-runtime: waits %v\n%q", ours.waits, theirs.waits, ours.seen)
	require.Equal(t, ours.seen, theirs.seen)
}

func (s *side) useFoo(start func() replica) {
	const leading = `(?m)^leader_election_master_status\{name="foo"\} 1$`
	s.kubectl("", "create", "namespace", s.namespace)
	leader := start()
	s.awaitPage(leader.metrics+"/metrics", leading)
	standby := start()
	for _, r := range []replica{leader, standby} {
		s.awaitPage(r.probes+"/healthz", "^ok")
		s.awaitPage(r.probes+"/readyz", "^ok")
	}
	s.kubectl("{apiVersion: examples.millrace.dev/v1, kind: Foo, metadata: {name: w}, spec: {image: busybox, command: [\"false\"]}}", "create", "-f", "-")
	s.await("creation", "foo/w", "{.status.conditions[0].reason}", "DeploymentUnavailable")
	s.awaitPage(leader.metrics+"/metrics", `(?m)^workqueue_depth\{.*name="foo".*\} 0$`)
	s.awaitPage(leader.metrics+"/metrics", `(?m)^informer_store_objects\{resource="foos".*\} 1$`)
	s.seen = append(s.seen, fmt.Sprint("the standby leads: ", regexp.MustCompile(leading).MatchString(page(s.t, standby.metrics+"/metrics"))))

	leader.stop(s.t)
	s.patch("foo/w", `{"spec":{"command":null,"port":81}}`)
	s.await("takeover", "service/w", "{.spec.ports[*].targetPort}", "81")
	s.kubectl("", "scale", "deployment/w", "--replicas=3")
	s.await("correction", "deployment/w", "{.spec.replicas}", "1")
	s.see("deployment/w", "{.spec} {.metadata.ownerReferences[*]['kind','name','controller']}")
	s.see("service/w", "{.spec.ports} {.spec.selector}")
	s.kubectl("", "delete", "foo/w", "--timeout=1m")
	s.see("deployments,services", "{.items[*].metadata.name}")
	standby.stop(s.t)
}

func startReplica(t *testing.T, binary string, hasProbeAddress bool) replica {
	t.Helper()
	r := replica{metrics: freeAddress(t)}
	r.probes, r.cmd = r.metrics, exec.CommandContext(t.Context(), binary, "-address", r.metrics)
	if hasProbeAddress {
		r.probes = freeAddress(t)
		r.cmd.Args = append(r.cmd.Args, "-probe-address", r.probes)
	}
	r.cmd.Env = append(os.Environ(), "KUBECONFIG="+*kubeconfig)
	require.NoError(t, r.cmd.Start())
	return r
}

func (r replica) stop(t *testing.T) {
	t.Helper()
	require.NoError(t, r.cmd.Process.Signal(syscall.SIGTERM))
	require.NoError(t, r.cmd.Wait())
}

func freeAddress(t *testing.T) string {
	t.Helper()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer listener.Close()
	return listener.Addr().String()
}

// page returns the body of a response, or the error.
func page(t *testing.T, url string) string {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+url, nil)
	require.NoError(t, err)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err.Error()
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	return string(body)
}

func (s *side) awaitPage(url, pattern string) {
	s.t.Helper()
	for deadline := time.Now().Add(time.Minute); !regexp.MustCompile(pattern).MatchString(page(s.t, url)); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(deadline) {
			s.t.Fatalf("%s does not match %s:\n%s", url, pattern, page(s.t, url))
		}
	}
}
