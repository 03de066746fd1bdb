package mutation

import (
	"fmt"
	"slices"
	"strings"

	"millrace/test/simulation"
	"millrace/test/simulation/schedule"
)

// A Mutation is a plausible bug, expressed as a text replacement in the controller's source.
type Mutation struct {
	Name        string // the value of PLANTED_FAULT that activates the mutation
	Description string // the resulting misbehavior
	// Old is the source text to replace. It must occur exactly once in the Go files under Dir, a path from the module root
	// ("." excludes subdirectories). New is the replacement, which must enable the bug only if mutated(Name) is true.
	Dir, Old, New string
	// Plans lists the simulations to run, in order, until one detects the bug.
	Plans []simulation.Plan
	// Compare also compares the outcomes of each plan with those of its workload without the plan's fault.
	Compare bool
	// CaughtBy is the invariant that must detect the mutation.
	CaughtBy string
}

// String returns the mutation's row in testdata/caught.golden.
func (m Mutation) String() string {
	plans := make([]string, len(m.Plans))
	for i, p := range m.Plans {
		plans[i] = summarizePlan(p)
	}
	return fmt.Sprintf("%s | %s | `%s` | %s | %s", m.Name, m.Description, m.Dir, strings.Join(slices.Compact(plans), "; "), m.CaughtBy)
}

// summarizePlan describes a simulation plan, omitting its seed and the write after which the controller restarts.
func summarizePlan(p simulation.Plan) string {
	if p.StaleRestart != nil {
		return fmt.Sprintf("%s, and a restart with stale %s", p.Workload, p.StaleRestart.Resource)
	}
	if p.Crash != nil {
		return p.Workload + ", and a crash"
	}
	if p.Sharded {
		return p.Workload + ", with shards"
	}
	return p.Workload
}

// seed is the random seed of the mutation tests' simulations. It affects only timing, because no random faults are injected.
const seed schedule.Seed = 1

// workloadOnly returns a single plan that runs the workload with no additional faults.
func workloadOnly(workload string) []simulation.Plan {
	return []simulation.Plan{{Seed: seed, Workload: workload}}
}

// staleRestarts returns simulation plans that each restart the controller after a different API write, from the second to the given limit.
// The restarted controller gets a stale cache, which shows the resource as it was one or two writes earlier.
func staleRestarts(workload, resource string, writes int) []simulation.Plan {
	var plans []simulation.Plan
	for lost := 2; lost <= writes; lost++ {
		for lag := 1; lag <= 2 && lag < lost; lag++ {
			plans = append(plans,
				simulation.Plan{Seed: seed, Workload: workload, StaleRestart: &simulation.StaleRestart{Resource: resource, Seen: lost - lag, Lost: lost}})
		}
	}
	return plans
}
