package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"time"

	"millrace/test/util/benchmark"
	"millrace/test/util/testcluster"
)

// A restart describes one way to replace the controller. If standby is true, the replacement starts and syncs its caches before the old controller
// gets the signal. Otherwise it starts afterwards.
type restart struct {
	name    string
	signal  syscall.Signal
	standby bool
}

func restarts() []restart {
	return []restart{
		{"standby-crash", syscall.SIGKILL, true},
		{"standby-stop", syscall.SIGTERM, true},
		{"after-crash", syscall.SIGKILL, false},
		{"after-stop", syscall.SIGTERM, false},
	}
}

// restartController stops the old controller and creates a run. It returns the replacement controller, and the seconds
// from the stop signal until the run's pod was created.
func (s benchEnv) restartController(ctx context.Context, old *controller, r restart, namespace string) (next *controller, seconds float64, err error) {
	if r.standby {
		if next, err = s.startShipped(ctx, completed); err != nil {
			return old, 0, err
		}
	}
	start := time.Now()
	_ = old.cmd.Process.Signal(r.signal)
	defer func() { <-old.exited }()
	// Give the old controller time to handle the signal. Otherwise it could still start the run that is created below.
	if err := testcluster.Sleep(ctx, testcluster.PollInterval); err != nil {
		return old, 0, err
	}
	run, err := s.createOne(ctx, r.name, namespace)
	if err != nil {
		return old, 0, err
	}
	if next == nil {
		if next, err = s.startShipped(ctx, completed); err != nil {
			return old, 0, err
		}
	}
	err = s.awaitPod(ctx, next, namespace, run)
	return next, time.Since(start).Seconds(), err
}

// restartAPIServer kills and restarts the API server, and measures its recovery time and peak memory.
func (s benchEnv) restartAPIServer(ctx context.Context, c *controller, namespace string, m benchmark.Sample) error {
	server, err := s.Process("kube-apiserver")
	if err != nil {
		return err
	}
	if err := syscall.Kill(int(server), syscall.SIGKILL); err != nil {
		return err
	}
	if err := testcluster.Poll(ctx, "the API server to exit", func() (bool, error) { return syscall.Kill(int(server), 0) != nil, nil }); err != nil {
		return err
	}
	start := time.Now()
	// The benchmark runs in the node's network namespace, but up.sh needs the host's network, so enter the parent process's namespace.
	if out, err := exec.CommandContext(ctx, "nsenter", fmt.Sprintf("--net=/proc/%d/ns/net", os.Getppid()), "devcluster/up.sh").CombinedOutput(); err != nil {
		return fmt.Errorf("restart the API server: %w: %s", err, out)
	}
	run, err := s.createOne(ctx, "restart", namespace)
	if err != nil {
		return err
	}
	if err := s.awaitPod(ctx, c, namespace, run); err != nil {
		return err
	}
	m["api-restart"] = time.Since(start).Seconds()
	if err := s.awaitConverted(ctx); err != nil {
		return err
	}
	m["api-restart-converted"] = time.Since(start).Seconds()
	usage, err := s.apiServerUsage()
	m["api-rss-peak"] = usage.PeakRSS / mebibyte
	return err
}

// measureOutage measures the API server's CPU time and memory growth for one minute while the conversion webhook is down. It creates
// a TaskRun that cannot be converted, which makes the API server try to rebuild its v1beta1 watch cache.
func (s benchEnv) measureOutage(ctx context.Context, namespace string, m benchmark.Sample) error {
	before, err := s.apiServerUsage()
	if err != nil {
		return err
	}
	if _, err := s.createOne(ctx, "outage", namespace); err != nil {
		return err
	}
	if err := testcluster.Sleep(ctx, time.Minute); err != nil {
		return err
	}
	after, err := s.apiServerUsage()
	m["outage-cpu"], m["outage-rss"] = after.CPU-before.CPU, (after.RSS-before.RSS)/mebibyte
	return err
}
