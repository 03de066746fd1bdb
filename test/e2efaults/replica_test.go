//go:build e2e

package e2efaults

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"millrace/internal/base/collect"
	"millrace/test/faultproxy"
	"millrace/test/util/testcluster"
)

// A replica is a controller with its own fault proxy. Its process is restarted when it exits, as a kubelet would
// restart a container. A scenario may change command, env and stderr before it starts the replica.
type replica struct {
	name    string // its identity in the Lease
	proxy   *faultproxy.Proxy
	address string // serves the metrics and probes
	command []string
	env     []string
	stderr  *os.File

	caFile, tokenFile, logFile string

	stayDown atomic.Bool // postpones restarts

	mu        sync.Mutex
	processes []*process
}

// A process is one execution of a replica's command.
type process struct {
	cmd        *exec.Cmd
	terminated atomic.Bool   // the test stopped the process on purpose
	done       chan struct{} // closed when the process has exited
	exitedAt   time.Time
}

func (p *process) exited() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}

// newReplica starts a replica's proxy and writes its credentials, but does not start its process.
func (s *testEnv) newReplica(name string) *replica {
	s.t.Helper()
	file := filepath.Join(s.dir, name)
	r := &replica{name: s.ns + "-" + name, caFile: file + ".crt", tokenFile: file + ".token", logFile: file + ".log"}
	server, err := url.Parse(s.cluster.Config.Host)
	s.must(err)
	transport, err := rest.TransportFor(rest.AnonymousClientConfig(s.cluster.Config))
	s.must(err)
	r.proxy, err = faultproxy.Start(s.ctx, server, transport)
	s.must(err)
	s.t.Cleanup(func() { s.must(r.proxy.Close()) })
	s.replicas = append(s.replicas, r)

	// The CA and the token are in files, as they are in a pod.
	s.must(os.WriteFile(r.caFile, r.proxy.CA.PEM(), 0o600))
	s.writeToken(r, nil)
	s.must(os.WriteFile(file+".kubeconfig", fmt.Appendf(nil, `apiVersion: v1
kind: Config
clusters: [{name: c, cluster: {server: %q, certificate-authority: %q}}]
users: [{name: u, user: {tokenFile: %q}}]
contexts: [{name: c, context: {cluster: c, user: u}}]
current-context: c
`, r.proxy.URL, r.caFile, r.tokenFile), 0o600))

	r.stderr, err = os.Create(r.logFile)
	s.must(err)
	free, err := net.Listen("tcp", "127.0.0.1:0")
	s.must(err)
	s.must(free.Close())
	r.address = free.Addr().String()
	r.env = []string{} // do not inherit the test's environment
	r.command = []string{program, "--kubeconfig=" + file + ".kubeconfig", "--namespace=" + s.ns, "--managed-by=" + s.ns, "--pod-name=" + r.name,
		"--entrypoint-image=" + entrypointImage, "--bind-address=" + r.address, "--webhook-bind-address=", "--v=4"}
	return r
}

// writeToken writes a new ServiceAccount token to the replica's token file. If boundTo is not nil, deleting that object revokes the token.
func (s *testEnv) writeToken(r *replica, boundTo *authenticationv1.BoundObjectReference) {
	s.t.Helper()
	request := &authenticationv1.TokenRequest{Spec: authenticationv1.TokenRequestSpec{BoundObjectRef: boundTo}}
	token, err := s.cluster.CoreV1().ServiceAccounts(s.ns).CreateToken(s.ctx, s.account(), request, metav1.CreateOptions{})
	s.must(err)
	s.must(os.WriteFile(r.tokenFile, []byte(token.Status.Token), 0o600))
}

// start starts the first replica, and waits until it is the leader.
func (s *testEnv) start() {
	s.t.Helper()
	s.startReplica(s.replica)
	s.awaitLeader(s.replica)
}

// startWithoutLease starts the first replica without leader election, so that it keeps trying to work during a long outage.
func (s *testEnv) startWithoutLease() {
	s.t.Helper()
	s.leaseless = true
	s.command = append(s.command, "--leader-elect=false")
	s.startReplica(s.replica)
}

