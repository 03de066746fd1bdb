package plan

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/cli/git"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/runspec"
)

// This file decides how a run can test the user's working tree: which clone to leave out, and where to upload instead. If it cannot tell,
// it returns an error that names the flag to pass. substitute.go applies the decision.

// The values of --clone-task that do not name a task.
const (
	CloneAuto = "auto"
	CloneNone = "none"
)

const orAsWritten = "pass --clone-task none to run it as written, without your files"

var cleanupName = regexp.MustCompile(`clean|clear|wipe|purge`)

// A planner works out the substitution for one run.
type planner struct {
	*substitution
	*Input

	plan *Plan
	args *Arguments // those of plan
	root string     // the working tree, as a value for -w

	tasks      []*sourceTask // every workspace counts as uploaded, so that mounts lists them all
	workspaces []string
	bindings   []crds.WorkspaceBinding // as written
	pipeline   *crds.PipelineSpec      // nil for a TaskRun
	owner      *lint.Object            // the object that defines pipeline
	fetches    []fetch
}

// useWorkingTree changes the arguments and uploads of plan, so that the run tests in.WorkingTree instead of a clone.
func useWorkingTree(in *Input, plan *Plan) error {
	args, target := &plan.args, in.Definitions.Target
	if len(args.CloneTasks) > 1 && (slices.Contains(args.CloneTasks, CloneNone) || slices.Contains(args.CloneTasks, CloneAuto)) {
		return errors.New("--clone-task: pass none or auto alone, or name only tasks")
	}
	if in.WorkingTree == nil || target.Typed == nil { // lint reports an object that cannot be decoded
		return nil
	}
	args.Results = slices.Clone(args.Results)
	p := &planner{substitution: newSubstitution(in.WorkingTree.Checkout), Input: in, plan: plan, args: args, root: in.WorkingTree.Source.Dir}
	if err := p.draft(target); err != nil {
		return err
	}
	args.substitution = p.substitution
	clones, err := p.sourceClones()
	clones = slices.DeleteFunc(clones, func(f fetch) bool { return !p.runs(f.task) && f.workspace == "" && !p.passesArtifact(f.task) })
	for _, f := range clones {
		err = cmp.Or(err, p.replace(f))
	}
	if p.pipeline != nil { // a misspelt task would make the other messages misleading
		err = cmp.Or(checkOmissions(p.owner, p.pipeline, *args), err)
	}
	if err == nil && len(clones) == 0 {
		err = p.uploadWithoutClone()
	}
	if err != nil {
		return err
	}
	return p.checkRemainingTasks(clones)
}

// replace leaves out f, and uploads the working tree to its destination.
func (p *planner) replace(f fetch) error {
	t, userUploads := f.task, len(p.plan.Uploads) > 0 && len(p.args.CloneTasks) > 0
	switch {
	case p.passesArtifact(t):
		return fmt.Errorf("%s passes the source to other tasks as an OCI artifact, not in a workspace, so this pipeline cannot take an upload; "+
			"use a variant of it that clones into a workspace, or %s", t, orAsWritten)
	case len(t.path) > 1:
		return fmt.Errorf("%s clones inside a nested pipeline, where it cannot be replaced; run that Pipeline by its name, or %s", f, orAsWritten)
	case p.hasMatrix(t):
		return fmt.Errorf("%s clones once for each combination of a matrix, so one upload cannot replace it; %s", f, orAsWritten)
	case f.doesMore && p.runs(t):
		return fmt.Errorf("%s clones the repository and also does other work, so it cannot be left out; move the clone to a step of its own, "+
			"or pass --clone-task %s to leave it out anyway", f, f.name())
	case len(p.workspaces) == 0:
		return fmt.Errorf("%s does not clone into a workspace, and the run has none, so it cannot take an upload; add a workspace, or %s", f, orAsWritten)
	case f.workspace == "" && !userUploads:
		return fmt.Errorf("%s does not seem to clone into a workspace, so an upload cannot replace it; make it clone into one, "+
			"or pass --clone-task %s with -w WORKSPACE=%s, or %s", f, f.name(), p.root, orAsWritten)
	}
	p.leaveOut(f)
	if err := p.leaveOutCleanup(f); err != nil || f.workspace == "" {
		return err
	}
	return p.upload(f)
}

// passesArtifact reports whether t stores its clone as a trusted artifact of Konflux.
func (p *planner) passesArtifact(t *sourceTask) bool {
	return slices.ContainsFunc(t.names, func(name string) bool { return strings.Contains(name, "-oci-ta") }) ||
		mentions(p.pipeline, "$(tasks."+path.Join(t.path...)+".results.SOURCE_ARTIFACT)")
}

func (p *planner) hasMatrix(t *sourceTask) bool {
	return p.pipeline != nil && slices.ContainsFunc(runspec.Tasks(p.pipeline), func(task *crds.PipelineTask) bool {
		return task.Name == t.path[0] && task.Matrix != nil && len(task.Matrix.Params)+len(task.Matrix.Include) > 0
	})
}

