package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"
)

// load creates a batch of runs at once, and measures throughput until the last one completes. The measured CPU time also
// covers the Event writes and webhook conversions that continue after that.
func load(ctx context.Context, s benchEnv, w workload) (n numbers, err error) {
	if err := s.namespaces(ctx, w.namespaces()); err != nil {
		return nil, err
	}
	p, err := s.startShipped(ctx, w.name)
	if err != nil {
		return nil, err
	}
	defer p.end(syscall.SIGTERM)
	before, serverBefore, err := s.whenIdle(ctx, p)
	if err != nil {
		return nil, err
	}
	began := time.Now()
	if err := w.execute(ctx, s, p); err != nil {
		return nil, err
	}
	took := time.Since(began)
	after, serverAfter, err := s.whenIdle(ctx, p)
	if err != nil {
		return nil, err
	}
	if err := w.verify(ctx, s.tekton); err != nil {
		return nil, err
	}
	n = difference(w, before, after, took)
	n["api-cpu-each"] = millisecondsEach(serverAfter.cpu-serverBefore.cpu, w.taskRuns)
	if err := s.countEvents(ctx, w, n); err != nil {
		return nil, err
	}
	s.progress.done(w.name, fmt.Sprintf("all %s succeeded, %.1f a second, %.1f ms of API server CPU each", thousands(w.taskRuns), n["rate"], n["api-cpu-each"]))
	return n, s.clear(ctx, w.namespaces())
}

// whenIdle samples the resource usage of the controller and the API server after their background work is done.
func (s benchEnv) whenIdle(ctx context.Context, p *process) (controller reading, server usage, err error) {
	if err := errors.Join(p.drained(ctx), s.converted(ctx)); err != nil {
		return controller, server, err
	}
	if controller, err = p.reading(ctx); err == nil {
		server, err = s.apiServerUsage()
	}
	return controller, server, err
}

// A reading is a snapshot of the controller's resource usage and metrics.
type reading struct {
	usage

	metrics samples
}

func (p *process) reading(ctx context.Context) (r reading, err error) {
	if r.usage, err = p.usage(); err == nil {
		r.metrics, err = p.scrape(ctx)
	}
	return r, err
}

// execute creates the workload's runs and waits until all have completed.
func (w workload) execute(ctx context.Context, s benchEnv, p *process) error {
	var created atomic.Int64
	both, ctx := errgroup.WithContext(ctx)
	both.Go(func() error { return w.createAll(ctx, s.tekton, &created) })
	both.Go(func() error {
		began, lastProgress, last := time.Now(), time.Now(), 0
		return p.until(ctx, "complete all runs", func() (bool, error) {
			all, err := p.scrape(ctx)
			if err != nil {
				return false, err
			}
			ended := int(all.sum("tekton_pipelines_controller_taskrun_total"))
			if ended > last {
				lastProgress, last = time.Now(), ended
			}
			if time.Since(lastProgress) > stalled {
				return false, fmt.Errorf("no run completed for %s: %d runs created, %d of %d TaskRuns completed", stalled, created.Load(), ended, w.taskRuns)
			}
			s.progress.at(w.name, ended, w.taskRuns, fmt.Sprintf("TaskRuns, %.1f per second, %s created",
				float64(ended)/time.Since(began).Seconds(), thousands(int(created.Load()))))
			over := ended >= w.taskRuns
			if w.pipelines {
				over = over && int(all.sum("tekton_pipelines_controller_pipelinerun_total")) >= w.runs
			}
			if over {
				return true, nil
			}
			// Scraping metrics costs the controller more than executing a run, so scrape often only when few runs remain.
			// The pause outlasts the remaining runs, and so lowers the measured rate, only if over 250 complete per second.
			return false, pause(ctx, min(5*time.Second, time.Duration(w.taskRuns-ended)*4*time.Millisecond))
		})
	})
	return both.Wait()
}

const webhookCalls = "controller_runtime_webhook_requests_total"

// difference computes a workload's throughput and cost from the readings before and after it.
func difference(w workload, before, after reading, took time.Duration) numbers {
	n := numbers{
		"rate":     float64(w.taskRuns) / took.Seconds(),
		"cpu":      (after.cpu - before.cpu).Seconds(),
		"cpu-each": (after.cpu - before.cpu).Seconds() * 1000 / float64(w.taskRuns),
		"rss-peak": after.peak,
	}
	sent := after.metrics.by("rest_client_requests_total", "method")
	for method, before := range before.metrics.by("rest_client_requests_total", "method") {
		sent[method] -= before
	}
	all := 0.0
	for method, count := range sent {
		n["requests-"+strings.ToLower(method)] = count
		all += count
	}
	n["requests-each"] = all / float64(w.taskRuns)
	n["webhook-each"] = (after.metrics.sum(webhookCalls) - before.metrics.sum(webhookCalls)) / float64(w.taskRuns)
	if dropped := after.metrics.by("kubernetes_events_dropped_total", "priority"); len(dropped) > 0 {
		n["events-progress-dropped"] = dropped["progress"]
	}
	const waited = "workqueue_queue_duration_seconds"
	n["wait-p50"], n["wait-p99"] = after.metrics.within(0.5, waited, "name", "taskrun"), after.metrics.within(0.99, waited, "name", "taskrun")
	if w.pipelines {
		n["pipelines-wait-p50"] = after.metrics.within(0.5, waited, "name", "pipelinerun")
		n["pipelines-wait-p99"] = after.metrics.within(0.99, waited, "name", "pipelinerun")
	}
	return n
}