// startStandby starts a second replica.
func (s *testEnv) startStandby() *replica {
	s.t.Helper()
	standby := s.newReplica("b")
	s.startReplica(standby)
	return standby
}

// startReplica runs a replica until the scenario ends, and waits until its caches have synced.
func (s *testEnv) startReplica(r *replica) {
	s.t.Helper()
	stopped := make(chan error, 1)
	go func() { stopped <- r.supervise(s.ctx) }()
	s.t.Cleanup(func() {
		s.must(<-stopped)
		s.must(r.stderr.Close())
	})
	s.eventually("replica "+r.name+" to be ready", func() bool {
		_, err := r.fetch("/readyz")
		return err == nil
	})
}

func (s *testEnv) awaitLeader(r *replica) {
	s.t.Helper()
	s.eventually("replica "+r.name+" to become the leader", func() bool {
		holder, err := s.leaseHolder()
		return err == nil && holder == r.name
	})
}

const leaseName = "millrace-controller"

func (s *testEnv) leaseHolder() (string, error) {
	lease, err := s.cluster.CoordinationV1().Leases(s.ns).Get(s.ctx, leaseName, metav1.GetOptions{})
	if err != nil || lease.Spec.HolderIdentity == nil {
		return "", err
	}
	return *lease.Spec.HolderIdentity, nil
}

// supervise runs the controller and restarts it whenever it exits, until ctx is cancelled.
func (r *replica) supervise(ctx context.Context) error {
	for {
		if !r.stayDown.Load() {
			if err := r.runProcess(ctx); err != nil && ctx.Err() == nil {
				return err
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(time.Second / 2):
		}
	}
}

// runProcess runs the controller until it exits. It returns an error only if the process did not start.
func (r *replica) runProcess(ctx context.Context) error {
	p := &process{cmd: exec.CommandContext(ctx, r.command[0], r.command[1:]...), done: make(chan struct{})}
	p.cmd.Env, p.cmd.Stderr = r.env, r.stderr
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := p.cmd.Start(); err != nil {
		return err
	}
	r.mu.Lock()
	r.processes = append(r.processes, p)
	r.mu.Unlock()
	_ = p.cmd.Wait() // the checks read the exit status from ProcessState
	p.exitedAt = time.Now()
	close(p.done)
	return nil
}

// current returns the most recently started process, which may have exited.
func (r *replica) current() *process {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.processes[len(r.processes)-1]
}

func (r *replica) exitedProcesses() []*process {
	r.mu.Lock()
	defer r.mu.Unlock()
	return collect.Filter(r.processes, func(p *process) bool { return p.exited() })
}

// signal signals the first replica's current process.
func (s *testEnv) signal(signal syscall.Signal) {
	s.t.Helper()
	s.must(s.current().cmd.Process.Signal(signal))
}

// awaitExit waits for a process to exit, and returns its exit code.
func (s *testEnv) awaitExit(p *process) int {
	s.t.Helper()
	s.eventually("the controller to exit", p.exited)
	return p.cmd.ProcessState.ExitCode()
}

// fetch returns the body of one of the controller's HTTP endpoints, or an error unless the status is 200.
func (r *replica) fetch(path string) ([]byte, error) {
	client := http.Client{Timeout: waitLimit}
	response, err := client.Get("http://" + r.address + path)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("GET %s returned %s, want 200", path, response.Status)
	}
	return io.ReadAll(response.Body)
}

// wantHealthy checks that a kubelet would neither restart the first replica nor take it out of the webhook's Service.
func (s *testEnv) wantHealthy() {
	s.t.Helper()
	for _, probe := range []string{"/healthz", "/readyz"} {
		if _, err := s.fetch(probe); err != nil {
			s.t.Error(err)
		}
	}
}

func (s *testEnv) metrics() testcluster.Metrics {
	s.t.Helper()
	text, err := s.fetch("/metrics")
	s.must(err)
	metrics, err := testcluster.ParseMetrics(text)
	s.must(err)
	return metrics
}
