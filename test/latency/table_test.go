package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"millrace/test/util/benchmark"
)

func TestDocumentedTablesMatchRecordedResults(t *testing.T) {
	if err := section().Check("../../bench/README.md", "results.json"); err != nil {
		t.Error(err)
	}
}

func TestReportComparesPrestartWithTheReleaseOrElseWithThisCheckout(t *testing.T) {
	of := func(workload, side string, value float64) benchmark.Result {
		return benchmark.Result{Workload: workload, Side: side, Rounds: 1, Samples: []benchmark.Sample{{total: value}}}
	}
	without := benchmark.Results{of("noop", bare, 2), of("noop", current, 2.5), of("chain", bare, 7), of("chain", current, 8), of("chain", prestart, 4)}
	with := append(slices.Clone(without), of("chain", released, 5))
	for want, results := range map[string]benchmark.Results{
		"`chain`, s | 7.0 (1) | – | 5.0 (1) | 8.0 (1) | 4.0 (1)":          with,
		"`noop`, s above a bare pod | 0.5 | ≤ 0.3 | missed":               with,
		"`chain`, s per task above bare pods | 0.2 | ≤ 0.3 | met":         with,
		"`chain` with prestart, relative to 0.2.0 | 0.8 | ≤ 0.6 | missed": with,
		"`chain` with prestart, relative to Millrace | 0.5 | ≤ 0.6 | met": without,
	} {
		if got := regexp.MustCompile(`  +`).ReplaceAllString(report(results), " | "); !strings.Contains(got, want+"\n") {
			t.Errorf("the report has no line %q:\n%s", want, got)
		}
	}
}
