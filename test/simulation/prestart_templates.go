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

// consumer returns a task that takes the value as a param and uses the param in a step's args, an environment variable and a script.
// The script writes the param, followed by the task's name, as the task's result.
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

// resultWithReference returns a pipeline that passes a result containing $(VAR) to the next task. The kubelet expands $(VAR) only in a pod's spec,
// so the controller must replace the pod that it created before the result was known.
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

// failureBeforeTwoTasks returns a pipeline whose first task fails after the pods of two later tasks have been created in advance.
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

// successorTimesOut returns a pipeline whose second task times out after 10 s. That task's pod is created early and first waits at least 30 s.
func successorTimesOut(draw draw) (crds.PipelineRunSpec, Expect) {
	work := draw(30*time.Second, 90*time.Second, "work")
	endless := after(pipelineTask("endless", sleeping(time.Hour)), "top")
	endless.Timeout = &metav1.Duration{Duration: 10 * time.Second}
	return executes(crds.PipelineSpec{Tasks: []crds.PipelineTask{pipelineTask("top", sleeping(work)), endless, after(pipelineTask("never"), "endless")}}),
		Expect{Reason: string(crds.PipelineRunReasonFailed), Work: work + 10*time.Second, TaskWork: work, Runs: map[string]int{"top": 1, "endless": 1}}
}
