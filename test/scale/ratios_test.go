package main

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"testing"
)

func TestRatioIsOmittedIfBaselineScenarioWasNotMeasured(t *testing.T) {
	few := numbers{"rate": 40, "api-cpu-each": 20}
	addRatios([]result{{Part: "floor", Numbers: numbers{"rate": 80, "api-cpu-each": 8}}, {Part: "taskruns-few", Numbers: few}})
	if want := (numbers{"rate": 40, "api-cpu-each": 20, "api-cpu-to-bare": 2.5, "rate-to-bare": 0.5}); !maps.Equal(few, want) {
		t.Errorf("got %v, want %v", few, want)
	}
	alone := numbers{"rate": 30}
	if addRatios([]result{{Part: "pipelineruns", Numbers: alone}}); len(alone) != 1 {
		t.Errorf("a scenario without its baseline has %v, want no ratio", alone)
	}
}

func TestRatioToBaselineReleaseNeedsFiveSamplesToBePublished(t *testing.T) {
	few := part{name: "taskruns-few", measure: func(_ context.Context, s benchEnv) (numbers, error) {
		return numbers{"cpu-each": numbers{"new": 5, "old": 10}[s.program]}, nil
	}}
	for rounds, want := range map[int]float64{4: 0, 5: 0.5} {
		results, err := alternate(t.Context(), benchEnv{options: options{rounds: rounds, program: "new"}}, withBaseline([]part{few}, "old"))
		if err != nil {
			t.Fatal(err)
		}
		addRatios(results)
		const id = "cpu-to-baseline"
		if published := publishable(results)[0].Numbers[id]; published != want || results[0].Numbers[id] != 0.5 {
			t.Errorf("%d rounds: published %v and printed %v, want %v and 0.5", rounds, published, results[0].Numbers[id], want)
		}
	}
}

func TestBenchmarkReportsMedianThroughputAndWorstCountOfLostEvents(t *testing.T) {
	got := median([]numbers{{"rate": 9, "events-final-missing": 9}, {"rate": 1, "events-final-missing": 1}, {"rate": 2, "events-final-missing": 2}})
	if want := (numbers{"rate": 2, "events-final-missing": 9}); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestTaskRunAndBarePodBenchmarksRunInAlternatingRounds(t *testing.T) {
	var order []string
	all := parts(0)
	for i, p := range all {
		all[i].measure = func(context.Context, benchEnv) (numbers, error) {
			order = append(order, p.name)
			return numbers{"rate": float64(len(order))}, nil
		}
	}
	var rates []float64
	for _, group := range groups(all, regexp.MustCompile("few|floor|many")) {
		results, err := alternate(t.Context(), benchEnv{options: options{rounds: 2}}, group)
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range results {
			rates = append(rates, r.Numbers["rate"])
		}
	}
	if want := []string{"taskruns-few", "floor", "taskruns-few", "floor", "taskruns-many"}; !slices.Equal(order, want) {
		t.Errorf("measured %v, want %v", order, want)
	}
	if want := []float64{2, 3, 5}; !slices.Equal(rates, want) {
		t.Errorf("medians are %v, want %v", rates, want)
	}
}
