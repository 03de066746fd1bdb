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

// Of returns the result with the given workload name and Side name. If that pair was not measured, the result has no samples.
func (all Results) Of(workload, side string) Result {
	for _, r := range all {
		if r.Workload == workload && r.Side == side {
			return r
		}
	}
	return Result{}
}

// sorted returns the samples' values for the named metric, in ascending order. It returns a single NaN if no sample has the metric.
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

// Median returns the median of the named metric over all samples, or NaN if no sample has the metric.
func (r Result) Median(name string) float64 {
	values := r.sorted(name)
	return (values[(len(values)-1)/2] + values[len(values)/2]) / 2
}

// Min returns the lowest value of the named metric, or NaN if no sample has the metric.
func (r Result) Min(name string) float64 { return slices.Min(r.sorted(name)) }

// Max returns the highest value of the named metric, or NaN if no sample has the metric.
func (r Result) Max(name string) float64 { return slices.Max(r.sorted(name)) }

// Ratio divides the named metric's median in r by its median in base. It returns NaN if either result lacks the metric.
func (r Result) Ratio(base Result, name string) float64 { return r.Median(name) / base.Median(name) }
