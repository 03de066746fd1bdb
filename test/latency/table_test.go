package main

import (
	"regexp"
	"strings"
	"testing"

	"millrace/test/util/benchmark"
)

func TestDocumentedTablesMatchRecordedResults(t *testing.T) {
	if err := section().Check("../../bench/README.md", "results.json"); err != nil {
		t.Error(err)
	}
}

func TestReportComparesWithBarePodsTektonAndTheRelease(t *testing.T) {
	of := func(workload, side string, value float64) benchmark.Result {
		return benchmark.Result{Workload: workload, Side: side, Rounds: 1, Samples: []benchmark.Sample{{total: value}}}
	}
	got := regexp.MustCompile(`  +`).ReplaceAllString(report(benchmark.Results{
		of("noop", bare, 2), of("noop", current, 2.5), of("chain", tunedTekton, 20), of("chain", current, 8), of("chain", prestart, 4),
		of("steps", released, 5), of("steps", current, 4),
	}), " | ")
	for _, want := range []string{
		"`chain`, s | – | – | 20.0 (1) | – | 8.0 (1) | – | 4.0 (1)",
		"`noop`, s above a bare pod | 0.5 | ≤ 0.3 | missed",
		"`chain`, relative to the tuned Tekton | 0.4 | ≤ 0.3 | missed",
		"`chain` with prestart, relative to the tuned Tekton | 0.2 | ≤ 0.2 | met",
		"`steps`, relative to the release | 0.8 | ≤ 1 | met",
	} {
		if !strings.Contains(got, want+"\n") {
			t.Errorf("the report has no line %q:\n%s", want, got)
		}
	}
}
