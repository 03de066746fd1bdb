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
	p.leaveOutComment()
	return p.checkRemainingTasks()
}

// leaveOutComment leaves out a finally task that only prints the failures for Pipelines-as-Code to quote. The summary shows them anyway.
func (p *planner) leaveOutComment() {
	if p.pipeline == nil || len(p.args.Only) > 0 || len(p.tasksLeftOut) == 0 {
		return
	}
	for _, t := range p.tasks {
		i := slices.IndexFunc(p.pipeline.Finally, func(task crds.PipelineTask) bool { return task.Name == path.Join(t.path...) && task.TaskSpec != nil })
		if i < 0 || t.spec == nil || len(t.mounts) > 0 {
			continue
		}
		isQuoted := p.pipeline.Finally[i].TaskSpec.Metadata.Annotations[crds.AnnotationStepFailureReason] == string(crds.TaskRunReasonFailed)
		if isQuoted && mentions(t.spec, crds.AnnotationFailures) && !slices.ContainsFunc(t.scripts(), func(s *script) bool { return s.doesMore }) {
			p.tasksLeftOut[t.path[0]] = true
		}
	}
}

// replace leaves out f, and uploads the working tree to its destination.
func (p *planner) replace(f fetch) error {
	t, userUploads := f.task, len(p.plan.Uploads) > 0 && len(p.args.CloneTasks) > 0
	switch {
	case p.passesArtifact(t):
		return fmt.Errorf("%s passes the source to other tasks as an OCI artifact, not in a workspace, so this pipeline cannot take an upload; "+
			"use a variant that clones into a workspace, such as Konflux's docker-build in place of docker-build-oci-ta, or %s", t, orAsWritten)
	case len(t.path) > 1:
		return fmt.Errorf("%s clones inside a nested pipeline, where it cannot be replaced; run that Pipeline by its name, or %s", f, orAsWritten)
	case p.hasMatrix(t):
		return fmt.Errorf("%s clones once for each combination of a matrix, so one upload cannot replace it; %s", f, orAsWritten)
	case f.doesMore && p.runs(t):
		return p.doesMoreError(f)
	case f.workspace == "" && !userUploads, len(p.workspaces) == 0:
		return fmt.Errorf("%s does not seem to clone into a workspace, so an upload cannot replace it; make it clone into one, "+
			"or pass --clone-task %s with -w WORKSPACE=%s, or %s", f, f.name(), p.root, orAsWritten)
	}
	p.leaveOut(f)
	if p.leaveOutCleanup(f); f.workspace == "" {
		return nil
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
	p.revisions[f.revision] = f.revision != ""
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

// leaveOutCleanup leaves out the tasks before f that only empty its directory, which now holds the upload.
func (p *planner) leaveOutCleanup(f fetch) {
	for _, t := range p.tasks {
		if len(t.path) != 1 || !f.task.follows(t) || !t.uses(f.workspace) || !p.runs(t) || len(t.fetches()) > 0 {
			continue
		}
		deletes := slices.ContainsFunc(t.scripts(), func(s *script) bool { return t.deletes(s, f) })
		doesMore := slices.ContainsFunc(t.scripts(), func(s *script) bool { return s.doesMore })
		if deletes && !doesMore || t.spec == nil && slices.ContainsFunc(t.names, cleanupName.MatchString) {
			p.tasksLeftOut[t.path[0]] = true
		}
	}
}

// checkRemainingTasks looks at what the tasks that still run do with git.
func (p *planner) checkRemainingTasks() error {
	if !slices.ContainsFunc(p.tasks, func(t *sourceTask) bool { return p.runs(t) && !t.final }) && len(p.tasksLeftOut) > 0 && len(p.args.Only) == 0 ||
		p.pipeline == nil && len(p.steps[""]) > 0 && len(p.steps[""]) == len(p.tasks[0].spec.Steps) {
		if len(p.args.Skip) > 0 {
			return errors.New("--skip leaves no task that could test your files; skip fewer")
		}
		return fmt.Errorf("the run only clones, so nothing would test your files; check whether when expressions skip the other tasks, or %s", orAsWritten)
	}
	for _, t := range slices.DeleteFunc(slices.Clone(p.tasks), func(t *sourceTask) bool { return !p.runs(t) }) {
		task := path.Join(t.path...)
		kept := slices.DeleteFunc(slices.Clone(p.fetches), func(f fetch) bool { return f.task != t || slices.Contains(p.steps[task], f.step) })
		for _, f := range kept {
			p.cloneTargets[f.workspace] = true
		}
		if len(kept) == 0 && t.pushes() && slices.ContainsFunc(slices.Collect(maps.Keys(p.uploads)), t.uses) {
			p.warnings = append(p.warnings, p.pushWarning(t))
		}
	}
	return nil
}
