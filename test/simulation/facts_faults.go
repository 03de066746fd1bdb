package simulation

import (
	"slices"
	"strings"
	"time"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// FaultFacts holds the observations that the RBAC and fault-specific checks need.
type FaultFacts struct {
	// Grants are the RBAC permissions from the manifests; nil allows everything. Used counts the requests that each permission allowed.
	Grants []Grant
	Used   map[Grant]int
	// SilentWatches are the watches that a client closed because they sent nothing.
	SilentWatches []SilentWatch
	// Samples are the metrics that were scraped during the fault injection period.
	Samples []Sample
	// Flood holds the queueing times measured when one namespace has a large backlog of runs. See FloodScenario.
	Flood Flood
}

// A SilentWatch is a watch on which the API server sent nothing until the client closed it.
type SilentWatch struct {
	Watch    apiserver.Request
	From, To time.Time
}

// A Sample is one scrape of a controller process's metrics.
type Sample struct {
	Pod     string
	At      time.Time
	Metrics string
	Objects map[string]int // the server's object counts at that time, by resource
}

// withoutTask is called while a fault has deleted all Tasks. It allows unfinished runs that still need to resolve a taskRef to fail.
func (f *Facts) withoutTask() {
	const kind = "its Task was not there"
	for _, run := range f.Runs {
		if run.Deleted || !run.Completed.IsZero() || slices.Contains(run.Disturbances, kind) {
			continue
		}
		r := apiserver.As[crds.TaskRun](run.Last)
		if r.Spec.TaskRef != nil && r.Status.TaskSpec == nil {
			run.Disturbances = append(run.Disturbances, kind)
		}
	}
	for _, run := range f.PipelineRuns { // a PipelineRun may resolve its Tasks again at any time
		refersToTasks := len(specOf(run).Tasks) == 0 || strings.Contains(text(specOf(run)), `"taskRef"`)
		if refersToTasks && !run.Deleted && run.Completed.IsZero() && !slices.Contains(run.Disturbances, kind) {
			run.Disturbances = append(run.Disturbances, kind)
		}
	}
}

// onSilentWatch records that a client closed a watch that a fault had stalled.
func (w *World) onSilentWatch(watch apiserver.Request, since time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.facts.SilentWatches = append(w.facts.SilentWatches, SilentWatch{watch, since, time.Now()})
}

// sample schedules a metrics scrape about every ten minutes, up to the given time.
func (w *World) sample(until time.Duration) {
	const every = 10 * time.Minute
	for at := every / 2; at < until; at += every {
		w.Agenda.After(at+w.Plan.Seed.Between(0, time.Minute, "sample", at.String()), func() {
			there := map[string]int{}
			for _, resource := range w.Server.Resources() {
				there[resource] = len(w.Server.Objects(resource))
			}
			for pod, p := range w.alive {
				w.processes.Go(func() { w.note(Sample{pod, time.Now(), p.listener.get("/metrics"), there}) })
			}
		})
	}
}

func (w *World) note(s Sample) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if s.Metrics != "" { // empty if the process was starting or had exited
		w.facts.Samples = append(w.facts.Samples, s)
	}
}
