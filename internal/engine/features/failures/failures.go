// Package failures tells others why tasks have failed: finally tasks through crds.AnnotationFailures, and Pipelines-as-Code through a
// TaskRun's reason.
//
// The text is in an annotation and not in a variable, because a step can read it only through its environment or a file. It never
// becomes part of a script.
package failures

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/base/notes"
	"millrace/internal/base/secretmarks"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/pipelinerun/children"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/rerunplan"
)

// These constants keep the text small enough for a notification.
const (
	maxBytes     = 8 << 10
	maxLineRunes = 500
	maxLogLines  = 5
)

// causeResult names a pseudo-result of a failed child, which holds its part of the text. No variable reference can contain this name.
const causeResult = "(cause)"

// PipelineRuns attaches the feature to the PipelineRun reconciler.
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

// entry returns one line, and then the indented lines of the log.
func entry(task, reason, message string, log ...string) string {
	heading := oneLine(strings.TrimSuffix(task+": "+cmp.Or(reason, "Failed")+": "+message, ": "))
	return strings.Join(append([]string{heading}, collect.Map(log[max(0, len(log)-maxLogLines):], oneLine)...), "\n  | ")
}

// oneLine replaces control characters, so that a message cannot start another entry.
func oneLine(text string) string {
	return fmt.Sprintf("%.*s", maxLineRunes, strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, text))
}

func joinWithinLimit(entries []string) string {
	text := entries[0]
	for i, next := range entries[1:] {
		if len(text)+len(next) >= maxBytes {
			return fmt.Sprintf("%s\n(and %d more)", text, len(entries)-1-i)
		}
		text += "\n" + next
	}
	return text
}

// colourCode matches only what masking looks past, so removing it cannot join the pieces of a secret.
var colourCode = regexp.MustCompile("\x1b\\[[0-9;]{0,60}[A-Za-z]")

// taskRunEntry describes a failed TaskRun, with the end of its log if that was kept.
func taskRunEntry(label string, run *crds.TaskRun) string {
	plain := colourCode.ReplaceAllString(run.Status.Annotations[crds.StatusFailedLog], "")
	log := strings.FieldsFunc(plain, func(r rune) bool { return r == '\n' || r == '\r' })
	return entry(label, run.Succeeded().Reason, run.Succeeded().Message, log...)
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
