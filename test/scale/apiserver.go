package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// apiServer returns the process of the devcluster's API server.
func (s benchEnv) apiServer() (server pid, err error) {
	text, err := os.ReadFile(filepath.Join(s.state, "pid", "kube-apiserver"))
	if err == nil {
		_, err = fmt.Sscan(string(text), &server)
	}
	return server, err
}

func (s benchEnv) apiServerUsage() (usage, error) {
	server, err := s.apiServer()
	if err != nil {
		return usage{}, err
	}
	return server.usage()
}

// converted waits until the API server's watch cache for v1beta1 TaskRuns, which needs the conversion webhook, has caught up with etcd.
func (c *cluster) converted(ctx context.Context) error {
	version := ""
	return poll(ctx, "the v1beta1 cache", func() (bool, error) {
		request := c.tekton.Get().AbsPath("/apis/tekton.dev/v1beta1/namespaces/default/taskruns").Param("labelSelector", "none")
		if version != "" { // a list with a resourceVersion is served from the watch cache, so it succeeds only once that cache has caught up
			return request.Param("resourceVersion", version).Do(ctx).Error() == nil, nil
		}
		var list metav1.List
		if raw, err := request.DoRaw(ctx); err == nil && json.Unmarshal(raw, &list) == nil {
			version = list.ResourceVersion
		}
		return false, nil
	})
}

// restartAPIServer kills and restarts the API server, and measures its recovery time and peak memory.
func (s benchEnv) restartAPIServer(ctx context.Context, p *process, namespace string, m numbers) error {
	server, err := s.apiServer()
	if err != nil {
		return err
	}
	if err := syscall.Kill(int(server), syscall.SIGKILL); err != nil {
		return err
	}
	if err := poll(ctx, "the API server to exit", func() (bool, error) { _, err := server.cpu(); return err != nil, nil }); err != nil {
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
	if err := s.hasPod(ctx, p, namespace, run); err != nil {
		return err
	}
	m["api-restart"] = time.Since(start).Seconds()
	if err := s.converted(ctx); err != nil {
		return err
	}
	m["api-restart-converted"] = time.Since(start).Seconds()
	after, err := s.apiServerUsage()
	m["api-rss-peak"] = after.peak
	s.progress.done("completed: API server restart", fmt.Sprintf("a new run has its pod after %.1f s", m["api-restart"]))
	return err
}

// outage measures the API server's CPU time and memory growth for one minute while the conversion webhook is down. It creates
// a TaskRun that cannot be converted, which makes the API server try to rebuild its v1beta1 watch cache.
func (s benchEnv) outage(ctx context.Context, namespace string, m numbers) error {
	before, err := s.apiServerUsage()
	if err != nil {
		return err
	}
	if _, err := s.createOne(ctx, "outage", namespace); err != nil {
		return err
	}
	if err := pause(ctx, time.Minute); err != nil {
		return err
	}
	after, err := s.apiServerUsage()
	m["outage-cpu"], m["outage-rss"] = (after.cpu - before.cpu).Seconds(), after.now-before.now
	return err
}
