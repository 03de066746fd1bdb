package simulation

import (
	"fmt"
	"time"

	"millrace/crds"
	"millrace/test/simulation/kubelet"
)

// LostFilesScenario names the scenario in which tasks with onError: continue save or lose their workspace files.
const LostFilesScenario = "lost files"

func lostFiles() Workload {
	evicted := kubelet.PodFault{Kind: "evicted", After: 4 * time.Second}
	return Workload{
		Name: LostFilesScenario, Duration: 2 * time.Minute, registry: true,
		PodFaults: map[string]kubelet.PodFault{
			"lost-first-pod": evicted, "before-finally-first-pod": evicted, "nested-in-first-pod": evicted,
			"pull-first-pod": {Kind: kubelet.PullFails}, "push-first-pod": {Kind: kubelet.PushFails}, "conflict-last-pod": {Kind: kubelet.FilesConflict},
		},
		Users: func(w *World) {
			first, next, last := pipelineTask("first", "sleep=5s").ignoringFailure(), pipelineTask("next"), pipelineTask("last")
			w.submits(soon, "blue", "timeout", ignoredFailure("hang", true, true))
			w.submits(soon, "blue", "lost", passingFiles(pipelineRun(first, next.after("first")).withFinally(last)))
			w.submits(soon, "blue", "nested", passingFiles(pipelineRun(nestedTask("in", passingFiles(pipelineRun(first))), next.after("in"))))
			w.submits(soon, "blue", "before-finally", passingFiles(pipelineRun(first).withFinally(last)))
			w.submits(soon, "blue", "conflict", passingFiles(pipelineRun(first).withFinally(last)))
			w.submits(soon, "blue", "pull", passingFiles(pipelineRun(first)))
			w.submits(soon, "blue", "push", passingFiles(pipelineRun(first)))
			w.allowNestedPipelines()
		},
	}
}

// ignoredFailureUsers adds runs whose first task has onError: continue and may fail. Any later tasks use that task's workspace files.
// The other workloads rarely produce this case.
func ignoredFailureUsers(w *World) {
	for i, word := range []string{"hang", "hang", "oom", "exit=3", "exit=0", "exit=0"} {
		d := w.dice(fmt.Sprint("ignored-", i))
		w.submits(d.delay(0, w.workload.Duration, "created"), "files", d.name, ignoredFailure(word, d.happens(0.6, "next"), d.happens(0.6, "finally")))
	}
}

// ignoredFailure returns a pipeline whose first task has onError: continue. The word argument, such as "hang" or "exit=3", sets how that task's step ends. The
// PipelineRun is expected to succeed, because even a failed task saves its workspace files.
func ignoredFailure(word string, hasNext, hasFinally bool) manifest {
	first := pipelineTask("first", "sleep=8s", word).ignoringFailure()
	if word == "hang" {
		first = first.withTimeout(15 * time.Second)
	}
	m := pipelineRun(first)
	if hasNext {
		m = m.withTasks(pipelineTask("next").after("first"))
	}
	if hasFinally {
		m = m.withFinally(pipelineTask("last"))
	}
	return passingFiles(m)
}

// passingFiles gives every task of a pipeline the workspace "files", and expects each to run once.
func passingFiles(m manifest) manifest {
	m.expect = Expect{Reason: succeeded, Work: 15 * time.Second, TaskWork: 15 * time.Second, Runs: once()}
	m.spec().Workspaces = []crds.PipelineWorkspaceDeclaration{{Name: filesWorkspace}}
	for _, tasks := range [][]crds.PipelineTask{m.spec().Tasks, m.spec().Finally} {
		for i, t := range tasks {
			tasks[i].Workspaces, m.expect.Runs[t.Name] = []crds.WorkspacePipelineTaskBinding{{Name: filesWorkspace}}, 1
			if t.TaskSpec != nil {
				t.TaskSpec.Workspaces = []crds.WorkspaceDeclaration{{Name: filesWorkspace}}
			}
		}
	}
	return m.withVolume(filesWorkspace)
}
