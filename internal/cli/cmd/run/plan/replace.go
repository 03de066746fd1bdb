package plan

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/runspec"
)

// This file puts an upload in the place of a clone: one that --clone-task names, or the catalog's git-clone if it cannot run.

var (
	// credentialWorkspace matches the names of workspaces that hold credentials or configuration. A clone task does not clone into these.
	credentialWorkspace = regexp.MustCompile(`auth|ssh|ssl|tls|cert|cred|secret|netrc|config`)
	// gitCloneName matches a reference to the catalog's git-clone.
	gitCloneName = regexp.MustCompile(`(^|/|task-)git-clone($|[.:@/])`)
	// konfluxCatalog matches references to Konflux's Tasks. Its git-clone clones into the subdirectory "source" by default.
	konfluxCatalog = regexp.MustCompile(`(konflux-ci|redhat-appstudio)[/-](tekton-catalog|build-definitions)`)
	// These match normalized param names.
	urlParam      = regexp.MustCompile(`^((git|source|src|app|code)*(repo|repository)?(url|uri)|(git|source|src|app|code)*(repo|repository))$`)
	revisionParam = regexp.MustCompile(`^(git|source|repo)*(revision|ref|branch)$`)
	subdirParam   = regexp.MustCompile(`^(task)?(subdir(ectory)?|directoryname)$`)
)

// wholeTask is the value of clone.step if the whole task is a clone.
const wholeTask = -1

// A clone is a task or step, as described by params with the names that the catalog's git-clone has.
type clone struct {
	task          *sourceTask
	step          int
	url, revision string
	workspace     string // the run's workspace that receives the files, or ""
	dir           string // relative to that workspace
}

// name returns the value of --clone-task that selects c.
func (c clone) name() string {
	if c.step == wholeTask {
		return c.task.name()
	}
	return path.Join(c.task.name(), c.task.stepName(c.step))
}

func (c clone) String() string {
	if c.step != wholeTask {
		return fmt.Sprintf("step %q", c.name())
	}
	return c.task.String()
}

func (t *sourceTask) isGitClone() bool {
	return len(t.path) > 0 && slices.ContainsFunc(t.names, gitCloneName.MatchString)
}

// asClone describes t or one of its steps.
func (t *sourceTask) asClone(step int) clone {
	c := clone{task: t, step: step, url: paramLike(t.params, urlParam), revision: paramLike(t.params, revisionParam)}
	subdirectory := paramLike(t.params, subdirParam)
	if _, isPassed := t.params["subdirectory"]; !isPassed && slices.ContainsFunc(t.names, konfluxCatalog.MatchString) {
		subdirectory = "source"
	}
	workspaces := slices.DeleteFunc(slices.Collect(maps.Keys(t.mounts)), credentialWorkspace.MatchString)
	if slices.Contains(workspaces, "output") {
		workspaces = []string{"output"}
	}
	if len(workspaces) == 1 {
		m := t.mounts[workspaces[0]]
		c.workspace, c.dir = m.upload, path.Join(".", m.subPath, cmp.Or(t.onlyPathIn(workspaces[0], step), subdirectory))
	}
	return c
}

// onlyPathIn returns the directory that follows each use of a workspace's path in t or in one of its steps, or "" if they differ.
func (t *sourceTask) onlyPathIn(workspace string, step int) string {
	steps := cmp.Or(t.spec, &crds.TaskSpec{}).Steps
	if step != wholeTask {
		steps = steps[step : step+1]
	}
	var dirs []string
	use := regexp.MustCompile(regexp.QuoteMeta("$(workspaces."+workspace+".path)") + `/?((?:[\w./-]|\$\(context[\w.]+\))*)`)
	for _, match := range use.FindAllStringSubmatch(valuesOf(t.inherited, t.params).Text(jsonOf(steps)), -1) {
		appendOnce(&dirs, match[1])
	}
	if len(dirs) != 1 {
		return ""
	}
	return dirs[0]
}

// clonesToReplace returns what the working tree replaces.
func (p *planner) clonesToReplace() ([]clone, error) {
	if len(p.args.CloneTasks) > 0 && p.args.CloneTasks[0] != CloneAuto {
		return p.namedClones()
	}
	var own, unknown []clone
	for _, t := range p.tasks {
		c := t.asClone(wholeTask)
		switch isOwn, known := p.isOwn(c.url); {
		case !t.isGitClone() || !p.needsUpload(c):
		case isOwn:
			own = append(own, c)
		case !known:
			unknown = append(unknown, c)
		}
	}
	if len(own) == 0 && len(unknown) == 1 {
		return unknown, nil
	} else if len(own) == 0 {
		return nil, nil
	}
	// A clone of another revision, such as the target branch of a pull request, stays.
	revision := collect.Prefer(own, func(c clone) bool { return c.revision == p.facts.commit })[0].revision
	return slices.DeleteFunc(own, func(c clone) bool { return c.revision != revision }), nil
}

