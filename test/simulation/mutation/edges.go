package mutation

import (
	"millrace/test/simulation"
	"millrace/test/simulation/apiserver"
)

// edgeMutations returns bugs that lie just outside an exemption of their invariant. They go undetected if the exemption grows.
func edgeMutations() []Mutation {
	var crashes []simulation.Plan
	for write := 20; write < 60; write++ { // one of these writes reserves the failed run for a retest
		crashes = append(crashes, simulation.Plan{Seed: seed, Workload: "reuse key", Crash: &simulation.Crash{Write: write, When: apiserver.AfterResponse}})
	}
	return []Mutation{
		{ // I6b allows one reconcile for each TaskRun that a quota rejects.
			Name: "busy-over-quota", Description: "a run that a quota blocks is also reconciled between its tries", CaughtBy: "I6b",
			Dir: "internal/engine/pipelinerun", Plans: workloadOnly(simulation.PartialMatrix),
			Old: `	p, bypassCache := r.newPass(key)
`,
			New: `	idle := mutationFirstValue([2]any{r, key}, new(int))
	if mutated("busy-over-quota") && *idle > 0 {
		*idle--
		return reconcile.Result{RequeueAfter: time.Second / 4}, nil
	}
	p, bypassCache := r.newPass(key)
	defer func() { *idle = 2 * len(p.Rejected) }()
`,
		},
		{ // I16 allows a run to fail if the API server has no history of its missing pod.
			Name: "history-ignored", Description: "a crash just before a pod is created fails the run, although the history shows no pod", CaughtBy: "I16",
			Dir: "internal/engine/taskrun", Compare: true,
			Plans: []simulation.Plan{{Seed: seed, Workload: "one step", Crash: &simulation.Crash{Write: 1, When: apiserver.AfterResponse}}},
			Old:   `if errors.Is(err, runclient.ErrNoHistory) ||`, New: `if mutated("history-ignored") || errors.Is(err, runclient.ErrNoHistory) ||`,
		},
		{ // I26 allows fail fast to name the task of a missing child if its history is lost, and the status says so.
			Name: "traced-child-fails-fast", Description: "a run fails fast for a missing child, although the history shows no child", CaughtBy: "I26",
			Dir:   "internal/engine/pipelinerun",
			Plans: []simulation.Plan{{Seed: seed, Workload: "controls: fail fast", Crash: &simulation.Crash{Write: 3, When: apiserver.AfterResponse}}},
			Old:   `childHistory{complete: true,`, New: `childHistory{complete: !mutated("traced-child-fails-fast"),`,
		},
		{
			Name: "untraced-not-stored", Description: "a run fails fast for a missing child before its status names that child", CaughtBy: "I26",
			Dir: "internal/engine/pipelinerun", Plans: workloadOnly(simulation.LostChildHistory),
			Old: `if !runinfo.IsUntraced(p.Run, name) {`, New: `if !runinfo.IsUntraced(p.Run, name) && !mutated("untraced-not-stored") {`,
		},
		{
			Name: "untraced-verdict-dropped", Description: "a run that has failed fast for a missing child later reports that task as skipped", CaughtBy: "I26",
			Dir: "internal/engine/pipelinerun", Plans: workloadOnly(simulation.LostChildHistory),
			Old: `if runinfo.IsUntraced(p.Run, s.Name) {`, New: `if runinfo.IsUntraced(p.Run, s.Name) && !mutated("untraced-verdict-dropped") {`,
		},
		{
			Name: "results-without-child", Description: "a matrix publishes results that lack those of a missing child", CaughtBy: "I29",
			Dir: "internal/engine/pipelinerun/dag", Plans: []simulation.Plan{{Seed: 140508, Workload: simulation.Controls, Chaos: 1}},
			Old: `slices.ContainsFunc(t.Runs, d.IsMissing)`, New: `slices.ContainsFunc(t.Runs, d.IsMissing) && !mutated("results-without-child")`,
		},
		{ // I16 allows a PipelineRun to fail if the API server has no history of its missing children.
			Name: "child-history-ignored", Description: "a crash just before a child is created fails its task, although the history shows no child",
			CaughtBy: "I16", Dir: "internal/engine/pipelinerun", Compare: true,
			Plans: []simulation.Plan{
				{Seed: seed, Workload: "pipeline: finally after a failure", Crash: &simulation.Crash{Write: 1, When: apiserver.AfterResponse}},
				{Seed: seed, Workload: "pipeline: finally after a failure", Crash: &simulation.Crash{Write: 2, When: apiserver.AfterResponse}},
			},
			Old: `if errors.Is(err, runclient.ErrNoHistory) ||`, New: `if mutated("child-history-ignored") || errors.Is(err, runclient.ErrNoHistory) ||`,
		},
		{ // I16 allows a PipelineRun to fail if a 410 ends the replay of that history.
			Name: "interrupted-history-lost", Description: "a task fails because the replay of its child's history was interrupted", CaughtBy: "I16",
			Dir: "internal/engine/runclient", Plans: workloadOnly(simulation.InterruptedChildHistory),
			Old: `if time.Now().Before(timeout) || ctx.Err() != nil {`,
			New: `if (time.Now().Before(timeout) || ctx.Err() != nil) && !mutated("interrupted-history-lost") {`,
		},
		{ // I30b allows a timeout if the kubelet's report is more than ten minutes late.
			Name: "report-wait-short", Description: "a task waits only nine minutes for its kubelet's report", CaughtBy: "I30b",
			Dir: "internal/engine/taskrun/planner", Plans: workloadOnly(simulation.LateReports),
			Old: `	wait := reportWait
`,
			New: `	wait := reportWait
	if mutated("report-wait-short") {
		wait -= time.Minute
	}
`,
		},
		{ // I16 allows two simultaneous retests to swap their outcomes.
			Name: "neither-reuses", Description: "after a crash, a retest takes its own reservation for the other retest's", CaughtBy: "I16",
			Dir: "internal/engine/features/rerun", Plans: crashes, Compare: true,
			Old: `continuedBy(source), "/"); `,
			New: `continuedBy(source)+map[bool]string{true: "-other"}[mutated("neither-reuses") && continuedBy(source) != ""], "/"); `,
		},
		{ // I17b dates the arrival of a run that the process knows only from a list at the run's start.
			Name: "listed-overtakes", Description: "a run that was queued before a restart does not wait for an older run that is resolving", CaughtBy: "I17b",
			Dir: "internal/engine/features/concurrency", Plans: workloadOnly(simulation.QueuedAcrossRestart),
			Old: `	var older string
	free := g.hasFreeSlotLocked(group, q, m)
	if free {`,
			New: `	var older string
	free := g.hasFreeSlotLocked(group, q, m)
	if listed := mutationFirstValue([2]any{g, m.UID}, m.conditionMessage != ""); free && !(listed && mutated("listed-overtakes")) {`,
		},
		{ // I19 allows a new PVC if each task that succeeded runs again.
			Name: "new-pvc-for-one-task", Description: "a rerun that reuses only one task gets a new PVC", CaughtBy: "I19",
			Dir: "internal/engine/rerunplan", Plans: history(3),
			Old: `if !claim.uploaded && !v.reusedTasksUse(claim) {`,
			New: `if !claim.uploaded && !v.reusedTasksUse(claim) || mutated("new-pvc-for-one-task") && len(plan.Reused) == 1 {`,
		},
		{ // I19 allows a rerun to repeat every task if its Pipeline has changed.
			Name: "edit-imagined", Description: "a rerun repeats every task because of an edit that nobody has made", CaughtBy: "I19",
			Dir: "internal/engine/features/rerun", Plans: workloadOnly("rerun"),
			Old: `rerunplan.RanPipeline(p.Run, s.Run.Status.PipelineSpec) {`,
			New: `rerunplan.RanPipeline(p.Run, s.Run.Status.PipelineSpec) && !mutated("edit-imagined") {`,
		},
		{ // That also holds if the edit is undone while the rerun is queued.
			Name: "undone-edit-unannounced", Description: "a rerun repeats every task because of an undone edit, and no longer says so", CaughtBy: "I19",
			Dir: "internal/engine/features/rerun", Plans: []simulation.Plan{{Seed: 141103, Workload: simulation.Deployments, Chaos: 1}},
			Old: `	recordNestedPipeline(p, started)`,
			New: `	if recordNestedPipeline(p, started); mutated("undone-edit-unannounced") { delete(started.Status.Annotations, crds.StatusNotReused) }`,
		},
		{ // I29 allows a version of the Pipeline that was replaced after the run's creation.
			Name: "pipeline-outdated", Description: "a run executes a version of its Pipeline that was replaced before its creation", CaughtBy: "I29",
			Dir: "internal/engine/pipelinerun", Plans: deployments(36),
			Old: `crds.KindPipeline, from, p.GetPipeline)
	}
	return err`,
			New: `crds.KindPipeline, from, p.GetPipeline)
	}
	if mutated("pipeline-outdated") && p.Pipeline != nil {
		p.Pipeline = mutationFirstValue([2]any{p.r, p.Pipeline.UID}, p.Pipeline)
	}
	return err`,
		},
		{ // I36 allows a superseded run to fail.
			Name: "superseded-passes", Description: "a superseded run passes, although a full run fails", CaughtBy: "I36",
			Dir: "internal/engine/pipelinerun/runstatus", Plans: deployments(1),
			Old: `	status.CompletionTime = timing.CompletionTime(b.Now, *status.StartTime)
`,
			New: `	status.CompletionTime = timing.CompletionTime(b.Now, *status.StartTime)
	if mutated("superseded-passes") && b.Run.Spec.Status != "" {
		condition = succeededCondition(crds.PipelineRunReasonSuccessful, "")
	}
`,
		},
		{ // I36 allows a run that a fault delays to get the Pipeline's next version, or to find another run's deployment.
			Name: "slow-run-passes", Description: "a run that a fault has delayed passes, although a full run fails", CaughtBy: "I36",
			Dir: "internal/engine/pipelinerun/runstatus", Plans: []simulation.Plan{simulation.RandomPlan(simulation.Deployments, 1)},
			Old: `	delete(status.Annotations, crds.StatusNamedMatrices)
`,
			New: `	delete(status.Annotations, crds.StatusNamedMatrices)
	if mutated("slow-run-passes") && b.Run.Spec.Status == "" && b.Now.Sub(b.Run.CreationTimestamp.Time) > 75*time.Second {
		condition = succeededCondition(crds.PipelineRunReasonSuccessful, "")
	}
`,
		},
		{ // I33 allows the refusal of a rerun whose source was refused.
			Name: "second-rerun-refused", Description: "a rerun is refused because its source was a rerun", CaughtBy: "I33",
			Dir: "internal/engine/rerunplan", Plans: history(115),
			Old: `len(source.Status.ChildReferences) == 0 && !IsRerun(source):`,
			New: `len(source.Status.ChildReferences) == 0 && !IsRerun(source),
		source.Annotations[crds.AnnotationRerunOf] != "" && mutated("second-rerun-refused"):`,
		},
		{ // I25 gives a controller time to recover from a restart with a stale cache.
			Name: "gives-way-late", Description: "waiting pods do not give way for three minutes after a restart", CaughtBy: "I25",
			Dir: "internal/engine/features/prestart", Plans: []simulation.Plan{
				{Seed: seed, Workload: simulation.LateQuota, StaleRestart: &simulation.StaleRestart{Resource: "taskruns", Seen: 2, Lost: 4}},
			},
			Old: `	if m.caches.podsByRun.Len(key) == 0 {`,
			New: `	restarted, left := mutationFirstValue("the first process", m) != m, 3*time.Minute-time.Since(mutationFirstValue(m, time.Now()))
	if mutated("gives-way-late") && restarted && left > 0 {
		return left
	}
	if m.caches.podsByRun.Len(key) == 0 {`,
		},
	}
}
