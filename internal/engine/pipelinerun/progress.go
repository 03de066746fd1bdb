package pipelinerun

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/taskrun/layout"
	"millrace/internal/engine/taskrun/status"
	"millrace/reconcile/call"
)

// readProgress reads how far the steps of a run's children have come, after a deadline. If the API server does not answer,
// the wait for the children starts anew, because the kubelets cannot reach the API server either.
func (p *Pass) readProgress(ctx context.Context, lookup planner.ReadProgress) error {
	if p.Progress == nil {
		p.Progress = map[planner.ProgressKey]planner.Progress{}
	}
	timedOut := false // one child is known to be running, so the other pods of a large matrix need not be read
	for _, c := range lookup.Children {
		var progress planner.Progress
		if c.Done() || !timedOut {
			var err error
			if progress, err = p.progressOf(ctx, c.ID(), lookup.Deadline); err != nil {
				p.r.store.with(p.Key, func(record *runRecord) { record.overdue = planner.Overdue{} })
				return fmt.Errorf("read the progress of %s %s: %w", c.Kind, c.Name, err)
			}
		}
		p.Progress[planner.ProgressKeyOf(c)] = progress
		if !c.Done() {
			p.noteOverdue(lookup.Deadline)
			timedOut = timedOut || progress.Stage != planner.StepsFinished && !p.Overdue.AwaitsKubelets(time.Now())
		}
	}
	return nil
}

func (p *Pass) noteOverdue(deadline time.Time) {
	p.r.store.with(p.Key, func(record *runRecord) {
		if !record.overdue.Deadline.Equal(deadline) {
			record.overdue = planner.Overdue{Deadline: deadline, Since: time.Now()}
		}
		p.Overdue = record.overdue
	})
}

// progressOf returns the zero Progress for a child that is gone or cannot be read, so that nothing waits for it.
func (p *Pass) progressOf(ctx context.Context, child dag.ChildID, deadline time.Time) (progress planner.Progress, err error) {
	key, caches := p.Named(child.Name), &p.r.parts.Caches
	switch child.Kind {
	case crds.KindTaskRun:
		var run *crds.TaskRun
		if run, err = getCompletedChild(ctx, key, caches.TaskRun, p.API.GetTaskRun); run != nil {
			progress, err = p.taskRunProgress(ctx, run, deadline)
		}
	case crds.KindPipelineRun:
		var run *crds.PipelineRun
		if run, err = getCompletedChild(ctx, key, caches.PipelineRun, p.API.GetPipelineRun); run != nil {
			progress, err = p.nestedProgress(ctx, run, deadline)
		}
	default:
		var run *crds.CustomRun
		if run, err = getCompletedChild(ctx, key, caches.CustomRun, p.API.GetCustomRun); run != nil && run.IsDone() {
			progress = finishedAt(completedAt(run.Status.CompletionTime, run.Succeeded())) // a custom task has no steps
		}
	}
	if _, unreadable := errors.AsType[*call.UnreadableError](err); unreadable || apierrors.IsNotFound(err) || apierrors.IsForbidden(err) {
		return planner.Progress{}, nil
	}
	return progress, err
}

func finishedAt(t time.Time) planner.Progress {
	return planner.Progress{Stage: planner.StepsFinished, Finished: t}
}

func completedAt(completion *metav1.Time, succeeded crds.Condition) time.Time {
	if completion != nil {
		return completion.Time
	}
	return succeeded.LastTransitionTime.Time
}

// taskRunProgress reads the pod of a TaskRun that has not completed, because the TaskRun's status may be behind it.
func (p *Pass) taskRunProgress(ctx context.Context, run *crds.TaskRun, deadline time.Time) (planner.Progress, error) {
	if run.IsDone() {
		return finishedAt(stepsFinishedAt(run)), nil
	}
	startedLate := run.HasStarted() && !run.Status.StartTime.Time.Before(deadline)
	if startedLate || run.IsCancelled() || run.Succeeded().Reason == string(crds.TaskRunReasonToBeRetried) {
		return planner.Progress{}, nil
	}
	pod := &corev1.Pod{}
	err := withResourceName(p.API.Core().Get().MaxRetries(0), "pods", p.Named(layout.PodName(run))).Do(ctx).Into(pod)
	switch {
	case err != nil, !metav1.IsControlledBy(pod, run), pod.Spec.NodeName == "":
		return planner.Progress{}, err
	case status.IsComplete(pod), status.AllStepsTerminated(pod):
		return planner.Progress{Stage: planner.StepsFinished}, nil
	default:
		return planner.Progress{Stage: planner.StepsUnreported}, nil
	}
}

// stepsFinishedAt returns when the last step of a completed TaskRun finished. The steps' times come from the node's clock, and the
// deadline from the controller's. So it moves the steps into the time between the TaskRun's start and its completion.
func stepsFinishedAt(run *crds.TaskRun) time.Time {
	var first, last time.Time
	for _, step := range run.Status.Steps {
		t := step.Terminated
		if t == nil || step.TerminationReason == "Skipped" && !last.IsZero() { // the controller may have terminated a skipped step
			continue
		}
		if first.IsZero() && t.StartedAt.Unix() > 0 {
			first = t.StartedAt.Time
		}
		if t.FinishedAt.Unix() > 0 && t.FinishedAt.After(last) {
			last = t.FinishedAt.Time
		}
	}
	if start := run.Status.StartTime; start != nil && !first.IsZero() && first.Before(start.Time) && !last.IsZero() {
		last = last.Add(start.Sub(first))
	}
	return notAfter(last, completedAt(run.Status.CompletionTime, run.Succeeded()))
}

// notAfter returns t, or limit if t is later or unknown.
func notAfter(t, limit time.Time) time.Time {
	if t.IsZero() || !limit.IsZero() && t.After(limit) {
		return limit
	}
	return t
}

// nestedProgress combines the progress of a nested run's children.
func (p *Pass) nestedProgress(ctx context.Context, run *crds.PipelineRun, deadline time.Time) (planner.Progress, error) {
	all, allDone := planner.Progress{Stage: planner.StepsFinished}, true
	for _, ref := range run.Status.ChildReferences {
		one, err := p.progressOf(ctx, dag.ChildID{Kind: ref.Kind, Name: ref.Name}, deadline)
		if err != nil {
			return planner.Progress{}, err
		}
		all.Stage, allDone = min(all.Stage, one.Stage), allDone && !one.Finished.IsZero()
		if one.Finished.After(all.Finished) {
			all.Finished = one.Finished
		}
	}
	switch {
	case run.IsDone() && allDone:
		return finishedAt(notAfter(all.Finished, completedAt(run.Status.CompletionTime, run.Succeeded()))), nil
	case run.IsDone():
		return finishedAt(completedAt(run.Status.CompletionTime, run.Succeeded())), nil
	case run.Status.PipelineSpec == nil:
		return planner.Progress{}, nil
	case allDone && hasUnstartedTasks(run): // it may yet skip them, but it may also be waiting for quota
		return planner.Progress{Stage: planner.StepsUnreported}, nil
	default:
		return planner.Progress{Stage: all.Stage}, nil
	}
}

func hasUnstartedTasks(run *crds.PipelineRun) bool {
	decided := map[string]bool{}
	for _, ref := range run.Status.ChildReferences {
		decided[ref.PipelineTaskName] = true
	}
	for _, skipped := range run.Status.SkippedTasks {
		decided[skipped.Name] = true
	}
	spec := run.Status.PipelineSpec
	return slices.ContainsFunc(slices.Concat(spec.Tasks, spec.Finally), func(t crds.PipelineTask) bool { return !decided[t.Name] })
}
