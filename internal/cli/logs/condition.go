package logs

import (
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/cli/terminal"
)

// reportWaitAfter is how long a run must wait unchanged before Config.Progress gets its condition.
const reportWaitAfter = 5 * time.Second

// anyRun is *crds.TaskRun or *crds.PipelineRun.
type anyRun interface {
	versionedObject
	Succeeded() crds.Condition
	IsDone() bool
}

// waitAndReport is waitForChange, but reports the condition of a run that is slow to start running.
func waitAndReport[T anyRun](ctx context.Context, p *logPrinter, kind string, key types.NamespacedName, run T,
	read func(context.Context, types.NamespacedName) (T, error)) (T, error) {
	resource := strings.ToLower(kind) + "s"
	if c := run.Succeeded(); p.Progress != nil && c.Reason != string(crds.TaskRunReasonRunning) { // both kinds use this reason
		quiet, cancel := context.WithTimeout(ctx, reportWaitAfter)
		defer cancel()
		if changed, err := waitForChange(quiet, p, resource, key, run, read); err == nil || quiet.Err() == nil || ctx.Err() != nil {
			return changed, err
		}
		p.mu.Lock()
		fmt.Fprintln(p.Progress, terminal.Plain(fmt.Sprintf("-- %s %s is waiting: %s", kind, key, conditionText(c)), "")) //nolint:errcheck // best effort
		p.mu.Unlock()
	}
	return waitForChange(ctx, p, resource, key, run, read)
}

func (p *logPrinter) printFailure(kind string, key types.NamespacedName, c crds.Condition) {
	if c.Status == corev1.ConditionFalse {
		p.writer.notef("%s %s has failed: %s: %s", kind, key, c.Reason, c.Message)
	}
}

// printNoOutput prints the condition of a run for which nothing else was printed.
func (p *logPrinter) printNoOutput(kind string, key types.NamespacedName, c crds.Condition) {
	switch {
	case p.Failed:
		p.writer.notef("%s %s has no failed step: %s", kind, key, conditionText(c))
	case c.Status == corev1.ConditionTrue:
		p.writer.notef("%s %s has no log: %s", kind, key, conditionText(c))
	default:
		p.writer.notef("%s %s has no log yet: %s", kind, key, conditionText(c))
	}
}

func conditionText(c crds.Condition) string {
	switch {
	case c.Reason == "":
		return "no controller has reported a status"
	case c.Message == "":
		return c.Reason
	default:
		return c.Reason + ": " + c.Message
	}
}
