package simulation

import (
	"fmt"
	"time"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// MissedDeadline names the scenario in which the controller is down at the deadline of several PipelineRuns.
const MissedDeadline = "down at the deadline"

// nearDeadline is the timeout of the runs that racingDeadline returns.
const nearDeadline = 20 * time.Second

// racingDeadline returns one PipelineRun of each shape. Its steps take the given time, and it has a timeout of nearDeadline.
func racingDeadline(work time.Duration) []manifest {
	task, limit := func() taskBuilder { return pipelineTask("a", sleeping(work)) }, duration(nearDeadline)
	shaped := func(m manifest, timeouts crds.TimeoutFields, runs map[string]int) manifest {
		m.pipeline.Timeouts = &timeouts
		return m.expecting(Expect{Work: 2 * time.Minute, TaskWork: 2 * time.Minute, Runs: runs})
	}
	return []manifest{
		shaped(pipelineRun(task()), crds.TimeoutFields{Pipeline: limit}, once("a")),
		shaped(pipelineRun(task().withMatrix("os", "linux", "mac")), crds.TimeoutFields{Pipeline: limit}, map[string]int{"a": 2}),
		shaped(pipelineRun(task()).withFinally(pipelineTask("clean")), crds.TimeoutFields{Pipeline: duration(time.Hour), Tasks: limit}, once("a", "clean")),
		shaped(pipelineRun(nestedTask("a", pipelineRun(task()))), crds.TimeoutFields{Pipeline: limit}, once("a")),
	}
}

// missesDeadline kills the controller while the steps run. Half of them finish in time, and the others before the controller returns.
func missesDeadline(w *World) {
	w.allowNestedPipelines()
	for name, work := range map[string]time.Duration{"early": 10 * time.Second, "late": 30 * time.Second} {
		for i, m := range racingDeadline(work) {
			if m.expect.Reason = succeeded; work > nearDeadline {
				m.expect.Reason = string(crds.PipelineRunReasonTimedOut)
			}
			w.submits(soon, "blue", fmt.Sprint(name, "-", i), m)
		}
	}
	w.Agenda.After(soon+8*time.Second, func() {
		p := w.anyProcess("down")
		p.downtime = 40 * time.Second
		w.kill(p)
	})
}

// racesDeadline creates a PipelineRun whose steps finish shortly before or after its deadline, and may kill the controller until after it.
func (w *World) racesDeadline(at time.Duration, ns, name string) {
	d := w.dice(name)
	w.allowNestedPipelines()
	w.submits(at, ns, name, pick(d, "shape", racingDeadline(d.delay(nearDeadline/2, nearDeadline*3/2, "work"))...))
	w.crashesAfter("killed before a deadline", func(e apiserver.Exchange) bool { return podCreated(e) && e.Key.Namespace == ns },
		at, time.Second, 2*nearDeadline)
}
