package execute

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/git"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/worktree"
	"millrace/internal/files/edits"
)

// This file says what a completed run has tested. Its evidence is each step's check of the files in crds.AnnotationEdits.

// reportWhatWasTested prints the command's last lines. It repeats the plan's doubts, because a long log scrolls them out of view.
func (e *execution) reportWhatWasTested(ctx context.Context, completed runspec.Run) error {
	children, readErr := e.descendants(ctx, completed)
	runs, succeeded := append(slices.Clip(children), completed), completed.Succeeded().Status == corev1.ConditionTrue
	changed, subject, local := e.checkLocalFiles(ctx)
	warnings, err := e.plan.VerifyCompleted(completed, children, changed)
	if readErr != nil {
		warnings = append(warnings, "cannot tell which definitions and files the tasks used: "+readErr.Error())
	}
	if warnings = append(warnings, e.checkDefinitions(ctx, runs)...); len(e.plan.Uploads) == 0 {
		if saved := worktree.ChangedSince(e.plan.Files, e.plan.ReadAt); len(saved) > 0 {
			warnings = append(warnings, collect.List(saved)+" changed during the run, so the run did not test that; run it again")
		}
		e.Warn(warnings...)
		return err
	}
	found := weighEvidence(runs)
	warnings = slices.DeleteFunc(warnings, func(w string) bool { return slices.Contains(found.warnings, w) })
	switch warnings = slices.Concat(warnings, local, found.warnings); {
	case readErr != nil || !succeeded || found.anyIntact:
	case len(found.warnings) == 0:
		warnings = append(warnings, "no step confirmed that it saw your changes; check which tasks ran, which workspaces and subPaths they mount, "+
			"and that the controller is 0.6.0 or later")
	case found.anyLost && e.plan.SeemsToReplaceUpload(completed, children): // a test may also clean up after itself
		err = errors.Join(err, errors.New("a commit replaced your changes before any step had tested them; leave that task out, or pass --allow-clone"))
	}
	if e.Warn(warnings...); len(warnings) > 0 {
		e.Println("The run may not have tested all of your changes; see the warnings above")
	} else if len(found.seen) > 0 {
		e.Println(strings.TrimSuffix(subject+" were seen by "+strings.Join(found.seen, ", ")+notSeen+strings.Join(found.unseen, ", "), notSeen))
	}
	return err
}

const notSeen = "; not seen by "

// checkLocalFiles warns about the user's changes that no step has checked. It also returns the paths of the changes in each workspace,
// and what to call the files in the last line.
func (e *execution) checkLocalFiles(ctx context.Context) (changed map[string][]string, subject string, warnings []string) {
	changed, subject, parts := map[string][]string{}, "Your files", []string{}
	sent, _ := e.uploader.Sent()
	isOwn := func(file string) bool {
		return e.isDownloaded != nil && e.isDownloaded(file) || worktree.IsOwnOutput(file, e.run.GetName())
	}
	for _, s := range e.plan.Uploads {
		if git.In(s.Root).Line(ctx, "rev-parse", "--show-prefix") != "" { // the rest of the repository may have changes too
			parts = append(parts, s.Dir)
		}
		for _, name := range s.Changed(ctx, sent[s.Root]) {
			subject = "Your latest changes"
			if !s.IsDefinition(name) && !isOwn(filepath.Join(s.Root, name)) {
				changed[s.Workspace] = append(changed[s.Workspace], path.Join(s.Into, name))
			}
		}
		if n := len(changed[s.Workspace]); n > worktree.MaxEdits {
			warnings = append(warnings, fmt.Sprintf("the steps checked only %d of your %d changed files in %s", worktree.MaxEdits, n, s.Dir))
		}
		warnings = append(warnings, notCheckedOut(s, s.NotCheckedOut(ctx))...)
		saved, err := s.SavedSince(sent[s.Root], e.plan.ReadAt)
		if saved = slices.DeleteFunc(saved, isOwn); err != nil {
			warnings = append(warnings, "cannot tell whether a file has changed during the run: "+err.Error())
		} else if len(saved) > 0 {
			names := collect.Map(saved, func(file string) string { return strings.TrimPrefix(file, s.Root+"/") })
			warnings = append(warnings, collect.List(names)+" changed after the upload, so the run did not test that; run it again")
		}
	}
	return changed, strings.TrimSuffix(subject+" in "+collect.List(parts), " in "), warnings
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

// evidence sums up what the steps have reported.
type evidence struct {
	seen, unseen       []string // the tasks whose steps all had the user's changes, and the others
	anyIntact, anyLost bool
	warnings           []string
}

func weighEvidence(runs []runspec.Run) (found evidence) {
	named := map[string]bool{}
	for _, run := range runs {
		task, ok := run.(*crds.TaskRun)
		reports := edits.ParseReports(cmp.Or(task, &crds.TaskRun{}).Status.Annotations[crds.StatusEdits])
		if len(reports)+len(runspec.Bindings(run)) > 0 {
			found.warnings = append(found.warnings, unfinished(run, runs[len(runs)-1])...)
		}
		if !ok {
			continue
		}
		name, group := taskName(task), &found.seen
		if len(reports) == 0 {
			group = &found.unseen
		}
		for _, r := range reports {
			if r.State == edits.Intact {
				found.anyIntact = true
				continue
			}
			// Later steps only find what an earlier one did, and cleanup is expected.
			if !named[r.State+r.Path] && (r.State != edits.Removed || task.Labels[crds.LabelMemberOf] != "finally") {
				found.warnings = append(found.warnings, fmt.Sprintf("%s was %s %s step %q, so your version may not have been tested",
					r.Path, strings.Replace(r.State, edits.Removed, "moved or removed", 1), r.When, name+"/"+r.Step))
			}
			group, named[r.State+r.Path], found.anyLost = &found.unseen, true, found.anyLost || r.State == edits.Reverted || r.State == edits.Removed
		}
		if !slices.Contains(*group, name) && (len(reports) > 0 || !task.IsFailed()) { // a failed task may have been stopped before a step could report
			*group = append(*group, name)
		}
	}
	return found
}

// unfinished warns about a task, or each of its steps, that did not run to its end. A failure needs no warning if the top-level run failed too.
func unfinished(run, top runspec.Run) (warnings []string) {
	const ignored = "%s %q failed without failing the run, so it may not have tested your files"
	switch task, ok := run.(*crds.TaskRun); {
	case run.Succeeded().Status == corev1.ConditionFalse && top.Succeeded().Status == corev1.ConditionTrue:
		return []string{fmt.Sprintf(ignored, "task", taskName(run))}
	case ok && !task.IsFailed():
		for _, step := range task.Status.Steps {
			if name := taskName(run) + "/" + step.Name; step.IsFailureIgnored() {
				warnings = append(warnings, fmt.Sprintf(ignored, "step", name))
			} else if step.TerminationReason == "Skipped" {
				warnings = append(warnings, fmt.Sprintf("step %q was skipped, so it did not test your files", name))
			}
		}
	}
	return warnings
}

func taskName(run runspec.Run) string {
	return cmp.Or(run.GetLabels()[crds.LabelPipelineTask], run.GetLabels()[crds.LabelTask], run.GetName())
}

// notCheckedOut returns the warning for changed files that s lacks, if there are any.
func notCheckedOut(s worktree.Source, names []string) []string {
	if len(names) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("the run did not get your changes to %s, which git has not checked out in %s", collect.List(names), s.Dir)}
}
