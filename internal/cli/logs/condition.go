package logs

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/terminal"
)

// RoutineWait is how long a run may wait for its volumes and its pod before the user is told about the wait.
const RoutineWait = 30 * time.Second

// routineMessage matches the condition messages that are normal while a run's volumes are provisioned and its pod starts.
var routineMessage = regexp.MustCompile(`^(Pending)?$|unbound immediate PersistentVolumeClaims|"VolumeBinding"` +
	`|^pod status "(Initialized|Ready|PodReadyToStart)`)

// QuietPeriod returns how long a run must wait with condition c before the condition is shown to the user.
func QuietPeriod(c crds.Condition) time.Duration {
	if c.Reason == string(crds.TaskRunReasonStarted) || c.Reason == string(crds.TaskRunReasonPending) && routineMessage.MatchString(c.Message) {
		return RoutineWait
	}
	return 5 * time.Second
}

// waitAndReport is waitForChange, but reports the condition of a run that is slow to start running.
func waitAndReport[T runspec.Run](ctx context.Context, p *logPrinter, kind string, key types.NamespacedName, run T,
	read func(context.Context, types.NamespacedName) (T, error)) (T, error) {
	resource := strings.ToLower(kind) + "s"
	if c := run.Succeeded(); p.Progress != nil && c.Reason != string(crds.TaskRunReasonRunning) { // both kinds use this reason
		quiet, cancel := context.WithTimeout(ctx, QuietPeriod(c))
		defer cancel()
		if changed, err := waitForChange(quiet, p, resource, key, run, read); err == nil || quiet.Err() == nil || ctx.Err() != nil {
			return changed, err
		}
		p.reportWait(kind, key, conditionText(c))
	}
	return waitForChange(ctx, p, resource, key, run, read)
}

func (p *logPrinter) reportWait(kind string, key types.NamespacedName, text string) {
	p.reportProgress(fmt.Sprintf("%s %s is waiting: %s", kind, key, text))
	p.reportHint(text)
}

func (p *logPrinter) reportProgress(text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	fmt.Fprintln(p.Progress, "--", terminal.Plain(text, "")) //nolint:errcheck // best effort
}

func (p *logPrinter) reportHint(message string) {
	if p.Hint == nil || p.Progress == nil {
		return
	}
	hint := p.Hint(message)
	if _, repeated := p.hints.LoadOrStore(hint, true); hint != "" && !repeated {
		p.reportProgress(hint)
	}
}

// A schedulingWait tells the user why a pod is not scheduled yet. A log request does not reveal this: it returns an empty log, not an error.
type schedulingWait struct {
	since    time.Time
	reported string
}

func (w *schedulingWait) report(ctx context.Context, p *logPrinter, key types.NamespacedName, run *crds.TaskRun, log *logPosition) {
	c := run.Succeeded()
	if p.Progress == nil || log.hasOutput() || run.IsDone() || c.Reason == string(crds.TaskRunReasonRunning) {
		w.since = time.Now()
		return
	}
	text, waited := "", time.Since(w.since)
	if p.Explain != nil {
		var err error
		if text, err = p.Explain(ctx, run, waited); err != nil {
			p.cancel(err)
			return
		}
	}
	if text == "" && waited >= QuietPeriod(c) {
		text = conditionText(c)
	}
	if text != "" && text != w.reported {
		w.reported = text
		p.reportWait(crds.KindTaskRun, key, text)
	}
}

func (p *logPrinter) printFailure(kind string, key types.NamespacedName, c crds.Condition) {
	if c.Status == corev1.ConditionFalse {
		if !p.OmitFailures || p.Hint != nil && p.Hint(c.Message) != "" { // a hint needs its cause
			p.writer.notef("%s %s has failed: %s: %s", kind, key, c.Reason, c.Message)
		}
		p.reportHint(c.Message)
	}
}

// printNoOutput prints the condition of a run for which nothing else was printed.
func (p *logPrinter) printNoOutput(kind string, key types.NamespacedName, c crds.Condition) {
	switch {
	case p.OmitFailures && c.Status == corev1.ConditionFalse:
	case len(p.Tasks) > 0 && !p.Failed && kind == crds.KindPipelineRun:
		p.writer.notef("%s %s has no log for --task %s: %s", kind, key, strings.Join(p.Tasks, ", "), conditionText(c))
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
