package simulation

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/test/simulation/kubelet"
)

// LostFilesScenario names the scenario in which tasks with onError: continue save or lose their workspace files.
const LostFilesScenario = "lost files"

const filesNamespace = "files"

func lostFiles() Workload {
	evicted := kubelet.PodFault{Kind: "evicted", After: 4 * time.Second}
	return Workload{
		Name: LostFilesScenario, Duration: 2 * time.Minute, registry: true,
		PodFaults: map[string]kubelet.PodFault{
			"lost-first-pod": evicted, "before-finally-first-pod": evicted, "nested-in-first-pod": evicted,
			"pull-first-pod": {Kind: kubelet.PullFails}, "push-first-pod": {Kind: kubelet.PushFails}, "conflict-last-pod": {Kind: kubelet.FilesConflict},
		},
		Users: func(w *World) {
			w.account("blue")
			w.flags(map[string]string{"enable-api-fields": "alpha"})
			quick, next, last := ignored("sleep=5s"), withFiles(after(pipelineTask("next"), "first")), withFiles(pipelineTask("last"))
			nested := crds.PipelineTask{Name: "in", PipelineSpec: new(filesPipeline([]crds.PipelineTask{quick})), Workspaces: quick.Workspaces}
			w.createsPipeline(soon, "blue", "timeout", ignoredFailure("hang", true, true))
			w.createsPipeline(soon, "blue", "lost", withFilesPipeline([]crds.PipelineTask{quick, next}, last))
			w.createsPipeline(soon, "blue", "nested", withFilesPipeline([]crds.PipelineTask{nested, after(next, "in")}))
			for _, name := range []string{"before-finally", "conflict"} {
				w.createsPipeline(soon, "blue", name, withFilesPipeline([]crds.PipelineTask{quick}, last))
			}
			for _, name := range []string{"pull", "push"} {
				w.createsPipeline(soon, "blue", name, withFilesPipeline([]crds.PipelineTask{quick}))
			}
		},
	}
}

// ignoredFailureUsers adds runs in which a task uses the files of an ignored failure, which the other workloads rarely have.
func ignoredFailureUsers(w *World) {
	w.account(filesNamespace)
	seed := w.Plan.Seed
	for i, word := range []string{"hang", "hang", "oom", "exit=3", "exit=0", "exit=0"} {
		name := fmt.Sprint("ignored-", i)
		w.createsPipeline(seed.Between(0, w.workload.Duration, "created", name), filesNamespace, name,
			ignoredFailure(word, seed.Happens(0.6, "next", name), seed.Happens(0.6, "finally", name)))
	}
}

// ignoredFailure returns a pipeline whose first task fails as word says. It succeeds, because that task saves its files.
func ignoredFailure(word string, hasNext, hasFinally bool) pipelineTemplate {
	tasks, finally := []crds.PipelineTask{ignored("sleep=8s", word)}, []crds.PipelineTask(nil)
	if word == "hang" {
		tasks[0].Timeout = &metav1.Duration{Duration: 15 * time.Second}
	}
	if hasNext {
		tasks = append(tasks, withFiles(after(pipelineTask("next"), "first")))
	}
	if hasFinally {
		finally = append(finally, withFiles(pipelineTask("last")))
	}
	return withFilesPipeline(tasks, finally...)
}

func ignored(words ...string) crds.PipelineTask {
	t := withFiles(pipelineTask("first", words...))
	t.OnError = crds.PipelineTaskContinue
	return t
}

func withFiles(t crds.PipelineTask) crds.PipelineTask {
	t.Workspaces, t.TaskSpec.Workspaces = []crds.WorkspacePipelineTaskBinding{{Name: filesWorkspace}}, []crds.WorkspaceDeclaration{{Name: filesWorkspace}}
	return t
}

func filesPipeline(tasks []crds.PipelineTask, finally ...crds.PipelineTask) crds.PipelineSpec {
	return crds.PipelineSpec{Workspaces: []crds.PipelineWorkspaceDeclaration{{Name: filesWorkspace}}, Tasks: tasks, Finally: finally}
}

func withFilesPipeline(tasks []crds.PipelineTask, finally ...crds.PipelineTask) pipelineTemplate {
	return func(draw) (crds.PipelineRunSpec, Expect) {
		spec := executes(filesPipeline(tasks, finally...))
		spec.Workspaces = []crds.WorkspaceBinding{{Name: filesWorkspace, VolumeClaimTemplate: &corev1.PersistentVolumeClaim{Spec: minimalPVCSpec()}}}
		expect := Expect{Reason: succeeded, Work: 15 * time.Second, TaskWork: 15 * time.Second, Runs: map[string]int{}}
		for _, list := range [][]crds.PipelineTask{tasks, finally} {
			for _, t := range list {
				expect.Runs[t.Name] = 1
			}
		}
		return spec, expect
	}
}
