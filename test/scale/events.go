package main

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// drained waits until the controller has stopped writing Events. It ignores PUT requests, which are Lease renewals.
func (p *process) drained(ctx context.Context) error {
	last, since := 0.0, time.Now()
	return p.until(ctx, "send its events", func() (bool, error) {
		all, err := p.scrape(ctx)
		sent := all.by("rest_client_requests_total", "method")
		if writes := sent["POST"] + sent["PATCH"]; writes != last {
			last, since = writes, time.Now()
		}
		return time.Since(since) > time.Second/2, err
	})
}

// countEvents counts the events that the API server stores for a workload's runs.
func (s benchEnv) countEvents(ctx context.Context, w workload, n numbers) error {
	n["events"], n["events-final-missing"] = 0, float64(w.taskRuns)
	if w.pipelines {
		n["events-final-missing"] += float64(w.runs)
	}
	for _, namespace := range w.namespaces() {
		var events corev1.EventList
		if err := s.core.Get().Namespace(namespace).Resource("events").Param("fieldSelector", "source=millrace").Do(ctx).Into(&events); err != nil {
			return err
		}
		for _, event := range events.Items {
			n["events"] += float64(event.Count)
			if event.Reason == "Succeeded" {
				n["events-final-missing"]--
			}
		}
	}
	return nil
}
