package main

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/bench/objects"
	"millrace/bench/server"
	"millrace/wire"
)

// readingTaskRuns measures the first read of each cached TaskRun, and then repeated reads of a few.
func readingTaskRuns() experiment {
	const cached, hot, repeats = 4000, 100, 200
	metrics := []metric{
		{id: "get-taskrun-first", unit: "µs", target: readTarget, noisy: true},
		{id: "get-taskrun-repeat", unit: "µs", target: readTarget, noisy: true},
	}
	return onTaskRuns("get-taskrun", metrics, cached, func(c controller, keys []types.NamespacedName) ([]float64, error) {
		get := func(i int) error {
			run, found, err := c.TaskRun(keys[i])
			if err == nil && (!found || run.Name != keys[i].Name) {
				return fmt.Errorf("TaskRun %s is missing", keys[i])
			}
			return err
		}
		first, err := cpuPerCall(cached, time.Microsecond, get)
		if err != nil {
			return nil, err
		}
		repeat, err := cpuPerCall(hot*repeats, time.Microsecond, func(i int) error { return get(cached - hot + i%hot) })
		return []float64{first, repeat}, err
	})
}

// listingTaskRuns measures the CPU time needed to list 1,000 TaskRuns from the cache.
func listingTaskRuns() experiment {
	const id, cached, lists = "list-taskruns", 1000, 5
	metrics := []metric{{id: id, unit: "ms", target: readTarget, noisy: true}}
	return onTaskRuns(id, metrics, cached, func(c controller, _ []types.NamespacedName) ([]float64, error) {
		took, err := cpuPerCall(lists, time.Millisecond, func(int) error {
			runs, err := c.TaskRuns()
			if err == nil && len(runs) != cached {
				return fmt.Errorf("listed %d TaskRuns, want %d", len(runs), cached)
			}
			return err
		})
		return []float64{took}, err
	})
}

// onTaskRuns returns an experiment that, in each round, fills a new cache with n completed TaskRuns and then calls measure.
func onTaskRuns(name string, metrics []metric, n int, measure func(controller, []types.NamespacedName) ([]float64, error)) experiment {
	spec := server.Spec{Resource: server.TaskRuns, Formats: []wire.Format{wire.JSON}, Objects: n, Seed: 6}
	return experiment{name: name, metrics: metrics, prepare: func(ctx context.Context) (*bench, error) {
		keys, err := listedKeys(spec)
		if err != nil {
			return nil, err
		}
		s, err := server.Start(ctx, spec)
		if err != nil {
			return nil, err
		}
		run := func(ctx context.Context, who side) ([]float64, error) {
			ctx, cancel := context.WithTimeout(ctx, waitTimeout)
			defer cancel()
			c, err := who.controller(ctx, s)
			if err != nil {
				return nil, err
			}
			defer c.Stop()
			return measure(c, keys)
		}
		return &bench{run, s.Close}, nil
	}}
}

func listedKeys(spec server.Spec) ([]types.NamespacedName, error) {
	m, err := objects.New(spec.Seed, objects.Measured)
	if err != nil {
		return nil, err
	}
	scanned, err := spec.Scanned(wire.JSON, m)
	keys := make([]types.NamespacedName, len(scanned))
	for i, o := range scanned {
		keys[i] = o.Key()
	}
	return keys, err
}
