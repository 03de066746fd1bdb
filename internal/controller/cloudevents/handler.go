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
	stateQueued     = "queued"
	stateStarted    = "started"
	stateRunning    = "running"
	stateUnknown    = "unknown"
	stateSuccessful = "successful"
	stateFailed     = "failed"
)

// Handler returns an informer handler for one kind of run. It never blocks. The caller
// must pass it events only while this replica owns the runs.
func (s *Sender) Handler(kind string) func(indexer.Change) {
	reportedStates := map[types.UID][]string{} // for each unfinished run, the states already reported
	return func(c indexer.Change) {
		uid := c.Object().UID()
		if s.cfg.Sink(kind) == "" || c.New == nil {
			delete(reportedStates, uid)
			return
		}
		if c.Initial || c.Resync {
			return
		}
		now := summarizeRun(c.New)
		if !slices.Contains(s.cfg.ManagedBy, now.managedBy) {
			return
		}
		var before runSummary
		seen := reportedStates[uid]
		if c.Old != nil {
			if before = summarizeRun(c.Old); seen == nil {
				seen = before.reachedStates(kind)
			}
		}
		for _, state := range now.reachedStates(kind) {
			if !slices.Contains(seen, state) {
				seen = append(seen, state)
			} else if state != stateUnknown || now == before {
				continue // as in Tekton, a state is sent once, but "unknown" is resent when the condition changes
			}
			s.enqueue(queuedEvent{kind, state, c.New})
		}
		if reportedStates[uid] = seen; now.status == "True" || now.status == "False" {
			delete(reportedStates, uid)
		}
	}
}

// A runSummary holds the fields of a run that determine its CloudEvents.
type runSummary struct {
	managedBy, status, reason, message string
	hasStarted                         bool
}

// summarizeRun decodes a run's summary. It returns the zero value if decoding fails.
func summarizeRun(o *wire.Object) runSummary {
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
		return runSummary{}
	}
	s := runSummary{managedBy: cmp.Or(run.Spec.ManagedBy, crds.ManagedBy), hasStarted: run.Status.StartTime != ""}
	for _, c := range run.Status.Conditions {
		if c.Type == "Succeeded" {
			s.status, s.reason, s.message = string(c.Status), c.Reason, c.Message
		}
	}
	return s
}

// reachedStates returns the run's current state, preceded by "started" if it has a start time. It
// uses the start time because the reason Started may be overwritten before a handler sees it.
func (s runSummary) reachedStates(kind string) []string {
	if s.hasStarted {
		return []string{stateStarted, s.currentState(kind)}
	}
	return []string{s.currentState(kind)}
}

func (s runSummary) currentState(kind string) string {
	switch custom := kind == crds.KindCustomRun; {
	case s.status == "True":
		return stateSuccessful
	case s.status == "False":
		return stateFailed
	case s.status == "" && custom:
		return stateStarted
	case s.status == "":
		return stateQueued
	case custom || s.reason == "Running":
		return stateRunning
	case s.reason == "Started":
		return stateStarted
	default:
		return stateUnknown
	}
}
