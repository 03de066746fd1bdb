package main

import (
	"slices"

	"millrace/internal/testing/benchreport"
)

// addRatios compares the parts of one benchmark run with each other.
func addRatios(measured []result) {
	byPart := map[string]numbers{}
	for _, r := range measured {
		byPart[r.Part] = r.Numbers
	}
	for _, r := range []struct{ id, row, part, base string }{
		{"rate-to-baseline", "rate", "taskruns-few", "baseline"},
		{"api-cpu-to-baseline", "api-cpu-each", "taskruns-few", "baseline"},
		{"api-cpu-to-few", "api-cpu-each", "taskruns-many", "taskruns-few"},
		{"rate-to-few", "rate", "pipelineruns", "taskruns-few"},
	} {
		if part, base := byPart[r.part], byPart[r.base]; part != nil && base != nil {
			part[r.id] = part[r.row] / base[r.row]
		}
	}
}

// median repeats a measurement and returns the median of each row. For missing final
// events it returns the worst round.
func median(rounds int, measure func() (numbers, error)) (numbers, error) {
	values := map[string][]float64{}
	for range rounds {
		n, err := measure()
		if err != nil {
			return nil, err
		}
		for id, value := range n {
			values[id] = append(values[id], value)
		}
	}
	n := numbers{}
	for id, all := range values {
		n[id] = benchreport.Median(all)
		if id == "events-final-missing" {
			n[id] = slices.Max(all)
		}
	}
	return n, nil
}
