package logs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"

	"millrace/crds"
	"millrace/internal/formats/keptlog"
	"millrace/internal/formats/retrywait"
	"millrace/internal/formats/steplog"
)

// PauseMessage starts the line that the entrypoint logs when a failed step pauses for millrace run --debug.
const PauseMessage = steplog.Prefix + steplog.Paused

// NotStartedMessage starts the line that the entrypoint logs in place of running a step.
const NotStartedMessage = steplog.Prefix + steplog.NotStarting

var errPodGone = errors.New("is gone")

// printAttempt prints the step logs of one attempt of a TaskRun, and continues after a log fails.
// It returns the latest version of the TaskRun.
func (p *logPrinter) printAttempt(ctx context.Context, key types.NamespacedName, run *crds.TaskRun, attempt int, label string) (*crds.TaskRun, error) {
	if attempt > 0 {
		p.writer.notef("Retrying %s", p.title(crds.KindTaskRun, key))
	}
	for p.Follow && !run.IsDone() && run.Status.TaskSpec == nil {
		var err error
		if run, err = waitAndReport(ctx, p, crds.KindTaskRun, key, run, p.TaskRun); err != nil {
			return run, err
		}
	}
	linesBefore, failuresBefore := p.writer.lines.Load(), p.failureCount()
	var sidecarStreams sync.WaitGroup
	defer sidecarStreams.Wait()
	show := func(run *crds.TaskRun, c container) *crds.TaskRun {
		run, err := p.printContainer(ctx, key, run, attempt, label, c)
		logIsGone := apierrors.IsBadRequest(err) || errors.Is(err, errPodGone)
		// The caller's summary says that a timeout or cancellation has deleted the log.
		if callerExplains := p.OmitFailures && wasStopped(run) && logIsGone; !callerExplains {
			p.recordFailure(ctx, err)
		}
		return run
	}
	steps, sidecars := p.selectedContainers(run)
	if p.Follow {
		snapshot := run // copy the pointer: the loop below reassigns run while the goroutines read it
		for _, c := range sidecars {
			sidecarStreams.Go(func() { show(snapshot, c) })
		}
	} else {
		steps = append(steps, sidecars...)
	}
	for _, c := range steps {
		run = show(run, c)
	}
	unfinished := !run.IsDone() && len(run.Status.RetriesStatus) == attempt && !awaitsRetry(run)
	isSelected := len(p.Steps) == 0 || len(steps) > 0
	if p.Follow || !unfinished || !isSelected {
		return run, context.Cause(ctx)
	}
	// Without Follow, one task is printed at a time, so the counts are those of this attempt.
	printedNothing := p.writer.lines.Load() == linesBefore && p.failureCount() == failuresBefore
	if printedNothing && ctx.Err() == nil {
		p.printNoOutput(crds.KindTaskRun, key, run.Succeeded())
	}
	return run, context.Cause(ctx)
}

// printContainer waits for a container's log and prints all of it.
//
// EOF does not prove that the log is complete: the API server also closes the stream cleanly when
// it loses the kubelet. So printContainer reads once more after the container has terminated.
//
// The pod may be deleted before that read, so the stream is also reopened right after each EOF. The
// kubelet keeps a running container's stream open, so a second EOF without output proves that the
// log is complete. If neither read succeeds, the error says that output may be missing.
func (p *logPrinter) printContainer(ctx context.Context, key types.NamespacedName, run *crds.TaskRun,
	attempt int, label string, c container) (*crds.TaskRun, error) {
	position, retry, pollDelay := logPosition{}, p.newRetrier(), backoff(0)
	rechecking, complete, scheduling := false, false, schedulingWait{since: time.Now()}
	write, closeLog := p.openStep(key.Name, label+c.logPrefix)
	write = p.withoutConsequences(write)
	defer func() {
		position.flushPartial(write)
		closeLog(c.failed(run, attempt))
	}()
	for {
		attemptDone := run.IsDone() || len(run.Status.RetriesStatus) > attempt || awaitsRetry(run)
		finalRead := attemptDone || !p.Follow || c.terminated(run)
		pod := types.NamespacedName{Namespace: key.Namespace, Name: attemptStatus(run, attempt).PodName}
		if pod.Name == "" && attemptDone { // the attempt never had a pod
			return run, nil
		}
		progressed, err := p.streamLog(ctx, pod, c.name, write, &position, !finalRead)
		if progressed {
			retry, pollDelay, complete = p.newRetrier(), 0, false
		}
		switch {
		case ctx.Err() != nil:
			return run, context.Cause(ctx)
		case err == nil && finalRead:
			return run, nil
		case err == nil && !rechecking && !complete:
			rechecking = true
		case err == nil:
			rechecking, complete = false, !progressed
			scheduling.report(ctx, p, key, run, &position)
			run, err = p.pollRun(ctx, key, run, pollDelay.next(maxPollDelay))
		case finalRead && (complete || c.neverStarted(run, attempt)):
			return run, nil
		case apierrors.IsNotFound(err) && finalRead && pod.Name != "":
			return run, c.printKeptLog(key, attemptStatus(run, attempt), &position, write, fmt.Errorf("pod %s %w", pod.Name, errPodGone))
		case finalRead && kubeletLostLog(err, &position):
			return run, c.printKeptLog(key, attemptStatus(run, attempt), &position, write, err)
		case (apierrors.IsNotFound(err) || apierrors.IsBadRequest(err)) && finalRead: // the container has not started
			return run, nil
		case apierrors.IsNotFound(err) || apierrors.IsBadRequest(err):
			run, err = waitAndReport(ctx, p, crds.KindTaskRun, key, run, p.TaskRun)
		default:
			if err = retry.waitToRetry(ctx, err); err != nil {
				err = fmt.Errorf("read the log of %s in TaskRun %s: %w", c, key, err)
			}
		}
		if err != nil {
			return run, err
		}
	}
}

