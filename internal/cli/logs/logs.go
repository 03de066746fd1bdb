// Package logs implements millrace logs, which prints the step logs of a run.
//
// Guarantees:
//
//  1. Steps and attempts are printed in order. Parallel tasks interleave whole lines, and a
//     task follows the last line of every task that it depends on. Under a parallelism limit, it
//     also follows the tasks that completed before it started.
//  2. With Follow, printing ends when the run completes, and includes every step.
//  3. With Follow, a dropped stream resumes without repeating or losing a line.
//  4. A log that fails does not stop the others, and its error is reported at the end.
//     Only a Forbidden response, a lost API server or a failed write to the output stops everything.
//  5. Without Follow, nothing is waited for or retried.
//  6. A log that is gone or may be incomplete is an error, unless its step never started.
//     Everything that was received is still printed.
//  7. The reason for a run's failure is printed last. A run without a log prints its condition.
//  8. Log lines are printed verbatim, except to a terminal. Control characters in names and messages are escaped.
//
// [Print] starts a goroutine for each child run and sidecar, and waits for all of them.
package logs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/cli/command"
	"millrace/internal/cli/runspec"
	"millrace/reconcile/call"
)

// A Cluster is the source of runs and container logs. [API] reads them from the API server.
type Cluster interface {
	// TaskRun and PipelineRun get a run, or return a NotFound error.
	TaskRun(ctx context.Context, key types.NamespacedName) (*crds.TaskRun, error)
	PipelineRun(ctx context.Context, key types.NamespacedName) (*crds.PipelineRun, error)
	// News blocks until the run may have changed since the given resourceVersion.
	News(ctx context.Context, resource string, key types.NamespacedName, version string) error
	// Log streams a container's log. Each line starts with an RFC 3339 timestamp and a space.
	Log(ctx context.Context, pod types.NamespacedName, container string, of Part) (io.ReadCloser, error)
}

// Part selects a range of a log. The zero value selects all existing lines.
type Part struct {
	// Follow keeps the stream open until the container terminates.
	Follow bool
	// Since omits earlier lines. Its precision is one second.
	Since time.Time
	// Tail, if positive, omits all but this many of the existing lines. Since overrides it.
	Tail int64
}

// Config holds the options of [Print]. The zero value is valid.
type Config struct {
	// Kind is crds.KindTaskRun or crds.KindPipelineRun. Default: whichever exists.
	Kind string
	// Failed prints only the failed step of each failed task. It omits cancelled tasks, unless no
	// other task failed. With Follow, it first waits for the run to complete.
	Failed bool
	// ExitStatus makes Print return an error unless the run has succeeded.
	ExitStatus bool
	// Progress receives the condition of a run that keeps Follow waiting. Optional.
	Progress io.Writer
	// Explain, if set, is called every few seconds while a TaskRun's pod is unscheduled, to find out why. If it returns text, Print
	// writes that text to Progress in place of the run's condition. If it returns an error, Print stops.
	Explain func(ctx context.Context, run *crds.TaskRun, waited time.Duration) (string, error)
	// Waits, if set, is called every few seconds with Follow. Print writes the waits that last to Progress.
	Waits func(ctx context.Context) []Wait
	// OmitFailures leaves it to the caller to say why runs have failed.
	OmitFailures bool
	// Hint, if set, receives each message that says why a run waits. If it returns text, Print writes that text to Progress, once.
	Hint func(message string) string
	// Follow streams the logs until the run completes.
	Follow bool
	// Tail, if positive, limits the lines that each step has already printed.
	Tail int64
	// Timestamps prints the time before each line.
	Timestamps bool
	// Colour gives each step's prefix a different colour.
	Colour bool
	// Terminal means that the output is a terminal. Of a step's control sequences, only colours then pass, and only with Colour.
	Terminal bool
	// Sidecars includes sidecar logs: alongside the steps with Follow, and otherwise after them.
	Sidecars bool
	// Tasks, if not empty, limits the logs to these tasks of a PipelineRun. Naming a nested pipeline selects all its tasks.
	// A name may be that of a combination, or a path into a nested pipeline, such as deploy/test[os=linux].
	Tasks []string
	// Steps, if not empty, limits the logs to the steps and sidecars that have these names.
	Steps []string
	// OpenStep, if set, is called for each step, and the step's lines go to the result instead of the output. The argument prefix
	// is the text that would precede each line.
	OpenStep func(taskRun, prefix string) StepLog
	// Patience is how long Follow retries an unavailable API server. Default: 5 minutes.
	Patience time.Duration
}

