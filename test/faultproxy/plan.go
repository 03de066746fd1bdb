package faultproxy

import (
	"fmt"
	"time"

	"millrace/test/simulation"
	"millrace/test/simulation/apiserver"
)

// Faults converts a simulation's faults to proxy faults, so that a simulated failure can be replayed against a real API server.
// It ignores the seed, and returns an error for random faults and for a restart with a stale cache.
// For a stale cache, call [AsOf] once the resourceVersion is known.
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

// Crash returns a Fault that kills the client process during the specified API write.
func Crash(c simulation.Crash) Fault {
	return Fault{On: Selector{Filter: IsWorkloadWrite}.Nth(c.Write), Verdict: apiserver.Verdict{Fault: "killed at a write", Kill: c.When}}
}

// MissedEvent returns a Fault that delays a watch event for at most the given time, and drops it if the object changes
// again meanwhile. The simulation's extra condition for ending the delay (u.Until) is ignored, because a proxy cannot observe it.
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
