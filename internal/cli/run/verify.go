package run

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/base/pure"
	"millrace/internal/cli/lint"
	"millrace/reconcile/call"
)

// This file enforces that a success means that what the user asked for ran, on the source that they sent. Verify checks
// the run as written, and VerifyCompleted checks it again with what only the cluster knew. A result that is certainly
// wrong is an error. Any other doubt is a warning, because the user may mean it.

// Verify checks a run before its creation. uploads maps each uploaded workspace to the subdirectory that receives the files.
func (r *Run) Verify(uploads map[string]string) (warnings []string, err error) {
	r.uploads = uploads
	if len(r.args.Only) > 0 && len(r.sourceTasks(r.Object)) == 0 {
		return nil, fmt.Errorf("--only %s: when expressions skip all that you named; pass the -p or --result values that let it run",
			strings.Join(r.args.Only, ","))
	}
	return r.verify(r.Object)
}

// VerifyCompleted checks the run again after Wait, and returns the warnings that still apply. It returns an error if the run succeeded
// without doing what the user asked for, for example because a git clone replaced the uploaded files.
func (r *Run) VerifyCompleted(ctx context.Context, api rest.Interface) (warnings []string, err error) {
	if r.completed.Succeeded().Status != corev1.ConditionTrue {
		warnings, _ = r.verify(r.Object) // ignore the error: the run failed, so the command fails anyway
		return warnings, nil
	}
	executed := r.Object
	if len(r.uploads) > 0 {
		executed = r.asExecuted(ctx, api, r.completed)
	}
	warnings, err = r.verify(executed)
	run, ok := r.completed.(*crds.PipelineRun)
	if !ok {
		return warnings, err
	}
	var skipped []string
	for _, t := range run.Status.SkippedTasks {
		if slices.Contains(r.args.Only, t.Name) {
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

func (r *Run) verify(run any) (warnings []string, err error) {
	warnings = slices.Clone(r.doubts)
	for _, workspace := range r.earlierUploads {
		if _, replaced := r.uploads[workspace]; !replaced {
			warnings = append(warnings,
				fmt.Sprintf("the workspace %q holds an earlier upload, which tasks may have changed; pass -w %[1]s=./DIR to run on your files", workspace))
		}
	}
	if len(r.uploads) == 0 {
		return warnings, nil
	}
	tasks := r.sourceTasks(run)
	for _, upload := range slices.Sorted(maps.Keys(r.uploads)) {
		users := slices.DeleteFunc(slices.Clone(tasks), func(t *sourceTask) bool { return !t.uses(upload) })
		if len(users) == 0 && r.args.substitution != nil {
			err = errors.Join(err, errors.New(unusedUpload(upload, nil)+"; check the -w flag and the tasks' when expressions"))
		} else if len(users) == 0 {
			warnings = append(warnings, unusedUpload(upload, tasks))
		}
		for _, t := range users {
			switch problem, certain := r.checkClone(t, upload, users); {
			case problem == "" || r.args.AllowClone:
			case certain:
				err = errors.Join(err, errors.New(problem))
			default:
				warnings = append(warnings, problem)
			}
		}
	}
	return warnings, err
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
func (r *Run) checkClone(t *sourceTask, upload string, users []*sourceTask) (problem string, certain bool) {
	usedBefore := slices.ContainsFunc(users, t.follows)
	usedAfter := slices.ContainsFunc(users, func(other *sourceTask) bool { return other != t && !other.final && !t.follows(other) })
	into := r.uploads[upload]
	if s := r.args.substitution; s != nil && s.harmless[strings.Join(t.path, "/")] {
		return "", false
	}
	// The user did not choose this upload, so even a doubt is an error, unless an earlier task has already used the files.
	strict := r.args.substitution != nil && !usedBefore
	for _, workspace := range slices.Sorted(maps.Keys(t.mounts)) {
		if t.mounts[workspace].upload != upload || t.final {
			continue
		}
		c := t.cloneInto(workspace)
		if wipes, _ := t.wipes(workspace); c == nil && wipes && usedAfter && !usedBefore {
			c = &clone{dir: cmp.Or(t.mounts[workspace].subPath, "."), isWipe: true}
		}
		if c == nil || usedBefore && !usedAfter && !c.inStep {
			continue
		}
		subject, advice := r.skipAdvice(t, c, usedAfter)
		const unless = "; --allow-clone runs it as it is"
		switch known := !strings.Contains(c.dir, "$("); {
		case contains(c.dir, into) && c.deletes && !t.guarded && usedAfter && !usedBefore:
			return fmt.Sprintf("%s replaces the upload in workspace %q with a clone, so your files are not tested; %s"+unless, subject, upload, advice), true
		case c.isWipe && contains(c.dir, into):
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
func (r *Run) skipAdvice(t *sourceTask, c *clone, usedAfter bool) (subject, advice string) {
	if len(t.path) == 0 {
		return "the task", "remove the step that clones, or move it to its own pipeline task and pass --skip TASK"
	}
	subject, name := fmt.Sprintf("task %q", strings.Join(t.path, "/")), t.path[len(t.path)-1]
	switch run, _ := r.Object.(*crds.PipelineRun); {
	case run.Spec.PipelineSpec == nil:
		return subject, "add the Pipeline's file with -f and pass --skip " + t.path[0]
	case len(t.path) > 1:
		return subject, fmt.Sprintf("pass --skip %s, or run the nested Pipeline itself with --skip %s", t.path[0], name)
	case len(r.args.Only) > 0:
		return subject, fmt.Sprintf("remove --only %s, or use --skip %[1]s instead of --only", name)
	case c.inStep || !usedAfter:
		return subject, fmt.Sprintf("pass --skip %s, or remove the step that clones", name)
	default:
		return subject, "pass --skip " + name
	}
}

// asExecuted returns a copy of a completed run that shows what actually ran. The copy embeds the definitions that the cluster resolved.
// Tasks that did not run get a when expression that is always false. If a child run cannot be read, its task keeps the original definition.
func (r *Run) asExecuted(ctx context.Context, api rest.Interface, completed storedRun) storedRun {
	if task, ok := completed.(*crds.TaskRun); ok {
		executed := *task
		executed.Spec.TaskSpec = resolvedTask(task.Spec.TaskSpec, task.Status.TaskSpec)
		return &executed
	}
	var run crds.PipelineRun
	convert(completed, &run)
	if run.Spec.PipelineSpec = cmp.Or(run.Spec.PipelineSpec, run.Status.PipelineSpec); run.Spec.PipelineSpec == nil {
		return &run
	}
	var children struct {
		Items []*crds.TaskRun `json:"items"`
	}
	if len(r.External) > 0 {
		request := api.Get().AbsPath("/apis", crds.APIVersion).Namespace(run.Namespace).Resource(crds.ResourceTaskRuns)
		if raw, err := call.Body(request.Param("labelSelector", "tekton.dev/pipelineRunUID="+string(run.UID)).Do(ctx)); err == nil {
			_ = json.Unmarshal(raw, &children)
		}
	}
	for _, t := range tasksOf(run.Spec.PipelineSpec) {
		i := slices.IndexFunc(run.Status.ChildReferences, func(ref crds.ChildStatusReference) bool { return ref.PipelineTaskName == t.Name })
		if t.When = nil; i < 0 {
			t.When = crds.WhenExpressions{{Operator: "in"}} // never true
			continue
		}
		ref := run.Status.ChildReferences[i]
		if ref.Kind == crds.KindPipelineRun {
			if nested, err := r.send(ctx, r.request(api.Get()).Name(ref.Name)); err == nil {
				t.PipelineSpec = r.asExecuted(ctx, api, nested).(*crds.PipelineRun).Spec.PipelineSpec //nolint:forcetypeassert // r is a PipelineRun
			}
		}
		for _, child := range children.Items {
			if child.Name == ref.Name && child.Status.TaskSpec != nil {
				t.Params = child.Spec.Params
				if t.TaskSpec == nil {
					t.TaskSpec = &crds.EmbeddedTask{TaskSpec: *child.Status.TaskSpec}
				} else {
					t.TaskSpec.TaskSpec = *resolvedTask(&t.TaskSpec.TaskSpec, child.Status.TaskSpec)
				}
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
	if rivals := e.inputs.Rivals(used); len(rivals) > 0 {
		e.run.doubts = append(e.run.doubts, fmt.Sprintf("%s is defined in %s, which the run uses, and differently in %s; remove one, or leave it out of -f",
			describe(used), used.Position(), pure.List(names(rivals, (*lint.Object).Position))))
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
		for _, t := range tasksOf(cmp.Or(run.Spec.PipelineSpec, &crds.PipelineSpec{})) {
			if t.TaskSpec != nil {
				copies[nameRef{crds.KindTask, t.TaskSpec.Metadata.Labels[crds.LabelTask]}] = true
			}
		}
	}
	unused := slices.DeleteFunc(slices.Clone(e.inputs.Objects), func(o *lint.Object) bool { return o.Name == "" || !copies[nameRef{o.Kind, o.Name}] })
	if len(unused) > 0 {
		e.run.doubts = append(e.run.doubts, fmt.Sprintf("the run in %s has its own copy of the definitions in %s, so your edits there do not apply; "+
			"leave that run out of -f, or name the definition to run", target.Position(), pure.List(names(unused, (*lint.Object).Position))))
	}
}

// noteEarlierUpload handles a run that was exported from a cluster. It records which workspaces are still bound to that run's uploaded files.
// The arguments are the workspace bindings in the user's file and in the new run.
func (e *embedder) noteEarlierUpload(written, bound []crds.WorkspaceBinding) {
	uploaded := strings.Split(e.run.Object.GetAnnotations()[crds.AnnotationLocalSource], ",")
	for _, b := range bound {
		if slices.Contains(uploaded, b.Name) && slices.ContainsFunc(written, func(w crds.WorkspaceBinding) bool { return call.Same(w, b) }) {
			e.run.earlierUploads = append(e.run.earlierUploads, b.Name)
		}
	}
}
