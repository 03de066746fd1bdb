package logs

import (
	"context"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/cli/runspec"
	"millrace/internal/formats/runmessage"
)

// maxParallelReads limits the concurrent requests for the children of one PipelineRun.
const maxParallelReads = 16

// A failedRun is a TaskRun or PipelineRun that has failed.
type failedRun struct {
	key       types.NamespacedName
	condition crds.Condition
	task      *crds.TaskRun // nil for a PipelineRun
	label     string

	cancelled bool // cancelled by its PipelineRun or by a user
	isCause   bool // not cancelled, not ignored, and not merely the parent of a failed run
}

// printFailedTaskRun implements Config.Failed for a TaskRun, and returns its condition.
func (p *logPrinter) printFailedTaskRun(ctx context.Context, key types.NamespacedName, run *crds.TaskRun) crds.Condition {
	run = waitForCompletion(ctx, p, crds.KindTaskRun, key, run, p.TaskRun)
	if run.IsFailed() {
		p.printFailedRun(ctx, failedTaskRun(key, run, ""))
	}
	return run.Succeeded()
}

// printFailedTasks implements Config.Failed for a PipelineRun, and returns its condition.
func (p *logPrinter) printFailedTasks(ctx context.Context, key types.NamespacedName, run *crds.PipelineRun) crds.Condition {
	run = waitForCompletion(ctx, p, crds.KindPipelineRun, key, run, p.PipelineRun)
	p.checkTasks(run)
	failures := p.failedDescendants(ctx, key, run, newSelection(p.Tasks))
	hasCause := slices.ContainsFunc(failures, func(f failedRun) bool { return f.isCause })
	for _, f := range failures {
		if !f.cancelled || !hasCause {
			p.printFailedRun(ctx, f)
		}
	}
	p.printFailure(crds.KindPipelineRun, key, run.Succeeded())
	return run.Succeeded()
}

// waitForCompletion returns the completed run with Follow, and otherwise run itself.
func waitForCompletion[T runspec.Run](ctx context.Context, p *logPrinter, kind string, key types.NamespacedName,
	run T, read func(context.Context, types.NamespacedName) (T, error)) T {
	var err error
	for p.Follow && !run.IsDone() && err == nil {
		run, err = waitAndReport(ctx, p, kind, key, run, read)
	}
	p.recordFailure(ctx, err)
	return run
}

// failedDescendants returns the failed runs below a PipelineRun, each child before its parent.
func (p *logPrinter) failedDescendants(ctx context.Context, key types.NamespacedName, run *crds.PipelineRun, selected selection) []failedRun {
	if _, visited := p.visitedRuns.LoadOrStore(key.Name, true); visited {
		return nil
	}
	children := slices.DeleteFunc(unseenChildren(run, map[string]bool{}), func(child childRun) bool { return !selected.mayInclude(child) })
	failures, errs := make([][]failedRun, len(children)), make([]error, len(children))
	var reads errgroup.Group
	reads.SetLimit(maxParallelReads)
	for i, child := range children {
		reads.Go(func() error {
			failures[i], errs[i] = p.failuresOfChild(ctx, types.NamespacedName{Namespace: key.Namespace, Name: child.Name}, child, selected)
			return nil
		})
	}
	_ = reads.Wait() // the errors are in errs
	for _, err := range errs {
		p.recordFailure(ctx, err)
	}
	return slices.Concat(failures...)
}

func (p *logPrinter) failuresOfChild(ctx context.Context, key types.NamespacedName, child childRun, parent selection) ([]failedRun, error) {
	switch child.Kind {
	case crds.KindTaskRun:
		run, err := p.getChildTaskRun(ctx, key)
		if err != nil {
			return nil, err
		}
		selected := p.narrow(parent, child, run)
		if selected.all {
			p.noteSteps(run.Status.TaskSpec)
		}
		if !selected.all || !run.IsFailed() {
			return nil, nil
		}
		return []failedRun{failedTaskRun(key, run, selected.name+" : ")}, nil
	case crds.KindPipelineRun:
		run, err := getWithRetry(ctx, p, key, p.PipelineRun)
		if err != nil {
			return nil, fmt.Errorf("get PipelineRun %s: %w", key, err)
		}
		selected := p.narrow(parent, child, run)
		failures := p.failedDescendants(ctx, key, run, selected)
		if !selected.all || !run.IsFailed() {
			return failures, nil
		}
		cancelled := run.Succeeded().Reason == string(crds.PipelineRunReasonCancelled)
		return append(failures, failedRun{key: key, condition: run.Succeeded(), cancelled: cancelled, isCause: !cancelled && len(failures) == 0}), nil
	default:
		return nil, nil // a custom task has no steps
	}
}

func failedTaskRun(key types.NamespacedName, run *crds.TaskRun, label string) failedRun {
	f := failedRun{key: key, condition: run.Succeeded(), task: run, label: label}
	ignored := f.condition.Reason == string(crds.TaskRunReasonFailureIgnored)
	// A pipeline's timeout also cancels its tasks, but then they are what the user is looking for.
	timedOut := crds.CancelledByTimeout(run.Spec.StatusMessage)
	wasCancelled := f.condition.Reason == string(crds.TaskRunReasonCancelled) || ignored && run.IsCancelled()
	f.cancelled = wasCancelled && !timedOut
	f.isCause = !f.cancelled && !ignored
	return f
}

// printFailedRun prints the log of the step at which the last attempt failed, and the reason.
func (p *logPrinter) printFailedRun(ctx context.Context, f failedRun) {
	if f.task == nil {
		p.printFailure(crds.KindPipelineRun, f.key, f.condition)
		return
	}
	failedStep := failedStepContainer(f.task)
	steps, sidecars := p.selectedContainers(f.task)
	for _, c := range append(slices.DeleteFunc(steps, func(c container) bool { return c.name != failedStep }), sidecars...) {
		_, err := p.printContainer(ctx, f.key, f.task, len(f.task.Status.RetriesStatus), f.label, c)
		p.recordFailure(ctx, err)
	}
	p.printFailure(crds.KindTaskRun, f.key, f.condition)
}

// failedStepContainer returns the container of the first step that failed the run, or "" if none
// did. Skipped steps also have a non-zero exit code, but never ran.
func failedStepContainer(run *crds.TaskRun) string {
	if _, ok := runmessage.StartFailure(run.Succeeded().Message); ok { // the container that failed has no log
		return ""
	}
	for _, step := range run.Status.Steps {
		exit := step.Terminated
		canFailRun := step.TerminationReason != "Skipped" && !step.IsFailureIgnored()
		if canFailRun && (exit == nil || crds.StepFailed(exit)) {
			return step.Container
		}
	}
	return ""
}
