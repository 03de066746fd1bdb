package faultproxy

import (
	"fmt"
	"time"

	"millrace/internal/testing/simulation"
	"millrace/internal/testing/simulation/apiserver"
)

// Faults converts a simulation plan, so that a failure found in simulation can be tried against a real API server.
// It ignores the seed and rejects random faults. It also rejects StaleRestart, which needs a resourceVersion that
// is known only at run time; use [AsOf] for that.
func Faults(p simulation.Plan) ([]Fault, error) {
	switch {
	case p.Chaos > 0:
		return nil, fmt.Errorf("plan %s: random faults cannot be replayed on a real server", p)
	case p.StaleRestart != nil:
		return nil, fmt.Errorf("plan %s: a restart with a stale cache cannot be converted; use AsOf", p)
	}
	var faults []Fault
	if c := p.Crash; c != nil {
		faults = append(faults, Crash(*c))
	}
	if u := p.MissedEvent; u != nil {
		faults = append(faults, MissedEvent(*u, 10*time.Second))
	}
	return faults, nil
}

// Crash returns a Fault that kills the client process at the write that c specifies.
func Crash(c simulation.Crash) Fault {
	return Fault{On: Selector{Filter: IsWorkloadWrite}.Nth(c.Write), Verdict: apiserver.Verdict{Fault: "killed at a write", Kill: c.When}}
}

// MissedEvent returns a Fault that delays a watch event for at most the given time, and drops it if the object changes
// again meanwhile. It ignores the condition u.Until, which a proxy cannot observe.
func MissedEvent(u simulation.MissedEvent, wait time.Duration) Fault {
	return Fault{
		On:    Selector{Verb: "watch", Resource: u.Event.Resource, Namespace: u.Event.Key.Namespace, Name: u.Event.Key.Name, Event: Any}.Nth(u.Event.Nth),
		Event: apiserver.EventVerdict{Fault: "change not seen", Skip: true, Delay: wait},
	}
}

// AsOf returns faults that freeze the client's view of a resource at a resourceVersion. They reject streaming
// lists, pin ordinary lists to that version, and mute the next watch, which would otherwise catch up at once.
func AsOf(resource, version string) []Fault {
	return []Fault{
		{On: Selector{Verb: "watch", Resource: resource, Filter: streamsList},
			Verdict: apiserver.Verdict{Fault: "no streamed list", Reject: Invalid("sendInitialEvents: Forbidden")}},
		{On: Selector{Verb: "list", Resource: resource}, Verdict: apiserver.Verdict{Fault: "stale list"}, Query: exactly(version)},
		{On: Selector{Verb: "watch", Resource: resource, Filter: followsList}, Verdict: apiserver.Verdict{Fault: "mute watch", Mute: true}},
	}
}

func streamsList(r apiserver.Request) bool { return r.Initial }
func followsList(r apiserver.Request) bool { return !r.Initial }
