package main

import (
	"context"
	"fmt"
)

// A metric defines one row of the results table.
type metric struct {
	id   string
	unit string
	// target is the highest acceptable ratio of Millrace's result to client-go's or, if the absolute field is true, the highest acceptable result.
	target   float64
	absolute bool
	// noisy selects the lowest of the repeated measurements instead of the median. Use it for timings, which background load inflates.
	noisy bool
	// peerOf names another metric whose client-go result is the baseline for this metric. It is set when client-go lacks the measured feature.
	peerOf string
}

// noTarget is the target of a ratio that is only reported.
const noTarget = 0

func (m metric) hasTarget() bool { return m.absolute || m.target != noTarget }

// An experiment measures one or more metrics for both Millrace and client-go.
type experiment struct {
	name    string
	metrics []metric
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

// measure collects garbage, then runs the experiment once for either Millrace or client-go.
func (e experiment) measure(ctx context.Context, b *bench, s side) ([]float64, error) {
	freeMemory()
	numbers, err := b.run(ctx, s)
	if err != nil {
		return nil, fmt.Errorf("%s, %s: %w", e.name, s, err)
	}
	return numbers, nil
}

// sides returns the implementations to benchmark: Millrace and client-go, or only Millrace if client-go lacks the measured feature.
func (e experiment) sides() []side {
	for _, m := range e.metrics {
		if m.peerOf == "" {
			return []side{us, them}
		}
	}
	return []side{us}
}
