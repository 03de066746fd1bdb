package main

import (
	"context"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"runtime/pprof"
	"slices"
	"strings"
	"time"

	"millrace/test/util/benchreport"
)

// A runner runs experiments and prints their progress.
type runner struct {
	began    time.Time
	progress io.Writer
	profiles string // directory for CPU profiles; empty disables profiling
	rounds   int    // how many times to repeat each experiment
}

// A row holds the measured values of one metric.
type row struct {
	metric
	ours, peer float64
	// The spreads show how much the repeated measurements varied: (maximum - minimum) / reported value.
	oursSpread, peerSpread float64
}

func (m runner) all(ctx context.Context, experiments []experiment) ([]row, error) {
	var rows []row
	for i, e := range experiments {
		m.logf("%d of %d: %s", i+1, len(experiments), e.name)
		more, err := m.one(ctx, e)
		if err != nil {
			return nil, err
		}
		rows = append(rows, more...)
	}
	m.logf("done")
	for i, r := range rows {
		for _, other := range rows {
			if r.peerOf == other.id && r.peerOf != "" {
				rows[i].peer, rows[i].peerSpread = other.peer, other.peerSpread
			}
		}
	}
	return rows, nil
}

func (m runner) logf(format string, args ...any) {
	d := time.Since(m.began).Round(time.Second)
	_, _ = fmt.Fprintf(m.progress, "%2d:%02d  %s\n", d/time.Minute, d%time.Minute/time.Second, fmt.Sprintf(format, args...))
}

// one runs a single experiment several times, alternating whether Millrace or client-go is measured first.
func (m runner) one(ctx context.Context, e experiment) ([]row, error) {
	b, err := e.prepare(ctx)
	if err != nil {
		return nil, fmt.Errorf("prepare %s: %w", e.name, err)
	}
	defer b.close()
	numbers := map[side][][]float64{}
	for i := range m.rounds {
		sides := e.sides()
		if i%2 == 1 {
			slices.Reverse(sides)
		}
		for _, s := range sides {
			n, err := m.round(ctx, e, b, s, i)
			if err != nil {
				return nil, err
			}
			numbers[s] = append(numbers[s], n)
			m.logf("        %s: %s", s, e.text(n))
		}
	}
	return e.rows(numbers), nil
}

func (e experiment) text(numbers []float64) string {
	parts := make([]string, len(e.metrics))
	for i, m := range e.metrics {
		parts[i] = number(numbers[i]) + " " + m.unit
	}
	return strings.Join(parts, ", ")
}

func (m runner) round(ctx context.Context, e experiment, b *bench, s side, i int) ([]float64, error) {
	if m.profiles != "" && i == 0 {
		f, err := os.Create(filepath.Join(m.profiles, strings.ReplaceAll(e.name, " ", "-")+"."+string(s)+".prof"))
		if err != nil {
			return nil, err
		}
		defer f.Close()
		if err := pprof.StartCPUProfile(f); err != nil {
			return nil, fmt.Errorf("profile %s: %w", e.name, err)
		}
		defer pprof.StopCPUProfile()
	}
	return e.measure(ctx, b, s)
}

// rows summarizes the repeated measurements into one table row per metric.
func (e experiment) rows(numbers map[side][][]float64) []row {
	rows := make([]row, len(e.metrics))
	for i, m := range e.metrics {
		r := &rows[i]
		r.metric = m
		r.ours, r.oursSpread = m.summarize(column(numbers[us], i))
		r.peer, r.peerSpread = m.summarize(column(numbers[them], i))
	}
	return rows
}

func column(rounds [][]float64, i int) []float64 {
	c := make([]float64, len(rounds))
	for j, r := range rounds {
		c[j] = r[i]
	}
	return c
}

// summarize returns the median of the measurements (the minimum for timings), and their range relative to that value.
func (m metric) summarize(numbers []float64) (number, spread float64) {
	if len(numbers) == 0 {
		return math.NaN(), 0
	}
	numbers = slices.Sorted(slices.Values(numbers))
	least, most := numbers[0], numbers[len(numbers)-1]
	number = benchreport.Median(numbers)
	if m.noisy {
		number = least
	}
	if number > 0 {
		spread = (most - least) / number
	}
	return number, spread
}

// ratio returns Millrace's value divided by client-go's, or NaN if client-go's is zero.
func (r row) ratio() float64 {
	if r.peer == 0 {
		return math.NaN()
	}
	return r.ours / r.peer
}

// met reports whether the row meets its target.
func (r row) met() bool {
	if r.absolute {
		return r.ours <= r.target
	}
	return r.ratio() <= r.target
}
