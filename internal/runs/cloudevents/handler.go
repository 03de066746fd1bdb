package cloudevents

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/indexer"
	"millrace/wire"
)

// These run states appear in CloudEvent types.
const (
	queued     = "queued"
	started    = "started"
	running    = "running"
	unknown    = "unknown"
	successful = "successful"
	failed     = "failed"
)

// Handler returns an informer handler for one kind of run. It never blocks. The caller
// must pass it events only while this replica owns the runs.
func (s *Sender) Handler(kind string) func(indexer.Change) {
	reached := map[types.UID][]string{} // states of unfinished runs that need no further event
	return func(c indexer.Change) {
		uid := c.Object().UID()
		if s.cfg.Sink(kind) == "" || c.New == nil {
			delete(reached, uid)
			return
		}
		if c.Initial || c.Resync {
			return
		}
		now := summarize(c.New)
		if !slices.Contains(s.cfg.ManagedBy, now.managedBy) {
			return
		}
		var before summary
		seen := reached[uid]
		if c.Old != nil {
			if before = summarize(c.Old); seen == nil {
				seen = before.states(kind)
			}
		}
		for _, state := range now.states(kind) {
			if !slices.Contains(seen, state) {
				seen = append(seen, state)
			} else if state != unknown || now == before {
				continue // as in Tekton, only "unknown" repeats, when the condition changes
			}
			s.enqueue(notification{kind, state, c.New})
		}
		if reached[uid] = seen; now.status == "True" || now.status == "False" {
			delete(reached, uid)
		}
	}
}

// A summary is the part of a run that determines its events.
type summary struct {
	managedBy, status, reason, message string
	hasStarted                         bool
}

// summarize returns the zero value for a run that cannot be decoded.
func summarize(o *wire.Object) summary {
	run, err := wire.Decode[struct {
		Spec struct {
			ManagedBy string `json:"managedBy"`
		} `json:"spec"`
		Status struct {
			StartTime  string          `json:"startTime"`
			Conditions crds.Conditions `json:"conditions"`
		} `json:"status"`
	}](o)
	if err != nil {
		return summary{}
	}
	s := summary{managedBy: cmp.Or(run.Spec.ManagedBy, crds.ManagedBy), hasStarted: run.Status.StartTime != ""}
	for _, c := range run.Status.Conditions {
		if c.Type == "Succeeded" {
			s.status, s.reason, s.message = string(c.Status), c.Reason, c.Message
		}
	}
	return s
}

// states returns the current state, preceded by "started" if the run has a start time.
// The reason Started itself may be overwritten before a handler sees it.
func (s summary) states(kind string) []string {
	if s.hasStarted {
		return []string{started, s.state(kind)}
	}
	return []string{s.state(kind)}
}

func (s summary) state(kind string) string {
	switch custom := kind == crds.KindCustomRun; {
	case s.status == "True":
		return successful
	case s.status == "False":
		return failed
	case s.status == "" && custom:
		return started
	case s.status == "":
		return queued
	case custom || s.reason == "Running":
		return running
	case s.reason == "Started":
		return started
	default:
		return unknown
	}
}
