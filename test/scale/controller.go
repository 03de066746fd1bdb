package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/test/util/testcluster"
)

// A controller is a running Millrace process.
type controller struct {
	testcluster.Process

	cmd    *exec.Cmd
	url    string        // serves the metrics and probes
	exited chan struct{} // closed when the process has exited
}

// start runs the controller as a local process. Outside a pod, the controller needs --entrypoint-image, although kwok's simulated nodes never
// pull that image. The webhook is disabled, because no Service routes to it. The caller's flags override these defaults.
func (s benchEnv) start(ctx context.Context, logName string, flags ...string) (*controller, error) {
	port, err := freePort(ctx)
	if err != nil {
		return nil, err
	}
	log, err := os.OpenFile(filepath.Join(s.logs, logName+".log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return nil, err
	}
	defer log.Close()
	debugPort, err := freePort(ctx)
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, s.program, append([]string{
		"--entrypoint-image=localhost/millrace:scale", "--webhook-bind-address=",
		"--bind-address=127.0.0.1:" + port, "--debug-bind-address=127.0.0.1:" + debugPort,
	}, flags...)...)
	cmd.Env = append(os.Environ(), "GOMEMLIMIT=512000000") // the same limit as in the controller's Deployment
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} // the controller must not outlive the benchmark
	c, started := &controller{cmd: cmd, url: "http://127.0.0.1:" + port, exited: make(chan struct{})}, make(chan error)
	go func() {
		// Pdeathsig fires when the thread that started the process exits, and testcluster.InNodeNetwork ends whichever thread it gets.
		runtime.LockOSThread()
		defer close(c.exited)
		started <- cmd.Start()
		_ = cmd.Wait()
	}()
	if err := <-started; err != nil {
		return nil, fmt.Errorf("start the controller: %w", err)
	}
	c.Process = testcluster.Process(cmd.Process.Pid)
	return c, nil
}

// nodeAddress is the devcluster node's address. An endpoint cannot be on loopback.
const nodeAddress = "10.99.0.1"

// startShipped starts the controller as its Deployment would: with the ServiceAccount's
// permissions, and as an endpoint of the webhook's Service. It returns a ready process.
func (s benchEnv) startShipped(ctx context.Context, logName string) (*controller, error) {
	port, err := freePort(ctx)
	if err != nil {
		return nil, err
	}
	c, err := s.start(ctx, logName, "--kubeconfig="+s.account, "--webhook-bind-address="+net.JoinHostPort(nodeAddress, port))
	if err != nil {
		return nil, err
	}
	if err := c.awaitReady(ctx); err != nil {
		return nil, err
	}
	// Point the webhook's EndpointSlice at the new controller process only, because any previous one is about to stop.
	slice := fmt.Appendf(nil, `{"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice",
		"metadata": {"name": "scale", "labels": {"kubernetes.io/service-name": "millrace-webhook"}}, "addressType": "IPv4",
		"endpoints": [{"addresses": [%q]}], "ports": [{"name": "https", "port": %s}]}`, nodeAddress, port)
	err = s.DiscoveryV1().RESTClient().Patch(types.ApplyPatchType).Namespace(testcluster.SystemNamespace).Resource("endpointslices").Name("scale").
		Param("fieldManager", "scale").Body(slice).Do(ctx).Error()
	if err != nil {
		return nil, fmt.Errorf("publish the webhook's endpoint: %w", err)
	}
	return c, nil
}

func freePort(ctx context.Context) (string, error) {
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	defer l.Close()
	_, port, err := net.SplitHostPort(l.Addr().String())
	return port, err
}

// stop signals the controller and waits for it to exit.
func (c *controller) stop(signal os.Signal) {
	_ = c.cmd.Process.Signal(signal)
	<-c.exited
}

// get requests a path, such as /readyz, from the controller and returns the response body. Any status other than 200 is an error.
func (c *controller) get(ctx context.Context, path string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, c.url+path, nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Accept-Encoding", "identity") // compression would add to the controller's CPU time
	response, err := (&http.Client{Timeout: 30 * time.Second}).Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("the controller's %s returned %s", path, response.Status)
	}
	return io.ReadAll(response.Body)
}

func (c *controller) scrape(ctx context.Context) (testcluster.Metrics, error) {
	body, err := c.get(ctx, "/metrics")
	if err != nil {
		return nil, err
	}
	return testcluster.ParseMetrics(body)
}

// A reading is a snapshot of the controller's resource usage and metrics.
type reading struct {
	testcluster.Usage
	testcluster.Metrics
}

func (c *controller) reading(ctx context.Context) (r reading, err error) {
	if r.Usage, err = c.Usage(); err == nil {
		r.Metrics, err = c.scrape(ctx)
	}
	return r, err
}

// until polls a condition, and returns an error if the controller exits before the condition is true.
func (c *controller) until(ctx context.Context, what string, done func() (bool, error)) error {
	return testcluster.Poll(ctx, "the controller to "+what, func() (bool, error) {
		select {
		case <-c.exited:
			return false, fmt.Errorf("the controller exited before it could %s: %s", what, c.cmd.ProcessState)
		default:
			return done()
		}
	})
}

// untilMetrics is like [controller.until], but scrapes the controller's metrics on each poll and passes them to done.
func (c *controller) untilMetrics(ctx context.Context, what string, done func(testcluster.Metrics) (bool, error)) error {
	return c.until(ctx, what, func() (bool, error) {
		m, err := c.scrape(ctx)
		if err != nil {
			return false, err
		}
		return done(m)
	})
}

// awaitReady waits until the controller's caches have synced.
func (c *controller) awaitReady(ctx context.Context) error {
	return c.until(ctx, "be ready", func() (bool, error) {
		_, err := c.get(ctx, "/readyz")
		return err == nil, nil
	})
}

func taskRunReconciles(m testcluster.Metrics) int {
	return int(m.Sum("controller_runtime_reconcile_total", "controller", "taskrun"))
}
