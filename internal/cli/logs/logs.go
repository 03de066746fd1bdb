// Package logs implements millrace logs, which prints the step logs of a run.
//
// Guarantees:
//
//  1. Steps and attempts are printed in order. Parallel tasks interleave whole lines.
//  2. With Follow, printing ends when the run completes, and includes every step.
//  3. With Follow, a dropped stream resumes without repeating or losing a line.
//  4. A log that fails does not stop the others, and its error is reported at the end.
//     Only a Forbidden response or a failed write to the output stops everything.
//  5. Without Follow, nothing is waited for or retried.
//  6. A log that is gone or may be incomplete is an error, unless its step never started.
//     Everything that was received is still printed.
//  7. The reason for a run's failure is printed last.
//  8. Log lines are printed verbatim. Control characters in names and messages are escaped.
//
// [Print] starts a goroutine for each child run and sidecar, and waits for all of them.
package logs

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

// A Cluster provides runs and container logs.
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
}

// Config holds the options of [Print]. The zero value is valid.
type Config struct {
	// Follow streams the logs until the run completes.
	Follow bool
	// Colour gives each step's prefix a different colour.
	Colour bool
	// Sidecars includes sidecar logs: alongside the steps with Follow, and otherwise after them.
	Sidecars bool
	// Patience is how long Follow retries an unavailable API server. Default: 5 minutes.
	Patience time.Duration
}

// Print writes the logs of a TaskRun or PipelineRun to out. It returns an error if key matches no
// run, if it matches both a TaskRun and a PipelineRun, or if a log could not be read.
func Print(ctx context.Context, c Cluster, key types.NamespacedName, cfg Config, out io.Writer) error {
	if cfg.Patience <= 0 {
		cfg.Patience = 5 * time.Minute
	}
	task, errTask := c.TaskRun(ctx, key)
	pipeline, errPipeline := c.PipelineRun(ctx, key)
	switch {
	case errTask == nil && errPipeline == nil:
		return fmt.Errorf("there is a TaskRun %s and a PipelineRun of that name: the logs of the TaskRun are those of its pod, %s", key, task.Status.PodName)
	case apierrors.IsNotFound(errTask) && apierrors.IsNotFound(errPipeline):
		return fmt.Errorf("there is no TaskRun and no PipelineRun %s", key)
	case errTask != nil && errPipeline != nil:
		return errors.Join(ignoreNotFound(errTask), ignoreNotFound(errPipeline))
	}
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	p := &logPrinter{Cluster: c, Config: cfg, writer: &lineWriter{out: out, useColour: cfg.Colour}, cancel: stop}
	if errTask == nil {
		p.recordFailure(ctx, p.printTaskRun(ctx, key, ""))
	} else {
		p.printPipelineRun(ctx, key, pipeline)
	}
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return errors.Join(p.failures...)
}

func ignoreNotFound(err error) error {
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}

type logPrinter struct {
	Cluster
	Config

	writer      *lineWriter
	visitedRuns sync.Map                // names of the PipelineRuns that have been visited
	cancel      context.CancelCauseFunc // cancels all streams

	mu       sync.Mutex
	failures []error // permanent errors, which Print returns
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

// printPipelineRun prints the logs of a PipelineRun's children.
func (p *logPrinter) printPipelineRun(ctx context.Context, key types.NamespacedName, run *crds.PipelineRun) {
	if _, visited := p.visitedRuns.LoadOrStore(key.Name, true); visited { // forged childReferences can form a cycle
		return
	}
	var children errgroup.Group
	if !p.Follow {
		children.SetLimit(1) // print the children in order
	}
	started := map[string]bool{}
	var err error
	for {
		for _, child := range run.Status.ChildReferences {
			if !started[child.Name] {
				started[child.Name] = true
				label := childLabel(run, key.Name, child)
				children.Go(func() error {
					p.recordFailure(ctx, p.printChild(ctx, key.Namespace, child, label))
					return nil
				})
			}
		}
		if !p.Follow || run.IsDone() {
			break
		}
		if run, err = waitForChange(ctx, p, crds.ResourcePipelineRuns, key, run, p.PipelineRun); err != nil {
			break
		}
	}
	_ = children.Wait() // the goroutines record their errors in p.failures
	if p.recordFailure(ctx, err); err == nil {
		p.printFailure("PipelineRun", key, run.Succeeded())
	}
}

// childLabel returns the log prefix of a child run: the name of its pipeline task, or the child's
// own name if that task has several children, as with a matrix.
func childLabel(run *crds.PipelineRun, name string, child crds.ChildStatusReference) string {
	for _, other := range run.Status.ChildReferences {
		if other.PipelineTaskName == child.PipelineTaskName && other.Name != child.Name {
			return strings.TrimPrefix(child.Name, name+"-")
		}
	}
	return child.PipelineTaskName
}

func (p *logPrinter) printChild(ctx context.Context, namespace string, child crds.ChildStatusReference, label string) error {
	key := types.NamespacedName{Namespace: namespace, Name: child.Name}
	switch child.Kind {
	case crds.KindTaskRun:
		return p.printTaskRun(ctx, key, label+" : ")
	case crds.KindPipelineRun:
		run, err := getWithRetry(ctx, p, key, p.PipelineRun)
		if err == nil {
			p.printPipelineRun(ctx, key, run)
		}
		return err
	default:
		p.writer.notef("%s is a %s, which has no steps", label, child.Kind)
		return nil
	}
}

// printTaskRun prints the logs of a TaskRun's first attempt and then of each retry.
func (p *logPrinter) printTaskRun(ctx context.Context, key types.NamespacedName, label string) error {
	run, err := getWithRetry(ctx, p, key, p.TaskRun)
	if apierrors.IsNotFound(err) {
		return fmt.Errorf("TaskRun %s is gone, and its logs with it", key)
	}
	for attempt := 0; err == nil; attempt++ {
		if run, err = p.printAttempt(ctx, key, run, attempt, label); err != nil {
			break
		}
		for p.Follow && !run.IsDone() && len(run.Status.RetriesStatus) <= attempt && err == nil {
			run, err = waitForChange(ctx, p, crds.ResourceTaskRuns, key, run, p.TaskRun)
		}
		if err == nil && len(run.Status.RetriesStatus) <= attempt {
			p.printFailure("TaskRun", key, run.Succeeded())
			return nil
		}
	}
	return err
}

func (p *logPrinter) printFailure(kind string, key types.NamespacedName, c crds.Condition) {
	if c.Status == corev1.ConditionFalse {
		p.writer.notef("%s %s has failed: %s: %s", kind, key, c.Reason, c.Message)
	}
}
