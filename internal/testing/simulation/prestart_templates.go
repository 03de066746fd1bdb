package simulation

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

func prestartTemplates() []pipelineTemplate { //nolint:ireturn // The slice holds functions, not interfaces.
	return []pipelineTemplate{
		chainOfResults, resultWithReference, fanIn, failureBeforeTwoTasks, retriedSuccessor, matrixSuccessor, successorTimesOut,
		fromPipeline, failsWithFinally, withSkippedTask, outOfTime,
	}
}

// consumer returns a task that uses the value in an argument, a variable and a script. Its result
// is the value as the script saw it, followed by the task's name.
func consumer(name, value string, work time.Duration) crds.PipelineTask {
	t := withParam(pipelineTask(name, sleeping(work), "$(params.p)"), value)
	t.TaskSpec.Steps[0].Env = []corev1.EnvVar{{Name: "FIXED", Value: "fixed"}, {Name: "LATE", Value: "<$(params.p)>"}}
	t.TaskSpec.Steps = append(t.TaskSpec.Steps, crds.Step{
		Name: "script", Image: "registry.example.com/busybox", Script: "#!/bin/sh\nresult=r=$(params.p)" + name + "\n",
	})
	return t
}

func resultOf(task string) []crds.PipelineResult {
	return []crds.PipelineResult{{Name: "r", Value: crds.NewString("$(tasks." + task + ".results.r)")}}
}

// chainOfResults passes a result containing "$$" through three tasks. The kubelet unescapes "$$" everywhere except in scripts.
func chainOfResults(draw draw) (crds.PipelineRunSpec, Expect) {
	work := draw(2*time.Second, 6*time.Second, "work")
	return executes(crds.PipelineSpec{
		Tasks: []crds.PipelineTask{
			pipelineTask("a", sleeping(work), `result=r="$$$$a`), consumer("b", "$(tasks.a.results.r)", work), consumer("c", "$(tasks.b.results.r)", 0),
		},
		Results: resultOf("c"),
	}), Expect{Reason: succeeded, Work: 2 * work, Runs: map[string]int{"a": 1, "b": 1, "c": 1}, Results: `r="$$abc`}
}

// resultWithReference passes on a result with a $(VAR) reference. Only the kubelet can expand that, so the prestarted pod must be replaced.
func resultWithReference(draw draw) (crds.PipelineRunSpec, Expect) {
	work := draw(2*time.Second, 6*time.Second, "work")
	return executes(crds.PipelineSpec{
		Tasks:   []crds.PipelineTask{pipelineTask("a", sleeping(work), "result=r=$$(FIXED)"), consumer("b", "$(tasks.a.results.r)", 0)},
		Results: resultOf("b"),
	}), Expect{Reason: succeeded, Work: work, Runs: map[string]int{"a": 1, "b": 1}, Results: "r=$(FIXED)b"}
}

func fanIn(draw draw) (crds.PipelineRunSpec, Expect) {
	left, right := draw(0, 6*time.Second, "left"), draw(0, 6*time.Second, "right")
	return executes(crds.PipelineSpec{
		Tasks: []crds.PipelineTask{
			pipelineTask("left", sleeping(left), "result=r=l"), pipelineTask("right", sleeping(right), "result=r=r"),
			consumer("join", "$(tasks.left.results.r)$(tasks.right.results.r)", 0),
		},
		Results: resultOf("join"),
	}), Expect{Reason: succeeded, Work: left + right, Runs: map[string]int{"left": 1, "right": 1, "join": 1}, Results: "r=lrjoin"}
}

// failureBeforeTwoTasks fails in its first task, while two later tasks have prestarted pods.
func failureBeforeTwoTasks(draw draw) (crds.PipelineRunSpec, Expect) {
	work := draw(2*time.Second, 6*time.Second, "work")
	return executes(crds.PipelineSpec{Tasks: []crds.PipelineTask{
		pipelineTask("bad", sleeping(work), "exit=3"), after(pipelineTask("never"), "bad"), consumer("neither", "$(tasks.bad.results.r)", 0),
	}}), Expect{Reason: string(crds.PipelineRunReasonFailed), Work: work, Runs: map[string]int{"bad": 1}}
}

// retriedSuccessor returns a pipeline in which a task fails in its prestarted pod and is retried, while the next task's prestarted pod waits.
func retriedSuccessor(draw draw) (crds.PipelineRunSpec, Expect) {
	spec, expect := secondTry(draw)
	shaky := after(spec.PipelineSpec.Tasks[0], "top")
	spec.PipelineSpec.Tasks = []crds.PipelineTask{pipelineTask("top", "sleep=2s"), shaky, consumer("last", "$(tasks.shaky.results.r)", 0)}
	expect.Runs["top"], expect.Runs["last"] = 1, 1
	return spec, expect
}

func matrixSuccessor(draw draw) (crds.PipelineRunSpec, Expect) {
	spec, expect := smallMatrix(draw)
	each := after(spec.PipelineSpec.Tasks[0], "top")
	spec.PipelineSpec.Tasks = []crds.PipelineTask{pipelineTask("top", "sleep=2s"), each, after(pipelineTask("last"), "each")}
	expect.Runs["top"], expect.Runs["last"] = 1, 1
	return spec, expect
}

// successorTimesOut returns a pipeline in which a prestarted pod waits for the previous task for longer than its own task's timeout.
func successorTimesOut(draw draw) (crds.PipelineRunSpec, Expect) {
	work := draw(30*time.Second, 90*time.Second, "work")
	endless := after(pipelineTask("endless", sleeping(time.Hour)), "top")
	endless.Timeout = &metav1.Duration{Duration: 10 * time.Second}
	return executes(crds.PipelineSpec{Tasks: []crds.PipelineTask{pipelineTask("top", sleeping(work)), endless, after(pipelineTask("never"), "endless")}}),
		Expect{Reason: string(crds.PipelineRunReasonFailed), Work: work + 10*time.Second, TaskWork: work, Runs: map[string]int{"top": 1, "endless": 1}}
}
