package simulation

import (
	"maps"
	"slices"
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

func duration(d time.Duration) *metav1.Duration { return &metav1.Duration{Duration: d} }

// quotaWorkloads returns short workloads with a ResourceQuota. Tests repeat each one with a crash at each API write in turn.
func quotaWorkloads() []Workload {
	one := func(resource string, limit int, spec crds.PipelineRunSpec, expect Expect) func(*World) {
		return func(w *World) {
			w.account("blue")
			w.Server.SetQuota("blue", resource, limit)
			w.createsPipeline(soon, "blue", "p", func(draw) (crds.PipelineRunSpec, Expect) { return spec, expect })
		}
	}
	partial := executes(crds.PipelineSpec{Tasks: []crds.PipelineTask{matrixOf("sleep=1s", "sleep=2s", "sleep=3s", "sleep=4s")}, Results: resultsOfMatrix()})
	partial.Timeouts = &crds.TimeoutFields{Pipeline: duration(2 * time.Minute)}
	blocked := executes(crds.PipelineSpec{Tasks: []crds.PipelineTask{pipelineTask(firstTask)}, Finally: []crds.PipelineTask{pipelineTask("f-notify")}})
	blocked.Timeouts = &crds.TimeoutFields{Pipeline: duration(5 * time.Minute), Finally: duration(10 * time.Second)}
	return []Workload{
		{Name: PartialMatrix, Users: one("taskruns", 2, partial,
			Expect{Reason: string(crds.PipelineRunReasonTimedOut), Work: 2 * time.Minute, Runs: map[string]int{matrixTask: 2}})},
		{Name: "quota: finally is blocked", Users: one("taskruns", 1, blocked, Expect{Work: time.Minute, Runs: map[string]int{firstTask: 1}})},
		{Name: "quota: room for one PVC",
			Users: one("persistentvolumeclaims", 1, withVolume(crds.PipelineSpec{Tasks: []crds.PipelineTask{pipelineTask(firstTask)}}),
				Expect{Reason: succeeded, Runs: map[string]int{firstTask: 1}})},
	}
}

func resultsOfMatrix() []crds.PipelineResult {
	return []crds.PipelineResult{{Name: "all", Type: crds.ParamTypeArray, Value: crds.NewString("$(tasks." + matrixTask + ".results.r[*])")}}
}

// createsUnderQuota creates a random PipelineRun with a matrix in its own namespace, which has a ResourceQuota on TaskRuns, pods or PVCs. Either the
// quota is raised in time and the run must have its normal outcome, or the run times out or is cancelled first.
func (w *World) createsUnderQuota(at time.Duration, ns string) {
	const name = "q"
	d := dice{w.Plan.Seed, ns}
	p := drawMatrixPipeline(d)
	resource, limit := p.drawQuota(d)
	wait := time.Duration(20+d.below(30, "wait")) * time.Second
	lifted := true
	switch ending := d.below(8, "ending"); {
	case ending < 2:
		lifted = resource != "persistentvolumeclaims" || limit == 0 // a quota of one PVC is enough for the run and need not be raised
		wait = d.seed.Between(0, wait, "lifted early", ns)
	default:
		p.expect.Reason, lifted = "", d.happens(0.5, "lifted late")
		if how := p.drawInterruption(d, wait); how != "" {
			w.cancelsPipeline(at+wait, ns, name, how)
		}
		wait += d.seed.Between(time.Second, 15*time.Second, "lifted after", ns) // raise the quota in time for the finally tasks to run
		if d.happens(0.25, "rerun") {
			w.rerunsControlled(ns, name, p)
		}
	}
	w.account(ns)
	w.Server.SetQuota(ns, resource, limit)
	w.conflictsOnQuota(ns, resource)
	w.does(at, "user run", ns+"/"+name, func() {
		_, _ = w.user.Create("pipelineruns", &crds.PipelineRun{ObjectMeta: runMeta(ns, name, p.expect, p.annotations), Spec: p.spec})
		if lifted {
			w.Agenda.After(wait, func() {
				w.notef("the quota on %s in %s is lifted", resource, ns)
				w.Server.SetQuota(ns, resource, ampleQuota)
			})
		}
	})
}

// drawMatrixPipeline returns a random pipeline with a matrix whose outcome is used by a later task, and possibly by finally tasks and results.
func drawMatrixPipeline(d dice) controlledPipeline {
	p := newControlledPipeline()
	if d.happens(0.5, "has controls") {
		p.drawLimits(d)
	}
	if d.happens(0.3, firstTask) {
		p.add(d, pipelineTask(firstTask), false)
	}
	p.addMatrix(d, 0.35)
	if p.expect.Runs[gatherTask] == 0 {
		if p.expect.Reason == succeeded && d.happens(0.4, "failures are ignored") {
			p.matrix().OnError = crds.PipelineTaskContinue
		}
		p.spec.PipelineSpec.Tasks = append(p.spec.PipelineSpec.Tasks, after(pipelineTask("t-deploy"), matrixTask))
		p.expect.Runs["t-deploy"] = 1
	}
	p.addFinally(d)
	if !slices.Contains(p.matrix().Matrix.Params[0].Value.ArrayVal, "exit=3") { // a failed matrix has unpredictable results
		p.spec.PipelineSpec.Results, p.expect.Results = resultsOfMatrix(), "all="
	}
	maps.Copy(p.annotations, p.controls)
	return p
}

// drawQuota randomly chooses the resource and limit of a ResourceQuota that the run will exhaust.
func (p *controlledPipeline) drawQuota(d dice) (resource string, limit int) {
	switch d.below(5, "resource") {
	case 0:
		return "pods", d.below(3, "quota")
	case 1:
		p.addPVC()
		return "persistentvolumeclaims", d.below(2, "quota")
	default:
		return "taskruns", 1 + d.below(p.expect.Runs[firstTask]+p.expect.Runs[matrixTask]+1, "quota")
	}
}

// drawInterruption randomly chooses how to end a run that is blocked by a quota. It either gives the run a timeout and returns "", or
// returns the spec.status with which the user must cancel or stop the run.
func (p *controlledPipeline) drawInterruption(d dice, wait time.Duration) crds.PipelineRunSpecStatus {
	const finally = 20 * time.Second
	p.spec.Timeouts = &crds.TimeoutFields{Pipeline: duration(3 * time.Minute), Finally: duration(finally)}
	switch d.below(7, "interruption") {
	case 0, 1:
		p.spec.Timeouts = &crds.TimeoutFields{Pipeline: duration(wait)}
	case 2:
		p.spec.Timeouts.Tasks = duration(wait)
	case 3:
		p.spec.Timeouts.Pipeline = duration(wait + finally)
	case 4:
		return crds.PipelineRunSpecStatusCancelled
	case 5:
		return crds.PipelineRunSpecStatusCancelledRunFinally
	case 6:
		return crds.PipelineRunSpecStatusStoppedRunFinally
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
