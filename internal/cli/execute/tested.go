package execute

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/cli/runspec"
	"millrace/internal/files/edits"
)

// This file says what a completed run has tested. Its evidence is each step's check of the files in crds.AnnotationEdits.

// reportWhatWasTested prints the command's last lines. It repeats the plan's doubts, because a long log scrolls them out of view.
func (e *execution) reportWhatWasTested(ctx context.Context, completed runspec.Run) error {
	var children []runspec.Run
	var readErr error
	if len(e.plan.Uploads) > 0 {
		children, readErr = e.descendants(ctx, completed)
	}
	warnings, err := e.plan.VerifyCompleted(completed, children)
	e.Warn(warnings...)
	if readErr != nil {
		e.Warn("cannot tell which tasks saw your changes: " + readErr.Error())
	} else if len(e.plan.Uploads) > 0 {
		line, warnings := weighEvidence(completed, children)
		e.Warn(warnings...)
		e.Printf("%s", line)
	}
	return err
}

// descendants returns the TaskRuns and nested PipelineRuns below a run, in the order of its tasks.
func (e *execution) descendants(ctx context.Context, run runspec.Run) (all []runspec.Run, _ error) {
	pipeline, ok := run.(*crds.PipelineRun)
	if !ok {
		return nil, nil
	}
	tasks, err := e.client.TaskRunsOf(ctx, run)
	if err != nil {
		return nil, err
	}
	for _, ref := range pipeline.Status.ChildReferences {
		if i := slices.IndexFunc(tasks, func(t *crds.TaskRun) bool { return t.Name == ref.Name }); i >= 0 {
			all = append(all, tasks[i])
		} else if ref.Kind != crds.KindCustomRun {
			child, err := e.client.GetRun(ctx, ref.Kind, ref.Name)
			if err != nil {
				return nil, err
			}
			below, err := e.descendants(ctx, child)
			if err != nil {
				return nil, err
			}
			all = append(append(all, child), below...)
		}
	}
	return all, nil
}

// The groups of the last line.
const (
	seen    = "seen by"
	altered = "seen in altered form by"
	notSeen = "not seen by"
)

// weighEvidence returns the line that names the tasks that saw the user's changes and those that did not, or "" if no step has reported.
func weighEvidence(completed runspec.Run, children []runspec.Run) (line string, warnings []string) {
	groups, reported := map[string][]string{}, false
	for _, run := range append(slices.Clip(children), completed) {
		task, ok := run.(*crds.TaskRun)
		if !ok {
			continue
		}
		name := cmp.Or(task.Labels[runspec.LabelPipelineTask], task.Labels[crds.LabelTask], task.Name)
		reports := edits.ParseReports(task.Status.Annotations[crds.StatusEdits])
		if len(reports) == 0 && task.IsFailed() { // it may have been stopped before a step could report
			continue
		}
		i := slices.IndexFunc(reports, func(r edits.Report) bool { return r.State != edits.Intact })
		group := seen
		if len(reports) == 0 || i == 0 && reports[0].State != edits.Rewritten {
			group = notSeen
		} else if i >= 0 {
			group = altered
		}
		if !slices.Contains(groups[group], name) {
			groups[group] = append(groups[group], name)
		}
		if i >= 0 && isNews(reports[i], task, len(warnings) > 0) {
			r := reports[i]
			warnings = append(warnings, fmt.Sprintf("%s was %s %s step %q, so your version may not have been tested", r.Path, r.State, r.When, name+"/"+r.Step))
		}
		reported = reported || len(reports) > 0
	}
	if !reported && completed.Succeeded().Status == corev1.ConditionTrue {
		return "", []string{"no step confirmed that it saw your changes; check which workspaces and subPaths the tasks mount, " +
			"and that the controller is 0.6.0 or later"}
	} else if !reported {
		return "", nil
	}
	var parts []string
	for _, group := range []string{seen, altered, notSeen} {
		if len(groups[group]) > 0 {
			parts = append(parts, group+" "+strings.Join(groups[group], ", "))
		}
	}
	return "Your latest changes were " + strings.Join(parts, "; ") + "\n", slices.Compact(warnings)
}

// isNews reports whether a file that is not intact deserves a warning. Later tasks only find what an earlier one did, and cleanup is expected.
func isNews(r edits.Report, task *crds.TaskRun, warned bool) bool {
	return (r.When == edits.During || !warned) && (r.State != edits.Removed || task.Labels["tekton.dev/memberOf"] != "finally")
}
