package mutation

import (
	"millrace/test/simulation"
	"millrace/test/simulation/schedule"
)

// controlPlans returns simulation plans that run the workload named "controls" with several seeds and no random faults.
func controlPlans() (plans []simulation.Plan) {
	for seed := range schedule.Seed(3) {
		plans = append(plans, simulation.Plan{Seed: seed + 1, Workload: simulation.Controls})
	}
	return plans
}

func controlMutations() []Mutation {
	return []Mutation{
		{
			Name: "fail-fast-cancels-none", Description: "fail fast lets the other tasks run on", CaughtBy: "I26",
			Dir: "internal/engine/pipelinerun", Plans: workloadOnly("controls: fail fast"),
			Old: `case !t.Final && d.FailedFirst != "":`,
			New: `case !t.Final && d.FailedFirst != "" && !mutated("fail-fast-cancels-none"):`,
		},
		{
			Name: "fail-fast-always", Description: "a run fails fast without the annotation", CaughtBy: "I26",
			Dir: "internal/engine/pipelinerun", Plans: controlPlans(),
			Old: `if !d.Controls.FailFast ||`,
			New: `if !d.Controls.FailFast && !mutated("fail-fast-always") ||`,
		},
		{
			Name: "invalid-skips-finally", Description: "a run that fails fast for an invalid task does not run finally", CaughtBy: "I26",
			Dir: "internal/engine/pipelinerun", Plans: workloadOnly("controls: fail fast for a missing result"),
			Old: `	plan := cancelStoppedTasks(p.DAG)
`,
			New: `	if t := p.DAG.Task(p.DAG.FailedFirst); mutated("invalid-skips-finally") && t != nil && t.State == dag.Invalid {
		return p.failRun(failure.Invalid("%s", t.Problem))
	}
	plan := cancelStoppedTasks(p.DAG)
`,
		},
		{
			Name: "run-limit-exceeded", Description: "a run gets one child more than max-parallel", CaughtBy: "I27",
			Dir: "internal/engine/pipelinerun", Plans: workloadOnly("controls: parallelism"),
			Old: `t.PipelineTask, d.UsedSlots,`,
			New: `t.PipelineTask, d.UsedSlots-map[bool]int{true: 1}[mutated("run-limit-exceeded")],`,
		},
		{
			Name: "matrix-limit-exceeded", Description: "the limit of a matrix ignores its running combinations", CaughtBy: "I27",
			Dir: "internal/engine/pipelinerun", Plans: workloadOnly("controls: parallelism"),
			Old: `t.unfinishedChildren())`,
			New: `map[bool]int{false: t.unfinishedChildren()}[mutated("matrix-limit-exceeded")])`,
		},
		{
			Name: "idle-slot", Description: "a limited run starts no child while another is unfinished", CaughtBy: "I27b",
			Dir: "internal/engine/pipelinerun", Plans: workloadOnly("controls: parallelism"),
			Old: `return d.Controls.FreeSlots(`,
			New: `if mutated("idle-slot") && d.Controls.MaxParallel > 0 { defer func() { free = max(min(free, 1-d.UsedSlots), 0) }() }
	return d.Controls.FreeSlots(`,
		},
		{
			Name: "partial-matrix-succeeds", Description: "a limited matrix succeeds when its started combinations have", CaughtBy: "I27c",
			Dir: "internal/engine/pipelinerun", Plans: workloadOnly("controls: parallelism"),
			Old: `func (t *Task) unstarted() int {`,
			New: `func (t *Task) unstarted() int { if mutated("partial-matrix-succeeds") && len(t.Runs) > 0 { return 0 };`,
		},
		{
			Name: "retry-on-ignored", Description: "a failure is retried although retry-on does not list it", CaughtBy: "I28",
			Dir: "internal/engine/taskrun", Plans: controlPlans(),
			Old: `if cause.ExitCode != 0 &&`,
			New: `if mutated("retry-on-ignored") { return "" }
	if cause.ExitCode != 0 &&`,
		},
		{
			Name: "retry-on-no-codes", Description: "retry-on never matches an exit code", CaughtBy: "I28",
			Dir: "internal/engine/taskrun", Plans: workloadOnly("controls: retry policy"),
			Old: `return r.settings().Rejection(cause)`,
			New: `if mutated("retry-on-no-codes") { cause.ExitCode = 0 }; return r.settings().Rejection(cause)`,
		},
		{
			Name: "rejection-not-retried", Description: "an attempt whose pod is rejected is not retried", CaughtBy: "I28",
			Dir: "internal/engine/taskrun", Plans: workloadOnly("retry after a rejected pod"),
			Old: `return pl.failAttempt(failure.PodCreation(pl.Run, err))`,
			New: `if mutated("rejection-not-retried") { return pl.FailWithoutRetry(failure.PodCreation(pl.Run, err)) }
		return pl.failAttempt(failure.PodCreation(pl.Run, err))`,
		},
		{
			Name: "retry-beside-lost-pod", Description: "a retry starts while the pod on an unreachable node may still run", CaughtBy: "I1b",
			Dir: "internal/engine/taskrun", Plans: workloadOnly("controls: timeout in a partition"),
			Old: `return pod.Spec.NodeName != "" && !IsComplete(pod)`,
			New: `return pod.Spec.NodeName != "" && !IsComplete(pod) && !mutated("retry-beside-lost-pod")`,
		},
		{
			Name: "backoff-constant", Description: "the backoff does not double", CaughtBy: "I28b",
			Dir: "internal/engine/taskrun", Plans: workloadOnly("controls: retry policy"),
			Old: `.Delay(n)`,
			New: `.Delay(map[bool]int{false: n, true: 1}[mutated("backoff-constant")])`,
		},
	}
}
