package simulation

import (
	"fmt"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
)

// ancestorsFilesArrive checks invariant I31: a step gets the workspace files of every TaskRun that it depends on. Each TaskRun's files must come from its last
// attempt that ran a command, even if that attempt failed. Only a finally task may run with missing or conflicting files, which must be
// recorded. Its PipelineRun must then not succeed. Nor may a PipelineRun succeed if one of its TaskRuns failed to transfer files.
func ancestorsFilesArrive(c checker) {
	k := filesCheck{c, map[*Run]string{}}
	c.onTaskRunUpdate(k.seeStatus)
	c.onStep(func(_ kubelet.StepStart, pod *Pod) {
		if pod.run != nil && len(pod.commands) == 1 {
			k.checkFiles(pod)
		}
	})
	c.onWrite("pods", func(e apiserver.Exchange) {
		pod := c.podsByUID[e.After.GetUID()]
		if pod.run != nil && len(pod.commands) > 0 && strings.Contains(text(pod.last.Status.InitContainerStatuses), kubelet.Conflict) {
			k.ranOnIncompleteFiles(pod, fmt.Sprintf("pod %s runs on conflicting files", pod))
		}
	})
	c.onPipelineRunUpdate(func(p *Run, _, after *crds.PipelineRun) {
		if after.IsSuccessful() && k.mustFail[p] != "" {
			c.reportf("%s succeeds although %s", p, k.mustFail[p])
		}
	})
}

type filesCheck struct {
	checker

	mustFail map[*Run]string // why a PipelineRun must not succeed
}

func (k filesCheck) seeStatus(_ apiserver.Exchange, run *Run, _, after *crds.TaskRun) {
	if after.IsFailed() && !after.IsCancelled() && strings.Contains(after.Succeeded().Message, kubelet.TransferError) {
		k.forbidSuccess(run, after.Name+" could not move its files")
	}
}

func (k filesCheck) forbidSuccess(run *Run, why string) {
	for p := run.parent; p != nil; p = p.parent {
		k.mustFail[p] = why
	}
}

// checkFiles checks each workspace that the pod pulls from an OCI registry. The workspace must have the files of all earlier tasks that used it.
func (k filesCheck) checkFiles(pod *Pod) {
	received := kubelet.LateAuthors(pod.last.Spec, pod.last.Annotations[crds.AnnotationLateValues])
	if len(received) == 0 {
		return
	}
	var problems []string
	for run := pod.run; run.parent != nil; run = run.parent {
		for _, other := range k.lastAttempts(run.parent.childrenOf(tasksBefore(run.parent.spec(), run.task)...)) {
			for workspace := range kubelet.Authors(other.last.Spec) {
				if authors, binds := received[workspace]; binds && !slices.Contains(authors, other.key.Name) {
					problems = append(problems, fmt.Sprintf("pod %s runs without the files of %s in workspace %s", pod, other.key.Name, workspace))
				}
			}
		}
	}
	if len(problems) == 0 {
		return
	}
	k.ranOnIncompleteFiles(pod, slices.Min(problems))
	if inputs, _ := crds.RegistryWorkspacesOf(pod.run.taskRun().Annotations, nil); len(inputs.Lost) == 0 {
		k.reportf("%s, and its TaskRun knows of no loss", slices.Min(problems))
	}
}

func (k filesCheck) ranOnIncompleteFiles(pod *Pod, problem string) {
	for run := pod.run; run.parent != nil; run = run.parent {
		if run.parent.isFinally(run.task) {
			k.forbidSuccess(pod.run, problem)
			return
		}
	}
	k.report(problem)
}

// lastAttempts returns, for each of the runs and their descendants, the last pod that ran a command.
func (k filesCheck) lastAttempts(runs []*Run) (pods []*Pod) {
	for _, run := range runs {
		pods = append(pods, k.lastAttempts(run.children)...)
		if ran := filtered(run.Pods, func(pod *Pod) bool { return len(pod.commands) > 0 }); len(ran) > 0 {
			pods = append(pods, ran[len(ran)-1])
		}
	}
	return pods
}

// tasksBefore returns the tasks that a task depends on, directly or not.
func tasksBefore(spec crds.PipelineSpec, task string) []string {
	names := predecessorsOf(spec, task)
	for _, name := range slices.Clone(names) {
		names = append(names, tasksBefore(spec, name)...)
	}
	return names
}
