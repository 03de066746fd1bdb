package simulation

import (
	"slices"
	"strings"
	"time"

	"millrace/crds"
	"millrace/internal/testing/simulation/apiserver"
)

// FaultFacts are facts about what went wrong, and how the program stood it.
type FaultFacts struct {
	// Grants are what the manifests grant, nil for all there is; Used counts what
	// each was used for.
	Grants []Grant
	Used   map[Grant]int
	// SilentWatches are watches that were given up because they said nothing.
	SilentWatches []SilentWatch
	// Samples are the metrics of processes in the storm.
	Samples []Sample
	// Flood is what came of the scenario of that name.
	Flood Flood
}

// A SilentWatch was accepted and then sent nothing until the client closed it.
type SilentWatch struct {
	Watch    apiserver.Request
	From, To time.Time
}

// A Sample is what a process said of itself at one time.
type Sample struct {
	Pod     string
	At      time.Time
	Metrics string
	Objects map[string]int // that the server had then, by resource
}

// withoutTask notes that no Task is there: runs that look for one now may fail.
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
	for _, run := range f.PipelineRuns { // whatever it had found before, it may look again
		if refersToTasks := len(specOf(run).Tasks) == 0 || strings.Contains(text(specOf(run)), `"taskRef"`); refersToTasks && !run.Deleted && run.Completed.IsZero() && !slices.Contains(run.Disturbances, kind) {
			run.Disturbances = append(run.Disturbances, kind)
		}
	}
}

// silent is told of a watch that was given up.
func (w *World) silent(watch apiserver.Request, since time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.facts.SilentWatches = append(w.facts.SilentWatches, SilentWatch{watch, since, time.Now()})
}

// sample reads metrics now and then, until the storm is over.
func (w *World) sample(until time.Duration) {
	const every = 10 * time.Minute
	for at := every / 2; at < until; at += every {
		w.Agenda.After(at+w.Plan.Seed.Between(0, time.Minute, "sample", at.String()), func() {
			there := map[string]int{}
			for _, resource := range w.Server.Resources() {
				there[resource] = len(w.Server.Objects(resource))
			}
			for pod, p := range w.alive {
				w.processes.Go(func() { w.note(Sample{pod, time.Now(), p.door.get("/metrics"), there}) })
			}
		})
	}
}

func (w *World) note(s Sample) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if s.Metrics != "" { // else the process was not there yet, or any more
		w.facts.Samples = append(w.facts.Samples, s)
	}
}
