package simulation

import (
	"slices"
	"time"

	"millrace/test/simulation/apiserver"
)

// Systematic derives single-fault plans from a fault-free simulation, following Sieve (Sun and others, OSDI 2022):
//
//   - Crash: the controller is killed at one of three moments during an API write.
//   - StaleRestart: the controller restarts after a write, and sees one resource as it was at an earlier write for the same run.
//   - MissedEvent: a watch event about a run is held back until a later event about the same run arrives.
func Systematic(clean *Result, most Limits) []Plan {
	base := Plan{Seed: clean.Plan.Seed, Workload: clean.Plan.Workload}
	return slices.Concat(
		samplePlans(crashes(base, clean.Trace), most.Crash),
		samplePlans(timeTravels(base, clean.Trace), most.StaleRestart),
		samplePlans(unobserved(base, clean.Trace), most.MissedEvent),
	)
}

// Limits holds the maximum number of plans of each kind.
type Limits struct{ Crash, StaleRestart, MissedEvent int }

func crashes(base Plan, t *Trace) []Plan {
	plans := make([]Plan, 0, 3*len(t.Writes))
	for i := range t.Writes {
		for _, when := range []apiserver.Phase{apiserver.BeforeActing, apiserver.BeforeResponse, apiserver.AfterResponse} {
			p := base
			p.Crash = &Crash{Write: i + 1, When: when}
			plans = append(plans, p)
		}
	}
	return plans
}

func timeTravels(base Plan, t *Trace) []Plan {
	var plans []Plan
	for lost, w := range t.Writes {
		next := map[string]time.Time{} // for each resource, the time of the stale snapshot in the last generated plan
		for seen := lost; seen > 0; seen-- {
			earlier := t.Writes[seen-1]
			if !t.related(w, earlier.object) {
				continue
			}
			for _, resource := range []string{"taskruns", "pods", "tasks", "serviceaccounts", "pipelineruns", "pipelines"} {
				to, looked := next[resource]
				if !looked {
					to = w.At
				}
				if t.between(earlier.At, to, w, resource) == 0 {
					continue // this plan would serve the same outdated objects as the previous one
				}
				next[resource] = earlier.At
				p := base
				p.StaleRestart = &StaleRestart{Resource: resource, Seen: seen, Lost: lost + 1}
				plans = append(plans, p)
			}
		}
	}
	return plans
}

func unobserved(base Plan, t *Trace) []Plan {
	var plans []Plan
	made := map[MissedEvent]bool{}
	for _, w := range t.Writes {
		told := t.before(w)
		for i, first := range told {
			for _, second := range told[i+1:] {
				u := MissedEvent{Actor: w.Actor, Event: first.Change, Until: second.Change}
				if made[u] {
					continue
				}
				made[u] = true
				p := base
				p.MissedEvent = &u
				plans = append(plans, p)
			}
		}
	}
	return plans
}

// samplePlans picks evenly spaced plans. The argument most limits their number. The seed of plans[0] determines the first pick.
func samplePlans(plans []Plan, most int) []Plan {
	if len(plans) <= most {
		return plans
	}
	step := float64(len(plans)) / float64(most)
	first := float64(plans[0].Seed.Below(1000, "which plans")) / 1000 * step
	picked := make([]Plan, most)
	for i := range picked {
		picked[i] = plans[int(first+float64(i)*step)]
	}
	return picked
}
