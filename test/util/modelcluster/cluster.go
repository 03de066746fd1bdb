// Package modelcluster serves the simulation's API server and kubelets on a loopback port, in real
// time. Screenshots and benchmark recordings use it to run the controller without a cluster.
//
// The server and its goroutines stop with the context of [Start]. The channel of [Cluster.Program]
// delivers the program's exit once and is then closed.
package modelcluster

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"

	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
	"millrace/test/simulation/schedule"
)

// A Cluster is a simulated API server on a loopback port, with simulated kubelets.
type Cluster struct {
	Server *apiserver.Server
	Host   string // the API server's URL
}

// Start runs the API server and the kubelets until ctx is cancelled.
func Start(ctx context.Context) (*Cluster, error) {
	agenda := schedule.NewAgenda()
	var kubelets *kubelet.Kubelet
	c := &Cluster{Server: apiserver.New(apiserver.Config{OnExchange: func(e apiserver.Exchange) { kubelets.OnExchange(e) }})}
	kubelets = kubelet.New(kubelet.Config{Server: c.Server, Agenda: agenda, Seed: 7})
	go agenda.Run(ctx)
	go c.Server.Run(ctx) //nolint:errcheck // Run returns when ctx is cancelled
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	c.Host = "http://" + listener.Addr().String()
	context.AfterFunc(ctx, func() { listener.Close() }) //nolint:errcheck // shutting down
	go c.accept(ctx, listener)
	return c, nil
}

// accept bridges each TCP connection to the simulated server's in-memory network.
func (c *Cluster) accept(ctx context.Context, listener net.Listener) {
	link := c.Server.Connect("outside")
	for {
		near, err := listener.Accept()
		if err != nil {
			return
		}
		far, err := link.Dial(ctx, "", "")
		if err != nil {
			near.Close() //nolint:errcheck // the connection was never used
			continue
		}
		go forward(near, far)
		go forward(far, near)
	}
}

// forward copies data until either connection ends, and then closes both.
func forward(to, from net.Conn) {
	io.Copy(to, from) //nolint:errcheck // an error is handled like EOF
	to.Close()        //nolint:errcheck // it may be closed already
	from.Close()      //nolint:errcheck // it may be closed already
}

// Program starts a controller binary and appends a --kubeconfig flag for this cluster. The process gets SIGINT
// when ctx is cancelled. The channel receives its exit error.
func (c *Cluster) Program(ctx context.Context, binary string, args ...string) (<-chan error, error) {
	dir, err := os.MkdirTemp("", "modelcluster")
	if err != nil {
		return nil, err
	}
	kubeconfig := filepath.Join(dir, "kubeconfig")
	text := fmt.Sprintf(`{"apiVersion":"v1","kind":"Config","current-context":"c","clusters":[{"name":"c","cluster":{"server":%q}}],`+
		`"contexts":[{"name":"c","context":{"cluster":"c","user":"u"}}],"users":[{"name":"u","user":{"token":"t"}}]}`, c.Host)
	if err := os.WriteFile(kubeconfig, []byte(text), 0o600); err != nil {
		os.RemoveAll(dir) //nolint:errcheck // best-effort cleanup
		return nil, err
	}
	cmd := exec.CommandContext(ctx, binary, append(args, "--kubeconfig="+kubeconfig)...)
	cmd.Env = append(os.Environ(), "GOMEMLIMIT=512000000") // the Deployment sets the same limit
	cmd.Stderr = os.Stderr
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	if err := cmd.Start(); err != nil {
		os.RemoveAll(dir) //nolint:errcheck // best-effort cleanup
		return nil, fmt.Errorf("start the program: %w", err)
	}
	ended := make(chan error, 1)
	go func() {
		err := cmd.Wait()
		os.RemoveAll(dir) //nolint:errcheck // best-effort cleanup
		ended <- err
		close(ended)
	}()
	return ended, nil
}
