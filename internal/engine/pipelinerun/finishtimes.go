package pipelinerun

import (
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/taskrun/status"
	"millrace/reconcile/call"
)

// readFinishTimes reads when the steps of a run's completed children finished.
func (p *Pass) readFinishTimes(ctx context.Context, lookup planner.ReadFinishTimes) (err error) {
	if p.Finished == nil {
		p.Finished = map[dag.ChildID]time.Time{}
	}
	for _, c := range lookup.Children {
		if p.Finished[c.ID()], err = p.finishTime(ctx, c.ID()); err != nil {
			return fmt.Errorf("read when %s %s finished: %w", c.Kind, c.Name, err)
		}
	}
	return nil
}

// finishTime returns the zero time for a child that has not completed, is gone or cannot be read.
func (p *Pass) finishTime(ctx context.Context, child dag.ChildID) (finished time.Time, err error) {
	key, caches := p.Named(child.Name), &p.r.parts.Caches
	switch child.Kind {
	case crds.KindTaskRun:
		var run *crds.TaskRun
		if run, err = getCompletedChild(ctx, key, caches.TaskRun, p.API.GetTaskRun); run != nil && run.IsDone() {
			finished = notAfter(status.StepsFinishedAt(run.Status.Steps, run.Status.StartTime), completedAt(run.Status.CompletionTime, run.Succeeded()))
		}
	case crds.KindPipelineRun:
		var run *crds.PipelineRun
		if run, err = getCompletedChild(ctx, key, caches.PipelineRun, p.API.GetPipelineRun); run != nil && run.IsDone() {
			finished, err = p.nestedFinishTime(ctx, run)
		}
	default:
		var run *crds.CustomRun
		if run, err = getCompletedChild(ctx, key, caches.CustomRun, p.API.GetCustomRun); run != nil && run.IsDone() {
			finished = completedAt(run.Status.CompletionTime, run.Succeeded()) // a custom task has no steps
		}
	}
	if _, unreadable := errors.AsType[*call.UnreadableError](err); unreadable || apierrors.IsNotFound(err) || apierrors.IsForbidden(err) {
		return time.Time{}, nil
	}
	return finished, err
}

// nestedFinishTime returns the latest finish time of a completed run's children, or else the run's completion time.
func (p *Pass) nestedFinishTime(ctx context.Context, run *crds.PipelineRun) (last time.Time, _ error) {
	completed := completedAt(run.Status.CompletionTime, run.Succeeded())
	for _, ref := range run.Status.ChildReferences {
		finished, err := p.finishTime(ctx, dag.ChildID{Kind: ref.Kind, Name: ref.Name})
		if err != nil || finished.IsZero() {
			return completed, err
		}
		if finished.After(last) {
			last = finished
		}
	}
	return notAfter(last, completed), nil
}

func completedAt(completion *metav1.Time, succeeded crds.Condition) time.Time {
	if completion != nil {
		return completion.Time
	}
	return succeeded.LastTransitionTime.Time
}

// notAfter returns t, or limit if t is later or unknown. It corrects for a node whose clock is ahead.
func notAfter(t, limit time.Time) time.Time {
	if t.IsZero() || !limit.IsZero() && t.After(limit) {
		return limit
	}
	return t
}
