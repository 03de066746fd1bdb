package plan

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/api/reference"
	"millrace/internal/base/collect"
	"millrace/internal/cli/cmd/run/definitions"
	"millrace/internal/cli/git"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/worktree"
)

// This file finds the tasks that do not run, or that work on other files than the user sent.

func (p *Plan) verifyAsWritten(in *Input) (err error) {
	if len(p.args.Only) > 0 && !slices.ContainsFunc(p.sourceTasks(p.Run, nil), func(t *sourceTask) bool { return slices.Contains(p.args.Only, t.path[0]) }) {
		return fmt.Errorf("--only %s: when expressions skip all that you named; pass the -p or --result values that let it run", strings.Join(p.args.Only, ","))
	}
	for _, workspace := range p.earlierUploads {
		if !slices.Contains(p.Uploaded(), workspace) {
			p.addCaveatf("the workspace %q holds an earlier upload, which tasks may have changed; pass -w %[1]s=./DIR to run on your files", workspace)
		}
	}
	if len(p.Uploads) == 0 && p.args.substitution != nil {
		p.addCaveatf("no task gets your files; bind a workspace for them, or check --only, --skip and the when expressions; " +
			"--clone-task none turns this warning off")
	}
	for _, s := range p.Directories() {
		users := slices.DeleteFunc(p.sourceTasks(p.Run, p.uploadMounts()), func(t *sourceTask) bool { return !t.uses(s.Workspace) })
		unused := fmt.Sprintf("no task that runs uses the workspace %q, so the result does not depend on the upload", s.Workspace)
		if len(users) == 0 && !p.AllowUntested && p.args.substitution != nil {
			err = errors.Join(err, errors.New(unused+"; check the -w flag and the tasks' when expressions"))
		} else if len(users) == 0 {
			p.Warnings = append(p.Warnings, unused)
		}
		if !p.args.AllowClone {
			err = errors.Join(err, p.checkClones(users, s, *cmp.Or(in.Uploaded, &git.Checkout{})))
		}
	}
	p.Warnings = append(p.Warnings, p.caveats...)
	return err
}

func (p *Plan) addCaveatf(format string, args ...any) {
	p.caveats = append(p.caveats, fmt.Sprintf(format, args...))
}

// checkClones returns an error if the catalog's git-clone would replace an upload with a clone that is not redirected.
// Any other clone fails when it starts; see configureGit.
func (p *Plan) checkClones(users []*sourceTask, upload worktree.Source, c git.Checkout) error {
	for _, t := range users {
		isFirst := !slices.ContainsFunc(users, t.follows)
		isUsedLater := slices.ContainsFunc(users, func(other *sourceTask) bool { return other.follows(t) })
		switch clone := t.asClone(wholeTask); {
		case t.final, !isFirst && !isUsedLater, p.Redirects() && t.namesRepository(c):
		case t.isGitClone() && clone.workspace == upload.Workspace && contains(clone.dir, upload.Into):
			return fmt.Errorf("%s would replace your files in workspace %q with a clone from the server; "+
				"if it clones your repository, name it with --clone-task; otherwise pass --allow-clone", t, upload.Workspace)
		}
	}
	return nil
}

// VerifyCompleted returns the warnings that still apply to the completed run. It returns an error if the run succeeded without running what
// the user asked for.
func (p *Plan) VerifyCompleted(completed runspec.Run) (warnings []string, err error) {
	run, ok := completed.(*crds.PipelineRun)
	if warnings = slices.Clone(p.caveats); !ok || completed.Succeeded().Status != corev1.ConditionTrue {
		return warnings, nil
	}
	const nothingRan = "every task was skipped, so nothing ran"
	var skipped []string
	for _, t := range run.Status.SkippedTasks {
		if slices.Contains(p.args.Only, t.Name) {
			skipped = append(skipped, fmt.Sprintf("--only %s: the task was skipped (%s); pass the -p or --result values that let it run", t.Name, t.Reason))
		}
	}
	switch {
	case len(skipped) > 0 && len(skipped) == len(p.args.Only):
		return nil, errors.New(strings.Join(skipped, "\n"))
	case len(run.Status.ChildReferences) > 0 || len(run.Status.SkippedTasks) == 0:
		return append(warnings, skipped...), nil
	case p.AllowUntested:
		return []string{nothingRan}, nil
	default:
		return nil, errors.New(nothingRan + "; pass the -p or --placeholder values that let a task run, or --allow-untested")
	}
}