// needsUpload reports whether the catalog's git-clone cannot run, or would delete what the user wants in its workspace.
func (p *planner) needsUpload(c clone) bool {
	cachesLackUpload := len(p.args.Caches) > 0 && len(p.plan.Uploads) == 0
	if p.facts.commit == "" || slices.Contains(p.plan.Uploaded(), c.workspace) || cachesLackUpload {
		return true
	}
	fromHub := slices.ContainsFunc(p.args.FromHub, func(flag string) bool { return strings.HasPrefix(flag+"=", c.task.ref.Name+"=") })
	needsClusterTask := c.task.spec == nil && c.task.ref.Name != "" && !fromHub
	return needsClusterTask && p.IsMissing != nil && p.IsMissing(c.task.ref)
}

// namedClones returns the tasks and steps that --clone-task names.
func (p *planner) namedClones() (clones []clone, err error) {
	byName := map[string]clone{}
	for _, t := range p.tasks {
		for step := wholeTask; step < len(cmp.Or(t.spec, &crds.TaskSpec{}).Steps); step++ {
			byName[t.asClone(step).name()] = t.asClone(step)
		}
	}
	delete(byName, "")
	for _, name := range p.args.CloneTasks {
		c, ok := byName[name]
		if !ok {
			return nil, fmt.Errorf("--clone-task %s: no such task or step of your files runs; use %s",
				name, strings.Join(append([]string{CloneAuto, CloneNone}, slices.Sorted(maps.Keys(byName))...), ", "))
		}
		clones = append(clones, c)
	}
	return clones, nil
}

// replace uploads the working tree to the destination of c, which leaveOut has removed from the run.
func (p *planner) replace(c clone) error {
	t, userUploads := c.task, len(p.Uploads) > 0 && len(p.args.CloneTasks) > 0
	switch {
	case len(t.path) > 1:
		return fmt.Errorf("%s clones inside a nested pipeline, where an upload cannot replace it; %s", c, orLetItClone)
	case p.hasMatrix(t):
		return fmt.Errorf("%s clones once for each combination of a matrix, so one upload cannot replace it; %s", c, orLetItClone)
	case c.workspace == "" && !userUploads, len(p.workspaces) == 0:
		return fmt.Errorf("cannot tell which workspace %s clones into; pass --clone-task %s with -w WORKSPACE=%s, or %s", c, c.name(), p.root, orLetItClone)
	case c.workspace == "":
		return nil
	}
	for _, earlier := range p.tasks { // such a task may empty the directory for the clone
		usesWorkspaceFirst := t.follows(earlier) && earlier.uses(c.workspace) && p.runs(earlier)
		if usesWorkspaceFirst && !p.args.AllowUntested {
			return fmt.Errorf("%s uses the workspace %q before %s, and would find the upload there; pass --skip %s, or --allow-untested if it keeps the files",
				earlier, c.workspace, c, earlier.path[0])
		}
	}
	return p.upload(c)
}

const orLetItClone = "let it run: install its Task or pass --from-hub, and remove --clone-task, --cache and -w"

func (p *planner) hasMatrix(t *sourceTask) bool {
	return p.pipeline != nil && slices.ContainsFunc(runspec.Tasks(p.pipeline), func(task *crds.PipelineTask) bool {
		return task.Name == t.path[0] && task.Matrix != nil && len(task.Matrix.Params)+len(task.Matrix.Include) > 0
	})
}

// leaveOut records that c does not run.
func (p *planner) leaveOut(c clone) {
	t, task := c.task, c.task.name()
	p.noteClone(c)
	if c.step != wholeTask && !slices.Contains(p.steps[task], c.step) {
		p.steps[task] = slices.Sorted(slices.Values(append(p.steps[task], c.step)))
	}
	if c.step == wholeTask || len(p.steps[task]) == len(t.spec.Steps) && task != "" {
		p.tasksLeftOut[task] = true
		delete(p.steps, task)
		return
	}
	p.stepNames[task] = append(p.stepNames[task], t.stepName(c.step))
	p.noteStepResults(t, c.step, p.args)
}

// noteClone records the values for the params that say what c clones.
func (p *planner) noteClone(c clone) {
	p.noteParam(c.url, p.facts.url)
	p.noteParam(c.revision, p.facts.commit)
	p.revisions[c.revision] = c.revision != ""
}
