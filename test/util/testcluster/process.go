package testcluster

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"sync"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

// A Process is the PID of a process on this machine.
type Process int

// Process returns the PID of a devcluster's running component, such as "etcd", "kube-apiserver" or "node". It reads the file pid/COMPONENT
// next to the kubeconfig, so the kubeconfig must be the one in the devcluster's state directory.
func (c *Cluster) Process(component string) (Process, error) {
	text, err := os.ReadFile(filepath.Join(filepath.Dir(c.Kubeconfig), "pid", component))
	if err != nil {
		return 0, fmt.Errorf("%q is not the kubeconfig of a devcluster that runs %s: %w", c.Kubeconfig, component, err)
	}
	var p Process
	var started uint64
	if _, err := fmt.Sscan(string(text), &p, &started); err != nil {
		return 0, fmt.Errorf("read the PID of %s: %w", component, err)
	}
	// If the process's start time differs from the one in the PID file, the PID has been reused.
	if stat, err := p.stat(); err != nil || stat.Starttime != started {
		return 0, fmt.Errorf("%s is not running", component)
	}
	return p, nil
}

// dialInNode connects to an address in the network namespace of a devcluster's node.
func (c *Cluster) dialInNode(ctx context.Context, network, address string) (conn net.Conn, err error) {
	node, err := c.Process("node")
	if err != nil {
		return nil, err
	}
	namespace, err := os.Open(fmt.Sprintf("/proc/%d/ns/net", node))
	if err != nil {
		return nil, err
	}
	defer namespace.Close()
	var dialing sync.WaitGroup
	dialing.Go(func() {
		runtime.LockOSThread() // never unlocked, so the thread ends with the goroutine
		if err = unix.Setns(int(namespace.Fd()), unix.CLONE_NEWNET); err == nil {
			conn, err = new(net.Dialer).DialContext(ctx, network, address)
		}
	})
	dialing.Wait()
	return conn, err
}

// Usage holds a process's CPU time and memory use.
type Usage struct {
	CPU          float64 // user and system time, in seconds
	RSS, PeakRSS float64 // resident memory, in bytes
}

// Usage reads the process's CPU time and memory. It returns an error if the process is gone.
func (p Process) Usage() (Usage, error) {
	stat, err := p.stat()
	if err != nil {
		return Usage{}, err
	}
	proc, err := procfs.NewProc(int(p))
	if err != nil {
		return Usage{}, err
	}
	status, err := proc.NewStatus()
	return Usage{CPU: stat.CPUTime(), RSS: float64(status.VmRSS), PeakRSS: float64(status.VmHWM)}, err
}

func (p Process) stat() (procfs.ProcStat, error) {
	proc, err := procfs.NewProc(int(p))
	if err != nil {
		return procfs.ProcStat{}, err
	}
	return proc.Stat()
}
