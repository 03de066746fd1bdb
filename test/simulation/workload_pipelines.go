package simulation

import (
	"fmt"
	"time"

	"millrace/crds"
)

// onePipelineRun returns a Workload.Users function that submits the single run blue/p, and then calls each function in more.
func onePipelineRun(m manifest, more ...func(*World)) func(*World) {
	return func(w *World) {
		w.submits(soon, "blue", "p", m)
		for _, do := range more {
			do(w)
		}
	}
}

// stopsWith returns a function that makes a user stop the PipelineRun blue/p, by setting its spec.status.
func stopsWith(status string) func(*World) {
	return func(w *World) { w.run("pipelineruns", "blue", "p").stops(recovered, status) }
}

func pipelineWorkloads() []Workload {
	fanOut := pipelineRun().expecting(Expect{Reason: succeeded, Runs: once()})
	for i := range 20 {
		fanOut = fanOut.withTasks(pipelineTask(fmt.Sprint("t", i), "sleep=3s"))
		fanOut.expect.Runs[fmt.Sprint("t", i)] = 1
	}
	list := pipelineTask("list", "sleep=2s", `result=r=["a","b"]`)
	list.TaskSpec.Results[0].Type = crds.ParamTypeArray
	clean, long := pipelineTask("clean", "sleep=1s"), pipelineTask("a", "sleep=30m")
	inner := pipelineRun(
		pipelineTask("one", "sleep=3s", "result=r=1"),
		pipelineTask("two", "sleep=3s", "result=r=$(params.p)2").withParam("$(tasks.one.results.r)"),
	).withFinally(clean).withResult("both", "$(tasks.two.results.r)")
	return []Workload{
		{Name: "pipeline: fan-out", Users: onePipelineRun(fanOut)},
		{Name: "pipeline: diamond", Users: onePipelineRun(pipelineRun(
			pipelineTask("join", "sleep=1s", "result=r=joined").after("left", "right"),
			pipelineTask("left", "sleep=2s", "result=r=$(params.p)l").withParam("$(tasks.top.results.r)"),
			pipelineTask("right", "sleep=3s", "result=r=$(params.p)r").withParam("$(tasks.top.results.r)"),
			pipelineTask("top", "sleep=2s", "result=r=t"),
			guarded("sleep=1s"),
		).withResult("both", "$(tasks.left.results.r)$(tasks.right.results.r)").
			expecting(Expect{Reason: "Completed", Runs: once("top", "left", "right", "join"), Results: "both=tltr"}))},
		{Name: "pipeline: finally after a failure", Users: onePipelineRun(
			pipelineRun(pipelineTask("bad", "sleep=2s", "exit=3"), pipelineTask("slow", "sleep=6s"), pipelineTask("never").after("bad")).
				withFinally(pipelineTask("clean", "sleep=1s", "result=r=$(params.p)").withParam("$(tasks.bad.status) $(tasks.status)")).
				withResult("told", "$(finally.clean.results.r)").
				expecting(Expect{Reason: "Failed", Runs: once("bad", "slow", "clean"), Results: "told=Failed Failed"}))},
		{Name: "pipeline: retries", Users: onePipelineRun(pipelineRun(
			pipelineTask("shaky", "sleep=1s", "exit=5", countsAttempts, "until=1").withRetries(2),
			pipelineTask("next", "sleep=1s").after("shaky"),
		).expecting(Expect{Reason: succeeded, Runs: once("shaky", "next")}))},
		{Name: "pipeline: matrix", Users: onePipelineRun(pipelineRun(
			pipelineTask("each", "sleep=2s", "result=r=$(params.os)").withMatrix("os", "linux", "mac", "bsd"),
			pipelineTask("gather", "sleep=1s").withParam("$(tasks.each.results.r[*])"),
		).withResult("all", "$(tasks.each.results.r[1])").
			expecting(Expect{Reason: succeeded, Runs: map[string]int{"each": 3, "gather": 1}, Results: "all=mac"}))},
		{Name: "pipeline: a result is too short", Users: onePipelineRun(
			pipelineRun(pipelineTask("slow", "sleep=20s"), list, pipelineTask("third").withParam("$(tasks.list.results.r[2])")).
				withFinally(pipelineTask("clean")).
				expecting(Expect{Reason: string(crds.PipelineRunReasonFailedValidation), Runs: once("slow", "list", "clean")}))},
		{Name: "pipeline: cancel", Users: onePipelineRun(
			pipelineRun(long, pipelineTask("b", "sleep=30m"), pipelineTask("c").after("a")).withFinally(clean).
				expecting(Expect{Reason: "Cancelled", Runs: once("a", "b")}),
			stopsWith(cancelAll))},
		{Name: "pipeline: cancel and run finally", Users: onePipelineRun(
			pipelineRun(long, pipelineTask("c").after("a")).withFinally(clean).expecting(Expect{Reason: "Cancelled", Runs: once("a", "clean")}),
			stopsWith(cancelRunFinally))},
		{Name: "pipeline: a pipeline within", Users: onePipelineRun(pipelineRun(
			pipelineTask("before", "sleep=1s"),
			nestedTask("within", inner).after("before"),
			pipelineTask("behind", "sleep=1s", "result=r=$(params.p)").withParam("$(tasks.within.results.both)"),
		).withResult("told", "$(tasks.behind.results.r)").
			expecting(Expect{Reason: succeeded, Runs: once("before", "within", "behind"), Results: "told=12"}),
			(*World).allowNestedPipelines)},
		{Name: "pipeline: a pipeline within is cancelled", Users: onePipelineRun(
			pipelineRun(nestedTask("within", pipelineRun(long))).expecting(Expect{Reason: "Cancelled", Runs: once("within")}),
			(*World).allowNestedPipelines, stopsWith(cancelAll))},
		{Name: "pipeline: from a repository", Users: onePipelineRun(
			remotePipeline(repositoryFile(gitResolver, "pipeline.yaml")).expecting(Expect{Reason: succeeded, Runs: once("by-git"), Results: "r=fetched"}),
			(*World).startGitResolver)},
		{Name: "pipeline: restart in the middle", Users: onePipelineRun(pipelineRun(
			pipelineTask("one", "sleep=4s", "result=r=1"),
			pipelineTask("two", "sleep=4s").withParam("$(tasks.one.results.r)"),
			pipelineTask("three", "sleep=1s").after("two"),
		).expecting(Expect{Reason: succeeded, Runs: once("one", "two", "three")}),
			func(w *World) { w.restarts(soon + 7*time.Second) })},
	}
}
