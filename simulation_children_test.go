package main

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"runtime"
	"slices"
	"sync"
	"testing"

	"golang.org/x/sync/errgroup"

	"millrace/test/simulation"
)

// total adds up the results of several simulations.
func total(results []simulation.Summary) simulation.Summary {
	s := simulation.Summary{Faults: map[string]int{}, Counts: map[string]int{}}
	for _, o := range results {
		s.Plans, s.Lasted, s.Requests = s.Plans+o.Plans, s.Lasted+o.Lasted, s.Requests+o.Requests
		s.Violations = append(s.Violations, o.Violations...)
		for kind, n := range o.Faults {
			s.Faults[kind] += n
		}
		for effect, n := range o.Counts {
			s.Counts[effect] += n
		}
	}
	return s
}

// faultCounts describes how many faults were injected, and which kind was the rarest.
func faultCounts(faults map[string]int) string {
	kinds, all := simulation.FaultKinds(), 0
	for _, kind := range kinds {
		all += faults[kind]
	}
	least := slices.MinFunc(kinds, func(a, b string) int { return faults[a] - faults[b] })
	return fmt.Sprintf("faults=%d least_hit=%s:%d", all, least, faults[least])
}

// TestSimulationWorkerProcess is the entry point of the worker processes that simulation.Batch starts.
func TestSimulationWorkerProcess(t *testing.T) {
	file := os.Getenv(simulation.BatchEnv)
	if file == "" {
		t.Skip("runs only as a worker process of the simulation tests and the mutation tests")
	}
	var batch simulation.Batch
	raw, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(raw, &batch)
	}
	if err != nil {
		t.Fatal(err)
	}
	var results []simulation.Summary
	clean := map[string]*simulation.Result{}
	for i, p := range batch.Plans {
		if batch.Compare {
			results = append(results, simulateAndCompare(t, p, clean).Summary())
		} else {
			results = append(results, simulate(t, p).Summary())
		}
		if results[i].Violates(batch.Until) {
			break
		}
	}
	if raw, err = json.Marshal(results); err == nil {
		err = os.WriteFile(file, raw, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// runWorker runs plans in a worker process.
func runWorker(ctx context.Context, plans ...simulation.Plan) ([]simulation.Summary, error) {
	return simulation.Batch{Plans: plans, Compare: true}.Run(ctx, os.Args[0], ".")
}

// simulateAll runs one simulation per plan, in one worker process per CPU. It fails the test if a simulation violates an invariant.
func simulateAll(t *testing.T, plans []simulation.Plan) []simulation.Summary {
	t.Helper()
	var mu sync.Mutex
	var results []simulation.Summary
	var workers errgroup.Group
	workers.SetLimit(runtime.NumCPU())
	for left := plans; len(left) > 0; {
		batch := left[:batchSize(len(left))]
		left = left[len(batch):]
		workers.Go(func() error {
			summaries, err := runWorker(t.Context(), batch...)
			mu.Lock()
			defer mu.Unlock()
			results = append(results, summaries...)
			return err
		})
	}
	if err := workers.Wait(); err != nil {
		t.Error(err)
	}
	if len(results) != len(plans) {
		t.Errorf("got results for %d of %d plans", len(results), len(plans))
	}
	report(t, results)
	if os.Getenv("HITS") != "" {
		faults := total(results).Faults
		for _, kind := range slices.Sorted(maps.Keys(faults)) {
			fmt.Printf("%6d %s\n", faults[kind], kind)
		}
	}
	return results
}

// batchSize returns how many of the remaining plans the next worker process runs. Early batches are large, because starting a process
// is expensive. Later batches shrink, so that all workers finish at about the same time.
func batchSize(left int) int {
	const least, most = 4, 100
	each := (left + runtime.NumCPU() - 1) / runtime.NumCPU()
	return min(max(left/(2*runtime.NumCPU()), least), most, each)
}

// report fails the test for each simulation that violated an invariant. It also minimizes and explains the first three failures.
func report(t *testing.T, results []simulation.Summary) {
	t.Helper()
	full := 0
	for _, s := range results {
		if len(s.Violations) == 0 {
			continue
		}
		t.Errorf("SEED=%d COMMIT=%s\n  %s", s.Plan.Seed, revision(), s.Plan.Command())
		for _, v := range s.Violations {
			t.Logf("  %s after %s: %.2000s", v.Invariant, v.At, v.Message)
		}
		if full++; full <= 3 {
			if r := simulateAndCompare(t, s.Plan, map[string]*simulation.Result{}); len(r.Violations) > 0 {
				t.Log(shrinkAndExplain(t, r))
			}
		}
	}
}

// parallelReproducer returns a Reproducer that runs plans in one worker process per CPU.
func parallelReproducer(ctx context.Context, invariant string) simulation.Reproducer {
	return func(plans []simulation.Plan) (first int, fired []string) {
		for some := range slices.Chunk(plans, runtime.NumCPU()) {
			results := make([]simulation.Summary, len(some))
			var wait sync.WaitGroup
			for i, p := range some {
				wait.Go(func() {
					// The error is ignored, because it means that the time limit for minimizing the failing plan has expired.
					if of, err := runWorker(ctx, p); err == nil {
						results[i] = of[0]
					}
				})
			}
			wait.Wait()
			for i, s := range results {
				if s.Violates(invariant) {
					return first + i, s.Fired
				}
			}
			first += len(some)
		}
		return -1, nil
	}
}
