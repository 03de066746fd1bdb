package simulation

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

// pipelineTemplates returns the kinds of PipelineRun that the default workload chooses from. Keep each small, because the workload creates many runs.
func pipelineTemplates() []template {
	return []template{fromPipeline, forked, secondTry, failsWithFinally, withSkippedTask, outOfTime, smallMatrix}
}

// prestartTemplates returns the kinds of PipelineRun that the Prestart workload chooses from.
func prestartTemplates() []template {
	return []template{
		chainOfResults, resultWithReference, fanIn, failureBeforeTwoTasks, retriedSuccessor, matrixSuccessor, successorTimesOut,
		fromPipeline, failsWithFinally, withSkippedTask, outOfTime,
	}
}

// fromPipeline returns a PipelineRun that refers to the Pipeline "release" in its namespace.
func fromPipeline(draw draw) manifest {
	work := draw(0, 4*time.Second, "work")
	spec := crds.PipelineRunSpec{PipelineRef: &crds.PipelineRef{Name: "release"}, Params: params("words", sleeping(work), "token", canary)}
	return manifest{pipeline: &spec, expect: Expect{Reason: succeeded, Work: 2 * work, Runs: once("find", "build"), Results: "found=42"}}
}

// releasePipeline returns the Pipeline that fromPipeline refers to. It uses the Task "build".
func releasePipeline(ns string) *crds.Pipeline {
	build := referringTask("build", crds.TaskRef{Name: "build"}).after("find")
	build.Params = params("words", "$(params.words)", "token", "$(params.token)")
	m := pipelineRun(pipelineTask("find", "$(params.p)", "result=r=42").withParam("$(params.words)"), build).withResult("found", "$(tasks.find.results.r)")
	m.spec().Params = crds.ParamSpecs{{Name: "words"}, {Name: "token"}}
	return &crds.Pipeline{ObjectMeta: named(ns, "release"), Spec: *m.spec()}
}

func forked(draw draw) manifest {
	work := draw(0, 3*time.Second, "work")
	return pipelineRun(
		pipelineTask("left", sleeping(work)).withParam("$(tasks.top.results.r)"),
		pipelineTask("right").after("top"),
		pipelineTask("top", sleeping(work), "result=r=t"),
	).expecting(Expect{Reason: succeeded, Work: 2 * work, Runs: once("top", "left", "right")})
}

func secondTry(draw draw) manifest {
	work := draw(0, 3*time.Second, "work")
	return pipelineRun(pipelineTask("shaky", sleeping(work), "exit=5", countsAttempts, "result=r=$(context.task.retry-count)", "until=1").withRetries(2)).
		withResult("attempt", "$(tasks.shaky.results.r)").
		expecting(Expect{Reason: succeeded, Work: 3*work + 2*startOfPod, Runs: once("shaky"), Results: "attempt=1"})
}

func failsWithFinally(draw draw) manifest {
	work := draw(0, 3*time.Second, "work")
	return pipelineRun(pipelineTask("bad", sleeping(work), "exit=3"), pipelineTask("never").after("bad")).
		withFinally(pipelineTask("clean", "result=r=$(params.p)").withParam("$(tasks.bad.status) $(tasks.status)")).
		withResult("told", "$(finally.clean.results.r)").
		expecting(Expect{Reason: "Failed", Work: work, Runs: once("bad", "clean"), Results: "told=Failed Failed"})
}

// guarded returns a task that is skipped, because its when expression does not match the result of the task "top".
func guarded(words ...string) taskBuilder {
	t := pipelineTask("guarded", words...)
	t.When = crds.WhenExpressions{{Input: "$(tasks.top.results.r)", Operator: crds.WhenIn, Values: []string{"other"}}}
	return t
}

func withSkippedTask(draw draw) manifest {
	work := draw(0, 3*time.Second, "work")
	return pipelineRun(pipelineTask("top", sleeping(work), "result=r=t"), guarded(), pipelineTask("rest").after("guarded")).
		withFinally(pipelineTask("clean")).
		expecting(Expect{Reason: "Completed", Work: work, Runs: once("top", "rest", "clean")})
}

func outOfTime(draw draw) manifest {
	limit := draw(3*time.Second, 9*time.Second, "limit").Round(time.Second)
	m := pipelineRun(pipelineTask("endless", sleeping(time.Hour)), pipelineTask("never").after("endless"))
	m.pipeline.Timeouts = &crds.TimeoutFields{Pipeline: duration(limit)}
	return m.expecting(Expect{Reason: string(crds.PipelineRunReasonTimedOut), Work: limit, Runs: once("endless")})
}

