//go:build e2e

package e2efaults

import (
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"millrace/test/faultproxy"
)

// A replica is a controller with its own fault proxy. Its process is restarted when it exits, as a kubelet would
// restart a container.
type replica struct {
	name    string
	proxy   *faultproxy.Proxy
	metrics string // host:port
	kubecfg string
	token   string // path of the token file
	log     string // path of the log file
	command func() *exec.Cmd

	mu      sync.Mutex
	history []*process
	held    chan struct{} // the controller is not restarted until this channel is closed
}

// A process is one execution of a replica's controller binary.
type process struct {
	cmd       *exec.Cmd
	began     time.Time
	signalled bool          // the test sent SIGKILL or SIGTERM
	dead      chan struct{} // closed when the process has exited
	ended     time.Time
	reason    string // the exit status as text
	code      int    // the exit code, or -1 if a signal killed the process
}

func (l *process) over() bool {
	select {
	case <-l.dead:
		return true
	default:
		return false
	}
}

// supervise runs the controller and restarts it whenever it exits, until ctx is cancelled.
func (r *replica) supervise(ctx context.Context) error {
	for ctx.Err() == nil {
		l, err := r.start()
		if err != nil {
			return err
		}
		stop := context.AfterFunc(ctx, func() { r.signal(syscall.SIGKILL) })
		l.reason = reasonOf(l.cmd.Wait())
		l.code = l.cmd.ProcessState.ExitCode()
		stop()
		r.mu.Lock()
		l.ended = time.Now()
		r.mu.Unlock()
		close(l.dead)
		select {
		case <-ctx.Done():
		case <-time.After(time.Second / 2):
		}
		r.mu.Lock()
		held := r.held
		r.mu.Unlock()
		select {
		case <-ctx.Done():
		case <-held:
		}
	}
	return nil
}

func (r *replica) start() (*process, error) {
	log, err := os.OpenFile(r.log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, err
	}
	defer log.Close()
	l := &process{cmd: r.command(), began: time.Now(), dead: make(chan struct{})}
	if l.cmd.Stderr == nil {
		l.cmd.Stderr = log
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := l.cmd.Start(); err != nil {
		return nil, err
	}
	r.history = append(r.history, l)
	return l, nil
}

func reasonOf(err error) string {
	if err == nil {
		return "exit status 0"
	}
	return err.Error()
}

// hold prevents restarts of the controller until resume is called.
func (r *replica) hold() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.held = make(chan struct{})
}

func (r *replica) resume() { close(r.held) }

// current returns the most recently started process, which may have exited.
func (r *replica) current() *process {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.history) == 0 {
		return nil
	}
	return r.history[len(r.history)-1]
}

// signal signals the running controller process. After SIGKILL, it waits for the process to exit.
func (r *replica) signal(s syscall.Signal) {
	l := r.current()
	if l == nil || l.over() {
		return
	}
	r.mu.Lock()
	l.signalled = l.signalled || s == syscall.SIGKILL || s == syscall.SIGTERM
	r.mu.Unlock()
	l.cmd.Process.Signal(s) //nolint:errcheck // the process may have just exited
	if s == syscall.SIGKILL {
		select {
		case <-l.dead:
		case <-time.After(10 * time.Second):
		}
	}
}

// unexpectedExits returns the processes that exited without a SIGKILL or SIGTERM from the test.
func (r *replica) unexpectedExits() (all []*process) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, l := range r.history {
		if !l.ended.IsZero() && !l.signalled {
			all = append(all, l)
		}
	}
	return all
}

func (r *replica) get(ctx context.Context, path string) (int, string) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+r.metrics+path, nil)
	if err != nil {
		return 0, err.Error()
	}
	resp, err := http.DefaultTransport.RoundTrip(req)
	if err != nil {
		return 0, err.Error()
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		return 0, err.Error()
	}
	return resp.StatusCode, string(text)
}

// newReplica prepares a replica's proxy, kubeconfig and command, but starts nothing.
func newReplica(c *cluster, dir, ns, name string) (*replica, error) {
	r := &replica{
		name: name, kubecfg: filepath.Join(dir, name+".kubeconfig"), token: filepath.Join(dir, name+".token"),
		log: filepath.Join(dir, name+".log"), held: make(chan struct{}),
	}
	r.resume()
	front, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	r.proxy, err = faultproxy.New(faultproxy.Config{
		Server: c.server, Transport: c.transport, Listener: front, Actor: name, Signal: r.signal,
	})
	if err != nil {
		return nil, err
	}
	if r.metrics, err = freePort(); err != nil {
		return nil, err
	}
	kubeconfig := fmt.Sprintf(`apiVersion: v1
kind: Config
clusters: [{name: c, cluster: {server: %q, certificate-authority-data: %s}}]
users: [{name: u, user: {tokenFile: %q}}]
contexts: [{name: c, context: {cluster: c, user: u}}]
current-context: c
`, r.proxy.URL(), base64.StdEncoding.EncodeToString(r.proxy.CABundle()), r.token)
	if err := os.WriteFile(r.kubecfg, []byte(kubeconfig), 0o600); err != nil {
		return nil, err
	}
	r.command = func() *exec.Cmd {
		cmd := exec.Command(c.program,
			"--kubeconfig="+r.kubecfg, "--namespace="+ns, "--managed-by="+ns, "--pod-name="+ns+"-"+name,
			"--entrypoint-image="+c.image, "--bind-address="+r.metrics, "--webhook-bind-address=", "--v=4")
		cmd.Env = []string{} // do not inherit the test's environment
		cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
		return cmd
	}
	return r, nil
}

func freePort() (string, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	defer l.Close()
	return l.Addr().String(), nil
}
