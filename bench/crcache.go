package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"

	"millrace/bench/manager"
	"millrace/bench/server"
	"millrace/crcache"
	"millrace/wire"
)

// managedPods is the size of the cache unless an experiment gives another. It is smaller than manyPods, to keep the whole benchmark short.
const managedPods = 10_000

// A managerBench is one sample of an experiment that compares crcache with controller-runtime's stock cache.
type managerBench struct {
	*manager.Controller

	side   side
	server *server.Server
	empty  int64         // the heap before the controller started
	sync   time.Duration // the CPU time that it took to start
}

func managerExperiment(name string, spec server.Spec, options manager.Options, measure func(managerBench, context.Context) ([]float64, error),
	metrics ...metric,
) experiment {
	spec.Resource, spec.Objects = cmp.Or(spec.Resource, server.Pods), cmp.Or(spec.Objects, managedPods)
	spec.Formats, spec.Seed = []wire.Format{wire.Protobuf}, 2
	options.Resource = spec.Resource
	if spec.Resource == server.TaskRuns {
		spec.Formats = []wire.Format{wire.JSON}
	}
	return experiment{name: name, metrics: metrics, prepare: func(ctx context.Context) (*bench, error) {
		s, err := server.Start(ctx, spec)
		if err != nil {
			return nil, err
		}
		return &bench{func(ctx context.Context, who side) (_ []float64, err error) {
			ctx, cancel := context.WithTimeout(ctx, 3*waitTimeout)
			defer cancel()
			b := managerBench{side: who, server: s, empty: retained()}
			from := cpu()
			if b.Controller, err = manager.Start(ctx, s.URL, who == them, options); err != nil {
				return nil, err
			}
			b.sync = cpu() - from
			numbers, err := measure(b, ctx)
			return numbers, errors.Join(err, b.Stop())
		}, s.Close}, nil
	}}
}

func (b managerBench) heapPerPod() float64 { return float64(retained()-b.empty) / managedPods }

// compressSoon replaces the default of one minute, so that a sample can include the CPU time of compressing the changed pods.
const compressSoon = 5 * time.Second

func managerCacheReads() experiment {
	spec := server.Spec{Replay: server.Replay{Runs: 500, Window: 7 * time.Second}}
	return managerExperiment("crcache reads", spec, manager.Options{Config: crcache.Config{CompressAfter: compressSoon}}, managerBench.measureReads,
		metric{id: "crcache-event-cpu", unit: "µs/event", target: 1},
		metric{id: "crcache-list-all", unit: "s", target: readTarget, noisy: true},
		metric{id: "crcache-select-10", unit: "ms", target: 1, noisy: true},
	)
}

func (b managerBench) measureReads(ctx context.Context) ([]float64, error) {
	perEvent, err := b.replay(ctx)
	if err != nil {
		return nil, err
	}
	const label = "tekton.dev/taskRun"
	var runs []string
	listAll, err := cpuPerCall(1, time.Second, func(int) error {
		pods, err := b.List(ctx, labels.Everything())
		for i := range pods {
			runs = append(runs, pods[i].Labels[label])
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	slices.Sort(runs)
	select10, err := cpuPerCall(100, time.Millisecond, func(i int) error { // each call selects other pods, which are compressed
		ten, err := labels.NewRequirement(label, selection.In, runs[i*managedPods/100:][:10])
		if err != nil {
			return err
		}
		if pods, err := b.List(ctx, labels.NewSelector().Add(*ten)); err != nil || len(pods) != 10 {
			return fmt.Errorf("selected %d pods, want 10: %w", len(pods), err)
		}
		return nil
	})
	return []float64{perEvent, listAll, select10}, err
}

// replay returns the CPU time in microseconds for each event of the server's replay.
func (b managerBench) replay(ctx context.Context) (float64, error) {
	events, err := b.server.Schedule()
	if err != nil {
		return 0, err
	}
	events = slices.DeleteFunc(events, func(e server.Event) bool { return e.Resource != server.Pods })
	count, last, calls := len(events), fmt.Sprint(events[len(events)-1].Version), b.Calls()
	took, err := cpuPerCall(1, time.Microsecond, func(int) error {
		if err := errors.Join(b.server.Begin(ctx), b.Reached(ctx, last)); err != nil || b.Calls()-calls != int64(count) {
			return fmt.Errorf("handled %d of %d events: %w", b.Calls()-calls, count, err)
		}
		if b.side == us {
			<-time.After(2*compressSoon + time.Second)
		}
		return nil
	})
	return took / float64(count), err
}

func managerCacheUnderChurn() experiment {
	return managerExperiment("crcache churn", server.Spec{Events: managedPods, Scattered: true}, manager.Options{}, managerBench.measureChurn,
		metric{id: "crcache-sync-cpu", unit: "s", noisy: true},
		metric{id: "crcache-heap-idle", unit: "B/object", target: 0.15},
		metric{id: "crcache-relist-peak", unit: "MiB", target: 0.3},
		metric{id: "crcache-scattered-cpu", unit: "µs/event", noisy: true},
		metric{id: "crcache-heap-active", unit: "B/object", target: 0.4},
	)
}

func (b managerBench) measureChurn(ctx context.Context) ([]float64, error) {
	idle := b.heapPerPod()
	heap := watchHeap()
	err := b.server.Expire(ctx)
	for err == nil && b.Calls() < 2*managedPods { // a relist reports every pod again
		<-time.After(100 * time.Millisecond)
		err = ctx.Err()
	}
	peak := heap.end() - b.empty
	if err != nil {
		return nil, err
	}
	took, err := cpuPerCall(1, time.Microsecond, func(int) error { return errors.Join(b.server.Begin(ctx), b.Reached(ctx, b.server.Last())) })
	return []float64{b.sync.Seconds(), idle, float64(peak) / (1 << 20), took / managedPods, b.heapPerPod()}, err
}

func managerCacheOfCustomResource() experiment {
	const runs = 10_000
	measure := func(b managerBench, ctx context.Context) ([]float64, error) {
		heap := float64(retained()-b.empty) / runs
		listAll, err := cpuPerCall(1, time.Second, func(int) error {
			if n, err := b.ListAll(ctx); err != nil || n != runs {
				return fmt.Errorf("listed %d TaskRuns, want %d: %w", n, runs, err)
			}
			return nil
		})
		return []float64{b.sync.Seconds(), listAll, heap}, err
	}
	return managerExperiment("crcache custom resource", server.Spec{Resource: server.TaskRuns, Objects: runs}, manager.Options{}, measure,
		metric{id: "crcache-taskrun-sync-cpu", unit: "s", noisy: true},
		metric{id: "crcache-taskrun-list-all", unit: "s", target: readTarget, noisy: true},
		metric{id: "crcache-taskrun-heap-idle", unit: "B/object"},
	)
}
