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
	"millrace/internal/base/pure"
	"millrace/internal/cli/definitions"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/runspec"
)

// This file enforces that a success means that what the user asked for ran, on the source that they sent. New checks
// the run as written, and VerifyCompleted checks it again with what only the cluster knew. A result that is certainly
// wrong is an error. Any other doubt is a warning, because the user may mean it.

func (p *Plan) verifyAsWritten() error {
	if len(p.args.Only) > 0 && len(p.sourceTasks(p.Run, nil)) == 0 {
		return fmt.Errorf("--only %s: when expressions skip all that you named; pass the -p or --result values that let it run", strings.Join(p.args.Only, ","))
	}
	warnings, err := p.verify(p.Run)
	p.Warnings = append(p.Warnings, warnings...)
	return err
}

// VerifyCompleted returns the warnings that still apply to the completed run. It returns an error if the run succeeded without doing what
// the user asked for, for example because a git clone replaced the uploaded files. children holds the run's descendants.
func (p *Plan) VerifyCompleted(completed runspec.Run, children []runspec.Run) (warnings []string, err error) {
	if completed.Succeeded().Status != corev1.ConditionTrue {
		warnings, _ = p.verify(p.Run) // ignore the error: the run failed, so the command fails anyway
		return warnings, nil
	}
	warnings, err = p.verify(asExecuted(completed, children))
	run, ok := completed.(*crds.PipelineRun)
	if !ok {
		return warnings, err
	}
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
	default:
		return append(warnings, "every task was skipped, so nothing ran"), err
	}
}

func (p *Plan) verify(run any) (warnings []string, err error) {
	warnings = slices.Clone(p.doubts)
	for _, workspace := range p.earlierUploads {
		if !slices.Contains(p.Uploaded(), workspace) {
			warnings = append(warnings,
				fmt.Sprintf("the workspace %q holds an earlier upload, which tasks may have changed; pass -w %[1]s=./DIR to run on your files", workspace))
		}
	}
	if len(p.Uploads) == 0 {
		return warnings, nil
	}
	mounts := maps.Clone(p.shared)
	for _, upload := range p.Uploaded() {
		mounts[upload] = mount{upload: upload}
	}
	tasks := p.sourceTasks(run, mounts)
	for _, upload := range slices.Sorted(slices.Values(p.Uploaded())) {
		users := slices.DeleteFunc(slices.Clone(tasks), func(t *sourceTask) bool { return !t.uses(upload) })
		if len(users) == 0 && p.args.substitution != nil {
			err = errors.Join(err, errors.New(unusedUpload(upload, nil)+"; check the -w flag and the tasks' when expressions"))
		} else if len(users) == 0 {
			warnings = append(warnings, unusedUpload(upload, tasks))
		}
		for _, t := range users {
			switch problem, certain := p.checkClone(t, upload, users); {
			case p.args.AllowClone:
			case problem == "":
				warnings = append(warnings, t.commitReaders()...)
			case certain:
				err = errors.Join(err, errors.New(problem))
			default:
				warnings = append(warnings, problem)
			}
		}
	}
	return warnings, err
}

// commitReaders returns a warning for each step that takes files from git. The steps' own check cannot tell which files such a step uses.
func (t *sourceTask) commitReaders() (warnings []string) {
	for i, s := range t.scripts() {
		if s.readsCommit != "" {
			warnings = append(warnings, fmt.Sprintf("%s runs %s, whose files lack your uncommitted changes; commit them first, or pass --allow-clone if "+
				"they do not matter there", fetch{task: t, step: i}, s.readsCommit))
		}
	}
	return warnings
}

func unusedUpload(upload string, tasks []*sourceTask) string {
	problem := fmt.Sprintf("no task that runs uses the workspace %q, so the result does not depend on the upload", upload)
	for _, t := range tasks {
		if slices.ContainsFunc(t.names, cloneName.MatchString) {
			return fmt.Sprintf("%s; the source comes from task %q", problem, strings.Join(t.path, "/"))
		}
	}
	return problem
}

