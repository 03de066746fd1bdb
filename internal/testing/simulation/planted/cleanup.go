package planted

import "millrace/internal/testing/simulation"

func ofCleanup() []Fault {
	const in = "internal/runs/prune"
	return []Fault{
		{
			Name: "prune-too-many", Says: "cleanup keeps one run fewer than the history limit", Caught: "I20",
			In: in, Plans: quiet(simulation.Features),
			Old: "			slices.SortFunc(runs, oldestFirst)\n",
			New: "			slices.SortFunc(runs, oldestFirst)\nif planted(\"prune-too-many\") { excess++ }\n",
		},
		{
			Name: "prune-exempt", Says: "cleanup ignores a run's TTL annotation", Caught: "I20",
			In: in, Plans: quiet(simulation.Features),
			Old: `if r.facets[at] == "" {`,
			New: `if r.facets[at] == "" || planted("prune-exempt") {`,
		},
	}
}
