package main

import (
	"maps"
	"slices"

	"millrace/test/util/benchreport"
)

// minSamples is the number of samples that a ratio needs to be published.
const minSamples = 5

// A ratio divides a row of one scenario by the same row of a base scenario.
type ratio struct{ id, row, part, base string }

func ratios() []ratio {
	return []ratio{
		{"rate-to-bare", "rate", "taskruns-few", "floor"},
		{"api-cpu-to-bare", "api-cpu-each", "taskruns-few", "floor"},
		{"cpu-to-baseline", "cpu-each", "taskruns-few", "baseline"},
		{"rss-to-baseline", "rss-peak", "taskruns-few", "baseline"},
		{"api-cpu-to-few", "api-cpu-each", "taskruns-many", "taskruns-few"},
		{"rate-to-few", "rate", "pipelineruns", "taskruns-few"},
	}
}

// publishable returns the results without the ratios that have too few samples.
func publishable(measured []result) []result {
	measured = slices.Clone(measured)
	for i, m := range measured {
		if m.Numbers["samples"] < minSamples {
			measured[i].Numbers = maps.Clone(m.Numbers)
			for _, r := range ratios() {
				delete(measured[i].Numbers, r.id)
			}
		}
	}
	return measured
}

// addRatios adds measurements relative to a baseline scenario, such as API server CPU for TaskRuns divided by that for bare pods.
func addRatios(measured []result) {
	byPart := map[string]numbers{}
	for _, r := range measured {
		byPart[r.Part] = r.Numbers
	}
	for _, r := range ratios() {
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
