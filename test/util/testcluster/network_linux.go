package testcluster

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sys/unix"
)

// InNodeNetwork calls the function open in the Linux network namespace of the test cluster's node. The returned socket stays in that namespace.
func InNodeNetwork[T any](open func() (T, error)) (socket T, err error) {
	pid, err := os.ReadFile(filepath.Join(filepath.Dir(os.Getenv("KUBECONFIG")), "pid", "node"))
	if err != nil {
		return socket, err
	}
	netns, err := os.Open("/proc/" + strings.Fields(string(pid))[0] + "/ns/net")
	if err != nil {
		return socket, err
	}
	defer netns.Close()
	var thread errgroup.Group
	thread.Go(func() (err error) {
		runtime.LockOSThread() // never unlocked, so the thread exits with the goroutine
		if err = unix.Setns(int(netns.Fd()), unix.CLONE_NEWNET); err == nil {
			socket, err = open()
		}
		return err
	})
	err = thread.Wait()
	return socket, err
}
