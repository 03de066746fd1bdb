package cli

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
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

// startBlockingCluster starts an API server that holds one TaskRun. When a client creates a pod, the server closes the channel reached.
// It then blocks the request until the test closes the channel unblock.
func startBlockingCluster(t *testing.T) (kubeconfig string, reached, unblock chan struct{}) {
	t.Helper()
	server, kubeconfig := startCluster(t, apiserver.Config{})
	server.Apply("taskruns/ci/build", `spec: {taskSpec: {steps: [{name: s, image: busybox, script: "true"}]}}`)
	reached, unblock = make(chan struct{}), make(chan struct{})
	reach := sync.OnceFunc(func() { close(reached) })
	server.Handle("^POST .*/pods$", func(w http.ResponseWriter, r *http.Request) {
		reach()
		select {
		case <-unblock:
			server.Model.ServeHTTP(w, r)
		case <-t.Context().Done():
		}
	})
	return kubeconfig, reached, unblock
}

// createPods starts a controller that creates a pod for each TaskRun.
func createPods(ctx context.Context, group *errgroup.Group, s *manager.Scope) func(context.Context) error {
	controller := s.ControllerHooks("taskrun", crds.ResourceTaskRuns)
	queue := workqueue.New(workqueue.Config[types.NamespacedName]{Trace: controller.QueueTrace()})
	informer := &manager.Informer{Indexer: indexer.New(crds.ResourceTaskRuns)}
	informer.FIFO = fifo.New(informer.Indexer, fifo.Config{})
	informer.Reflector = reflector.New(s.API.Tekton, crds.ResourceTaskRuns, informer.FIFO, reflector.Config{})
	s.AddInformer(informer, s.InformerHooks(crds.ResourceTaskRuns))
	informer.EveryReplicaHandlers = append(informer.EveryReplicaHandlers, handler.Enqueue(crds.ResourceTaskRuns, queue))
	create := func(ctx context.Context, key types.NamespacedName) (reconcile.Result, error) {
		_, err := s.API.CoreV1.Pods(key.Namespace).Create(ctx, &corev1.Pod{Name: key.Name}, metav1.CreateOptions{})
		return reconcile.Result{}, err
	}
	pool := reconcile.NewPool("taskrun", queue, s.OnlyWhileLeading(create), reconcile.PoolConfig{DrainTimeout: s.Config.Drain})
	s.AddRunPool(pool, queue, runs.NewActive(informer.Indexer, wire.NewFacet("status.conditions[type=Succeeded].status")), controller)
	group.Go(func() error { return informer.Reflector.Run(ctx) })
	group.Go(func() error { return informer.Run(ctx, informer.FIFO, informer.AllHandlers()...) })
	return pool.Run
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
			kubeconfig, reached, unblock := startBlockingCluster(t)
			address := reservePort(t)
			flags := "--kubeconfig=" + kubeconfig + " --bind-address=" + address + " --webhook-bind-address= --debug-bind-address=" +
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
			case <-reached:
			case <-ended:
				t.Fatal("the process exited before creating a pod")
			}
			if c.stderrBlocked {
				fill(t, log)
			}
			must(t, cmd.Process.Signal(c.first))
			waitForStatus(t, "http://"+address+"/readyz", http.StatusServiceUnavailable, ended) // Graceful shutdown has started.
			if c.second == 0 {
				close(unblock)
			} else {
				time.Sleep(time.Second) // signals that arrive together count as one
				must(t, cmd.Process.Signal(c.second))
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
