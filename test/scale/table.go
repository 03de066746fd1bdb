package main

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"millrace/test/util/benchreport"
)

// A row defines one line of the benchmark's results table: a measurement such as peak memory, its format and its target.
type row struct {
	id, title string
	show      func(float64) string
	target    target
}

// A target is a performance goal for a measurement, such as at least 30 TaskRuns per second.
type target struct {
	text  string // the goal as shown in the results table, such as "≥ 30"; empty if there is none
	parts string // the goal applies only to benchmark scenarios whose names start with this prefix
	met   func(float64) bool
}

func none() target { return target{} }

// most returns the performance goal "at most n" for the scenario that fills the cluster with completed runs.
func most(n float64, text string) target {
	return target{"≤ " + text, "completed", func(got float64) bool { return got <= n }}
}

func atLeast(n float64, parts string) target {
	return target{"≥ " + short(n), parts, func(got float64) bool { return got >= n }}
}

func atMost(n float64) target {
	return target{"≤ " + short(n), "taskruns", func(got float64) bool { return got <= n }}
}

// rows lists every measurement that the results table can show, in display order.
func rows() []row {
	seconds := func(n float64) string { return short(n) + " s" }
	milliseconds := func(n float64) string { return short(n) + " ms" }
	mebibytes := func(n float64) string { return short(n/(1<<20)) + " MiB" }
	return []row{
		{"samples", "Samples", count, none()},
		{"rate", "TaskRuns per second", short, target{"≥ 30", "taskruns", func(got float64) bool { return got >= 30 }}},
		{"rate-to-bare", "Rate relative to bare pods", short, atLeast(0.65, "taskruns")},
		{"rate-to-few", "Rate relative to plain TaskRuns", short, atLeast(0.8, "pipelineruns")},
		{"api-cpu-each", "API server CPU per TaskRun", milliseconds, none()},
		{"api-cpu-to-bare", "API server CPU relative to bare pods", short, atMost(2)},
		{"api-cpu-to-few", "… relative to the smaller TaskRun batch", short, atMost(1.2)},
		{"cpu", "Controller CPU time", seconds, none()},
		{"cpu-each", "Controller CPU per TaskRun", milliseconds, none()},
		{"cpu-to-baseline", "… relative to the baseline release", short, atMost(0.6)},
		{"rss-peak", "Peak memory", mebibytes, none()},
		{"rss-to-baseline", "… relative to the baseline release", short, atMost(1.1)},
		{"requests-post", "POST requests", count, none()},
		{"requests-put", "PUT requests", count, none()},
		{"requests-patch", "PATCH requests", count, none()},
		{"requests-get", "GET requests", count, none()},
		{"requests-each", "Requests per TaskRun", short, none()},
		{"webhook-each", "Webhook calls per TaskRun", short, atMost(3)},
		{"events", "Events delivered", count, none()},
		{"events-progress-dropped", "Progress events dropped", count, none()},
		{"events-final-missing", "Final events missing", count, atMost(0)},
		{"wait-p50", "TaskRun queue wait, p50", within, none()},
		{"wait-p99", "… p99", within, none()},
		{"pipelines-wait-p50", "PipelineRun queue wait, p50", within, none()},
		{"pipelines-wait-p99", "… p99", within, none()},
		{"start-ready", "Startup to synced caches", seconds, none()},
		{"start-steady", "Startup to all runs reconciled", seconds, none()},
		{"rss-rest", "Idle memory", mebibytes, most(160<<20, "160 MiB")},
		{"rest-after", "Time to idle", seconds, none()},
		{"after-crash", "Cold restart after SIGKILL", seconds, most(20, "20 s")},
		{"after-stop", "Cold restart after SIGTERM", seconds, most(5, "5 s")},
		{"standby-crash", "Failover after SIGKILL", seconds, most(20, "20 s")},
		{"standby-stop", "Failover after SIGTERM", seconds, most(5, "5 s")},
		{"reconverted", "v1beta1 cache rebuilt after a restart", seconds, none()},
		{"api-restart", "Recovery from an API server restart", seconds, none()},
		{"api-restart-converted", "Recovery, until the v1beta1 cache is built", seconds, none()},
		{"api-rss-peak", "API server peak memory during recovery", mebibytes, none()},
		{"outage-cpu", "API server CPU in a 60 s webhook outage", seconds, none()},
		{"outage-rss", "API server memory growth in that outage", mebibytes, none()},
	}
}

// pageRows returns the measurements to publish in bench/README.md. It omits detailed request, Event and queue figures,
// comparisons with another release, and the failover times, which have their own section there.
func pageRows() []row {
	omitted := regexp.MustCompile(`^(requests-(post|put|patch|get)|events|events-progress-dropped|.*wait-p\d+|standby-.*|.*-to-baseline)$`)
	return slices.DeleteFunc(rows(), func(r row) bool { return omitted.MatchString(r.id) })
}

// pageTable builds the table for bench/README.md. Only the terminal shows the last two columns, the target and the verdict.
func pageTable(measured []result) benchreport.Table {
	t := cells(measured, pageRows())
	for i, line := range t.Rows {
		t.Rows[i] = line[:1+len(measured)]
	}
	return t
}

// count formats n as an integer with thousands separators.
func count(n float64) string { return thousands(int(n)) }

// short formats n with three significant digits, or as an integer from 100 up.
func short(n float64) string {
	if n >= 100 {
		return thousands(int(math.Round(n)))
	}
	return strconv.FormatFloat(n, 'g', 3, 64)
}

// within formats a latency histogram's bucket bound, given in seconds, as text such as "≤ 5 ms".
func within(n float64) string {
	switch {
	case n < 0.001:
		return fmt.Sprintf("≤ %s µs", short(n*1e6))
	case n < 1:
		return fmt.Sprintf("≤ %s ms", short(n*1e3))
	}
	return fmt.Sprintf("≤ %s s", short(n))
}

// cells builds the results table, with a column per benchmark scenario and a row per measurement. It omits empty rows.
func cells(measured []result, rows []row) benchreport.Table {
	head := append(make([]string, 0, len(measured)+3), "")
	for _, r := range measured {
		head = append(head, r.Title)
	}
	lines := [][]string{append(head, "target", "")}
	for _, row := range rows {
		line, some := []string{row.title}, false
		verdict := ""
		for _, r := range measured {
			n, known := r.Numbers[row.id]
			if !known {
				line = append(line, "–")
				continue
			}
			some = true
			line = append(line, row.show(n))
			if row.target.text != "" && strings.HasPrefix(r.Part, row.target.parts) && verdict != "missed" {
				verdict = "met"
				if !row.target.met(n) {
					verdict = "missed"
				}
			}
		}
		if some {
			lines = append(lines, append(line, row.target.text, verdict))
		}
	}
	return benchreport.Table{Rows: lines, NumberColumns: len(measured)}
}
