package logs

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/terminal"
)

// An UnknownTaskError means that Config.Tasks names a task that the run does not have.
type UnknownTaskError string

func (e UnknownTaskError) Error() string { return terminal.Plain(string(e), "") }

// CheckTasks returns an UnknownTaskError unless every name is a task of run. It accepts any name while the run's Pipeline is not resolved.
func CheckTasks(run metav1.Object, names []string) error {
	if len(names) == 0 {
		return nil
	}
	pipeline, ok := run.(*crds.PipelineRun)
	if !ok {
		return UnknownTaskError("--task selects tasks of a pipeline, but this is a TaskRun; remove the flag")
	}
	spec := cmp.Or(pipeline.Status.PipelineSpec, pipeline.Spec.PipelineSpec)
	if spec == nil {
		return nil
	}
	known := collect.Map(runspec.Tasks(spec), func(t *crds.PipelineTask) string { return t.Name })
	for _, name := range names {
		if !slices.Contains(known, name) {
			return UnknownTaskError(fmt.Sprintf("--task %s: the run has no such task; use one of %s", name, strings.Join(known, ", ")))
		}
	}
	return nil
}

// A selection reports whether to print the logs of a child of parent.
type selection func(parent *crds.PipelineRun, child childRun) bool

func allChildren(*crds.PipelineRun, childRun) bool { return true }

func noChildren(*crds.PipelineRun, childRun) bool { return false }

// isSelected applies Config.Tasks to a child of the top-level run. It checks the names again, because the Pipeline may have
// been resolved after Print started.
func (p *logPrinter) isSelected(parent *crds.PipelineRun, child childRun) bool {
	if err := CheckTasks(parent, p.Tasks); err != nil {
		p.cancel(err)
	}
	return len(p.Tasks) == 0 || slices.Contains(p.Tasks, child.PipelineTaskName)
}

// reportWaits follows a child that is not selected until it is running, and reports why it waits. Otherwise the user could not tell why the
// selected tasks do not start. It ignores read errors, because the user did not ask for this child.
func (p *logPrinter) reportWaits(ctx context.Context, key types.NamespacedName, kind string) {
	switch {
	case !p.Follow || p.Progress == nil:
	case kind == crds.KindPipelineRun:
		if run, err := p.PipelineRun(ctx, key); err == nil {
			p.printPipelineRun(ctx, key, run, noChildren)
		}
	case kind == crds.KindTaskRun:
		wait := schedulingWait{since: time.Now()}
		run, err := p.TaskRun(ctx, key)
		for err == nil && !run.IsDone() && run.Succeeded().Reason != string(crds.TaskRunReasonRunning) {
			wait.report(ctx, p, key, run, &logPosition{})
			run, err = p.pollRun(ctx, key, run, maxPollDelay)
		}
	}
}
