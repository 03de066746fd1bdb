package main

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"millrace/test/util/benchreport"
)

// clusterResults holds the benchmark results of all workloads on one cluster configuration.
type clusterResults []result

// byCluster groups benchmark results by cluster. The input must already be sorted by cluster.
func byCluster(all []result) (groups []clusterResults) {
	for i, r := range all {
		if i == 0 || r.Cluster != all[i-1].Cluster {
			groups = append(groups, nil)
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], r)
	}
	return groups
}

func (c clusterResults) samples(workload, side string) []sample {
	if i := slices.IndexFunc(c, func(r result) bool { return r.Workload == workload }); i >= 0 {
		return c[i].Samples[side]
	}
	return nil
}

// median returns the median of a workload's measurements on one setup, such as bare pods, or NaN if there are none.
func (c clusterResults) median(workload, side, key string) float64 {
	samples := c.samples(workload, side)
	if len(samples) == 0 {
		return math.NaN()
	}
	values := make([]float64, len(samples))
	for i, s := range samples {
		values[i] = s[key]
	}
	return benchreport.Median(values)
}

// tektonTitle returns the title of Tekton's column, with each version that was measured.
func (c clusterResults) tektonTitle() string {
	words := []string{tekton}
	for _, r := range c {
		if r.Tekton != "" && !slices.Contains(words, r.Tekton) {
			words = append(words, r.Tekton)
		}
	}
	return strings.Join(words, " ")
}

// medians builds a table of median measurements and sample counts, with one column per compared setup, such as bare pods or Tekton.
func (c clusterResults) medians(sides []string) benchreport.Table {
	rows := [][]string{append([]string{c[0].Cluster}, sides...)}
	rows[0][1+slices.Index(sides, tekton)] = c.tektonTitle()
	for _, r := range []struct{ title, workload, key, format string }{
		{"`noop`, s", "noop", total, "%.2f"},
		{"`chain`, s", "chain", total, "%.1f"},
		{"`pull`, s", "pull", total, "%.1f"},
		{"`etcd`, KB", "etcd", total, "%.0f"},
		{"`etcd`, KB for pods", "etcd", "pods", "%.0f"},
		{"`etcd`, KB for TaskRuns", "etcd", "taskruns", "%.0f"},
		{"`etcd`, KB for the PipelineRun", "etcd", "pipelineruns", "%.0f"},
		{"`etcd`, KB for other objects", "etcd", "other", "%.0f"},
	} {
		if c.samples(r.workload, current) == nil {
			continue
		}
		row := append(make([]string, 0, 1+len(sides)), r.title)
		for _, side := range sides {
			cell := "–"
			if n := len(c.samples(r.workload, side)); n > 0 {
				if cell = fmt.Sprintf(r.format, c.median(r.workload, side, r.key)); r.key == total {
					cell += fmt.Sprintf(" (%d)", n)
				}
			}
			row = append(row, cell)
		}
		rows = append(rows, row)
	}
	return benchreport.Table{Rows: rows, NumberColumns: len(sides)}
}

// verdicts builds a table that shows whether each performance target (row) was met on each cluster (column).
// Prestart is compared with the setup named baseline.
func verdicts(clusters []clusterResults, baseline string) benchreport.Table {
	rows := [][]string{
		{"Target"},
		{"`noop` ≤ 0.3 s above a bare pod"},
		{"`chain` ≤ 0.3 s per task above bare pods"},
		{"`chain` with prestart ≤ 0.6 of " + baseline},
		{"`pull` with prestart ≤ 0.35 of " + baseline},
		{"`etcd` ≤ 500 KB"},
	}
	for _, c := range clusters {
		of := func(workload, side string) float64 { return c.median(workload, side, total) }
		for i, cell := range []string{
			c[0].Cluster,
			verdict("%+.2f s", of("noop", current)-of("noop", bare), 0.3),
			verdict("%+.2f s", (of("chain", current)-of("chain", bare))/tasks, 0.3),
			verdict("%.2f", of("chain", prestart)/of("chain", baseline), 0.6),
			verdict("%.2f", of("pull", prestart)/of("pull", baseline), 0.35),
			verdict("%.0f KB", of("etcd", current), 500),
		} {
			rows[i] = append(rows[i], cell)
		}
	}
	return benchreport.Table{Rows: rows}
}

func verdict(format string, value, limit float64) string {
	switch {
	case math.IsNaN(value):
		return "–"
	case value <= limit:
		return fmt.Sprintf(format+", met", value)
	}
	return fmt.Sprintf(format+", missed", value)
}

// renderMedians formats one table of the given setups for each cluster.
func renderMedians(all []result, sides []string, format func(benchreport.Table) string) string {
	if len(all) == 0 {
		return ""
	}
	var out strings.Builder
	fmt.Fprintf(&out, "Medians on %d cores, with the number of samples in parentheses.\n\n", all[0].Cores)
	for _, c := range byCluster(all) {
		fmt.Fprintln(&out, format(c.medians(sides)))
	}
	return out.String()
}

// text returns the report for the terminal, which includes the earlier release and the targets.
func text(all []result) string {
	if len(all) == 0 {
		return ""
	}
	sides, baseline := []string{bare, tekton, current, prestart}, current
	if slices.ContainsFunc(all, func(r result) bool { return len(r.Samples[released]) > 0 }) {
		sides, baseline = []string{bare, tekton, released, current, prestart}, released
	}
	return renderMedians(all, sides, benchreport.Table.String) + verdicts(byCluster(all), baseline).String() + "\n"
}

// markdown returns the tables for bench/README.md, which shows only the current figures.
func markdown(all []result) string {
	return renderMedians(all, []string{bare, tekton, current, prestart}, benchreport.Table.Markdown)
}
