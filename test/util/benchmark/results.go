package benchmark

import (
	"math"
	"slices"
)

// A Result holds the samples of one workload on one side.
type Result struct {
	Cluster  string  `json:"cluster,omitempty"`
	Workload string  `json:"workload"`
	Side     string  `json:"side"`
	Title    string  `json:"title,omitempty"`
	Cores    int     `json:"cores"`
	Seconds  float64 `json:"seconds,omitempty"` // the duration of all rounds
	Rounds   int     `json:"rounds"`
	// Samples has an entry for each round. A stored result may instead have one entry with the medians.
	Samples []Sample `json:"samples"`
}

// Results holds the results of several workloads and sides.
type Results []Result

// Of returns the result of a workload on a side. If that was not measured, the result has no samples.
func (all Results) Of(workload, side string) Result {
	for _, r := range all {
		if r.Workload == workload && r.Side == side {
			return r
		}
	}
	return Result{}
}

// sorted returns the named value of each sample in ascending order, or a single NaN if no sample has it.
func (r Result) sorted(name string) (values []float64) {
	for _, sample := range r.Samples {
		if value, ok := sample[name]; ok {
			values = append(values, value)
		}
	}
	if len(values) == 0 {
		return []float64{math.NaN()}
	}
	slices.Sort(values)
	return values
}

// Median returns the middle one of the named values, or the mean of the two in the middle. It is NaN if there are none.
func (r Result) Median(name string) float64 {
	values := r.sorted(name)
	return (values[(len(values)-1)/2] + values[len(values)/2]) / 2
}

// Min returns the lowest of the named values, or NaN if there are none.
func (r Result) Min(name string) float64 { return slices.Min(r.sorted(name)) }

// Max returns the highest of the named values, or NaN if there are none.
func (r Result) Max(name string) float64 { return slices.Max(r.sorted(name)) }

// Ratio divides the median of the named values by their median in base. It is NaN if either was not measured.
func (r Result) Ratio(base Result, name string) float64 { return r.Median(name) / base.Median(name) }