// Print writes the logs of a TaskRun or PipelineRun to out. It returns an error if key matches no
// run, if it matches both a TaskRun and a PipelineRun, or if a log could not be read.
func Print(ctx context.Context, c Cluster, key types.NamespacedName, cfg Config, out io.Writer) error {
	if cfg.Patience <= 0 {
		cfg.Patience = 5 * time.Minute
	}
	run, err := findRun(ctx, c, cfg.Kind, key)
	if err == nil {
		err = CheckTasks(run, cfg.Tasks)
	}
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	writer := &lineWriter{out: out, useColour: cfg.Colour, colourIndex: map[string]int{}, onError: stop}
	p := &logPrinter{Cluster: c, Config: cfg, root: key, writer: writer, cancel: stop, knownSteps: map[string]container{}}
	if p.noteDeclaredSteps(run) {
		if err := p.unknownStep(); err != nil {
			return err
		}
	}
	condition := p.printRun(ctx, run)
	p.recordFailure(ctx, p.unmatchedTask())
	if condition.Status == corev1.ConditionTrue || condition.Status == corev1.ConditionFalse { // until then, a later task may have the step
		p.recordFailure(ctx, p.unknownStep())
	}
	if p.writer.lines.Load() == 0 && len(p.failures) == 0 && ctx.Err() == nil {
		p.printNoOutput(runspec.Kind(run), key, condition)
	}
	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case cfg.ExitStatus && condition.Status == corev1.ConditionFalse:
		return cmp.Or(errors.Join(p.failures...), command.ErrReported)
	case cfg.ExitStatus && condition.Status != corev1.ConditionTrue && !cfg.Follow:
		p.failures = append(p.failures, fmt.Errorf("%s %s has not completed; add --follow to wait for its result", runspec.Kind(run), key))
	}
	return errors.Join(p.failures...)
}

// printRun prints the logs of the top-level run, and returns its last condition.
func (p *logPrinter) printRun(ctx context.Context, run runspec.Run) crds.Condition {
	if p.Follow && p.Waits != nil && p.Progress != nil {
		var monitor sync.WaitGroup
		defer monitor.Wait()
		following, stop := context.WithCancel(ctx)
		defer stop()
		monitor.Go(func() { p.monitorWaits(following) })
	}
	pipeline, _ := run.(*crds.PipelineRun)
	switch task, isTask := run.(*crds.TaskRun); {
	case isTask && p.Failed:
		return p.printFailedTaskRun(ctx, p.root, task)
	case isTask:
		return p.printTaskRun(ctx, p.root, task, "")
	case p.Failed:
		return p.printFailedTasks(ctx, p.root, pipeline)
	default:
		return p.printPipelineRun(ctx, p.root, pipeline, newSelection(p.Tasks))
	}
}

// checkTasks checks Config.Tasks again, because the top-level run's Pipeline may have been resolved after Print started.
func (p *logPrinter) checkTasks(run *crds.PipelineRun) {
	if err := CheckTasks(run, p.Tasks); err != nil {
		p.cancel(err)
	}
}

// findRun returns the TaskRun or PipelineRun that key names. kind may be empty.
func findRun(ctx context.Context, c Cluster, kind string, key types.NamespacedName) (runspec.Run, error) {
	switch kind {
	case crds.KindTaskRun:
		task, err := c.TaskRun(ctx, key)
		return task, explainNotFound(err, kind, key)
	case crds.KindPipelineRun:
		pipeline, err := c.PipelineRun(ctx, key)
		return pipeline, explainNotFound(err, kind, key)
	}
	task, errTask := c.TaskRun(ctx, key)
	pipeline, errPipeline := c.PipelineRun(ctx, key)
	switch {
	case errTask == nil && errPipeline == nil:
		return nil, fmt.Errorf("both a TaskRun and a PipelineRun are named %s; use taskrun/%s or pipelinerun/%[2]s with -n %s",
			key, key.Name, key.Namespace)
	case errTask == nil:
		return task, nil
	case errPipeline == nil:
		return pipeline, nil
	case apierrors.IsNotFound(errTask) && apierrors.IsNotFound(errPipeline):
		return nil, fmt.Errorf("there is no TaskRun and no PipelineRun %s", key)
	default:
		return nil, errors.Join(call.UnlessGone(errTask), call.UnlessGone(errPipeline))
	}
}

func explainNotFound(err error, kind string, key types.NamespacedName) error {
	if apierrors.IsNotFound(err) {
		return fmt.Errorf("there is no %s %s", kind, key)
	}
	return err
}

type logPrinter struct {
	Cluster
	Config

	root        types.NamespacedName // the run that Print was called for
	writer      *lineWriter
	reported    sync.Map                // the lines that have been written to Progress
	explained   sync.Map                // names of the runs for which Waits has a wait
	taskNames   sync.Map                // maps the name of each child run that was read to the path of its task
	foundTasks  sync.Map                // the values of Tasks that have selected a run
	visitedRuns sync.Map                // names of the PipelineRuns that have been visited
	cancel      context.CancelCauseFunc // cancels all streams

	mu          sync.Mutex           // also serializes writes to Progress
	failures    []error              // permanent errors, which Print returns
	knownSteps  map[string]container // the steps and sidecars of the selected tasks, by log prefix
	outageNoted time.Time            // when the last notice about retries was printed
}

