package main

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"millrace/test/util/benchmark"
)

func TestDocumentedTableMatchesRecordedResults(t *testing.T) {
	if err := section().Check("../../bench/README.md", "results.json"); err != nil {
		t.Error(err)
	}
}

func TestReportShowsMedianRateWorstCountOfLostEventsAndOnlyMeasuredRatios(t *testing.T) {
	const lost = "events-final-missing"
	all := benchmark.Results{
		{Workload: few, Side: few, Title: "new", Rounds: 3, Samples: []benchmark.Sample{
			{"rate": 90, lost: 9, "cpu-each": 5}, {"rate": 10, lost: 1}, {"rate": 40, lost: 2},
		}},
		{Workload: few, Side: baseline, Title: "old", Rounds: 1, Samples: []benchmark.Sample{{"cpu-each": 10}}},
	}
	got := regexp.MustCompile(`  +`).ReplaceAllString(table(all).String()+benchmark.Verdicts(targets(all)).String(), " | ")
	want := ` | new | old
Samples | 3 | 1
TaskRuns per second | 40 | –
Controller CPU per TaskRun | 5 ms | 10 ms
Final events missing | 9 | –
Target | Result | Limit
Controller CPU relative to the baseline release | 0.5 | ≤ 0.6 | met
taskruns-few: TaskRuns per second | 40 | ≥ 30 | met
taskruns-few: final events missing | 9 | ≤ 0 | missed
`
	if got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestSmallBatchTakesTurnsWithBarePodsAndTheBaseline(t *testing.T) {
	for _, test := range []struct{ only, baseline, want string }{
		{"few|floor|many", "", "5×[taskruns-few floor] 1×[taskruns-many]"},
		{"few", "old", "5×[taskruns-few baseline]"},
		{"floor", "old", "5×[floor]"},
	} {
		var got []string
		for _, w := range (benchEnv{Only: regexp.MustCompile(test.only), Rounds: 5, baseline: test.baseline}).selectedWorkloads() {
			var sides []string
			for _, side := range w.Sides {
				sides = append(sides, side.Name)
			}
			got = append(got, fmt.Sprintf("%d×%v", w.Rounds, sides))
		}
		if strings.Join(got, " ") != test.want {
			t.Errorf("-only=%s -baseline=%s: got the rounds and sides %v, want %s", test.only, test.baseline, got, test.want)
		}
	}
}
