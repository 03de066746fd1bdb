package simulation

import (
	"fmt"
	"time"

	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
)

// The runs of the workload Outages start within outageRuns. The rest of outagesDuration leaves time for the latest reports.
const outageRuns, outagesDuration = 4 * time.Minute, 20 * time.Minute

// outageUsers creates runs whose outcome depends on what happened on a node while nobody could see it.
func outageUsers(w *World) {
	w.allowNestedPipelines()
	each := func(prefix string, n int, do func(d dice, at time.Duration)) {
		for i := range n {
			d := w.dice(fmt.Sprint(prefix, "-", i))
			do(d, d.delay(soon, outageRuns, "created"))
		}
	}
	each("pipe", 4, func(d dice, at time.Duration) {
		w.submits(at, "blue", d.name, pick(d, "shape", racingDeadline(d.delay(nearDeadline/4, nearDeadline*3/2, "work"))...))
	})
	each("task", 4, func(d dice, at time.Duration) {
		m := lasting(d.delay(nearDeadline/4, nearDeadline*3/2, "work")).withTimeout(nearDeadline).expecting(Expect{Work: 2 * time.Minute})
		m.task.Retries = d.below(2, "retries")
		w.submits(at, "green", d.name, m)
	})
	each("cancel", 3, func(d dice, at time.Duration) {
		w.submits(at, "files", d.name, writesThenCleans()).stops(at+d.delay(0, 8*time.Second, "cancelled"), cancelRunFinally)
	})
	each("gone", 2, func(d dice, at time.Duration) {
		m := lasting(d.delay(0, 8*time.Second, "work"))
		m.task.Retries = d.below(2, "retries")
		run := w.submits(at, "red", d.name, m)
		w.crashesAfter("killed before a pod goes", func(e apiserver.Exchange) bool { return podCreated(e) && runOf(e.Request) == run.key },
			at, d.delay(0, time.Second, "crash"), 30*time.Second)
		run.deletesPod(at + d.delay(0, 25*time.Second, "deleted"))
	})
}

// LateReports names the scenario with one run for each thing that can happen unseen on a node.
const LateReports = "late reports"

func lateReports() Workload {
	late := kubelet.PodFault{Kind: kubelet.ReportsLate, Lasts: reportWait}
	return Workload{
		Name: LateReports, Duration: 12 * time.Minute, registry: true,
		PodFaults: map[string]kubelet.PodFault{"task-pod": late, "pipe-a-pod": late, "cancel-write-pod": late},
		Users: func(w *World) {
			const at = 2 * time.Minute
			gone := w.submits(soon, "red", "gone", lasting(2*time.Second))
			w.afterNext(podCreated, 50*time.Millisecond, func(apiserver.Exchange) {
				p := w.anyProcess("down")
				p.downtime = 30 * time.Second
				w.kill(p)
			})
			gone.deletesPod(soon + 10*time.Second)
			w.Agenda.After(soon+20*time.Second, w.Server.Compact)

			w.submits(at, "green", "task", lasting(nearDeadline/2).withTimeout(nearDeadline))
			w.submits(at, "blue", "pipe", racingDeadline(nearDeadline / 2)[0])
			w.submits(at, "files", "cancel", writesThenCleans()).stops(at+8*time.Second, cancelRunFinally)
		},
	}
}

// writesThenCleans returns a pipeline whose finally task needs the files of a task that takes a minute.
func writesThenCleans() manifest {
	m := passingFiles(pipelineRun(pipelineTask("write", "sleep=1m")).withFinally(pipelineTask("clean")))
	m.expect.Reason, m.expect.Work, m.expect.TaskWork = "", 2*time.Minute, time.Minute
	return m
}
