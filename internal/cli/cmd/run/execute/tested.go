package execute

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/internal/base/collect"
	"millrace/internal/cli/git"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/worktree"
)

// This file says what a completed run has tested, and decides whether a run that succeeded still fails the command.

// A verdict holds the lines that follow a run's summary.
type verdict struct {
	untested []string // proof that something else ran in place of the user's changes
	warnings []string // what may have the same effect
	facts    []string
}

func (v *verdict) failf(format string, args ...any) {
	v.untested = append(v.untested, fmt.Sprintf(format, args...))
}

func (v *verdict) warnf(format string, args ...any) {
	v.warnings = append(v.warnings, fmt.Sprintf(format, args...))
}

// add adds the lines of other that v lacks.
func (v *verdict) add(other verdict) {
	join := func(lines, more []string) []string {
		return append(lines, slices.DeleteFunc(more, func(line string) bool { return slices.Contains(lines, line) })...)
	}
	*v = verdict{untested: join(v.untested, other.untested), warnings: join(v.warnings, other.warnings), facts: join(v.facts, other.facts)}
}

// reportWhatWasTested prints the command's last lines. It repeats the plan's caveats, because a long log scrolls them out of view.
func (e *execution) reportWhatWasTested(ctx context.Context, completed runspec.Run) (err error) {
	children, readErr := e.client.Descendants(ctx, completed)
	runs, succeeded := append(slices.Clip(children), completed), completed.Succeeded().Status == corev1.ConditionTrue
	local, found := e.checkLocalFiles(ctx), gatherEvidence(runs, e.plan.Directories())
	var v verdict
	v.warnings, err = e.plan.VerifyCompleted(completed)
	v.add(e.checkDefinitions(ctx, runs))
	v.add(local.verdict)
	const unknown = "cannot tell which definitions and files the tasks used: %v"
	switch {
	case readErr != nil && len(e.plan.Uploads) == 0:
		v.warnf(unknown, readErr)
	case readErr != nil:
		v.failf(unknown, readErr)
	case len(e.plan.Uploads) > 0 && err == nil:
		v.add(found.checkUploads(e.plan))
	}
	if !succeeded || e.plan.AllowUntested {
		v.untested, v.warnings = nil, append(v.untested, v.warnings...)
	}
	for _, fact := range v.facts {
		e.Println(fact)
	}
	if e.Warn(v.warnings...); len(v.untested) > 0 {
		return errors.Join(err, fmt.Errorf("the run succeeded, but did not test your changes:\n  %s\nIf that is intended, pass --allow-untested",
			strings.Join(v.untested, "\n  ")))
	}
	if len(v.warnings) > 0 {
		local.subject = "The uploaded files"
	}
	if line := found.lastLine(local.subject); line != "" && err == nil && readErr == nil {
		e.Println(line)
	}
	return err
}

// localChanges describes the user's files at the end of the run.
type localChanges struct {
	verdict

	subject string // what to call the files in the last line
}

func (e *execution) checkLocalFiles(ctx context.Context) (l localChanges) {
	l.subject = "Your files"
	var parts, saved []string
	if len(e.plan.Uploads) == 0 {
		saved = worktree.ChangedSince(e.plan.Files, e.plan.ReadAt)
	}
	sent := e.uploader.Sent()
	isOwn := func(file string) bool {
		return e.isDownloaded != nil && e.isDownloaded(file) || worktree.IsOwnOutput(file, e.run.GetName())
	}
	for _, s := range e.plan.Uploads {
		if git.In(s.Root).Line(ctx, "rev-parse", "--show-prefix") != "" { // the rest of the repository may have changes too
			parts = append(parts, s.Dir)
		}
		if len(s.Changed(ctx)) > 0 {
			l.subject = "Your latest changes"
		}
		absent, hidden := s.LeftOut(ctx)
		if s.Git && len(hidden) > 0 {
			l.warnf("the commit lacks your changes to %s, which git is told to overlook; git update-index can clear that flag", collect.List(hidden))
		}
		if s.Redirect == nil { // a clone has all files of the commit
			l.untested = append(l.untested, notCheckedOut(s, absent)...)
		}
		files, err := s.SavedSince(sent[s.Root], e.plan.ReadAt)
		if err != nil {
			l.warnf("cannot tell whether a file has changed during the run: %v", err)
		}
		saved = append(saved, collect.Map(slices.DeleteFunc(files, isOwn), func(file string) string { return strings.TrimPrefix(file, s.Root+"/") })...)
	}
	if len(saved) > 0 {
		l.warnf("%s changed during the run, so the run did not test that; run it again", collect.List(slices.Compact(slices.Sorted(slices.Values(saved)))))
	}
	l.subject = strings.TrimSuffix(l.subject+" in "+collect.List(parts), " in ")
	return l
}

// notCheckedOut returns the line for changed files that s lacks, if there are any.
func notCheckedOut(s worktree.Source, names []string) []string {
	if len(names) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("the run did not get your changes to %s, which git has not checked out in %s", collect.List(names), s.Dir)}
}
