package describe

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/cli/logs"
	"millrace/internal/formats/layout"
)

// A wait holds the fields Cause and Patience of a logs.Wait.
type wait struct {
	cause    string
	patience time.Duration
}

// Waits returns a function for logs.Config.Waits. That function finds no waits if it cannot read the run, because the logs report that error.
func Waits(api rest.Interface, target Target) func(context.Context) []logs.Wait {
	c := newClient(api, 0)
	return func(ctx context.Context) (waits []logs.Wait) {
		snap, err := c.fetch(ctx, target)
		if err != nil {
			return nil
		}
		walkWithRoot(summarize(snap, time.Now()).Task, "", func(path string, t *Task) {
			if w := t.currentWait(); w.Cause != "" {
				w.Kind, w.Name, w.Task = t.Kind, t.RunName, path
				waits = append(waits, w)
			}
		})
		return waits
	}
}

// currentWait returns the zero value if t is not waiting.
func (t *Task) currentWait() logs.Wait {
	isActive := func(child *Task) bool { return !child.State.done() && child.State != Waiting }
	switch {
	case t.State.done() || t.RunName == "":
		return logs.Wait{}
	case t.wait.cause != "":
		return logs.Wait{Text: t.Detail, Cause: t.wait.cause, Patience: t.wait.patience}
	case t.Kind == crds.KindCustomRun:
		return logs.Wait{Text: t.Detail, Cause: string(t.State) + t.Reason, Patience: logs.ShortWait}
	case t.State != Running:
		patience := logs.QuietPeriod(crds.Condition{Reason: t.Reason, Message: t.Message})
		return logs.Wait{Text: t.shownDetail(), Cause: t.Detail, Patience: patience, InCondition: true}
	case t.Kind == crds.KindPipelineRun && !slices.ContainsFunc(t.Tasks, isActive):
		const idle = "no task is running, and the controller has not continued the run" + checkController
		return logs.Wait{Text: idle, Cause: idle, Patience: logs.RoutineWait}
	default:
		return logs.Wait{}
	}
}

const checkController = "; if this lasts, run millrace preflight"

// waitsFor records a wait that the TaskRun's condition does not show, and returns its argument detail.
func (t *Task) waitsFor(patience time.Duration, detail string) string {
	t.wait = wait{cause: detail, patience: patience}
	return detail
}

// sidecarDetail says that the steps wait for a sidecar, and why its probe fails.
func (t *Task) sidecarDetail(name string, tr *crds.TaskRun, pod *corev1.Pod, events []corev1.Event) string {
	patience := logs.ShortWait
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		if probe := cmp.Or(c.StartupProbe, c.ReadinessProbe); probe != nil && sidecarName(c.Name) == name { // the first probe often comes too early
			patience = min(max(patience, time.Duration(probe.PeriodSeconds)*time.Second*3/2), logs.RoutineWait)
		}
	}
	detail := t.waitsFor(patience, "waiting for sidecar "+name+" to be ready")
	f := lastProbeFailure(tr, events, name)
	if f == nil {
		return detail
	}
	t.wait.cause += ", whose probe fails" // the error itself may be different each time
	if detail += ": " + f.problem; !f.quoted {
		detail += "; to see why, run " + eventsCommand(tr.Namespace, pod.Name)
	}
	return detail
}

// stepsDetail names the running step, or says why a TaskRun is unfinished after its last step.
func (t *Task) stepsDetail(pod *corev1.Pod) string {
	if pod != nil && (pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed) {
		return t.waitsFor(logs.RoutineWait, "its pod has completed, and the controller has not recorded that"+checkController)
	}
	if i := slices.IndexFunc(t.Steps, func(s *Step) bool { return s.State == Running }); i >= 0 {
		return fmt.Sprintf("step %s (%d of %d)", t.Steps[i].Name, i+1, len(t.Steps))
	}
	if pod != nil {
		for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
			if c.State.Running != nil && !layout.IsStep(c.Name) && !layout.IsInjected(c.Name) { // a run never waits for an injected sidecar to stop
				return t.waitsFor(2*logs.ShortWait, "waiting for sidecar "+sidecarName(c.Name)+" to stop")
			}
		}
	}
	return t.waitsFor(logs.RoutineWait, "its steps have completed")
}
