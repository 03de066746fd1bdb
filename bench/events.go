package main

import (
	"context"
	"time"

	"millrace/bench/server"
	"millrace/wire"
)

// events measures the CPU time per watch event, from the socket to the worker, for updates of cached objects.
func events(id string, target float64, spec server.Spec) experiment {
	spec.Objects, spec.Events, spec.Seed = 2000, 10_000, 1
	return experiment{
		name:    id,
		metrics: []metric{{id: id, unit: "µs/event", target: target, noisy: true}},
		prepare: func(ctx context.Context) (*bench, error) {
			s, err := server.Start(ctx, spec)
			if err != nil {
				return nil, err
			}
			run := func(ctx context.Context, who side) ([]float64, error) {
				took, err := measureWatch(ctx, who, s)
				return []float64{float64(took) / float64(time.Microsecond) / float64(spec.Events)}, err
			}
			return &bench{run, s.Close}, nil
		},
	}
}

// measureWatch starts an informer and waits for it to sync. It returns the CPU time that the informer then spends on the server's watch events.
func measureWatch(ctx context.Context, who side, s *server.Server) (time.Duration, error) {
	c, err := who.synced(ctx, s)
	if err != nil {
		return 0, err
	}
	freeMemory()
	from := cpu()
	if err := s.Begin(ctx); err != nil {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	if err := c.Reached(ctx, s.Last()); err != nil {
		return 0, err
	}
	took := cpu() - from
	return took, c.Stop()
}

// eventExperiments returns the watch event experiments for large TaskRuns, typical TaskRuns and pods.
func eventExperiments() []experiment {
	json, protobuf := []wire.Format{wire.JSON}, []wire.Format{wire.Protobuf}
	large := server.Spec{Resource: server.TaskRuns, Formats: json, Least: 6000, Most: 16000}
	small := server.Spec{Resource: server.TaskRuns, Formats: json, Least: 1500, Most: 3000}
	pods := server.Spec{Resource: server.Pods, Formats: protobuf}
	plain := func(s server.Spec) server.Spec {
		s.Plain = true
		return s
	}
	return []experiment{
		events("event-cpu-json", 0.08, large),
		events("event-cpu-json-2k", 0.08, small),
		events("event-cpu-proto", 0.25, pods),
		// The benchmarks with the suffix "-plain" use HTTP/1.1 without TLS, to minimize the CPU time spent on networking.
		events("event-cpu-json-plain", 0.08, plain(large)),
		events("event-cpu-json-2k-plain", 0.08, plain(small)),
		events("event-cpu-proto-plain", 0.25, plain(pods)),
	}
}
