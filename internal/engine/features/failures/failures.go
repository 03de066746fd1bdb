// Package failures tells others why tasks have failed: finally tasks through crds.AnnotationFailures, and Pipelines-as-Code through a
// TaskRun's reason.
//
// The text is in an annotation and not in a variable, because a step can read it only through its environment or a file. It never
// becomes part of a script.
package failures

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/base/notes"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/pipelinerun/children"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/rerunplan"
	"millrace/internal/formats/keptlog"
	"millrace/internal/formats/secretmarks"
)

// These constants keep the text small enough for a notification.
const (
	maxBytes     = 8 << 10
	maxLineRunes = 500
	maxLines     = 100 // the logs are shortened to stay within it
	maxLogLines  = 40
	minLogLines  = 5
)

// causeResult names a pseudo-result of a failed child, which holds its part of the text. No variable reference can contain this name.
const causeResult = "(cause)"

// PipelineRuns describes the failed tasks in an annotation of the finally tasks, and shortens that text if a child would be too large.
func PipelineRuns() pipelinerun.Feature {
	revise := func(pl *planner.Planner, p planner.Plan) planner.Plan {
		return clearInPipelineRun(pl, fitInChildren(p))
	}
	return pipelinerun.Feature{
		Results: addCause, Plan: planner.Feature{BeforeTask: noteFailures, Revise: revise}, Children: children.Feature{Annotate: annotate},
	}
}

// A summary is the note of a finally task that starts after a failure.
type summary string

func annotate(_ *children.Builder, req children.Request, _ string, annotations map[string]string, _ []crds.WorkspacePipelineTaskBinding) error {
	if text := notes.Get[summary](req.Notes); text != "" {
		annotations[crds.AnnotationFailures] = string(text)
	}
	return nil
}

func noteFailures(d *dag.DAG, final *dag.Task, all *notes.Set) *failure.Failure {
	if !final.Final {
		return nil
	}
	var entries []string
	for _, t := range d.Order {
		entries = append(entries, entriesOf(d, t)...)
	}
	if len(entries) > 0 {
		all.Put(summary(joinWithinLimit(entries)))
	}
	return nil
}

// entriesOf describes the failures of a task that fail the run. The entries are incomplete while the DAG needs results.
func entriesOf(d *dag.DAG, t *dag.Task) (entries []string) {
	switch {
	case t.State == dag.Invalid:
		return []string{entry(t.Name, string(crds.PipelineRunReasonFailedValidation), t.Problem)}
	case !t.State.Unsuccessful() || t.State == dag.Ignored:
		return nil
	case t.Rejection != nil:
		entries = append(entries, entry(t.Name, string(t.Rejection.Reason), t.Rejection.Message))
	}
	for _, r := range t.Runs {
		switch c := r.Child; {
		case c == nil:
			entries = append(entries, entry(t.Name, string(crds.TaskRunReasonFailed), fmt.Sprintf("%s %q was deleted", r.Kind, r.Name)))
		case c.Status == corev1.ConditionFalse && (c.TimedOut || !c.WasCancelled()):
			results, _ := d.ResultsOf(c.Name)
			if i := slices.IndexFunc(results, func(r crds.TaskRunResult) bool { return r.Name == causeResult }); i >= 0 && c.Kind != crds.KindCustomRun {
				entries = append(entries, results[i].Value.ArrayVal...)
			} else {
				entries = append(entries, entry(t.Name, c.Reason, ""))
			}
		}
	}
	if len(entries) == 0 && t.State == dag.TimedOut {
		return []string{entry(t.Name, string(crds.PipelineRunReasonTimedOut), "its steps finished after the run's deadline")}
	}
	return entries
}

const logIndent = "\n  | "

// entry returns one line, and then the indented lines of the log.
func entry(task, reason, message string, log ...string) string {
	heading := oneLine(strings.TrimSuffix(task+": "+cmp.Or(reason, "Failed")+": "+message, ": "))
	return strings.Join(append([]string{heading}, collect.Map(log, oneLine)...), logIndent)
}

// oneLine keeps a message from starting another entry.
func oneLine(text string) string { return fmt.Sprintf("%.*s", maxLineRunes, keptlog.OneLine(text)) }

// joinWithinLimit shortens the logs before it leaves out any failure.
func joinWithinLimit(entries []string) string {
	for logLines := maxLogLines; logLines >= minLogLines; logLines /= 2 {
		entries = collect.Map(entries, func(entry string) string {
			lines := strings.Split(entry, logIndent)
			return strings.Join(slices.Delete(lines, 1, max(1, len(lines)-logLines)), logIndent)
		})
		if text := strings.Join(entries, "\n"); len(text) <= maxBytes && strings.Count(text, "\n") < maxLines {
			return text
		}
	}
	text := entries[0]
	for i, next := range entries[1:] {
		if len(text)+len(next) >= maxBytes {
			return fmt.Sprintf("%s\n(and %d more)", text, len(entries)-1-i)
		}
		text += "\n" + next
	}
	return text
}

// taskRunEntries describes a failed TaskRun, with the ends of the logs that were kept.
func taskRunEntries(label string, run *crds.TaskRun) []string {
	step, sidecar := keptlog.Of(run.Status.Annotations)
	entries := []string{entry(label, run.Succeeded().Reason, run.Succeeded().Message, step.PlainLines()...)}
	if sidecar.Text != "" {
		crashed := fmt.Sprintf("%q has crashed", sidecar.Container)
		entries = append(entries, entry(label, string(crds.TaskRunReasonSidecarFailed), crashed, sidecar.PlainLines()...))
	}
	return entries
}

// labelOf names a child by its pipeline task, and by its combination if that task has a matrix, as in test[os=linux].
func labelOf(parent *crds.PipelineRun, child metav1.Object, params crds.Params) string {
	task, secrets := child.GetLabels()[crds.LabelPipelineTask], secretmarks.Parse(child.GetAnnotations()[crds.AnnotationSecretMarks])
	spec := cmp.Or(parent.Status.PipelineSpec, &crds.PipelineSpec{})
	tasks := slices.Concat(spec.Tasks, spec.Finally)
	i := slices.IndexFunc(tasks, func(t crds.PipelineTask) bool { return t.Name == task && t.Matrix != nil })
	if i < 0 {
		return task
	}
	return rerunplan.CombinationName(task, rerunplan.MatrixValues(tasks[i].Matrix, params), secrets)
}
