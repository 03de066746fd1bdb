package main

import (
	"context"
	"fmt"
	"log"
	"syscall"
	"time"

	"millrace/test/util/benchmark"
	"millrace/test/util/testcluster"
)

// amongCompleted measures the controller in a cluster with n completed runs: its startup time, its idle memory,
// and how soon a new run starts after a restart of the controller or of the API server.
func (s benchEnv) amongCompleted(ctx context.Context, n int) (benchmark.Sample, error) {
	where := spread(completed)
	c, err := s.startShipped(ctx, completed) // during s.fill, the API server calls this controller's conversion webhook
	if err != nil {
		return nil, err
	}
	err = s.fill(ctx, n, where, s.awaitConverted)
	c.stop(syscall.SIGTERM)
	if err != nil {
		return nil, err
	}
	start := time.Now()
	if c, err = s.startShipped(ctx, completed); err != nil {
		return nil, err
	}
	defer func() { c.stop(syscall.SIGTERM) }()
	m := benchmark.Sample{"start-ready": time.Since(start).Seconds()}
	if err := s.awaitReconciled(ctx, c, n); err != nil {
		return nil, err
	}
	m["start-steady"] = time.Since(start).Seconds()
	usage, err := c.Usage()
	if err != nil {
		return nil, err
	}
	m["cpu"], m["rss-peak"] = usage.CPU, usage.PeakRSS/mebibyte
	if err := s.measureIdle(ctx, c, m); err != nil {
		return nil, err
	}
	for _, r := range restarts() {
		log.Printf("%s so far: %s", completed, m)
		start = time.Now()
		if c, m[r.name], err = s.restartController(ctx, c, r, where[0]); err != nil {
			return nil, err
		}
		if err := s.awaitReconciled(ctx, c, n); err != nil {
			return nil, err
		}
	}
	if err := s.awaitConverted(ctx); err != nil {
		return nil, err
	}
	m["reconverted"] = time.Since(start).Seconds()
	if err := s.restartAPIServer(ctx, c, where[0], m); err != nil {
		return nil, err
	}
	c.stop(syscall.SIGKILL)
	return m, s.measureOutage(ctx, where[0], m)
}

// fill ensures that the cluster has at least n completed runs and their pods. It reuses the runs of an earlier benchmark if there are enough.
func (s benchEnv) fill(ctx context.Context, n int, where []string, catchUp func(context.Context) error) error {
	if err := s.createNamespaces(ctx, where); err != nil {
		return err
	}
	succeeded, all, err := countSucceeded(ctx, s.Tekton, "taskruns", where)
	if err != nil {
		return err
	}
	if succeeded < n && all > 0 {
		if err := s.clear(ctx, where); err != nil {
			return err
		}
	}
	if succeeded < n {
		if err := s.seed(ctx, n, where, catchUp); err != nil {
			return err
		}
	}
	pods, _, err := countSucceeded(ctx, s.core(), "pods", where)
	if err != nil {
		return err
	}
	succeeded, all, err = countSucceeded(ctx, s.Tekton, "taskruns", where)
	if err == nil && (succeeded < n || succeeded != all || pods < n) {
		return fmt.Errorf("%d of %d runs and %d pods have succeeded, want all runs and at least %d of each", succeeded, all, pods, n)
	}
	return err
}

// awaitReconciled waits until the controller has done n TaskRun reconciles and its work queues are empty.
func (s benchEnv) awaitReconciled(ctx context.Context, c *controller, n int) error {
	return c.untilMetrics(ctx, "reconcile every run", func(m testcluster.Metrics) (bool, error) {
		s.progress("reconciles", taskRunReconciles(m), n)
		return taskRunReconciles(m) >= n && m.Sum("workqueue_depth") == 0, nil
	})
}

// measureIdle measures the controller's memory after the cached objects have been compressed and the freed memory returned to the OS.
func (s benchEnv) measureIdle(ctx context.Context, c *controller, m benchmark.Sample) error {
	const (
		// The controller counts as idle once its RSS has not dropped by more than 1 MiB for this long. The duration exceeds
		// the interval at which the controller compresses cached objects.
		quiet = 70 * time.Second
		// scrapeInterval is long, because each scrape allocates memory in the controller.
		scrapeInterval = 15 * time.Second
	)
	start, since, scraped := time.Now(), time.Now(), time.Time{}
	least, packed, plain := 0.0, 0, 0
	return c.until(ctx, "become idle", func() (bool, error) {
		if time.Since(scraped) > scrapeInterval {
			metrics, err := c.scrape(ctx)
			if err != nil {
				return false, err
			}
			packed, plain, scraped = cachedObjects(metrics, "packed"), cachedObjects(metrics, "plain"), time.Now()
			s.progress("compressed objects", packed, packed+plain)
		}
		usage, err := c.Usage()
		if least == 0 || usage.RSS < least-mebibyte {
			least, since = usage.RSS, time.Now()
		}
		m["rss-rest"], m["rest-after"] = usage.RSS/mebibyte, time.Since(start).Seconds()
		return plain < packed/100 && time.Since(since) > quiet, err
	})
}

// cachedObjects returns the number of cached TaskRuns and pods in a tier: "packed" (compressed) or "plain" (uncompressed).
func cachedObjects(m testcluster.Metrics, tier string) int {
	const objects = "informer_store_objects"
	return int(m.Sum(objects, "resource", "taskruns", "tier", tier) + m.Sum(objects, "resource", "pods", "tier", tier))
}
