package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"time"
)

// amongCompleted measures the controller in a cluster with n completed runs: its startup time, its idle memory,
// and how soon a new run starts after SIGKILL and after SIGTERM.
func amongCompleted(ctx context.Context, s benchEnv, n int) (numbers, error) {
	where := spread("completed")
	if err := prepare(ctx, s, n, where); err != nil {
		return nil, err
	}
	m := numbers{}
	began := time.Now()
	p, err := s.startShipped(ctx, "completed")
	if err != nil {
		return nil, err
	}
	defer func() { p.end(syscall.SIGTERM) }()
	if err := s.settle(ctx, p, began, n, m); err != nil {
		return nil, err
	}
	if err := s.rest(ctx, p, m); err != nil {
		return nil, err
	}
	for _, c := range []restartCase{
		{"standby-crash", "completed: a kill -9, beside a standby", "crash", syscall.SIGKILL, true},
		{"standby-stop", "completed: a stop, beside a standby", "stop", syscall.SIGTERM, true},
		{"after-crash", "completed: after a kill -9", "crash", syscall.SIGKILL, false},
		{"after-stop", "completed: after a stop", "stop", syscall.SIGTERM, false},
	} {
		began = time.Now()
		var took time.Duration
		if p, took, err = s.measureRestart(ctx, p, c, where[0]); err != nil {
			return nil, err
		}
		m[c.id] = took.Seconds()
		s.progress.done(c.step, fmt.Sprintf("a new run has its pod after %.1f s", m[c.id]))
		if err := s.awaitReconciled(ctx, p, n); err != nil {
			return nil, err
		}
	}
	if err := s.converted(ctx); err != nil {
		return nil, err
	}
	m["reconverted"] = time.Since(began).Seconds()
	if err := s.restartAPIServer(ctx, p, where[0], m); err != nil {
		return nil, err
	}
	p.end(syscall.SIGKILL)
	return m, s.outage(ctx, where[0], m)
}

// prepare fills the cluster with n completed runs and their pods. It reuses those of an earlier benchmark if there
// are enough.
func prepare(ctx context.Context, s benchEnv, n int, where []string) error {
	if err := s.namespaces(ctx, where); err != nil {
		return err
	}
	p, err := s.startShipped(ctx, "completed") // the API server needs the controller's conversion webhook
	if err != nil {
		return err
	}
	defer p.end(syscall.SIGTERM)
	found, err := counts(ctx, s.tekton, "taskruns", where)
	if err != nil {
		return err
	}
	if found["True"] < n {
		if len(found) > 0 {
			if err := s.clear(ctx, where); err != nil {
				return err
			}
		}
		if err := seed(ctx, s, n, where); err != nil {
			return err
		}
	}
	pods := 0
	for _, namespace := range where {
		if err := each(ctx, s.core, "pods", namespace, func(h head) {
			if h.Status.Phase == "Succeeded" {
				pods++
			}
		}); err != nil {
			return err
		}
	}
	if found, err = counts(ctx, s.tekton, "taskruns", where); err != nil {
		return err
	}
	if found["True"] < n || len(found) != 1 || pods < n {
		return fmt.Errorf("want %d succeeded runs with pods, got %d pods and these runs by Succeeded status: %v", n, pods, found)
	}
	return nil
}

// settle measures the time from startup until the caches have synced, and until every run has been reconciled.
func (s benchEnv) settle(ctx context.Context, p *process, began time.Time, n int, m numbers) error {
	m["start-ready"] = time.Since(began).Seconds()
	if err := s.awaitReconciled(ctx, p, n); err != nil {
		return err
	}
	m["start-steady"] = time.Since(began).Seconds()
	r, err := p.reading(ctx)
	if err != nil {
		return err
	}
	m["cpu"], m["rss-peak"] = r.cpu.Seconds(), r.peak
	s.progress.done("completed: start",
		fmt.Sprintf("ready after %.1f s, quiet after %.1f s, %.0f MiB at most", m["start-ready"], m["start-steady"], r.peak/(1<<20)))
	return s.keepHeap(ctx, p, "start")
}

// awaitReconciled waits until the controller has done n TaskRun reconciles and its work queues are empty.
func (s benchEnv) awaitReconciled(ctx context.Context, p *process, n int) error {
	return p.until(ctx, "reconcile every run", func() (bool, error) {
		all, err := p.scrape(ctx)
		if err != nil {
			return false, err
		}
		done := int(all.sum("controller_runtime_reconcile_total", "controller", "taskrun"))
		s.progress.at("completed: reconciling", min(done, n), n, "reconciles")
		return done >= n && all.sum("workqueue_depth") == 0, nil
	})
}

