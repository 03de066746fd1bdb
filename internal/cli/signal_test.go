package cli

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httputil"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/fifo"
	"millrace/handler"
	"millrace/indexer"
	"millrace/internal/controller/manager"
	"millrace/internal/controller/runs"
	"millrace/reconcile"
	"millrace/reflector"
	"millrace/test/simulation/apiserver"
	"millrace/wire"
	"millrace/workqueue"
)

// A blockingServer is a fake API server that blocks pod creation until its unblock channel is closed.
type blockingServer struct {
	http.Handler

	reached, unblock chan struct{}
	testDone         <-chan struct{} // closed when the test ends
	once             sync.Once
}

func (d *blockingServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method == http.MethodPost && strings.HasSuffix(r.URL.Path, "/pods") {
		d.once.Do(func() { close(d.reached) })
		select {
		case <-d.unblock:
		case <-d.testDone:
			return
		}
	}
	d.Handler.ServeHTTP(w, r)
}

// newBlockingServer starts a blockingServer that holds one TaskRun.
func newBlockingServer(t *testing.T) *blockingServer {
	t.Helper()
	server := apiserver.New(apiserver.Config{})
	run := &crds.TaskRun{ObjectMeta: metav1.ObjectMeta{Namespace: "ci", Name: "build"}}
	run.Spec.TaskSpec = &crds.TaskSpec{Steps: []crds.Step{{Name: "s", Image: "busybox", Script: "true"}}}
	if _, err := server.Actor("user").Create(crds.ResourceTaskRuns, run); err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Run(t.Context()) })
	t.Cleanup(serving.Wait)
	proxy := &httputil.ReverseProxy{
		Rewrite:       func(r *httputil.ProxyRequest) { r.Out.URL.Scheme, r.Out.URL.Host = "http", "apiserver" },
		Transport:     &http.Transport{DialContext: server.Connect("millrace").Dial},
		FlushInterval: -1,
		ErrorLog:      log.New(io.Discard, "", 0), // Dropped connections are expected at shutdown.
	}
	return &blockingServer{Handler: proxy, reached: make(chan struct{}), unblock: make(chan struct{}), testDone: t.Context().Done()}
}

// createPods wires a controller that creates a pod for each TaskRun.
func createPods(s *manager.Scope) {
	controller := s.ControllerHooks("taskrun", crds.ResourceTaskRuns)
	queue := workqueue.New(controller.Queue(workqueue.Config[types.NamespacedName]{}))
	store := indexer.New(crds.ResourceTaskRuns)
	deltas := fifo.New(store, fifo.Config{})
	source := reflector.New(s.API.Tekton, crds.ResourceTaskRuns, deltas, reflector.Config{})
	informer := s.InformerHooks(crds.ResourceTaskRuns).Register(source, deltas, store)
	informer.Handlers = append(informer.Handlers, handler.Enqueue(crds.ResourceTaskRuns, queue))
	create := func(ctx context.Context, key types.NamespacedName) (reconcile.Result, error) {
		_, err := s.API.CoreV1.Pods(key.Namespace).Create(ctx, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: key.Name}}, metav1.CreateOptions{})
		return reconcile.Result{}, err
	}
	pool := reconcile.NewPool("taskrun", queue, controller.Func(create), reconcile.PoolConfig{DrainTimeout: s.Config.Drain})
	controller.Register(queue, pool, runs.NewActive(store, wire.NewFacet("status.conditions[type=Succeeded].status")))
}

// waitForStatus polls the probe URL until it returns code. It fails the test if the process exits first.
func waitForStatus(t *testing.T, probe string, code int, ended <-chan struct{}) {
	t.Helper()
	every := time.NewTicker(10 * time.Millisecond)
	defer every.Stop()
	for {
		select {
		case <-every.C:
		case <-ended:
			t.Fatalf("the process exited before the probe returned %d", code)
		}
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, probe, nil)
		must(t, err)
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			if t.Context().Err() != nil {
				t.Fatal(err)
			}
			continue // The process is not listening yet.
		}
		_ = response.Body.Close()
		if response.StatusCode == code {
			return
		}
	}
}