// kubeletLostLog reports whether err is about a log that once existed. The kubelet gives the same status for a container that has not started.
func kubeletLostLog(err error, position *logPosition) bool {
	return apierrors.IsBadRequest(err) && (position.hasOutput() || errors.Is(err, errLogRemoved))
}

// withoutConsequences applies Config.OmitFailures to the entrypoint's line about a step that did not start because the task had already failed.
func (p *logPrinter) withoutConsequences(write func(text string) error) func(text string) error {
	return func(text string) error {
		followsFailure := strings.HasSuffix(text, "because a previous step failed") || strings.HasSuffix(text, "stopped while waiting: terminated")
		if p.OmitFailures && strings.HasPrefix(text, NotStartedMessage) && followsFailure {
			return nil
		}
		return write(text)
	}
}

func (p *logPosition) flushPartial(write func(text string) error) {
	if text := p.takePartial(); text != "" {
		_ = write(text) // a write error cancels all streams
	}
}

// printKeptLog prints what the status has kept of a log that is no longer available, and returns the error for that log.
func (c container) printKeptLog(key types.NamespacedName, attempt crds.TaskRunStatus, position *logPosition, write func(string) error, cause error) error {
	kept, sidecar := keptlog.Of(attempt.Annotations)
	if sidecar.Container == c.name {
		kept = sidecar
	}
	if kept.Container == c.name && !position.hasOutput() {
		for line := range strings.Lines(kept.Text) {
			_ = write(strings.TrimSuffix(line, "\n")) // a write error cancels all streams
		}
		return fmt.Errorf("the log of %s in TaskRun %s may be incomplete, because only its end is kept: %w", c, key, cause)
	}
	if position.hasOutput() {
		return fmt.Errorf("read the log of %s in TaskRun %s: output may be incomplete: %w", c, key, cause)
	}
	return fmt.Errorf("read the log of %s in TaskRun %s: %w", c, key, cause)
}

// pollRun returns the latest TaskRun as soon as it changes, or when the wait duration has passed.
func (p *logPrinter) pollRun(ctx context.Context, key types.NamespacedName, run *crds.TaskRun, wait time.Duration) (*crds.TaskRun, error) {
	waitCtx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	if updated, err := waitForChange(waitCtx, p, crds.ResourceTaskRuns, key, run, p.TaskRun); err == nil {
		return updated, nil
	}
	<-waitCtx.Done()
	updated, err := getWithRetry(ctx, p, key, p.TaskRun)
	if err != nil {
		return run, err
	}
	return updated, nil
}

// wasStopped reports whether a timeout or cancellation has failed the run.
func wasStopped(run *crds.TaskRun) bool {
	reason := crds.TaskRunReason(run.Succeeded().Reason)
	return reason == crds.TaskRunReasonTimedOut || reason == crds.TaskRunReasonCancelled
}

// awaitsRetry reports whether the TaskRun has failed an attempt and is waiting for the backoff before its retry.
func awaitsRetry(run *crds.TaskRun) bool {
	_, waits := retrywait.FailedAttempt(run.Status)
	return waits
}

func attemptStatus(run *crds.TaskRun, attempt int) crds.TaskRunStatus {
	if attempt < len(run.Status.RetriesStatus) {
		return run.Status.RetriesStatus[attempt]
	}
	if failed, ok := retrywait.FailedAttempt(run.Status); ok {
		return failed
	}
	return run.Status
}

// A container is the container of a step or a sidecar in a TaskRun's pod.
type container struct{ kind, logPrefix, name string }

func (c container) String() string { return c.kind + " " + c.logPrefix }

// terminated reports whether the run's status shows the step as terminated.
func (c container) terminated(run *crds.TaskRun) bool {
	return slices.ContainsFunc(run.Status.Steps, func(s crds.StepState) bool { return s.Container == c.name && s.Terminated != nil })
}

// neverStarted reports whether the step was skipped, or follows the step during which the TaskRun
// failed. The failing step is the one whose termination reason equals the TaskRun's reason.
func (c container) neverStarted(run *crds.TaskRun, attempt int) bool {
	finished := crds.TaskRun{Status: attemptStatus(run, attempt)}
	reason, stopped := finished.Succeeded().Reason, false
	for _, state := range finished.Status.Steps {
		if state.Container == c.name {
			return stopped || state.TerminationReason == "Skipped"
		}
		isFailingStep := finished.IsFailed() && state.Terminated != nil && state.Terminated.Reason == reason
		stopped = stopped || isFailingStep
	}
	return false
}

// stepContainers returns a task's step containers. spec is nil if its run has not started.
func stepContainers(spec *crds.TaskSpec) (all []container) {
	for i, step := range cmp.Or(spec, &crds.TaskSpec{}).Steps {
		name := nameOrUnnamed(step.Name, i)
		all = append(all, container{kind: "step", logPrefix: name, name: containerName("step-", name)})
	}
	return all
}

func sidecarContainers(spec *crds.TaskSpec) (all []container) {
	for i, sidecar := range cmp.Or(spec, &crds.TaskSpec{}).Sidecars {
		name := containerName("sidecar-", nameOrUnnamed(sidecar.Name, i))
		all = append(all, container{kind: "container", logPrefix: name, name: name})
	}
	return all
}

func nameOrUnnamed(name string, i int) string { return cmp.Or(name, fmt.Sprintf("unnamed-%d", i)) }

// containerName joins prefix and name, truncated to a DNS label.
func containerName(prefix, name string) string {
	return prefix + strings.TrimRight(name[:min(len(name), validation.DNS1123LabelMaxLength-len(prefix))], "-")
}
