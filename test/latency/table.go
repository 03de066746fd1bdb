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

// targets returns the performance goals.
func targets(results benchmark.Results) []benchmark.Target {
	of := func(workload, side string) float64 { return results.Of(workload, side).Median(total) }
	toTekton := func(workload, value string) float64 {
		return results.Of(workload, current).Ratio(results.Of(workload, tunedTekton), value)
	}
	toRelease := func(value string) float64 {
		return results.Of("scale", current).Ratio(results.Of("scale", released), value)
	}
	return []benchmark.Target{
		benchmark.AtMost("`noop`, s above a bare pod", of("noop", current)-of("noop", bare), 0.3),
		benchmark.AtMost("`chain`, relative to the tuned Tekton", toTekton("chain", total), 0.3),
		benchmark.AtMost("`chain` with prestart, relative to the tuned Tekton", of("chain", prestart)/of("chain", tunedTekton), 0.2),
		benchmark.AtMost("`typical`, relative to the tuned Tekton", toTekton("typical", total), 0.33),
		benchmark.AtMost("`typical` with prestart, relative to the tuned Tekton", of("typical", prestart)/of("typical", tunedTekton), 0.2),
		benchmark.AtMost("`typical` with prestart, relative to the baseline", of("typical", prestart)/of("typical", baseline), 1),
		benchmark.AtMost("`typical`, relative to the baseline", of("typical", current)/of("typical", plainBaseline), 1.03),
		benchmark.AtMost("`build`, relative to the baseline", of("build", current)/of("build", plainBaseline), 1.03),
		benchmark.AtMost("`steps`, relative to the release", of("steps", current)/of("steps", released), 1),
		benchmark.AtMost("`build`, etcd bytes relative to the tuned Tekton", toTekton("build", etcdTotal), 0.33),
		benchmark.AtMost("`build`, API server CPU relative to the tuned Tekton", toTekton("build", apiCPU), 0.25),
		benchmark.AtMost("`build`, engine CPU relative to the tuned Tekton", toTekton("build", engineCPU), 0.1),
		benchmark.AtMost("`scale`, engine memory relative to Tekton", results.Of("scale", current).Ratio(results.Of("scale", tekton), engineMemory), 0.2),
		benchmark.AtMost("`scale`, API server CPU relative to the release", toRelease(apiCPU), 0.4),
		benchmark.AtMost("`scale`, etcd bytes relative to the release", toRelease(etcdTotal), 0.6),
	}
}

// report returns the text for the terminal. Unlike bench/README.md, it includes the earlier release and the targets.
func report(measured benchmark.Results) string {
	if len(measured) == 0 {
		return ""
	}
	sides := []string{bare, tekton, tunedTekton, released, current, tuned, prestart}
	if slices.ContainsFunc(measured, func(r benchmark.Result) bool { return r.Side == plainBaseline }) {
		sides = append(sides, plainBaseline, baseline)
	}
	return fmt.Sprintf("%s\n%s", medians(measured, sides...), benchmark.Verdicts(targets(measured)))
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
			results := byCluster[cluster]
			sides := slices.DeleteFunc([]string{bare, tekton, tunedTekton, current, tuned, prestart}, func(side string) bool {
				return !slices.ContainsFunc(results, func(r benchmark.Result) bool { return r.Side == side })
			})
			text.WriteString(medians(results, sides...).Markdown())
		}
		return text.String()
	}}
}