// rest measures idle memory, after the cached objects have been compressed and the freed memory returned to the OS.
func (s benchEnv) rest(ctx context.Context, p *process, m numbers) error {
	began := time.Now()
	least, since, scraped := 0.0, time.Now(), time.Time{}
	packed, plain := 0, 0
	err := p.until(ctx, "become idle", func() (bool, error) {
		if time.Since(scraped) > logInterval { // scrape rarely, because each scrape allocates memory in the controller
			all, err := p.scrape(ctx)
			if err != nil {
				return false, err
			}
			packed, plain = tiers(all)
			scraped = time.Now()
		}
		now, err := p.memory()
		if err != nil {
			return false, err
		}
		if least == 0 || now.now < least-1<<20 {
			least, since = now.now, time.Now()
		}
		s.progress.at("completed: waiting until idle", packed, packed+plain, fmt.Sprintf("objects packed, %.0f MiB", now.now/(1<<20)))
		m["rss-rest"] = now.now
		return plain < packed/100 && time.Since(since) > quiet, nil
	})
	if err != nil {
		return err
	}
	m["rest-after"] = time.Since(began).Seconds()
	s.progress.done("completed: idle", fmt.Sprintf("%.0f MiB, after %.0f s", m["rss-rest"]/(1<<20), m["rest-after"]))
	return s.keepHeap(ctx, p, "rest")
}

// quiet is how long the controller's RSS must stay level (no drop of 1 MiB) before idle memory is measured. It is longer than
// the interval at which the controller compresses cached objects.
const quiet = 70 * time.Second

// tiers returns the numbers of cached TaskRuns and pods that are compressed and uncompressed.
func tiers(all samples) (packed, plain int) {
	for _, resource := range []string{"taskruns", "pods"} {
		packed += int(all.sum("informer_store_objects", "resource", resource, "tier", "packed"))
		plain += int(all.sum("informer_store_objects", "resource", resource, "tier", "plain"))
	}
	return packed, plain
}

// A restartCase describes how a stopped controller is replaced: by a newly started process (single-replica install),
// or by a standby replica with synced caches (HA install).
type restartCase struct {
	id, step, run string
	signal        syscall.Signal
	standby       bool
}

// measureRestart stops the controller and creates a run. It returns the next controller process, and the time
// until the run had a pod.
func (s benchEnv) measureRestart(ctx context.Context, p *process, c restartCase, namespace string) (next *process, took time.Duration, err error) {
	if c.standby {
		if next, err = s.startShipped(ctx, "completed"); err != nil {
			return p, 0, err
		}
	}
	began := time.Now()
	_ = p.cmd.Process.Signal(c.signal)
	defer func() { <-p.ended }()
	// Let the controller handle the signal first. After SIGTERM it starts no runs, although it serves its webhook for five more seconds.
	if err := pause(ctx, pollInterval); err != nil {
		return p, 0, err
	}
	run, err := s.createOne(ctx, c.run, namespace)
	if err != nil {
		return p, 0, err
	}
	if next == nil {
		if next, err = s.startShipped(ctx, "completed"); err != nil {
			return p, 0, err
		}
	}
	err = s.hasPod(ctx, next, namespace, run)
	return next, time.Since(began), err
}

// hasPod waits until the controller has created a run's pod.
func (s benchEnv) hasPod(ctx context.Context, p *process, namespace, run string) error {
	return p.until(ctx, "create the pod of a new run", func() (bool, error) {
		response, err := s.core.Get().Namespace(namespace).Resource("pods").Param("labelSelector", "tekton.dev/taskRun="+run).Do(ctx).Raw()
		if err != nil {
			return false, err
		}
		var list struct {
			Items []head `json:"items"`
		}
		err = json.Unmarshal(response, &list)
		return len(list.Items) > 0, err
	})
}

// keepHeap saves a heap profile next to the controller's log, for later analysis.
func (s benchEnv) keepHeap(ctx context.Context, p *process, when string) error {
	profile, status, err := p.get(ctx, p.debug, "/debug/pprof/heap")
	if err != nil || status != 200 {
		return errors.Join(fmt.Errorf("fetch the heap profile: status %d", status), err)
	}
	return os.WriteFile(filepath.Join(s.logs, "heap-"+when+".pb.gz"), profile, 0o644)
}
