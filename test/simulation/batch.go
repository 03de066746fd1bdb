package simulation

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"time"
)

// BatchEnv names the environment variable that passes a file path to a worker process. The worker reads a Batch from the file, and writes its results there.
const BatchEnv = "SIMULATION_BATCH"

// A Batch is the work of one worker process. client-go draws from the global random source, so plans that run in parallel need separate processes.
type Batch struct {
	Plans   []Plan
	Compare bool          // if a plan injects a single fault, also compare its outcomes with those of a fault-free simulation
	Until   string        // if set, stop after the first plan that violates this invariant
	Timeout time.Duration // if set, the worker prints its stacks and fails after this time
}

// Run runs the batch in a single-threaded worker process. The argument binary is the test binary of the module's root package, which is in the directory root.
//
//nolint:musttag // both processes use the same Go types
func (b Batch) Run(ctx context.Context, binary, root string, env ...string) (results []Summary, err error) {
	file, err := os.CreateTemp("", "simulation-batch")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.Remove(file.Name()) }()
	defer file.Close()
	if err := json.NewEncoder(file).Encode(b); err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, binary, "-test.run=^TestSimulationWorkerProcess$", "-test.timeout="+b.Timeout.String())
	cmd.Dir, cmd.Env = root, slices.Concat(os.Environ(), env, []string{"GOMAXPROCS=1", "GOGC=400", BatchEnv + "=" + file.Name()})
	if out, err := cmd.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("worker process: %w\n%.20000s", err, out)
	}
	raw, err := os.ReadFile(file.Name())
	if err == nil {
		err = json.Unmarshal(raw, &results)
	}
	return results, err
}

// A Summary holds the results of one plan, or the totals of several.
type Summary struct {
	Plan       Plan
	Plans      int
	Hash       uint64
	Lasted     time.Duration
	Requests   int
	Faults     map[string]int
	Counts     map[string]int
	Fired      []string
	Violations []Violation
}

// Summary returns the part of a result that a worker process reports.
func (r *Result) Summary() Summary {
	return Summary{
		Plan: r.Plan, Plans: 1, Hash: r.Hash, Lasted: r.Duration, Requests: r.Requests,
		Faults: r.Facts.Faults, Counts: r.Facts.Counts, Fired: r.Fired, Violations: r.Violations,
	}
}

// Violates reports whether the invariant with this ID was violated.
func (s Summary) Violates(invariant string) bool {
	return slices.ContainsFunc(s.Violations, func(v Violation) bool { return v.Invariant == invariant })
}
