package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime/pprof"
	"slices"
	"strings"

	"millrace/test/util/benchmark"
)

// A metric defines one row of the results table.
type metric struct {
	id   string
	unit string
	// target is the highest acceptable ratio of Millrace's result to client-go's or, if the absolute field is true, the highest acceptable result.
	target   float64
	absolute bool
	// allowance is a fixed amount that Millrace's result may have on top of the target ratio.
	allowance float64
	// noisy selects the lowest of the repeated measurements instead of the median. Use it for timings, which background load inflates.
	noisy bool
	// peerOf names another metric whose client-go result is the baseline for this metric. It is set when client-go lacks the measured feature.
	peerOf string
}

// noTarget is the value of metric.target for a metric that is reported but has no limit.
const noTarget = 0

// The goals for the CPU time of an event with its reconcile, and for that of any read, as ratios to client-go's.
const (
	reconcileTarget = 0.5
	readTarget      = 2
)

// An experiment measures one or more metrics for both Millrace and client-go.
type experiment struct {
	name    string
	metrics []metric
	// once limits the experiment to one round. It suits a slow check of the live heap, which hardly varies.
	once bool
	// prepare sets up the data and servers that all repetitions of the experiment share.
	prepare func(ctx context.Context) (*bench, error)
}

// A bench is an experiment that is ready to run.
type bench struct {
	// run measures once, and returns a number for each metric.
	run func(ctx context.Context, s side) ([]float64, error)
	// done releases the resources that prepare allocated. It may be nil.
	done func()
}

func (b *bench) close() {
	if b.done != nil {
		b.done()
	}
}

// run measures Millrace and client-go, or only Millrace if client-go lacks the measured feature.
// If the argument profiles is not empty, run writes a CPU profile of each implementation's first round to that directory.
func (e experiment) run(ctx context.Context, rounds int, profiles string) (benchmark.Results, error) {
	b, err := e.prepare(ctx)
	if err != nil {
		return nil, fmt.Errorf("prepare %s: %w", e.name, err)
	}
	defer b.close()
	if e.once {
		rounds = 1
	}
	sides := []side{us}
	if slices.ContainsFunc(e.metrics, func(m metric) bool { return m.peerOf == "" }) {
		sides = append(sides, them)
	}
	w := benchmark.Workload{Name: e.name, Rounds: rounds, Mirrored: true}
	for _, s := range sides {
		w.Sides = append(w.Sides, benchmark.Side{Name: string(s), Measure: func(ctx context.Context, round int) (benchmark.Sample, error) {
			if profiles != "" && round == 0 {
				stop, err := startProfile(profiles, strings.ReplaceAll(e.name, " ", "-")+"."+string(s)+".prof")
				if err != nil {
					return nil, err
				}
				defer stop()
			}
			return e.measure(ctx, b, s)
		}})
	}
	return w.Run(ctx)
}

// measure collects garbage, and then takes one sample.
func (e experiment) measure(ctx context.Context, b *bench, s side) (benchmark.Sample, error) {
	freeMemory()
	numbers, err := b.run(ctx, s)
	sample := benchmark.Sample{}
	for i, n := range numbers {
		sample[e.metrics[i].id] = n
	}
	return sample, err
}

func startProfile(dir, name string) (stop func(), err error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	f, err := os.Create(filepath.Join(dir, name))
	if err != nil {
		return nil, err
	}
	return func() {
		pprof.StopCPUProfile()
		_ = f.Close()
	}, pprof.StartCPUProfile(f)
}
