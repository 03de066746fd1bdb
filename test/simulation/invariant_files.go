package simulation

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
)

// ancestorsFilesArrive checks invariant I31. A step gets the files of the last attempt that ran a command in each TaskRun
// before it, whether that attempt failed or not. Only finally may run without them or on a conflict. No run succeeds after
// that, or after a failed transfer.
func ancestorsFilesArrive(f *Facts, report report) Check {
	k := filesCheck{f, report, map[types.UID]*filesPod{}, map[types.UID][]*filesPod{}, map[*PipelineRun]string{}}
	return Check{OnStep: k.seeStep, OnExchange: func(e apiserver.Exchange) {
		if uid, ok := createdFor(e, "pods"); ok && f.Runs[uid] != nil {
			if authors := kubelet.Authors(apiserver.As[corev1.Pod](e.After).Spec); len(authors) > 0 {
				pod := &filesPod{name: e.Key.Name, run: uid, authors: authors}
				k.pods[e.After.GetUID()], k.podsOf[uid] = pod, append(k.podsOf[uid], pod)
			}
		}
		if e.Resource == "pods" && e.Committed() && e.After != nil && k.pods[e.After.GetUID()] != nil {
			pod := k.pods[e.After.GetUID()]
			if pod.ran && strings.Contains(text(apiserver.As[corev1.Pod](e.After).Status.InitContainerStatuses), kubelet.Conflict) {
				k.ranOnIncompleteFiles(pod, fmt.Sprintf("pod %s runs on conflicting files", e.Key))
			}
		}
		if _, after, ok := taskRunUpdate(e); ok {
			k.seeStatus(after)
		}
		if _, after, ok := pipelineRunUpdate(e); ok && after.Succeeded().Status == corev1.ConditionTrue && k.mustFail[f.PipelineRuns[after.UID]] != "" {
			report("%s succeeds although %s", e.Key, k.mustFail[f.PipelineRuns[after.UID]])
		}
	}}
}

type filesCheck struct {
	*Facts

	report   report
	pods     map[types.UID]*filesPod
	podsOf   map[types.UID][]*filesPod // by TaskRun, oldest first
	mustFail map[*PipelineRun]string   // why a run must not succeed
}

// A filesPod is a pod whose workspaces pass through a registry.
type filesPod struct {
	name      string
	run       types.UID
	authors   map[string][]string
	inFinally bool
	ran       bool // a command has started
	// known is true once the TaskRun's status has shown that all steps started. Otherwise the attempt may have ended before
	// the kubelet reported that, which no controller can tell from an attempt that never started.
	known bool
}

func (k filesCheck) seeStatus(run *crds.TaskRun) {
	started := func(s crds.StepState) bool {
		return s.Running != nil || s.Terminated != nil && !s.Terminated.StartedAt.IsZero()
	}
	if pods := k.podsOf[run.UID]; len(pods) > 0 && pods[len(pods)-1].name == run.Status.PodName {
		steps := run.Status.Steps
		allStarted := len(steps) > 0 && !slices.ContainsFunc(steps, func(s crds.StepState) bool { return !started(s) })
		pods[len(pods)-1].known = pods[len(pods)-1].known || allStarted || run.Succeeded().Reason == string(crds.TaskRunReasonPodDeleted)
	}
	if c := run.Succeeded(); run.IsFailed() && !run.IsCancelled() && strings.Contains(c.Message, kubelet.TransferError) {
		k.forbidSuccess(run.UID, run.Name+" could not move its files")
	}
}

func (k filesCheck) forbidSuccess(taskRun types.UID, why string) {
	for p := k.parent(k.Runs[taskRun].Last); p != nil; p = p.Parent {
		k.mustFail[p] = why
	}
}

func (k filesCheck) seeStep(s kubelet.StepStart) {
	pod := k.pods[s.UID]
	if pod == nil || pod.ran {
		return
	}
	pod.ran = true
	var earlier []*filesPod
	for uid, p := pod.run, k.parent(k.Runs[pod.run].Last); p != nil && p.Children[uid] != nil; uid, p = p.Last.GetUID(), p.Parent {
		before := tasksBefore(specOf(p), p.Children[uid].Task)
		pod.inFinally = pod.inFinally || p.isFinally(p.Children[uid].Task)
		earlier = append(earlier, k.lastAttempts(p, func(task string) bool { return slices.Contains(before, task) })...)
	}
	var problems []string
	for _, other := range earlier {
		for workspace := range other.authors {
			if authors, binds := pod.authors[workspace]; binds && !slices.Contains(authors, other.name) {
				problems = append(problems, fmt.Sprintf("pod %s runs without the files of %s in workspace %s", s.Pod, other.name, workspace))
			}
		}
	}
	if len(problems) > 0 {
		k.ranOnIncompleteFiles(pod, slices.Min(problems))
	}
}

func (k filesCheck) ranOnIncompleteFiles(pod *filesPod, problem string) {
	if pod.inFinally {
		k.forbidSuccess(pod.run, problem)
	} else {
		k.report("%s", problem)
	}
}

// lastAttempts returns the last pod that ran a command in each TaskRun of the selected tasks, also in nested runs.
func (k filesCheck) lastAttempts(p *PipelineRun, selected func(task string) bool) (pods []*filesPod) {
	for uid, c := range p.Children {
		if !selected(c.Task) || c.forgotten {
			continue
		}
		if nested := k.PipelineRuns[uid]; nested != nil {
			pods = append(pods, k.lastAttempts(nested, func(string) bool { return true })...)
		}
		for _, pod := range slices.Backward(k.podsOf[uid]) {
			if pod.ran {
				if pod.known {
					pods = append(pods, pod)
				}
				break
			}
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

// outcomeOf returns the reason that a TaskRun would have had on a PVC. A timeout during a transfer is named after that.
func outcomeOf(c crds.Condition) string {
	if crds.IsWorkspaceFailure(c.Reason) && strings.HasPrefix(c.Message, `TaskRun "`) && strings.Contains(c.Message, "failed to finish within") {
		return timedOut
	}
	return c.Reason
}