// checkClone describes how task t may overwrite the uploaded workspace with a git clone, or returns "". The argument users lists
// all tasks that mount the workspace.
func (p *Plan) checkClone(t *sourceTask, upload string, users []*sourceTask) (problem string, certain bool) {
	usedBefore := slices.ContainsFunc(users, t.follows)
	usedAfter := slices.ContainsFunc(users, func(other *sourceTask) bool { return other != t && !other.final && !t.follows(other) })
	into := p.Uploads[slices.Index(p.Uploaded(), upload)].Into
	if s := p.args.substitution; s != nil && s.harmless[strings.Join(t.path, "/")] {
		return "", false
	}
	// The user did not choose this upload, so even a doubt is an error, unless an earlier task has already used the files.
	strict := p.args.substitution != nil && !usedBefore
	for _, workspace := range slices.Sorted(maps.Keys(t.mounts)) {
		if t.mounts[workspace].upload != upload || t.final {
			continue
		}
		c := t.overwriteOf(workspace)
		if !c.clones && (!c.wipes || !usedAfter || usedBefore) || usedBefore && !usedAfter && !c.inStep {
			continue
		}
		subject, advice := p.skipAdvice(t, c, usedAfter)
		const unless = "; --allow-clone runs it as it is"
		switch known := !strings.Contains(c.dir, "$("); {
		case contains(c.dir, into) && c.deletes && !t.guarded && usedAfter && !usedBefore:
			return fmt.Sprintf("%s replaces the upload in workspace %q with a clone, so your files are not tested; %s"+unless, subject, upload, advice), true
		case !c.clones && contains(c.dir, into):
			return fmt.Sprintf("%s may delete the upload in workspace %q before other tasks use it; if so, %s"+unless, subject, upload, advice), strict
		case contains(c.dir, into) || !known:
			return fmt.Sprintf("%s looks like a clone and may replace the upload in workspace %q; if so, %s"+unless, subject, upload, advice), strict
		case contains(into, c.dir):
			return fmt.Sprintf("%s clones into %s of workspace %q, which later tasks may use instead of the upload; "+
				"if so, %s, and upload with -w %[3]s=DIR,into=%[2]s"+unless, subject, c.dir, upload, advice), strict
		}
	}
	return "", false
}

// skipAdvice returns two parts of a message about the cloning task t: how to refer to the task, and how to skip the clone.
func (p *Plan) skipAdvice(t *sourceTask, c overwrite, usedAfter bool) (subject, advice string) {
	if len(t.path) == 0 {
		return "the task", "remove the step that clones, or move it to its own pipeline task and pass --skip TASK"
	}
	subject, name := fmt.Sprintf("task %q", strings.Join(t.path, "/")), t.path[len(t.path)-1]
	switch run, _ := p.Run.(*crds.PipelineRun); {
	case run.Spec.PipelineSpec == nil:
		return subject, "add the Pipeline's file with -f and pass --skip " + t.path[0]
	case len(t.path) > 1:
		return subject, fmt.Sprintf("pass --skip %s, or run the nested Pipeline itself with --skip %s", t.path[0], name)
	case len(p.args.Only) > 0:
		return subject, fmt.Sprintf("remove --only %s, or use --skip %[1]s instead of --only", name)
	case c.inStep || !usedAfter:
		return subject, fmt.Sprintf("pass --skip %s, or remove the step that clones", name)
	default:
		return subject, "pass --skip " + name
	}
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
			definitions.Describe(used), used.Position(), pure.List(pure.Map(rivals, (*lint.Object).Position))))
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
			"leave that run out of -f, or name the definition to run", target.Position(), pure.List(pure.Map(unused, (*lint.Object).Position))))
	}
}

// noteEarlierUpload handles a run that was exported from a cluster. It records which workspaces are still bound to that run's uploaded files.
// The arguments are the workspace bindings in the user's file and in the new run.
func (e *embedder) noteEarlierUpload(written, bound []crds.WorkspaceBinding) {
	uploaded := strings.Split(e.plan.Run.GetAnnotations()[crds.AnnotationLocalSource], ",")
	for _, b := range bound {
		if slices.Contains(uploaded, b.Name) && slices.ContainsFunc(written, func(w crds.WorkspaceBinding) bool { return pure.Same(w, b) }) {
			e.plan.earlierUploads = append(e.plan.earlierUploads, b.Name)
		}
	}
}
