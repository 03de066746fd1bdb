package simulation

import (
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/schedule"
)

// A Plan determines one simulation, so that it can be replayed. See Plan.String for its text form.
type Plan struct {
	Seed schedule.Seed
	// Workload names the user actions to simulate. See Workloads.
	Workload string
	// Chaos multiplies the probability of every random fault. Zero disables them.
	Chaos float64
	// Registry makes the workload's runs pass their workspaces through a registry.
	Registry bool
	// Sharded runs four sharded replicas instead of a leader and its standby.
	Sharded bool
	// Only lists the faults and user actions that may happen. If it is nil, all of them may. The function Shrink uses it to minimize a plan.
	Only map[string]bool

	// At most one of these is set, to inject a single fault at a fixed point instead of random faults.
	Crash        *Crash
	StaleRestart *StaleRestart
	MissedEvent  *MissedEvent
}

// RandomPlan returns the plan with random faults that a seed stands for. Every third seed of the workloads Trust and Deployments has no faults,
// because only then must caches, reuse and cancellation work (invariants I35 and I37).
func RandomPlan(workload string, seed schedule.Seed) Plan {
	if (workload == Trust || workload == Deployments) && seed%3 == 0 {
		return Plan{Seed: seed, Workload: workload}
	}
	return Plan{Seed: seed, Workload: workload, Chaos: 1}
}

// Crash kills the controller process at one of its API writes. Writes of Leases and Events are not counted.
type Crash struct {
	Write int // the number of the write at which the process is killed, starting at 1
	When  apiserver.Phase
}

// StaleRestart kills the controller after an API write, and temporarily serves outdated objects of one resource to the restarted controller.
// This deliberately breaks the API server's consistency guarantees, like the "time travel" fault of the Sieve testing tool.
type StaleRestart struct {
	Resource   string
	Seen, Lost int // positions in the sequence of API writes: the state to roll back to (Seen) and the crash point (Lost)
}

// MissedEvent delays one watch event (Event) until another change (Until) reaches the controller, or for at most maxWithholdTime. Object versions
// that are superseded in the meantime are never delivered, as after a relist.
type MissedEvent struct {
	Actor        string // the controller process whose watch event is delayed
	Event, Until Change
}

// A Change is one version of one object.
type Change struct {
	Resource string
	Key      types.NamespacedName
	Nth      int // position among the changes to objects with this name; 1 is the creation
}

// String formats the change as resource/namespace/name#number, such as pods/blue/a-pod#3.
func (c Change) String() string {
	return fmt.Sprintf("%s/%s/%s#%d", c.Resource, c.Key.Namespace, c.Key.Name, c.Nth)
}

// maxWithholdTime limits how long an event is withheld. It is shorter than the client's timeout for a silent watch.
const maxWithholdTime = 30 * time.Second

// Describe returns a human-readable summary of the plan.
func (p Plan) Describe() string {
	parts := []string{fmt.Sprintf("seed %d, workload %q", p.Seed, p.Workload)}
	switch {
	case p.Only != nil:
		parts = append(parts, fmt.Sprintf("with %d things that happen", len(p.Only)))
	case p.Chaos > 0:
		parts = append(parts, "with all random faults")
	}
	if c := p.Crash; c != nil {
		parts = append(parts, fmt.Sprintf("killed at write %d %s", c.Write, moment(c.When)))
	}
	if s := p.StaleRestart; s != nil {
		parts = append(parts, fmt.Sprintf("killed after write %d, and then shown %s as of write %d", s.Lost, s.Resource, s.Seen))
	}
	if u := p.MissedEvent; u != nil {
		parts = append(parts, fmt.Sprintf("%s does not see %s until it sees %s", u.Actor, u.Event, u.Until))
	}
	return strings.Join(parts, ", ")
}

func moment(m apiserver.Phase) string {
	switch m {
	case apiserver.BeforeActing:
		return "before it is sent"
	case apiserver.BeforeResponse:
		return "after it is done, with the answer lost"
	default:
		return "after its answer"
	}
}
