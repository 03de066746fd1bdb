package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"millrace/test/util/benchmark"
)

// medians returns a table of median benchmark results, with a column for each of the given setups ("sides"). All results must be from one kind of cluster.
func medians(results benchmark.Results, sides ...string) benchmark.Table {
	header := append(make([]string, 0, 1+len(sides)), results[0].Cluster)
	for _, side := range sides {
		header = append(header, title(results, side))
	}
	table := benchmark.Table{Rows: [][]string{header}, NumberColumns: len(sides)}
	for _, w := range workloads() {
		if results.Of(w.name, current).Rounds == 0 {
			continue
		}
		for _, row := range w.rows {
			cells := append(make([]string, 0, 1+len(sides)), "`"+w.name+"`, "+row.unit)
			for _, side := range sides {
				cells = append(cells, row.cell(results.Of(w.name, side)))
			}
			table.Rows = append(table.Rows, cells)
		}
	}
	return table
}

// title returns the column heading for one benchmarked setup. Tekton's heading lists each version that was measured.
func title(results benchmark.Results, side string) string {
	var titles []string
	for _, r := range results {
		if r.Side == side && r.Title != "" && !slices.Contains(titles, r.Title) {
			titles = append(titles, r.Title)
		}
	}
	if len(titles) == 0 {
		return side
	}
	return strings.Join(titles, ", ")
}

// A row describes one line of the results table. The line shows the median of the measurement that row.value names, such as "pods".
type row struct{ value, unit, format string }

func (r row) cell(result benchmark.Result) string {
	switch {
	case result.Rounds == 0:
		return benchmark.Missing
	case r.value == total:
		return fmt.Sprintf(r.format+" (%d)", result.Median(total), result.Rounds)
	}
	return fmt.Sprintf(r.format, result.Median(r.value))
}

// targets returns the performance goals. The goals for prestart (early pod creation) are relative to the earlier Millrace release. If
// that release was not measured, they are relative to the current code with prestart turned off.
func targets(results benchmark.Results) []benchmark.Target {
	baseline := current
	if slices.ContainsFunc(results, func(r benchmark.Result) bool { return r.Side == released }) {
		baseline = released
	}
	of := func(workload, side string) float64 { return results.Of(workload, side).Median(total) }
	return []benchmark.Target{
		benchmark.AtMost("`noop`, s above a bare pod", of("noop", current)-of("noop", bare), 0.3),
		benchmark.AtMost("`chain`, s per task above bare pods", (of("chain", current)-of("chain", bare))/tasks, 0.3),
		benchmark.AtMost("`chain` with prestart, relative to "+baseline, of("chain", prestart)/of("chain", baseline), 0.6),
		benchmark.AtMost("`pull` with prestart, relative to "+baseline, of("pull", prestart)/of("pull", baseline), 0.35),
		benchmark.AtMost("`etcd`, KB", of("etcd", current), 500),
	}
}

// report returns the text for the terminal. Unlike bench/README.md, it includes the earlier release and the targets.
func report(measured benchmark.Results) string {
	if len(measured) == 0 {
		return ""
	}
	return fmt.Sprintf("%s\n%s", medians(measured, bare, tekton, released, current, prestart), benchmark.Verdicts(targets(measured)))
}

func section() benchmark.Section {
	return benchmark.Section{Variant: "pipeline", Render: func(stored benchmark.Results, _ string) string {
		byCluster := map[string]benchmark.Results{}
		for _, r := range stored {
			byCluster[r.Cluster] = append(byCluster[r.Cluster], r)
		}
		var text strings.Builder
		fmt.Fprintf(&text, "Medians on %d cores, with the number of samples in parentheses.\n\n", stored[0].Cores)
		for _, cluster := range slices.Sorted(maps.Keys(byCluster)) {
			text.WriteString(medians(byCluster[cluster], bare, tekton, current, prestart).Markdown())
		}
		return text.String()
	}}
}
