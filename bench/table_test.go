package main

import (
	"regexp"
	"strings"
	"testing"

	"millrace/test/util/benchmark"
)

func TestRowsShowMinimumOfTimingsAndMedianOfOtherMetrics(t *testing.T) {
	all := []experiment{
		{name: "a", metrics: []metric{
			{id: "time", unit: "s", noisy: true, target: 0.5},
			{id: "heap", unit: "B", target: 0.5},
			{id: "calls", unit: "calls", target: 5, absolute: true},
		}},
		{name: "b", metrics: []metric{{id: "packed", unit: "B", peerOf: "heap"}}},
	}
	rows := summarize(all, benchmark.Results{
		{Workload: "a", Side: string(us), Samples: []benchmark.Sample{
			{"time": 12, "heap": 12, "calls": 6}, {"time": 10, "heap": 10}, {"time": 20, "heap": 16},
		}},
		{Workload: "a", Side: string(them), Samples: []benchmark.Sample{{"time": 20, "heap": 20, "calls": 0}}},
		{Workload: "b", Side: string(us), Samples: []benchmark.Sample{{"packed": 2}}},
	})
	want := `Benchmark  Millrace  client-go  Ratio  Unit
time        10 ±50%         20    0.5  s
heap        12 ±25%         20    0.6  B
calls             6          0      –  calls
packed            2         20    0.1  B
Target        Result  Limit
time, ratio      0.5  ≤ 0.5  met
heap, ratio      0.6  ≤ 0.5  missed
calls, calls       6    ≤ 5  missed
`
	if got := table(rows).String() + verdicts(rows).String(); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestReadmeKeepsResultsOfSkippedBenchmarksAndDropsDeletedBenchmarks(t *testing.T) {
	text := "| stop | as it was | 2 | 3 | 4 |\n| gone | 1 | 2 | 3 | 4 |\n"
	for _, ours := range []float64{8, 9} {
		text = section([]row{{metric{id: "queue-1", unit: "ns/key"}, value{number: ours}, value{number: 10}}}).Render(nil, text)
	}
	if want := "--- |\n| queue-1 | 9 | 10 | 0.9 | ns/key |\n| stop | as it was | 2 | 3 | 4 |\n\n"; !strings.HasSuffix(text, want) {
		t.Errorf("got\n%swant it to end with\n%s", text, want)
	}
}

func TestSelectedRowIsMeasuredWithItsBaseline(t *testing.T) {
	some := chosen(experiments(), regexp.MustCompile("^heap-packed-taskrun$"))
	if len(some) != 2 || some[0].name != "heap-plain-taskrun" || some[1].name != "heap-packed-taskrun" {
		t.Errorf("chose %v", some)
	}
}

func TestMetricIDsAreUnique(t *testing.T) {
	seen := map[string]bool{}
	for _, e := range experiments() {
		for _, m := range e.metrics {
			if seen[m.id] {
				t.Errorf("%s is measured twice", m.id)
			}
			seen[m.id] = true
		}
	}
	for _, e := range experiments() {
		for _, m := range e.metrics {
			if m.peerOf != "" && !seen[m.peerOf] {
				t.Errorf("%s refers to %s, which is no row", m.id, m.peerOf)
			}
		}
	}
	if some := chosen(experiments(), regexp.MustCompile("^relist-calls$")); len(some) != 1 || some[0].name != "sync and relist" {
		t.Errorf("chose %v", some)
	}
}