func smallMatrix(draw draw) manifest {
	work := draw(0, 3*time.Second, "work")
	return pipelineRun(pipelineTask("each", sleeping(work), "result=r=$(params.os)").withMatrix("os", "linux", "mac")).
		withResult("second", "$(tasks.each.results.r[1])").
		expecting(Expect{Reason: succeeded, Work: work, Runs: map[string]int{"each": 2}, Results: "second=mac"})
}

// consumer returns a task whose param p is set to value. The task uses the param in a step's args, in an environment variable and in a script.
// The script writes the task's result: the param's value, followed by the task's name.
func consumer(name, value string, work time.Duration) taskBuilder {
	t := pipelineTask(name, sleeping(work), "$(params.p)").withParam(value)
	t.TaskSpec.Steps[0].Env = []corev1.EnvVar{{Name: "FIXED", Value: "fixed"}, {Name: "LATE", Value: "<$(params.p)>"}}
	t.TaskSpec.Steps = append(t.TaskSpec.Steps, scriptStep("result=r=$(params.p)"+name))
	return t
}

// chainOfResults passes a result containing "$$" through three tasks. The kubelet unescapes "$$" everywhere except in scripts.
func chainOfResults(draw draw) manifest {
	work := draw(2*time.Second, 6*time.Second, "work")
	return pipelineRun(
		pipelineTask("a", sleeping(work), `result=r="$$$$a`), consumer("b", "$(tasks.a.results.r)", work), consumer("c", "$(tasks.b.results.r)", 0),
	).withResult("r", "$(tasks.c.results.r)").expecting(Expect{Reason: succeeded, Work: 2 * work, Runs: once("a", "b", "c"), Results: `r="$$abc`})
}

// resultWithReference returns a PipelineRun that passes a result containing $(VAR) to the next task. That task's pod is created before the result is known.
// The kubelet expands $(VAR) only in a pod's spec, so the controller must replace the pod with one whose spec contains the result.
func resultWithReference(draw draw) manifest {
	work := draw(2*time.Second, 6*time.Second, "work")
	return pipelineRun(pipelineTask("a", sleeping(work), "result=r=$$(FIXED)"), consumer("b", "$(tasks.a.results.r)", 0)).
		withResult("r", "$(tasks.b.results.r)").
		expecting(Expect{Reason: succeeded, Work: work, Runs: once("a", "b"), Results: "r=$(FIXED)b"})
}

func fanIn(draw draw) manifest {
	left, right := draw(0, 6*time.Second, "left"), draw(0, 6*time.Second, "right")
	return pipelineRun(
		pipelineTask("left", sleeping(left), "result=r=l"), pipelineTask("right", sleeping(right), "result=r=r"),
		consumer("join", "$(tasks.left.results.r)$(tasks.right.results.r)", 0),
	).withResult("r", "$(tasks.join.results.r)").
		expecting(Expect{Reason: succeeded, Work: left + right, Runs: once("left", "right", "join"), Results: "r=lrjoin"})
}

// failureBeforeTwoTasks returns a PipelineRun whose first task fails after the pods of two later tasks have been created in advance.
func failureBeforeTwoTasks(draw draw) manifest {
	work := draw(2*time.Second, 6*time.Second, "work")
	return pipelineRun(pipelineTask("bad", sleeping(work), "exit=3"), pipelineTask("never").after("bad"), consumer("neither", "$(tasks.bad.results.r)", 0)).
		expecting(Expect{Reason: "Failed", Work: work, Runs: once("bad")})
}

// retriedSuccessor returns a PipelineRun in which a task fails and is retried. Meanwhile the next task's pod, created in advance, waits.
func retriedSuccessor(draw draw) manifest {
	return secondTry(draw).between(consumer("last", "$(tasks.shaky.results.r)", 0))
}

func matrixSuccessor(draw draw) manifest {
	return smallMatrix(draw).between(pipelineTask("last").after("each"))
}

// between turns a one-task pipeline into three tasks: a new task "top", the existing task, and the task passed as last.
func (m manifest) between(last taskBuilder) manifest {
	middle := taskBuilder{m.spec().Tasks[0]}.after("top")
	m.spec().Tasks, m.expect.Runs = nil, merged(m.expect.Runs, once("top", last.Name))
	return m.withTasks(pipelineTask("top", "sleep=2s"), middle, last)
}

// successorTimesOut returns a PipelineRun whose second task times out after 10 s. That task's pod is created in advance, and waits
// at least 30 s for the first task to finish.
func successorTimesOut(draw draw) manifest {
	work := draw(30*time.Second, 90*time.Second, "work")
	return pipelineRun(
		pipelineTask("top", sleeping(work)),
		pipelineTask("endless", sleeping(time.Hour)).after("top").withTimeout(10*time.Second),
		pipelineTask("never").after("endless"),
	).expecting(Expect{Reason: "Failed", Work: work + 10*time.Second, TaskWork: work, Runs: once("top", "endless")})
}