// recordFailure saves err for Print to return. A Forbidden error also cancels all log streams,
// because they need the same permission.
func (p *logPrinter) recordFailure(ctx context.Context, err error) {
	if err == nil || ctx.Err() != nil {
		return
	}
	if apierrors.IsForbidden(err) {
		p.cancel(err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.failures = append(p.failures, err)
}

func (p *logPrinter) failureCount() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.failures)
}

// printPipelineRun prints the logs of a PipelineRun's children, and returns its last condition.
func (p *logPrinter) printPipelineRun(ctx context.Context, key types.NamespacedName, run *crds.PipelineRun, selected selection) crds.Condition {
	if _, visited := p.visitedRuns.LoadOrStore(key.Name, true); visited { // forged childReferences can form a cycle
		return run.Succeeded()
	}
	var children sync.WaitGroup
	seen := map[string]bool{}
	var order printOrder
	var err error
	for err == nil {
		// Under a parallelism limit, a child may start only after an unrelated sibling completes. Print that sibling's log before the child's.
		hasCompleted := func(childRun) bool { return false }
		if p.Follow && run.HasParallelismLimit() {
			hasCompleted = p.completionCheck(ctx, key.Namespace)
		}
		if key == p.root && len(seen) == 0 {
			p.checkTasks(run)
		}
		for _, child := range unseenChildren(run, seen) {
			if !p.Follow {
				p.recordFailure(ctx, p.printChild(ctx, key.Namespace, child, selected))
				continue
			}
			upstream, done := order.add(child, hasCompleted)
			children.Go(func() {
				defer close(done)
				awaitAll(upstream)
				p.recordFailure(ctx, p.printChild(ctx, key.Namespace, child, selected))
			})
		}
		if !p.Follow || run.IsDone() {
			break
		}
		if len(seen) == 0 {
			run, err = waitAndReport(ctx, p, crds.KindPipelineRun, key, run, p.PipelineRun)
		} else { // the children report their own waits
			run, err = waitForChange(ctx, p, crds.ResourcePipelineRuns, key, run, p.PipelineRun)
		}
	}
	children.Wait()
	p.printSkipped(run, selected)
	if p.recordFailure(ctx, err); err == nil && (selected.all || key == p.root) {
		p.printFailure(crds.KindPipelineRun, key, run.Succeeded())
	}
	return run.Succeeded()
}

func (p *logPrinter) printChild(ctx context.Context, namespace string, child childRun, parent selection) error {
	key := types.NamespacedName{Namespace: namespace, Name: child.Name}
	if !parent.mayInclude(child) {
		p.reportWaits(ctx, key, child.Kind)
		return nil
	}
	switch child.Kind {
	case crds.KindTaskRun:
		run, err := p.getChildTaskRun(ctx, key)
		if err != nil {
			return err
		}
		if selected := p.narrow(parent, child, run); selected.all {
			p.printTaskRun(ctx, key, run, selected.name+" : ")
		} else {
			p.reportWaits(ctx, key, child.Kind)
		}
		return nil
	case crds.KindPipelineRun:
		run, err := getWithRetry(ctx, p, key, p.PipelineRun)
		if err == nil {
			p.printPipelineRun(ctx, key, run, p.narrow(parent, child, run))
		}
		return err
	default:
		p.writer.notef("%s is a %s, which has no steps", p.narrow(parent, child, nil).name, child.Kind)
		return nil
	}
}

func (p *logPrinter) getChildTaskRun(ctx context.Context, key types.NamespacedName) (*crds.TaskRun, error) {
	run, err := getWithRetry(ctx, p, key, p.TaskRun)
	if apierrors.IsNotFound(err) {
		return nil, fmt.Errorf("TaskRun %s was deleted, so its logs are unavailable", key)
	}
	return run, err
}

// printTaskRun prints the logs of a TaskRun's first attempt and then of each retry. It returns the
// run's last condition.
func (p *logPrinter) printTaskRun(ctx context.Context, key types.NamespacedName, run *crds.TaskRun, label string) crds.Condition {
	for attempt := 0; ; attempt++ {
		var err error
		run, err = p.printAttempt(ctx, key, run, attempt, label)
		attemptContinues := func() bool { return !run.IsDone() && len(run.Status.RetriesStatus) <= attempt }
		for p.Follow && attemptContinues() && err == nil {
			run, err = waitAndReport(ctx, p, crds.KindTaskRun, key, run, p.TaskRun)
		}
		if p.recordFailure(ctx, err); err != nil {
			return run.Succeeded()
		}
		if len(run.Status.RetriesStatus) <= attempt {
			if awaitsRetry(run) {
				p.writer.notef("%s is waiting: %s", p.title(crds.KindTaskRun, key), ConditionText(run.Succeeded(), key.Namespace))
			}
			p.printFailure(crds.KindTaskRun, key, run.Succeeded())
			return run.Succeeded()
		}
	}
}
