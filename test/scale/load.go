package main

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/test/util/benchmark"
	"millrace/test/util/testcluster"
)

const (
	apiRequests  = "rest_client_requests_total"
	webhookCalls = "controller_runtime_webhook_requests_total"
	// stalled is the time after which the benchmark fails if no further TaskRun has completed.
	stalled = 2 * time.Minute
)

// load creates a batch of runs at once, and measures throughput until the last run completes. The CPU time also covers the
// Kubernetes Events and conversion webhook calls that come after that.
func (s benchEnv) load(ctx context.Context, b batch) (benchmark.Sample, error) {
	where := spread(b.name)
	if err := s.createNamespaces(ctx, where); err != nil {
		return nil, err
	}
	c, err := s.startShipped(ctx, b.name)
	if err != nil {
		return nil, err
	}
	defer c.stop(syscall.SIGTERM)
	before, serverBefore, err := s.readWhenIdle(ctx, c)
	if err != nil {
		return nil, err
	}
	start := time.Now()
	both, running := errgroup.WithContext(ctx)
	both.Go(func() error { return s.create(running, b, where) })
	both.Go(func() error { return s.awaitCompleted(running, c, b) })
	if err := both.Wait(); err != nil {
		return nil, err
	}
	took := time.Since(start)
	after, serverAfter, err := s.readWhenIdle(ctx, c)
	if err != nil {
		return nil, err
	}
	if err := s.verify(ctx, b, where); err != nil {
		return nil, err
	}
	missing, err := s.missingFinalEvents(ctx, b, where)
	if err != nil {
		return nil, err
	}
	n := float64(b.taskRuns())
	return benchmark.Sample{
		"rate":                 n / took.Seconds(),
		"cpu":                  after.CPU - before.CPU,
		"cpu-each":             (after.CPU - before.CPU) * 1000 / n,
		"api-cpu-each":         (serverAfter.CPU - serverBefore.CPU) * 1000 / n,
		"rss-peak":             after.PeakRSS / mebibyte,
		"requests-each":        (after.Sum(apiRequests) - before.Sum(apiRequests)) / n,
		"webhook-each":         (after.Sum(webhookCalls) - before.Sum(webhookCalls)) / n,
		"events-final-missing": float64(missing),
	}, s.clear(ctx, where)
}

// readWhenIdle waits until the controller and the API server have finished their background work, and then reads their resource usage.
func (s benchEnv) readWhenIdle(ctx context.Context, c *controller) (ours reading, server testcluster.Usage, err error) {
	last, since := 0.0, time.Now()
	err = c.untilMetrics(ctx, "send its events", func(m testcluster.Metrics) (bool, error) {
		// Do not count PUT requests: they are Lease renewals, which never stop.
		if writes := m.Sum(apiRequests, "method", "POST") + m.Sum(apiRequests, "method", "PATCH"); writes != last {
			last, since = writes, time.Now()
		}
		return time.Since(since) > time.Second/2, nil
	})
	if err := errors.Join(err, s.awaitConverted(ctx)); err != nil {
		return ours, server, err
	}
	if ours, err = c.reading(ctx); err == nil {
		server, err = s.apiServerUsage()
	}
	return ours, server, err
}

// awaitCompleted waits until the controller's metrics show that all runs of a batch have completed.
func (s benchEnv) awaitCompleted(ctx context.Context, c *controller, b batch) error {
	last, since := 0, time.Now()
	return c.untilMetrics(ctx, "complete all runs", func(m testcluster.Metrics) (bool, error) {
		done := int(m.Sum("tekton_pipelines_controller_taskrun_total"))
		if done > last {
			last, since = done, time.Now()
		}
		if time.Since(since) > stalled {
			return false, fmt.Errorf("no run completed for %s, after %d of %d TaskRuns", stalled, done, b.taskRuns())
		}
		s.progress(b.name+": completed TaskRuns", done, b.taskRuns())
		if done >= b.taskRuns() && (!b.pipelines || int(m.Sum("tekton_pipelines_controller_pipelinerun_total")) >= b.runs) {
			return true, nil
		}
		// Scrape rarely, because one scrape costs the controller more than one run does. Sleep for 4 ms per remaining TaskRun.
		// At rates below 250 TaskRuns per second, the sleep ends before the last TaskRun does, so it does not distort the measurement.
		return false, testcluster.Sleep(ctx, min(5*time.Second, time.Duration(b.taskRuns()-done)*4*time.Millisecond))
	})
}

// verify checks that the namespaces hold exactly the batch's runs, and that all have succeeded.
func (s benchEnv) verify(ctx context.Context, b batch, where []string) error {
	for resource, want := range map[string]int{b.resource(): b.runs, "taskruns": b.taskRuns()} {
		succeeded, all, err := countSucceeded(ctx, s.Tekton, resource, where)
		if err != nil {
			return err
		}
		if succeeded != want || all != want {
			return fmt.Errorf("%d of %d %s have succeeded, want %d", succeeded, all, resource, want)
		}
	}
	return nil
}

// missingFinalEvents counts the batch's runs that have no Kubernetes Event with the reason Succeeded.
func (s benchEnv) missingFinalEvents(ctx context.Context, b batch, where []string) (int, error) {
	missing := b.taskRuns()
	if b.pipelines {
		missing += b.runs
	}
	for _, namespace := range where {
		events, err := s.CoreV1().Events(namespace).List(ctx, metav1.ListOptions{FieldSelector: "source=millrace,reason=Succeeded"})
		if err != nil {
			return 0, err
		}
		missing -= len(events.Items)
	}
	return missing, nil
}
