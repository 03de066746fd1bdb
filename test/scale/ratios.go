package main

import (
	"slices"

	"millrace/internal/testing/benchreport"
)

// addRatios adds measurements relative to a baseline scenario, such as API server CPU for TaskRuns divided by that for bare pods.
func addRatios(measured []result) {
	byPart := map[string]numbers{}
	for _, r := range measured {
		byPart[r.Part] = r.Numbers
	}
	for _, r := range []struct{ id, row, part, base string }{
		{"api-cpu-to-bare", "api-cpu-each", "taskruns-few", "floor"},
		{"api-cpu-to-few", "api-cpu-each", "taskruns-many", "taskruns-few"},
		{"rate-to-few", "rate", "pipelineruns", "taskruns-few"},
	} {
		if part, base := byPart[r.part], byPart[r.base]; part != nil && base != nil {
			part[r.id] = part[r.row] / base[r.row]
		}
	}
}

// median returns each measurement's median over the rounds. For the count of lost completion Events it returns the maximum instead.
func median(rounds []numbers) numbers {
	values := map[string][]float64{}
	for _, n := range rounds {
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
	return n
}
