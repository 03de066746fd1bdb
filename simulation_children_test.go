package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"millrace/test/simulation"
)

// client-go draws from the global random source, so plans that run in parallel need separate processes.

// childEnv names the environment variable that gives a worker process its input file, which has one simulation plan per line. The worker writes
// its results to the same directory.
const childEnv = "SIMULATION_CHILD"

// A summary holds the results of one plan, or the totals of several.
type summary struct {
	Plans      int
	Plan, Kind string
	Hash       uint64
	Lasted     time.Duration
	Requests   int
	Faults     map[string]int
	Counts     map[string]int
	Fired      []string
	Violations []simulation.Violation
}

func summarize(r *simulation.Result) summary {
	s := summary{
		Plans: 1, Plan: r.Plan.String(), Kind: "unobserved", Hash: r.Hash, Lasted: r.Duration, Requests: r.Requests,
		Faults: r.Facts.Faults, Counts: r.Facts.Counts, Fired: r.Fired, Violations: r.Violations,
	}
	switch {
	case r.Plan.Crash != nil:
		s.Kind = "crash"
	case r.Plan.StaleRestart != nil:
		s.Kind = "stale"
	}
	return s
}

// total adds up the results of several plans.
func total(results []summary) summary {
	s := summary{Faults: map[string]int{}, Counts: map[string]int{}}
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

func (s *summary) all() (n int) {
	for _, kind := range simulation.FaultKinds() {
		n += s.Faults[kind]
	}
	return n
}

func (s *summary) least() string {
	kinds := simulation.FaultKinds()
	least := slices.MinFunc(kinds, func(a, b string) int { return s.Faults[a] - s.Faults[b] })
	return fmt.Sprintf("%s:%d", least, s.Faults[least])
}

func (s *summary) breaks(invariant string) bool {
	return slices.ContainsFunc(s.Violations, func(v simulation.Violation) bool { return v.Invariant == invariant })
}

// TestSimulationWorkerProcess is the entry point of the worker processes that runWorker starts.
func TestSimulationWorkerProcess(t *testing.T) {
	file := os.Getenv(childEnv)
	if file == "" {
		t.Skip("runs only as a worker process of the simulation tests")
	}
	plans, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var results bytes.Buffer
	clean := map[string]*simulation.Result{}
	for text := range strings.Lines(string(plans)) {
		p, err := simulation.ParsePlan(text)
		if err != nil {
			t.Fatal(err)
		}
		if err := json.NewEncoder(&results).Encode(summarize(simulateAndCompare(t, p, clean))); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(file+".told", results.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
}

// runWorker runs plans in a single-threaded worker process.
func runWorker(ctx context.Context, file string, plans []simulation.Plan) ([]summary, error) {
	texts := make([]string, len(plans))
	for i, p := range plans {
		texts[i] = p.String() + "\n"
	}
	if err := os.WriteFile(file, []byte(strings.Join(texts, "")), 0o600); err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, os.Args[0], "-test.run=^TestSimulationWorkerProcess$", "-test.timeout=0")
	cmd.Env = append(os.Environ(), "GOMAXPROCS=1", "GOGC=400", childEnv+"="+file)
	if out, err := cmd.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("worker process: %w\n%.20000s", err, out)
	}
	raw, err := os.ReadFile(file + ".told")
	var results []summary
	for d := json.NewDecoder(bytes.NewReader(raw)); err == nil && d.More(); {
		var s summary
		err = d.Decode(&s)
		results = append(results, s)
	}
	return results, err
}

// simulateAll runs plans in one worker process per CPU, and reports those that violate an invariant.
func simulateAll(t *testing.T, plans []simulation.Plan) []summary {
	t.Helper()
	dir := t.TempDir()
	parts := make(chan []simulation.Plan)
	var mu sync.Mutex
	var results []summary
	var children sync.WaitGroup
	for c := range runtime.NumCPU() {
		children.Go(func() {
			for part := range parts {
				of, err := runWorker(t.Context(), filepath.Join(dir, fmt.Sprint(c)), part)
				if err != nil {
					t.Error(err)
				}
				mu.Lock()
				results = append(results, of...)
				mu.Unlock()
			}
		})
	}
	for left := plans; len(left) > 0; {
		n := batchSize(len(left))
		parts <- left[:n]
		left = left[n:]
	}
	close(parts)
	children.Wait()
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

// batchSize returns how many of the remaining plans the next worker process runs. Early batches are large, because each process must
// start up and run fault-free simulations for comparison. Later batches shrink, so that all workers finish at about the same time.
func batchSize(left int) int {
	const least, most = 4, 100
	each := (left + runtime.NumCPU() - 1) / runtime.NumCPU()
	return min(max(left/(2*runtime.NumCPU()), least), most, each)
}

// report fails the test for each plan that violated an invariant. For the first three such plans, it also logs a minimized plan with an explanation.
func report(t *testing.T, results []summary) {
	t.Helper()
	full := 0
	for _, s := range results {
		if len(s.Violations) == 0 {
			continue
		}
		p, err := simulation.ParsePlan(s.Plan)
		if err != nil {
			t.Error(err)
			continue
		}
		t.Errorf("SEED=%d COMMIT=%s\n  %s", p.Seed, revision(), p.Command())
		for _, v := range s.Violations {
			t.Logf("  %s after %s: %.2000s", v.Invariant, v.At, v.Message)
		}
		if full++; full <= 3 {
			if r := simulateAndCompare(t, p, map[string]*simulation.Result{}); len(r.Violations) > 0 {
				t.Log(shrinkAndExplain(t, r))
			}
		}
	}
}

// parallelReproducer returns a Reproducer that runs plans in one worker process per CPU.
func parallelReproducer(ctx context.Context, t *testing.T, invariant string) simulation.Reproducer {
	t.Helper()
	dir := t.TempDir()
	return func(plans []simulation.Plan) (first int, fired []string) {
		for some := range slices.Chunk(plans, runtime.NumCPU()) {
			results := make([]summary, len(some))
			var wait sync.WaitGroup
			for i, p := range some {
				wait.Go(func() {
					// The error is ignored, because it means that the time limit for minimizing the failing plan has expired.
					if of, err := runWorker(ctx, filepath.Join(dir, fmt.Sprint(i)), []simulation.Plan{p}); err == nil {
						results[i] = of[0]
					}
				})
			}
			wait.Wait()
			for i, s := range results {
				if s.breaks(invariant) {
					return first + i, s.Fired
				}
			}
			first += len(some)
		}
		return -1, nil
	}
}

// TestMutationWorkerProcess is the subprocess entry point for mutation tests, which build this test binary with injected controller bugs. It runs
// the simulations listed in the file $PLANTED_TASK until one violates the requested invariant.
func TestMutationWorkerProcess(t *testing.T) {
	file := os.Getenv("PLANTED_TASK")
	if file == "" {
		t.Skip("runs only as a worker process of test/simulation/mutation")
	}
	var task struct {
		Plans []simulation.Plan
		Until string
	}
	raw, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(raw, &task)
	}
	if err != nil {
		t.Fatal(err)
	}
	type planResult struct {
		Plan       string
		Violations []simulation.Violation
	}
	var results []planResult
	for _, p := range task.Plans {
		r := simulate(t, p)
		results = append(results, planResult{p.String(), r.Violations})
		if slices.ContainsFunc(r.Violations, func(v simulation.Violation) bool { return v.Invariant == task.Until }) {
			break
		}
	}
	raw, err = json.Marshal(results)
	if err == nil {
		err = os.WriteFile(file+".told", raw, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}
