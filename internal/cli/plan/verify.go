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
	"millrace/internal/cli/definitions"
	"millrace/internal/cli/git"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/runspec"
)

// This file finds what the steps' check of the changed files cannot see: a task that does not run, or that works on other files.
// New checks the run as written, and VerifyCompleted checks it again with what only the cluster knew.

func (p *Plan) verifyAsWritten() error {
	if len(p.args.Only) > 0 && len(p.sourceTasks(p.Run, nil)) == 0 {
		return fmt.Errorf("--only %s: when expressions skip all that you named; pass the -p or --result values that let it run", strings.Join(p.args.Only, ","))
	}
	warnings, err := p.verify(p.Run, nil)
	p.Warnings = append(p.Warnings, warnings...)
	return err
}

// VerifyCompleted returns the warnings that still apply to the completed run. It returns an error if the run succeeded without doing what
// the user asked for. children holds the run's descendants, and changed the paths of the user's changes in each uploaded workspace.
func (p *Plan) VerifyCompleted(completed runspec.Run, children []runspec.Run, changed map[string][]string) (warnings []string, err error) {
	if completed.Succeeded().Status != corev1.ConditionTrue {
		warnings, _ = p.verify(p.Run, nil) // ignore the error: the run failed, so the command fails anyway
		return warnings, nil
	}
	warnings, err = p.verify(asExecuted(completed, children), changed)
	run, ok := completed.(*crds.PipelineRun)
	if !ok {
		return warnings, err
	}
	const nothingRan = "every task was skipped, so nothing ran"
	var skipped []string
	for _, t := range run.Status.SkippedTasks {
		if slices.Contains(p.args.Only, t.Name) {
			skipped = append(skipped, fmt.Sprintf("--only %s: the task was skipped (%s); pass the -p or --result values that let it run", t.Name, t.Reason))
		}
	}
	switch {
	case len(run.Status.ChildReferences) > 0 || len(run.Status.SkippedTasks) == 0:
		return append(warnings, skipped...), err
	case len(skipped) > 0:
		return nil, errors.New(strings.Join(skipped, "\n"))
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
			return o.Kind == after.Kind && o.Name == after.Name && (inFile(o) || collect.Same(o.Typed, after.Typed))
		})
	}
	if before == nil && !isUsed(Arguments{}) || before != nil && collect.Same(before.Typed, after.Typed) {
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

// SeemsToReplaceUpload reports whether a task of the completed run seems to have put a commit in place of an upload.
// It only tells why files are gone, because a step that moves them or cleans up also removes them.
func (p *Plan) SeemsToReplaceUpload(completed runspec.Run, children []runspec.Run) bool {
	executed := asExecuted(completed, children)
	return slices.ContainsFunc(p.Uploaded(), func(upload string) bool {
		users := p.users(executed, upload)
		return len(p.checkClones(users, upload, false)) > 0 || slices.ContainsFunc(users, func(t *sourceTask) bool { return t.checksOut(upload) })
	})
}

// checksOut reports whether t may check out another commit in an upload.
func (t *sourceTask) checksOut(upload string) bool {
	return !t.final && slices.ContainsFunc(t.scripts(), func(s *script) bool {
		return slices.ContainsFunc(s.checkedOut, func(dir string) bool { in, _ := t.locate(dir); return in == upload })
	})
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

// users returns the tasks of run that mount an uploaded workspace.
func (p *Plan) users(run any, upload string) []*sourceTask {
	return slices.DeleteFunc(p.sourceTasks(run, p.uploadMounts()), func(t *sourceTask) bool { return !t.uses(upload) })
}

func (p *Plan) verify(run any, changed map[string][]string) (warnings []string, err error) {
	warnings = slices.Clone(p.doubts)
	for _, workspace := range p.earlierUploads {
		if !slices.Contains(p.Uploaded(), workspace) {
			warnings = append(warnings,
				fmt.Sprintf("the workspace %q holds an earlier upload, which tasks may have changed; pass -w %[1]s=./DIR to run on your files", workspace))
		}
	}
	if len(p.Uploads) == 0 && p.args.substitution != nil {
		warnings = append(warnings,
			"no task gets your files; bind a workspace for them, or check --only, --skip and the when expressions; --clone-task none turns this warning off")
	}
	for _, upload := range slices.Sorted(slices.Values(p.Uploaded())) {
		users := p.users(run, upload)
		unmounted := slices.DeleteFunc(slices.Clone(changed[upload]), func(file string) bool {
			return slices.ContainsFunc(users, func(t *sourceTask) bool { return t.sees(upload, file) })
		})
		switch unused := fmt.Sprintf("no task that runs uses the workspace %q, so the result does not depend on the upload", upload); {
		case len(users) == 0 && !p.AllowUntested && (p.args.substitution != nil || len(changed[upload]) > 0):
			err = errors.Join(err, errors.New(unused+"; check the -w flag and the tasks' when expressions"))
		case len(users) == 0:
			warnings = append(warnings, unused)
		case len(unmounted) > 0:
			warnings = append(warnings, fmt.Sprintf("no task's subPath has your changes to %s", collect.List(unmounted)))
		}
		if !p.args.AllowClone {
			warnings = append(warnings, p.checkClones(users, upload, true)...)
		}
	}
	return warnings, err
}

// serverClones returns a warning for each clone that asks a server for a revision that only this run has.
func (p *Plan) serverClones(tree *WorkingTree) (warnings []string) {
	if tree == nil || tree.Checkout.Commit == "" {
		return nil
	}
	local := []string{git.LocalBase, tree.Checkout.LocalBranch()}
	if c := tree.Checkout; c.Commit != c.Head {
		local = append(local, c.Commit)
	}
	for _, t := range p.sourceTasks(p.Run, nil) {
		for _, f := range t.fetches() {
			if slices.Contains(local, f.revision) && git.WebURL(f.url) != nil {
				warnings = append(warnings, fmt.Sprintf("%s clones %s, which the server lacks because it stands for your files; "+
					"pass a pushed revision with the flag that the line \"Supplied\" shows", f, f.revision))
			}
		}
	}
	return warnings
}

// checkClones returns a warning for each user of an upload that may put a commit in it. The steps check only the changed files, so they
// would miss another commit below those files, or a clone beside them. withUnknown adds the clones whose directory is a variable.
func (p *Plan) checkClones(users []*sourceTask, upload string, withUnknown bool) (warnings []string) {
	into, s := p.Uploads[slices.Index(p.Uploaded(), upload)].Into, p.args.substitution
	foundOwn := s != nil && len(s.tasksLeftOut)+len(s.steps) > 0 // so the remaining clones are of other repositories
	for _, t := range users {
		usedAfter := slices.ContainsFunc(users, func(other *sourceTask) bool { return other != t && !other.final && !t.follows(other) })
		dirs := slices.DeleteFunc(t.commitDirs(upload), func(dir string) bool {
			if strings.Contains(dir, "$") {
				return !withUnknown
			}
			return !contains(dir, into) && (foundOwn || !contains(into, dir) || dependencyDir.MatchString("/"+dir))
		})
		if len(dirs) > 0 && !t.final && (usedAfter || !slices.ContainsFunc(users, t.follows)) {
			warnings = append(warnings, fmt.Sprintf("%s may put a commit in %q of workspace %q, in place of your files; "+
				"if it only clones, name it with --clone-task; --allow-clone turns this warning off", t, dirs[0], upload))
		}
	}
	return warnings
}

// asExecuted returns a copy of a completed run that shows what actually ran. The copy embeds the definitions that the cluster resolved.
// Tasks that did not run get a when expression that is always false. If a child run is missing, its task keeps the original definition.
func asExecuted(completed runspec.Run, children []runspec.Run) runspec.Run {
	if task, ok := completed.(*crds.TaskRun); ok {
		executed := *task
		executed.Spec.TaskSpec = resolvedTask(task.Spec.TaskSpec, task.Status.TaskSpec)
		return &executed
	}
	var run crds.PipelineRun
	runspec.Convert(completed, &run)
	if run.Spec.PipelineSpec = cmp.Or(run.Spec.PipelineSpec, run.Status.PipelineSpec); run.Spec.PipelineSpec == nil {
		return &run
	}
	for _, t := range runspec.Tasks(run.Spec.PipelineSpec) {
		i := slices.IndexFunc(run.Status.ChildReferences, func(ref crds.ChildStatusReference) bool { return ref.PipelineTaskName == t.Name })
		if t.When = nil; i < 0 {
			t.When = crds.WhenExpressions{{Operator: "in"}} // never true
			continue
		}
		ref := run.Status.ChildReferences[i]
		j := slices.IndexFunc(children, func(child runspec.Run) bool { return child.GetName() == ref.Name })
		if j < 0 {
			continue
		}
		switch child := asExecuted(children[j], children).(type) {
		case *crds.PipelineRun:
			t.PipelineSpec = child.Spec.PipelineSpec
		case *crds.TaskRun:
			if resolved := child.Status.TaskSpec; resolved != nil && t.TaskSpec == nil {
				t.Params, t.TaskSpec = child.Spec.Params, &crds.EmbeddedTask{TaskSpec: *resolved}
			} else if resolved != nil {
				t.Params, t.TaskSpec.TaskSpec = child.Spec.Params, *resolvedTask(&t.TaskSpec.TaskSpec, resolved)
			}
		}
	}
	return &run
}

// resolvedTask takes a Task spec as the user wrote it and as the cluster resolved it. It returns a copy of the first, in which each step
// that refers to a StepAction is replaced by the resolved step. The step keeps its Ref field.
func resolvedTask(written, resolved *crds.TaskSpec) *crds.TaskSpec {
	if written == nil || resolved == nil || len(written.Steps) != len(resolved.Steps) {
		return cmp.Or(written, resolved)
	}
	spec := *written
	spec.Steps = slices.Clone(spec.Steps)
	for i := range spec.Steps {
		if ref := spec.Steps[i].Ref; ref != nil {
			spec.Steps[i] = resolved.Steps[i]
			spec.Steps[i].Ref = ref
		}
	}
	return &spec
}

// noteRivals records a warning if the local files hold another definition with the same kind and name as the used one, but different content.
func (e *embedder) noteRivals(used *lint.Object) {
	if e.rivalsNoted[used] {
		return
	}
	e.rivalsNoted[used] = true
	if rivals := e.Definitions.Rivals(used); len(rivals) > 0 {
		e.plan.doubts = append(e.plan.doubts, fmt.Sprintf("%s is defined in %s, which the run uses, and differently in %s; remove one, or leave it out of -f",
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
	unused := slices.DeleteFunc(slices.Clone(e.Definitions.Objects), func(o *lint.Object) bool { return o.Name == "" || !copies[nameRef{o.Kind, o.Name}] })
	if len(unused) > 0 {
		e.plan.doubts = append(e.plan.doubts, fmt.Sprintf("the run in %s has its own copy of the definitions in %s, so your edits there do not apply; "+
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
