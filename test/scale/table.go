package main

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"millrace/test/util/benchmark"
)

const mebibyte = 1 << 20

// A row is a line of the results table. Its value is NaN for a scenario that does not measure it.
type row struct {
	title, unit string
	value       func(benchmark.Result) float64
}

func rows(all benchmark.Results) []row {
	median := func(name string) func(benchmark.Result) float64 {
		return func(r benchmark.Result) float64 { return r.Median(name) }
	}
	relative := func(name string) func(benchmark.Result) float64 {
		return func(r benchmark.Result) float64 { return onlyIf(r.Side == few, r.Ratio(all.Of(few, floor), name)) }
	}
	return []row{
		{"Samples", "", func(r benchmark.Result) float64 { return float64(r.Rounds) }},
		// Fill this row only for the workload "taskruns-few", so that the README shows a single throughput figure for Millrace.
		{"TaskRuns per second", "", func(r benchmark.Result) float64 { return onlyIf(r.Workload == few, r.Median("rate")) }},
		{"Rate relative to bare pods", "", relative("rate")},
		{"API server CPU per TaskRun", " ms", median("api-cpu-each")},
		{"API server CPU relative to bare pods", "", relative("api-cpu-each")},
		{"Controller CPU time", " s", median("cpu")},
		{"Controller CPU per TaskRun", " ms", median("cpu-each")},
		{"Peak memory", " MiB", median("rss-peak")},
		{"Requests per TaskRun", "", median("requests-each")},
		{"Webhook calls per TaskRun", "", median("webhook-each")},
		{"Final events missing", "", func(r benchmark.Result) float64 { return r.Max("events-final-missing") }},
		{"Work resumes after a lost Lease, median", " s", median("resume-median")},
		{"Work resumes after a lost Lease, maximum", " s", median("resume-max")},
		{"Startup to synced caches", " s", median("start-ready")},
		{"Startup to all runs reconciled", " s", median("start-steady")},
		{"Idle memory", " MiB", median("rss-rest")},
		{"Time to idle", " s", median("rest-after")},
		{"Cold restart after SIGKILL", " s", median("after-crash")},
		{"Cold restart after SIGTERM", " s", median("after-stop")},
		{"v1beta1 cache rebuilt after a restart", " s", median("reconverted")},
		{"Recovery from an API server restart", " s", median("api-restart")},
		{"Recovery, until the v1beta1 cache is built", " s", median("api-restart-converted")},
		{"API server peak memory during recovery", " MiB", median("api-rss-peak")},
		{"API server CPU in a 60 s webhook outage", " s", median("outage-cpu")},
		{"API server memory growth in that outage", " MiB", median("outage-rss")},
	}
}

func onlyIf(shown bool, value float64) float64 {
	if shown {
		return value
	}
	return math.NaN()
}

func targets(all benchmark.Results) []benchmark.Target {
	small, large, pods, earlier := all.Of(few, few), all.Of(many, many), all.Of(few, floor), all.Of(few, baseline)
	finished := all.Of(completed, completed)
	ofBatch := func(r benchmark.Result) []benchmark.Target {
		return []benchmark.Target{
			benchmark.AtLeast(r.Side+": TaskRuns per second", r.Median("rate"), 30),
			benchmark.AtMost(r.Side+": webhook calls per TaskRun", r.Median("webhook-each"), 3),
			benchmark.AtMost(r.Side+": final events missing", r.Max("events-final-missing"), 0),
		}
	}
	return slices.Concat([]benchmark.Target{
		benchmark.AtLeast("Rate relative to bare pods", small.Ratio(pods, "rate"), 0.65),
		benchmark.AtLeast("Rate of PipelineRuns relative to plain TaskRuns", all.Of(pipelines, pipelines).Ratio(small, "rate"), 0.8),
		benchmark.AtMost("API server CPU relative to bare pods", small.Ratio(pods, "api-cpu-each"), 2),
		benchmark.AtMost("API server CPU relative to the smaller batch", large.Ratio(small, "api-cpu-each"), 1.2),
		benchmark.AtMost("Controller CPU relative to the baseline release", small.Ratio(earlier, "cpu-each"), 0.6),
		benchmark.AtMost("Peak memory relative to the baseline release", small.Ratio(earlier, "rss-peak"), 1.1),
		benchmark.AtMost("Controller CPU for the long chain relative to the short one", all.Of(short, long).Ratio(all.Of(short, short), "cpu"), 12),
		benchmark.AtMost("Work resumes after a lost Lease, s", all.Of(lease, lease).Median("resume-max"), 5),
		benchmark.AtMost("Idle memory, MiB", finished.Median("rss-rest"), 160),
		benchmark.AtMost("Cold restart after SIGKILL, s", finished.Median("after-crash"), 20),
		benchmark.AtMost("Cold restart after SIGTERM, s", finished.Median("after-stop"), 5),
		benchmark.AtMost("Failover after SIGKILL, s", finished.Median("standby-crash"), 20),
		benchmark.AtMost("Failover after SIGTERM, s", finished.Median("standby-stop"), 5),
	}, ofBatch(small), ofBatch(large))
}

// table returns a column for each result. It leaves out empty rows.
func table(all benchmark.Results) benchmark.Table {
	t := benchmark.Table{Rows: [][]string{{""}}, NumberColumns: len(all)}
	for _, r := range all {
		t.Rows[0] = append(t.Rows[0], r.Title)
	}
	for _, row := range rows(all) {
		cells := make([]string, 0, len(all))
		for _, r := range all {
			cells = append(cells, cell(row.value(r), row.unit))
		}
		if slices.ContainsFunc(cells, func(cell string) bool { return cell != benchmark.Missing }) {
			t.Rows = append(t.Rows, append([]string{row.title}, cells...))
		}
	}
	return t
}

func cell(value float64, unit string) string {
	switch {
	case math.IsNaN(value):
		return benchmark.Missing
	case value >= 1000:
		return thousands(int(math.Round(value))) + unit
	}
	return benchmark.Number(value) + unit
}

// thousands formats a number with separators, as in 10,000.
func thousands(n int) string {
	text := strconv.Itoa(n)
	for at := len(text) - 3; at > 0; at -= 3 {
		text = text[:at] + "," + text[at:]
	}
	return text
}

// section returns the README section for the scale results. It shows the scenarios in the order in which they run, and omits the "baseline" scenario.
func section() benchmark.Section {
	return benchmark.Section{Variant: "scale", Render: func(stored benchmark.Results, _ string) string {
		var shown benchmark.Results
		seconds := 0.0
		for _, w := range (benchEnv{}).workloads() {
			for _, side := range w.Sides {
				if r := stored.Of(w.Name, side.Name); r.Rounds > 0 && r.Side != baseline {
					shown, seconds = append(shown, r), seconds+r.Seconds
				}
			}
		}
		return fmt.Sprintf("Measured on %d cores, in %.0f minutes.\n\n%s", stored[0].Cores, math.Ceil(seconds/60), table(shown).Markdown())
	}}
}
