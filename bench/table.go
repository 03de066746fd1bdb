package main

import (
	"cmp"
	"fmt"
	"runtime"
	"strings"

	"millrace/test/util/benchmark"
)

// A row holds the reported values of one metric.
type row struct {
	metric
	ours, peer value
}

// A value summarizes the samples of one side.
type value struct {
	number float64
	spread float64 // the highest sample minus the lowest, divided by number
}

func (v value) String() string {
	if v.spread < 0.01 {
		return benchmark.Number(v.number)
	}
	return fmt.Sprintf("%s ±%.0f%%", benchmark.Number(v.number), v.spread*50)
}

// summarize returns a row for each metric of the experiments.
func summarize(all []experiment, measured benchmark.Results) (rows []row) {
	values := map[side]map[string]value{us: {}, them: {}}
	for _, e := range all {
		for _, m := range e.metrics {
			rows = append(rows, row{metric: m})
			for s := range values {
				values[s][m.id] = m.summarize(measured.Of(e.name, string(s)))
			}
		}
	}
	for i, r := range rows {
		rows[i].ours, rows[i].peer = values[us][r.id], values[them][cmp.Or(r.peerOf, r.id)]
	}
	return rows
}

func (m metric) summarize(r benchmark.Result) value {
	v := value{number: r.Median(m.id)}
	if m.noisy {
		v.number = r.Min(m.id)
	}
	if v.number > 0 {
		v.spread = (r.Max(m.id) - r.Min(m.id)) / v.number
	}
	return v
}

func (r row) ratio() float64 { return r.ours.number / r.peer.number }

func (r row) cells() []string {
	ratio := benchmark.Number(r.ratio())
	if r.peer.number == 0 {
		ratio = benchmark.Missing
	}
	return []string{r.id, r.ours.String(), r.peer.String(), ratio, r.unit}
}

func table(rows []row) benchmark.Table {
	t := benchmark.Table{Rows: [][]string{{"Benchmark", "Millrace", "client-go", "Ratio", "Unit"}}, NumberColumns: 3}
	for _, r := range rows {
		t.Rows = append(t.Rows, r.cells())
	}
	return t
}

func verdicts(rows []row) benchmark.Table {
	var targets []benchmark.Target
	for _, r := range rows {
		switch {
		case r.absolute:
			targets = append(targets, benchmark.AtMost(r.id+", "+r.unit, r.ours.number, r.target))
		case r.allowance > 0:
			targets = append(targets, benchmark.AtMost(r.id+", "+r.unit, r.ours.number, r.target*r.peer.number+r.allowance))
		case r.target != noTarget:
			targets = append(targets, benchmark.AtMost(r.id+", ratio", r.ratio(), r.target))
		}
	}
	return benchmark.Verdicts(targets)
}

// section returns the README.md section that shows the given rows. Rows that were not measured this time are copied from
// the current README.md, because results.json is not committed.
func section(rows []row) benchmark.Section {
	return benchmark.Section{Variant: "informer", Render: func(_ benchmark.Results, current string) string {
		byID := map[string][]string{}
		for line := range strings.Lines(current) {
			cells := strings.Split(strings.Trim(line, "| \n"), " | ")
			byID[cells[0]] = cells
		}
		for _, r := range rows {
			byID[r.id] = r.cells()
		}
		t := table(nil)
		for _, e := range experiments() {
			for _, m := range e.metrics {
				if cells, ok := byID[m.id]; ok {
					t.Rows = append(t.Rows, cells)
				}
			}
		}
		return fmt.Sprintf("Measured with %s on %d cores (%s/%s).\n\n%s", runtime.Version(), runtime.NumCPU(), runtime.GOOS, runtime.GOARCH, t.Markdown())
	}}
}
