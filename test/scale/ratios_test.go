package main

import (
	"maps"
	"testing"
)

func TestRatiosNeedBothParts(t *testing.T) {
	few := numbers{"rate": 40, "api-cpu-each": 20}
	addRatios([]result{{Part: "baseline", Numbers: numbers{"rate": 25, "api-cpu-each": 50}}, {Part: "taskruns-few", Numbers: few}})
	if want := (numbers{"rate": 40, "api-cpu-each": 20, "rate-to-baseline": 1.6, "api-cpu-to-baseline": 0.4}); !maps.Equal(few, want) {
		t.Errorf("got %v, want %v", few, want)
	}
	alone := numbers{"rate": 30}
	if addRatios([]result{{Part: "pipelineruns", Numbers: alone}}); len(alone) != 1 {
		t.Errorf("a part without its base has %v", alone)
	}
}

func TestTheMedianDoesNotHideMissingEvents(t *testing.T) {
	values := []float64{9, 1, 2}
	got, err := median(3, func() (numbers, error) {
		value := values[0]
		values = values[1:]
		return numbers{"rate": value, "events-final-missing": value}, nil
	})
	if want := (numbers{"rate": 2, "events-final-missing": 9}); err != nil || !maps.Equal(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
}
