package logs

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/kubetext"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/terminal"
	"millrace/internal/formats/runmessage"
)

// RoutineWait is how long a run may wait for its volumes and its pod before the user is told about the wait.
const RoutineWait = 30 * time.Second

// ShortWait is how long any other wait may last before the user is told about it.
const ShortWait = 5 * time.Second

// QuietPeriod returns how long a run must wait with condition c before the condition is shown to the user.
func QuietPeriod(c crds.Condition) time.Duration {
	if c.Reason == string(crds.TaskRunReasonStarted) || c.Reason == string(crds.TaskRunReasonPending) && isRoutine(c.Message) {
		return RoutineWait
	}
	return ShortWait
}

// isRoutine reports whether a pending run's message is normal while its volumes are provisioned and its pod starts.
func isRoutine(message string) bool {
	saysNothing := message == "" || message == runmessage.PodPending
	awaitsVolume := kubetext.AwaitsUnboundClaim(message) || kubetext.IsFromVolumeBinding(message)
	cause := runmessage.Parse(message)
	startupConditions := []corev1.PodConditionType{corev1.PodReadyToStartContainers, corev1.PodInitialized, corev1.PodReady}
	podIsStarting := cause.Kind == runmessage.PodConditionUnmet && slices.Contains(startupConditions, corev1.PodConditionType(cause.Subject))
	return saysNothing || awaitsVolume || podIsStarting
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
		p.reportCondition(kind, key, c)
	}
	return waitForChange(ctx, p, resource, key, run, read)
}

// reportWait prints why a run waits, unless it has printed the same before.
func (p *logPrinter) reportWait(kind string, key types.NamespacedName, text string) {
	if rest, ok := strings.CutPrefix(text, "waiting for "); ok {
		p.reportProgress(p.title(kind, key) + " is waiting for " + rest)
	} else {
		p.reportProgress(p.title(kind, key) + " is waiting: " + text)
	}
	p.reportHint(text)
}

func (p *logPrinter) reportProgress(text string) {
	if _, repeated := p.reported.LoadOrStore(text, true); repeated {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	fmt.Fprintln(p.Progress, "--", terminal.Plain(text, "")) //nolint:errcheck // best effort
}

func (p *logPrinter) reportHint(message string) {
	if p.Hint == nil || p.Progress == nil {
		return
	}
	if hint := p.Hint(message); hint != "" {
		p.reportProgress(hint)
	}
}

// A schedulingWait tells the user why a pod is not scheduled yet. A log request does not reveal this: it returns an empty log, not an error.
type schedulingWait struct{ since time.Time }

func (w *schedulingWait) report(ctx context.Context, p *logPrinter, key types.NamespacedName, run *crds.TaskRun, log *logPosition) {
	c := run.Succeeded()
	hasStarted := log.hasOutput() || run.IsDone() || c.Reason == string(crds.TaskRunReasonRunning)
	if p.Progress == nil || hasStarted {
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
	if text != "" {
		p.reportWait(crds.KindTaskRun, key, text)
	} else if waited >= QuietPeriod(c) {
		p.reportCondition(crds.KindTaskRun, key, c)
	}
}

func (p *logPrinter) printFailure(kind string, key types.NamespacedName, c crds.Condition) {
	if c.Status == corev1.ConditionFalse && !p.OmitFailures {
		p.writer.notef("%s has failed: %s: %s", p.title(kind, key), c.Reason, c.Message)
	}
}

// printNoOutput prints the condition of a run for which nothing else was printed.
func (p *logPrinter) printNoOutput(kind string, key types.NamespacedName, c crds.Condition) {
	switch {
	case p.OmitFailures && c.Status == corev1.ConditionFalse:
	case len(p.Steps) > 0:
		p.writer.notef("%s has no log for --step %s: %s", p.title(kind, key), strings.Join(p.Steps, ", "), ConditionText(c, key.Namespace))
	case len(p.Tasks) > 0 && !p.Failed && kind == crds.KindPipelineRun:
		p.writer.notef("%s %s has no log for --task %s: %s", kind, key, strings.Join(p.Tasks, ", "), ConditionText(c, key.Namespace))
	case p.Failed:
		p.writer.notef("%s %s has no failed step: %s", kind, key, ConditionText(c, key.Namespace))
	case c.Status == corev1.ConditionTrue:
		p.writer.notef("%s %s has no log: %s", kind, key, ConditionText(c, key.Namespace))
	default:
		p.writer.notef("%s has no log yet: %s", p.title(kind, key), ConditionText(c, key.Namespace))
	}
}

// ConditionText describes the condition of a run in a namespace.
func ConditionText(c crds.Condition, namespace string) string {
	switch {
	case c.Reason == "":
		return "no controller has reported a status"
	case c.Reason == string(crds.TaskRunReasonPending) && (c.Message == "" || c.Message == runmessage.PodPending):
		return "its pod is still being scheduled or started; if this lasts, run kubectl get events -n " + namespace
	case c.Message == "":
		return c.Reason
	default:
		return c.Reason + ": " + c.Message
	}
}
