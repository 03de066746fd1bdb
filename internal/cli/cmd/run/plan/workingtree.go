package plan

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/cli/git"
	"millrace/internal/cli/lint"
)

// This file decides how a run gets the user's working tree. A run that may clone gets the repository (redirect.go). Any other gets the
// files in a workspace (upload.go), and so does one whose clone is left out (replace.go). substitute.go applies the decision.

// The values of --clone-task that do not name a task.
const (
	CloneAuto = "auto"
	CloneNone = "none"
)

const orAsWritten = "pass --clone-task none to run it as written, without your files"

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
	pipeline   *crds.PipelineSpec      // nil for a TaskRun, and for a Pipeline that is not in the files
	owner      *lint.Object            // the object that defines pipeline
}

// useWorkingTree changes the arguments and uploads of plan, so that the run tests in.WorkingTree.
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
	clones, err := p.clonesToReplace()
	for _, c := range clones {
		p.leaveOut(c)
	}
	for _, c := range clones {
		err = cmp.Or(err, p.replace(c))
	}
	if p.pipeline != nil { // a misspelt task would make the other messages misleading
		err = cmp.Or(checkOmissions(p.owner, p.pipeline, *args), err)
	}
	if err == nil && len(clones) == 0 {
		err = p.letItClone()
	}
	if err != nil {
		return err
	}
	return p.checkRemainingTasks()
}

// letItClone prepares a run that keeps all its tasks. If none may clone, it uploads the files instead.
func (p *planner) letItClone() error {
	checkout := p.WorkingTree.Checkout
	if len(p.args.Only) > 0 && len(p.plan.Uploads) == 0 {
		p.keepSourceOfOnly()
	}
	var first, foreign *sourceTask
	isNamed := false
	for _, t := range p.tasks {
		if !p.runs(t) || !t.mayClone(checkout) {
			continue
		}
		c := t.asClone(wholeTask)
		if first = cmp.Or(first, t); t.isGitClone() && (git.WebURL(c.url) == nil || t.namesRepository(checkout)) {
			p.noteClone(c)
		}
		if t.isGitClone() && git.WebURL(c.url) != nil && !strings.Contains(c.url, "$(") {
			foreign = cmp.Or(foreign, t)
		}
		if t.namesRepository(checkout) || wholeParam(c.url) != "" {
			isNamed = true
			for _, branch := range branchesIn(t.usedText(), checkout.DefaultBranch) {
				p.revisions[branch] = true
			}
		}
	}
	switch {
	case first == nil || p.args.AllowClone || len(p.plan.Uploads) > 0:
		return p.uploadWithoutClone()
	case p.WorkingTree.Err != nil:
		return p.WorkingTree.Err
	case p.facts.commit == "":
		return fmt.Errorf("%s may clone, but your files are in no git repository; run git init, or name the clone with --clone-task, or %s", first, orAsWritten)
	default:
		if foreign != nil && !isNamed {
			p.problems = append(p.problems, fmt.Errorf("%s clones %s, which is not a remote of this repository; add it with git remote add, or pass "+
				"--clone-task %s to replace it with your files, or %s", foreign, git.WebURL(foreign.asClone(wholeTask).url), foreign.name(), orAsWritten))
		}
		p.cloneBytes = 1 + 4*p.WorkingTree.Source.Tree.Bytes + p.WorkingTree.Source.Commit.StoredBytes()
		return nil
	}
}

// keepSourceOfOnly adds to --only the first task that has the repository's URL and a workspace of a named task, and runs before that task.
func (p *planner) keepSourceOfOnly() {
	for _, named := range p.tasks {
		if len(named.path) == 0 || !slices.Contains(p.args.Only, named.path[0]) {
			continue
		}
		for _, m := range named.mounts {
			i := slices.IndexFunc(p.tasks, func(t *sourceTask) bool {
				hasURL := t.namesRepository(p.WorkingTree.Checkout) || t.isGitClone()
				runsEarlier := named.follows(t) || named.final && !t.final
				return runsEarlier && t.uses(m.upload) && hasURL
			})
			if i >= 0 && !p.runs(p.tasks[i]) {
				p.args.needed, p.kept = append(slices.Clip(p.args.needed), p.tasks[i].path[0]), append(p.kept, p.tasks[i].path[0])
			}
		}
	}
}

// runs reports whether t is still part of the run.
func (p *planner) runs(t *sourceTask) bool { return len(t.path) == 0 || !p.args.omits(t.path[0]) }

// checkRemainingTasks returns an error if leaving out the clone has left nothing to run.
func (p *planner) checkRemainingTasks() error {
	hasTask := slices.ContainsFunc(p.tasks, func(t *sourceTask) bool { return p.runs(t) && !t.final })
	lostTask := slices.ContainsFunc(p.tasks, func(t *sourceTask) bool { return p.tasksLeftOut[t.name()] && !t.final })
	lostAllTasks := lostTask && !hasTask && len(p.args.Only) == 0
	lostAllSteps := len(p.steps[""]) > 0 && len(p.steps[""]) == len(p.tasks[0].spec.Steps)
	switch {
	case !lostAllTasks && !lostAllSteps:
		return nil
	case len(p.args.Skip) > 0:
		return errors.New("--skip leaves no task that could test your files; skip fewer")
	default:
		return fmt.Errorf("nothing runs after the clone that your files replace; check whether when expressions skip the other tasks, or %s", orAsWritten)
	}
}
