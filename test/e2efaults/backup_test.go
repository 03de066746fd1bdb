//go:build e2e

package e2efaults

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"millrace/crds"
)

// restored restores an etcd backup while the controller is running. Runs created after the backup must disappear from the
// controller's cache. Runs that the restore reverted from completed to running must complete again.
func restored(s *testEnv) {
	s.withoutLease() // keeps the same controller process alive through the outage
	s.start()
	first := s.current()
	s.create("done", quick)
	s.succeeds("done")
	s.create("goes-on", sleep15s)
	s.awaitRunning("goes-on")
	s.must(s.cluster.backUp(s.ctx))
	s.succeeds("goes-on")
	s.create("lost", slow(600))
	s.awaitRunning("lost")
	s.deleteRun("done")
	s.must(s.proxy.RefuseConnections())
	s.must(s.cluster.restore(s.ctx))
	s.restoredAt = time.Now()
	s.must(s.proxy.AcceptConnections())
	s.succeeds("goes-on")
	if _, err := s.get("lost"); err == nil {
		s.fatalf("run lost was created after the backup, but still exists after the restore")
	}
	if why, _ := reason(s.mustGet("done")); why != "Succeeded" {
		s.fatalf("run done is %q after the restore, want Succeeded", why)
	}
	s.eventually("the TaskRun cache to match the API server (I7)", s.cacheSizeMatches)
	s.checkRecovery()
	if s.current() != first {
		s.fatalf("the controller exited: %s", first.reason)
	}
}

// cacheSizeMatches reports whether the controller caches as many TaskRuns as the API server has in all namespaces.
func (s *testEnv) cacheSizeMatches() bool {
	raw, err := s.cluster.tekton.Get().Resource(crds.ResourceTaskRuns).Do(s.ctx).Raw()
	if err != nil {
		return false
	}
	var list struct{ Items []json.RawMessage }
	if json.Unmarshal(raw, &list) != nil {
		return false
	}
	_, metrics := s.replica.get(s.ctx, "/metrics")
	held := 0
	for line := range strings.Lines(metrics) {
		if strings.HasPrefix(line, `informer_store_objects{resource="taskruns",`) {
			n, err := strconv.Atoi(strings.TrimSpace(line[strings.LastIndex(line, " "):]))
			if err != nil {
				return false
			}
			held += n
		}
	}
	return held == len(list.Items)
}

// backUp stops etcd, copies its data directory and restarts it.
func (c *cluster) backUp(ctx context.Context) error {
	if err := c.stop("kube-apiserver", "etcd"); err != nil {
		return err
	}
	if err := c.sh(ctx, "cp", "-a", c.etcdFiles(), c.etcdFiles()+".backup"); err != nil {
		return err
	}
	return c.restartStopped(ctx)
}

// restore replaces etcd's data with the backup. It restarts the control plane twice: etcd must be running to bump
// its revision, and components that start before the bump would keep stale resourceVersions.
func (c *cluster) restore(ctx context.Context) error {
	seen, err := c.revision(ctx)
	if err != nil {
		return err
	}
	controlPlane := []string{"kube-scheduler", "kube-controller-manager", "kube-apiserver"}
	if err := c.stop(append(controlPlane, "etcd")...); err != nil {
		return err
	}
	if err := os.RemoveAll(c.etcdFiles()); err != nil {
		return err
	}
	if err := os.Rename(c.etcdFiles()+".backup", c.etcdFiles()); err != nil {
		return err
	}
	if err := c.restartStopped(ctx); err != nil {
		return err
	}
	if err := c.bumpRevision(ctx, seen+1000); err != nil {
		return err
	}
	if err := c.stop(controlPlane...); err != nil {
		return err
	}
	return c.restartStopped(ctx)
}

func (c *cluster) etcdFiles() string { return filepath.Join(c.state, "etcd") }

// stop sends SIGKILL to control plane components.
func (c *cluster) stop(parts ...string) error {
	for _, part := range parts {
		if err := c.kill(part, syscall.SIGKILL); err != nil {
			return err
		}
	}
	return nil
}

// bumpRevision writes to etcd until its revision exceeds the given one, and then compacts etcd. This has the effect of
// etcdutl's --bump-revision --mark-compacted.
func (c *cluster) bumpRevision(ctx context.Context, past int) error {
	key := base64.StdEncoding.EncodeToString([]byte("raised"))
	put := fmt.Sprintf(`{"requestPut":{"key":%q,"value":%q}}`, key, key)
	for {
		now, err := c.revision(ctx)
		if err != nil {
			return err
		}
		if now > past {
			return c.compact(ctx)
		}
		// Each transaction raises the revision by only one, so send many with one curl command.
		if err := c.etcdRepeat(ctx, "kv/txn", fmt.Sprintf(`{"success":[%s]}`, put), min(past-now+1, 500)); err != nil {
			return err
		}
	}
}
