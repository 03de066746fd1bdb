package simulation

import (
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// PartialMatrix names the workload in which a ResourceQuota blocks half of a matrix's TaskRuns until the PipelineRun times out.
const PartialMatrix = "quota: a partial matrix"

// ampleQuota is a ResourceQuota limit that no run reaches. Setting it effectively removes the quota.
const ampleQuota = 100

// quotaWorkloads returns short workloads with a ResourceQuota.
func quotaWorkloads() []Workload {
	under := func(resource string, limit int, m manifest, expect Expect) func(*World) {
		return onePipelineRun(m.expecting(expect), func(w *World) { w.Server.SetQuota("blue", resource, limit) })
	}
	partial := pipelineRun(matrixOf("sleep=1s", "sleep=2s", "sleep=3s", "sleep=4s")).withResult("all", matrixResults)
	partial.pipeline.Timeouts = &crds.TimeoutFields{Pipeline: duration(2 * time.Minute)}
	blocked := pipelineRun(pipelineTask(firstTask)).withFinally(pipelineTask("f-notify"))
	blocked.pipeline.Timeouts = &crds.TimeoutFields{Pipeline: duration(5 * time.Minute), Finally: duration(10 * time.Second)}
	return []Workload{
		{Name: PartialMatrix, Users: under("taskruns", 2, partial,
			Expect{Reason: string(crds.PipelineRunReasonTimedOut), Work: 2 * time.Minute, Runs: map[string]int{matrixTask: 2}})},
		{Name: "quota: finally is blocked", Users: under("taskruns", 1, blocked, Expect{Work: time.Minute, Runs: once(firstTask)})},
		{Name: "quota: room for one PVC", Users: under("persistentvolumeclaims", 1, pipelineRun(pipelineTask(firstTask)).withSharedVolume(),
			Expect{Reason: succeeded, Runs: once(firstTask)})},
	}
}

// createsUnderQuota creates a random PipelineRun that has a matrix task. It gives the run's namespace a ResourceQuota on TaskRuns, pods or PVCs.
// If the quota is raised in time, the run must have its normal outcome. Otherwise the run times out or is cancelled while it waits.
func (w *World) createsUnderQuota(at time.Duration, ns string) {
	d, run := w.dice(ns), w.run("pipelineruns", ns, "q")
	p := drawMatrixPipeline(d)
	resource, limit := p.drawQuota()
	wait := time.Duration(20+d.below(30, "wait")) * time.Second
	lifted := resource != "persistentvolumeclaims" || limit == 0 // whether to raise the quota later; a limit of one PVC already suffices
	if d.below(8, "ending") < 2 {
		wait = d.delay(0, wait, "lifted early")
	} else {
		p.expect.Reason, lifted = "", d.happens(0.5, "lifted late")
		if status := p.drawInterruption(wait); status != "" {
			run.stops(at+wait, status)
		}
		wait += d.delay(time.Second, 15*time.Second, "lifted after") // raise the quota in time for the finally tasks to run
		if d.happens(0.25, "rerun") {
			run.rerunsAs(p.manifest)
		}
	}
	w.Server.SetQuota(ns, resource, limit)
	w.conflictsOnQuota(ns, resource)
	w.submits(at, ns, run.key.Name, p.manifest, func() {
		if lifted {
			w.Agenda.After(wait, func() {
				w.notef("the quota on %s in %s is lifted", resource, ns)
				w.Server.SetQuota(ns, resource, ampleQuota)
			})
		}
	})
}

// drawQuota randomly chooses the resource and limit of a ResourceQuota that the run will exhaust.
func (p *controlledPipeline) drawQuota() (resource string, limit int) {
	switch p.below(5, "resource") {
	case 0:
		return "pods", p.below(3, "quota")
	case 1:
		p.addPVC()
		return "persistentvolumeclaims", p.below(2, "quota")
	default:
		return "taskruns", 1 + p.below(p.expect.Runs[firstTask]+p.expect.Runs[matrixTask]+1, "quota")
	}
}

// drawInterruption randomly chooses how to end a run that is blocked by a quota. It either gives the run a timeout and returns "", or
// returns the spec.status with which the user must cancel or stop the run.
func (p *controlledPipeline) drawInterruption(wait time.Duration) string {
	const finally = 20 * time.Second
	p.pipeline.Timeouts = &crds.TimeoutFields{Pipeline: duration(3 * time.Minute), Finally: duration(finally)}
	switch choice := p.below(7, "interruption"); choice {
	case 0, 1:
		p.pipeline.Timeouts = &crds.TimeoutFields{Pipeline: duration(wait)}
	case 2:
		p.pipeline.Timeouts.Tasks = duration(wait)
	case 3:
		p.pipeline.Timeouts.Pipeline = duration(wait + finally)
	default:
		return []string{cancelAll, cancelRunFinally, stopRunFinally}[choice-4]
	}
	return ""
}

// conflictsOnQuota rejects some create requests with a conflict, as ResourceQuota admission does when it fails to update the quota's usage.
func (w *World) conflictsOnQuota(ns, resource string) {
	const kind = "conflict on a ResourceQuota"
	conflicts := func(r apiserver.Request) bool {
		return r.Verb == "create" && r.Resource == resource && r.Key.Namespace == ns && w.draws.happens(kind, 0.05, r.String())
	}
	w.forbid(kind, conflicts, apiserver.Verdict{Reject: apierrors.NewConflict(schema.GroupResource{Resource: "resourcequotas"}, resource, errModified)})
}

// fullQuota answers a duplicate PVC create with a quota error instead of AlreadyExists. A real server does that when
// the quota is full, because it checks the quota first.
func (w *World) fullQuota() {
	again := func(r apiserver.Request) bool {
		return r.Verb == "create" && r.Resource == "persistentvolumeclaims" && w.facts.pvcExists[r.Key]
	}
	w.forbid("the quota is used up", again, apiserver.Verdict{Reject: statusError(403, metav1.StatusReasonForbidden,
		`persistentvolumeclaims "x" is forbidden: exceeded quota: claims, requested: persistentvolumeclaims=1, `+
			`used: persistentvolumeclaims=1, limited: persistentvolumeclaims=1`)})
}

// In the scenarios of quotaWait, this many runs wait this long for a ResourceQuota.
const (
	quotaWaiters = 40
	quotaWaitFor = 100 * time.Second
)

// quotaWait returns a scenario in which a ResourceQuota on resource keeps runs waiting. While a run waits, the controller may make at most
// maxReads reads for it.
func quotaWait(resource string, m manifest, maxReads int) Workload {
	m.expect.Work += quotaWaitFor + maxCreateBackoff
	users := func(w *World) {
		w.Server.SetQuota("blue", resource, 0)
		w.record(func(f *Facts) { f.Faults["quota exceeded for a while"]++ })
		for i := range quotaWaiters {
			w.submits(soon, "blue", fmt.Sprint("waits-", i), m)
		}
		w.Agenda.After(soon+quotaWaitFor, func() { w.Server.SetQuota("blue", resource, ampleQuota) })
	}
	return Workload{Name: "waiting for a quota on " + resource, Duration: 3 * time.Minute, Users: users, check: waitsCheaply(resource, maxReads)}
}

// maxCreateBackoff is the longest time between two attempts to create a rejected object.
const maxCreateBackoff = 30 * time.Second

// waitsCheaply checks the number of reads in a quotaWait scenario, and that each run continues at its next attempt after the quota is raised.
func waitsCheaply(resource string, maxReads int) func(checker) {
	return func(c checker) {
		lifted, admitted := c.start.Add(soon+quotaWaitFor), 0
		reads := func(e apiserver.Exchange) bool {
			return isController(e.Actor) && (e.Verb == "get" || e.Verb == "list") && e.Key.Namespace == "blue" && e.At.Before(lifted)
		}
		c.on(reads, func(apiserver.Exchange) { c.Counts["reads_while_waiting"]++ })
		c.on(created, func(e apiserver.Exchange) {
			if e.Resource == resource && e.At.Sub(lifted) <= maxCreateBackoff+promptly {
				admitted++
				c.Counts["last_create_ms"] = int(e.At.Sub(lifted).Milliseconds())
			}
		})
		c.onEnd(func() {
			if got := c.Counts["reads_while_waiting"]; got > quotaWaiters*maxReads {
				c.reportf("%d runs that waited for a quota made %d reads in %s, want at most %d each", quotaWaiters, got, quotaWaitFor, maxReads)
			}
			if admitted != quotaWaiters {
				c.reportf("%d of %d %s were created within %s after the quota was raised", admitted, quotaWaiters, resource, maxCreateBackoff)
			}
		})
	}
}

func oneTask() manifest {
	return pipelineRun(pipelineTask(firstTask)).expecting(Expect{Reason: succeeded, Runs: once(firstTask)})
}