// The test re-executes its own binary as the controller, and sends the first signal while a reconcile is blocked.
func TestSecondSignalExitsImmediately(t *testing.T) {
	const child = "MILLRACE_TEST_CHILD_FLAGS"
	if flags := os.Getenv(child); flags != "" {
		os.Exit(App{Wiring: createPods}.Execute(context.Background(), strings.Split(flags, " "), func(string) string { return "" }, os.Stdout, os.Stderr))
	}
	for name, c := range map[string]struct {
		first, second syscall.Signal // If second is 0, the test unblocks the reconcile instead.
		want          int
		stderrBlocked bool // The child's stderr is a full pipe, so logging blocks.
	}{
		"SIGTERM twice":                     {syscall.SIGTERM, syscall.SIGTERM, 143, false},
		"SIGTERM twice with blocked stderr": {syscall.SIGTERM, syscall.SIGTERM, 143, true},
		"Ctrl-C twice":                      {syscall.SIGINT, syscall.SIGINT, 130, false},
		"SIGTERM once":                      {syscall.SIGTERM, 0, 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			d := newBlockingServer(t)
			address := reservePort(t)
			flags := "--kubeconfig=" + kubeconfigOf(t, d) + " --bind-address=" + address + " --webhook-bind-address= --debug-bind-address=" +
				" --entrypoint-image=registry.example.com/millrace --leader-elect=false --drain-timeout=1h"
			cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestSecondSignalExitsImmediately$")
			cmd.Env = append(os.Environ(), child+"="+flags)
			var stderr strings.Builder
			cmd.Stderr = &stderr
			unread, log, err := os.Pipe()
			must(t, err)
			defer unread.Close()
			defer log.Close()
			if c.stderrBlocked {
				cmd.Stderr = log
			}
			must(t, cmd.Start())
			ended := make(chan struct{})
			go func() {
				defer close(ended)
				_ = cmd.Wait()
			}()
			defer func() {
				_ = cmd.Process.Kill()
				<-ended
				if t.Failed() {
					t.Log(stderr.String())
				}
			}()
			waitForStatus(t, "http://"+address+"/readyz", http.StatusOK, ended)
			select {
			case <-d.reached:
			case <-ended:
				t.Fatal("the process exited before creating a pod")
			}
			if c.stderrBlocked {
				fill(t, log)
			}
			sendSignal(t, cmd, c.first)
			waitForStatus(t, "http://"+address+"/readyz", http.StatusServiceUnavailable, ended) // Graceful shutdown has started.
			if c.second == 0 {
				close(d.unblock)
			} else {
				sendSignal(t, cmd, c.second)
			}
			<-ended
			if code := cmd.ProcessState.ExitCode(); code != c.want {
				t.Errorf("it exits with %d (%s), want %d", code, cmd.ProcessState, c.want)
			}
		})
	}
}

// reservePort returns an address for the child process to listen on. The port is bound with SO_REUSEADDR, without listening.
// That stops the kernel from giving the port to other sockets, but still lets the child bind the port.
func reservePort(t *testing.T) string {
	t.Helper()
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	must(t, err)
	t.Cleanup(func() { _ = syscall.Close(fd) })
	must(t, syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1))
	must(t, syscall.Bind(fd, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}))
	bound, err := syscall.Getsockname(fd)
	must(t, err)
	return fmt.Sprint("127.0.0.1:", bound.(*syscall.SockaddrInet4).Port)
}

// fill fills the pipe's buffer so that further writes block.
func fill(t *testing.T, pipe *os.File) {
	t.Helper()
	path := fmt.Sprintf("/proc/self/fd/%d", pipe.Fd()) // Reopen the pipe so that O_NONBLOCK does not affect the child.
	end, err := syscall.Open(path, syscall.O_WRONLY|syscall.O_NONBLOCK|syscall.O_CLOEXEC, 0)
	must(t, err)
	for err == nil {
		_, err = syscall.Write(end, []byte{0})
	}
	if err := syscall.Close(end); err != nil {
		t.Error(err)
	}
}

func sendSignal(t *testing.T, cmd *exec.Cmd, s syscall.Signal) {
	t.Helper()
	must(t, cmd.Process.Signal(s))
}
