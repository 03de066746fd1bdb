package describe

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/logsecrets"
	"millrace/internal/formats/keptlog"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/runmessage"
)

const podDeleted = "the pod has been deleted"

func newFailure(t *Task) *Failure {
	return &Failure{Kind: t.Kind, RunName: t.RunName, Reason: t.Reason, Message: t.Message, at: t.end}
}

// taskRunFailure finds the failed step, and the container whose log explains the failure.
func (b *builder) taskRunFailure(t *Task, tr *crds.TaskRun, pod *corev1.Pod) *Failure {
	f := newFailure(t)
	f.Pod = tr.Status.PodName
	if step, ok := runmessage.StartFailure(t.Message); ok { // the container has no log
		f.Step = step
		blameStep(t.Steps, step)
		return f
	}
	if f.probe = b.blockingProbe(tr); f.probe != nil {
		t.Detail = "sidecar " + f.probe.sidecar + " was not ready: " + f.probe.problem
		return f
	}
	if f.Container = failedHelper(t, tr, pod); f.Container == "" {
		if i := slices.IndexFunc(t.Steps, func(s *Step) bool { return s.State == Failed }); i >= 0 {
			f.Step, f.ExitCode, f.Container = t.Steps[i].Name, t.Steps[i].ExitCode, t.Steps[i].container
		}
	}
	if f.Container != "" && pod == nil && b.podsListed {
		f.LogError = podDeleted
	}
	if why := logsecrets.Withheld(tr, pod, f.Container); why != "" && f.Container != "" && f.LogError == "" {
		f.LogError, f.LogWithheld = "it could show secrets that are not masked, because "+why, true
	}
	if logsecrets.UnknownSecrets(tr) != "" {
		return f
	}
	step, sidecar := keptlog.Of(tr.Status.Annotations)
	for _, kept := range []keptlog.Log{sidecar, step} {
		if kept.Container == f.Container {
			f.keptLog = kept.Text
		} else if kept.Text != "" {
			f.OtherContainer, f.otherKeptLog = kept.Container, kept.Text
		}
	}
	return f
}

// blameStep marks the step that could not start as the only one that failed.
func blameStep(steps []*Step, name string) {
	for _, step := range steps {
		if step.Name == name {
			step.State = Failed
		} else if step.State == Failed || step.State == Ignored && step.ExitCode == nil {
			step.State = Cancelled
		}
	}
}

// failedHelper returns the sidecar or init container that failed a TaskRun, or "".
func failedHelper(t *Task, tr *crds.TaskRun, pod *corev1.Pod) string {
	if container := blamedHelper(t.Message); container != "" {
		return container
	}
	switch crds.TaskRunReason(t.Reason) {
	case crds.TaskRunReasonSidecarFailed, crds.TaskRunReasonSidecarOOM:
		if i := slices.IndexFunc(tr.Status.Sidecars, func(s crds.SidecarState) bool { return exitedWithError(s.Terminated) }); i >= 0 {
			return tr.Status.Sidecars[i].Container
		}
	case crds.TaskRunReasonInitContainerFailed, crds.TaskRunReasonInitContainerOOM:
		statuses := cmp.Or(pod, &corev1.Pod{}).Status.InitContainerStatuses
		if i := slices.IndexFunc(statuses, func(s corev1.ContainerStatus) bool { return exitedWithError(s.State.Terminated) }); i >= 0 {
			return statuses[i].Name
		}
	default:
	}
	return ""
}

// blamedHelper returns the sidecar or init container with whose exit a message starts, or "".
func blamedHelper(message string) string {
	cause := runmessage.Parse(message)
	isHelper := strings.HasPrefix(cause.Subject, layout.SidecarPrefix)
	if cause.Kind == runmessage.InitContainerFailed {
		cause, isHelper = runmessage.Parse(cause.Subject), true
	}
	if cause.Kind == runmessage.Exited && isHelper {
		return cause.Subject
	}
	return ""
}

func exitedWithError(exit *corev1.ContainerStateTerminated) bool {
	return exit != nil && exit.ExitCode != 0
}

// collectFailures returns the failures in the tree, with the one that failed the run first.
func collectFailures(root *Task) []*Failure {
	if root.Kind == crds.KindTaskRun && root.failure != nil {
		root.failure.Task, root.failure.Ignored = root.Name, root.State == Ignored
		return []*Failure{root.failure}
	}
	var all []*Failure
	followed := map[*Failure]bool{} // the failures outside the task that failed first
	for _, top := range root.Tasks {
		ignored := map[*Task]bool{} // the tasks inside an ignored nested pipeline
		walk(&Task{Tasks: []*Task{top}}, "", func(path string, t *Task) {
			for _, child := range t.Tasks {
				ignored[child] = ignored[t] || t.State == Ignored
			}
			if f := t.failure; f != nil {
				f.Task, f.Ignored = path, ignored[t] || t.State == Ignored
				followed[f] = top.Name != root.failedFirst
				all = append(all, f)
			}
		})
	}
	slices.SortStableFunc(all, func(a, b *Failure) int {
		return cmp.Or(falseFirst(a.Ignored, b.Ignored), falseFirst(followed[a], followed[b]), a.at.Compare(b.at))
	})
	return all
}

func falseFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	default:
		return 1
	}
}