// leaveOut records that f does not run, together with the steps of its task that only prepare or complete the clone.
func (p *planner) leaveOut(f fetch) {
	t, task := f.task, path.Join(f.task.path...)
	p.noteParam(f.url, p.facts.url)
	p.noteParam(f.revision, p.facts.commit)
	if _, known := p.isOwn(f.url); p.facts.url == "" && !known && git.WebURL(f.url) != nil && !strings.ContainsAny(f.url, "$@") {
		p.facts.url = f.url
	}
	steps := p.steps[task]
	for i, s := range t.scripts() {
		isHelper := t.hasCloneName() || i < f.step && t.deletes(s, f) || i > f.step && s.resets
		if i == f.step || isHelper && !s.doesMore && len(s.clones) == 0 && !mentions(t.spec.Steps[i], "results.") {
			steps = append(steps, i)
		}
	}
	slices.Sort(steps)
	if steps = slices.Compact(steps); f.step == wholeTask || len(steps) == len(t.spec.Steps) && task != "" {
		p.tasksLeftOut[task] = true
		delete(p.steps, task)
		return
	}
	p.steps[task] = steps
	for _, i := range steps {
		p.stepNames[task] = append(p.stepNames[task], t.stepName(i))
		p.noteStepResults(t, i, p.args)
	}
}

// runs reports whether t is still part of the run.
func (p *planner) runs(t *sourceTask) bool { return len(t.path) == 0 || !p.args.omits(t.path[0]) }

// leaveOutCleanup handles the tasks and steps that run before f and may empty its directory, which now holds the upload.
func (p *planner) leaveOutCleanup(f fetch) error {
	for _, t := range p.tasks {
		if t != f.task && !f.task.follows(t) || !t.uses(f.workspace) || !p.runs(t) || slices.ContainsFunc(p.fetches, func(o fetch) bool {
			return o.task == t && t != f.task // verify checks an earlier clone
		}) {
			continue
		}
		deletes, doesMore := t.spec == nil, t.spec == nil && !slices.ContainsFunc(t.names, cleanupName.MatchString)
		for i, s := range t.scripts() {
			if !slices.Contains(p.steps[path.Join(t.path...)], i) && (t != f.task || i < f.step) {
				deletes, doesMore = deletes || t.deletes(s, f), doesMore || s.doesMore || t == f.task
			}
		}
		switch {
		case deletes && !doesMore && len(t.path) == 1:
			p.tasksLeftOut[t.path[0]] = true
		case deletes && !p.args.AllowClone:
			advice := "pass --skip " + path.Join(t.path...)
			if t == f.task {
				advice = "delete them in the step that clones"
			}
			return fmt.Errorf("%s may delete the files in workspace %q before %s, which the upload replaces; %s, or pass --allow-clone if it keeps them",
				t, f.workspace, f, advice)
		}
	}
	return nil
}

// checkRemainingTasks looks at what the tasks that still run do with git. replaced lists the clones that are left out.
func (p *planner) checkRemainingTasks(replaced []fetch) error {
	if !slices.ContainsFunc(p.tasks, func(t *sourceTask) bool { return p.runs(t) && !t.final }) && len(p.tasksLeftOut) > 0 && len(p.args.Only) == 0 ||
		p.pipeline == nil && len(p.steps[""]) > 0 && len(p.steps[""]) == len(p.tasks[0].spec.Steps) {
		if len(p.args.Skip) > 0 {
			return errors.New("--skip leaves no task that could test your files; skip fewer")
		}
		return fmt.Errorf("the run only clones, so nothing would test your files; %s", orAsWritten)
	}
	for _, t := range slices.DeleteFunc(slices.Clone(p.tasks), func(t *sourceTask) bool { return !p.runs(t) }) {
		task := path.Join(t.path...)
		kept := slices.DeleteFunc(slices.Clone(p.fetches), func(f fetch) bool { return f.task != t || slices.Contains(p.steps[task], f.step) })
		for _, f := range kept {
			p.cloneTargets[f.workspace] = true
		}
		p.harmless[task] = len(kept)+len(p.steps[task]) > 0 && !slices.ContainsFunc(kept, func(f fetch) bool {
			into, isUploaded := p.uploads[f.workspace]
			return f.workspace == "" || len(replaced) == 0 || isUploaded && (contains(f.dir, into) || strings.Contains(f.dir, "$"))
		})
		if len(kept) == 0 && slices.ContainsFunc(slices.Collect(maps.Keys(p.uploads)), t.uses) {
			if err := p.checkGitCommands(t); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkGitCommands reports whether t, which works on the upload, may publish or discard the uncommitted changes in it.
func (p *planner) checkGitCommands(t *sourceTask) error {
	task := path.Join(t.path...)
	if t.pushes() {
		p.warnings = append(p.warnings, fmt.Sprintf("%s runs git push, which may publish your uncommitted files; if so, pass --skip %s", t, task))
		if slices.ContainsFunc(p.tasks, func(earlier *sourceTask) bool {
			return p.runs(earlier) && len(earlier.mounts) > 0 && t.follows(earlier)
		}) {
			return nil // it may switch branches to publish what other tasks have tested
		}
	}
	for i, s := range t.scripts() {
		if s.resets && !slices.Contains(p.steps[task], i) && !p.args.AllowClone {
			return fmt.Errorf("%s runs a git command such as checkout or reset, which may discard your uploaded changes; "+
				"skip the task, or pass --allow-clone to run it as it is", fetch{task: t, step: i})
		}
	}
	return nil
}