// UnusedEdits takes two versions of an object in a file; before is nil if the object is new. It names the object, or those of its tasks, that the
// user has edited and that the completed runs have left out or skipped. lookedUp is true if the controller has resolved the object.
func (p *Plan) UnusedEdits(runs []runspec.Run, inFile func(*lint.Object) bool, before, after *lint.Object, lookedUp bool) []string {
	isUsed := func(args Arguments) bool {
		used := slices.Collect(maps.Keys(usedObjects(p.inputs.Inputs, p.inputs.Target, args)))
		for _, referenced := range p.inputs.InRepository {
			used = append(used, referenced.Objects...)
		}
		return lookedUp || slices.ContainsFunc(used, func(o *lint.Object) bool { // the command may have read the file through a pipe or a symlink
			hasSameName := o.Kind == after.Kind && o.Name == after.Name
			return hasSameName && (inFile(o) || collect.Same(o.Typed, after.Typed))
		})
	}
	isNewAndUnused := before == nil && !isUsed(Arguments{})
	isUnchanged := before != nil && collect.Same(before.Typed, after.Typed)
	if isNewAndUnused || isUnchanged {
		return nil
	}
	args, isNew := p.args, before == nil
	if isNew { // a new pipeline needs its clone, although the working tree replaces it
		before, args.substitution = &lint.Object{}, nil
	}
	for _, run := range runs {
		if run, ok := run.(*crds.PipelineRun); ok && !run.IsFailed() {
			args.skipped = append(args.skipped, collect.Map(run.Status.SkippedTasks, func(t crds.SkippedTask) string { return t.Name })...)
		}
	}
	if !isUsed(args) {
		return []string{definitions.Describe(after)}
	}
	return omittedEdits(jsonOf(definitions.PipelineSpecOf(before)), definitions.PipelineSpecOf(after), args, isNew)
}

// omittedEdits names the tasks of spec that args omits, and that an earlier spec lacks in that form.
func omittedEdits(earlierJSON string, spec *crds.PipelineSpec, args Arguments, isNew bool) (names []string) {
	for _, t := range runspec.Tasks(spec) {
		expected := isNew && dependsOnOutcome(t) // a new pipeline cannot both succeed and report a failure
		if args.omits(t.Name) && !expected && !strings.Contains(earlierJSON, jsonOf(t)) {
			names = append(names, fmt.Sprintf("task %q", t.Name))
		} else if t.PipelineSpec != nil {
			names = append(names, omittedEdits(earlierJSON, t.PipelineSpec, Arguments{skipped: args.skipped}, isNew)...)
		}
	}
	return names
}

// dependsOnOutcome reports whether a task is guarded by the status of other tasks, as a finally task that reports a failure is.
func dependsOnOutcome(task *crds.PipelineTask) (depends bool) {
	reference.EachTask(jsonOf(task.When), func(ref reference.Task) { depends = depends || ref.Kind == reference.State })
	return depends
}

func (p *Plan) uploadMounts() map[string]mount {
	mounts := maps.Clone(p.shared)
	for _, upload := range p.Uploaded() {
		mounts[upload] = mount{upload: upload}
	}
	return mounts
}

// noteRivals records a warning if the local files hold another definition with the same kind and name as the used one, but different content.
func (e *embedder) noteRivals(used *lint.Object) {
	if e.rivalsNoted[used] {
		return
	}
	e.rivalsNoted[used] = true
	if rivals := e.Definitions.Rivals(used); len(rivals) > 0 {
		e.plan.caveats = append(e.plan.caveats, fmt.Sprintf("%s is defined in %s, which the run uses, and differently in %s; remove one, or leave it out of -f",
			definitions.Describe(used), used.Position(), collect.List(collect.Map(rivals, (*lint.Object).Position))))
	}
}

// noteEmbeddedCopies records a warning if the run's file embeds a copy of a Pipeline or Task that the local files also define.
// An embedded spec has no name, so the name is taken from the label tekton.dev/pipeline or tekton.dev/task.
func (e *embedder) noteEmbeddedCopies(target *lint.Object) {
	copies := map[nameRef]bool{}
	switch run := target.Typed.(type) {
	case *crds.TaskRun:
		copies[nameRef{crds.KindTask, run.Labels[crds.LabelTask]}] = run.Spec.TaskSpec != nil
	case *crds.PipelineRun:
		copies[nameRef{crds.KindPipeline, run.Labels[crds.LabelPipeline]}] = run.Spec.PipelineSpec != nil
		for _, t := range runspec.Tasks(cmp.Or(run.Spec.PipelineSpec, &crds.PipelineSpec{})) {
			if t.TaskSpec != nil {
				copies[nameRef{crds.KindTask, t.TaskSpec.Metadata.Labels[crds.LabelTask]}] = true
			}
		}
	}
	unused := collect.Filter(e.Definitions.Objects, func(o *lint.Object) bool { return o.Name != "" && copies[nameRef{o.Kind, o.Name}] })
	if len(unused) > 0 {
		e.plan.caveats = append(e.plan.caveats, fmt.Sprintf("the run in %s has its own copy of the definitions in %s, so your edits there do not apply; "+
			"leave that run out of -f, or name the definition to run", target.Position(), collect.List(collect.Map(unused, (*lint.Object).Position))))
	}
}

// noteEarlierUpload handles a run that was exported from a cluster. It records which workspaces are still bound to that run's uploaded files.
// The arguments are the workspace bindings in the user's file and in the new run.
func (e *embedder) noteEarlierUpload(written, bound []crds.WorkspaceBinding) {
	uploaded := strings.Split(e.plan.Run.GetAnnotations()[crds.AnnotationLocalSource], ",")
	for _, b := range bound {
		if slices.Contains(uploaded, b.Name) && slices.ContainsFunc(written, func(w crds.WorkspaceBinding) bool { return collect.Same(w, b) }) {
			e.plan.earlierUploads = append(e.plan.earlierUploads, b.Name)
		}
	}
}
