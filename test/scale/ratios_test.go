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
	if want := (numbers{"rate": 40, "api-cpu-each": 20, "api-cpu-to-bare": 2.5}); !maps.Equal(few, want) {
		t.Errorf("got %v, want %v", few, want)
	}
	alone := numbers{"rate": 30}
	if addRatios([]result{{Part: "pipelineruns", Numbers: alone}}); len(alone) != 1 {
		t.Errorf("a scenario without its baseline has %v, want no ratio", alone)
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
