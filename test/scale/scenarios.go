package main

import (
	"context"
	"fmt"
	"regexp"
	"runtime"
	"strconv"
	"time"
)

// numbers holds a scenario's measurements, keyed by the ID of their table row.
type numbers map[string]float64

// A part is one benchmark scenario, shown as a column of the results table.
type part struct {
	name  string // the scenario's name, which the -only flag selects
	title string
	// measure runs the scenario, and returns its measurements once every run has succeeded.
	measure func(context.Context, benchEnv) (numbers, error)
}

// A benchEnv holds the cluster and options that the scenarios share.
type benchEnv struct {
	*cluster
	options

	progress *progress
}

const (
	pipelineTasks = 50
	// namespaces is the number of namespaces that a scenario spreads its runs over.
	namespaces = 20
)

// parts returns all scenarios in execution order. The "completed" scenario is last because it leaves its runs in the cluster.
func parts(runs int) []part {
	or := func(usual int) int {
		if runs > 0 {
			return runs
		}
		return usual
	}
	few, many, pipelines, completed := or(1000), or(10_000), max(1, or(5000)/pipelineTasks), or(50_000)
	return []part{
		{"taskruns-few", thousands(few) + " TaskRuns", func(ctx context.Context, s benchEnv) (numbers, error) {
			return load(ctx, s, workload{name: "few", runs: few, taskRuns: few})
		}},
		{"floor", thousands(few) + " bare pods", func(ctx context.Context, s benchEnv) (numbers, error) {
			return floor(ctx, s, few)
		}},
		{"taskruns-many", thousands(many) + " TaskRuns", func(ctx context.Context, s benchEnv) (numbers, error) {
			return load(ctx, s, workload{name: "many", runs: many, taskRuns: many})
		}},
		{"pipelineruns", fmt.Sprintf("%s PipelineRuns of %d", thousands(pipelines), pipelineTasks), func(ctx context.Context, s benchEnv) (numbers, error) {
			return load(ctx, s, workload{name: "pipelines", runs: pipelines, taskRuns: pipelines * pipelineTasks, pipelines: true})
		}},
		{"completed", thousands(completed) + " completed", func(ctx context.Context, s benchEnv) (numbers, error) {
			return amongCompleted(ctx, s, completed)
		}},
	}
}

// alternates reports whether this is the small TaskRun benchmark or its bare-pod baseline. These two take turns running,
// so that changes in machine load affect both equally.
func (p part) alternates() bool { return p.name == "taskruns-few" || p.name == "floor" }

// groups returns the scenarios whose names match the regexp. The small TaskRun benchmark and its bare-pod baseline share
// a group, so that they take turns running. Every other scenario gets its own group.
func groups(all []part, only *regexp.Regexp) (selected [][]part) {
	for _, p := range all {
		switch {
		case !only.MatchString(p.name):
		case p.alternates() && len(selected) > 0: // the two scenarios that take turns are listed first, so their group is selected[0]
			selected[0] = append(selected[0], p)
		default:
			selected = append(selected, []part{p})
		}
	}
	return selected
}

// withBaseline adds a scenario that repeats taskruns-few with another controller binary, under the same manifests.
func withBaseline(group []part, program string) []part {
	few := group[0]
	if program == "" || few.name != "taskruns-few" {
		return group
	}
	return append(group, part{"baseline", "baseline release", func(ctx context.Context, s benchEnv) (numbers, error) {
		s.program = program
		return few.measure(ctx, s)
	}})
}

// alternate measures a group's scenarios in turn, so that a change in the machine's speed affects them equally.
func alternate(ctx context.Context, s benchEnv, group []part) ([]result, error) {
	rounds := 1
	if group[0].alternates() {
		rounds = s.rounds
	}
	results, samples := make([]result, len(group)), make([][]numbers, len(group))
	for range rounds {
		for i, p := range group {
			start := time.Now()
			n, err := p.measure(ctx, s)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", p.name, err)
			}
			n["samples"] = float64(rounds)
			samples[i] = append(samples[i], n)
			results[i] = result{Part: p.name, Title: p.title, Cores: runtime.NumCPU(),
				Took: results[i].Took + time.Since(start).Seconds(), Numbers: median(samples[i])}
		}
	}
	return results, nil
}

func names(all []part) (names []string) {
	for _, p := range all {
		names = append(names, p.name)
	}
	return names
}

// thousands formats a number with separators, as in 10,000.
func thousands(n int) string {
	text := strconv.Itoa(n)
	for at := len(text) - 3; at > 0; at -= 3 {
		text = text[:at] + "," + text[at:]
	}
	return text
}
