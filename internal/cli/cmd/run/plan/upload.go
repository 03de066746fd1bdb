package plan

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/runspec"
	"millrace/internal/files/uploads"
)

// This file decides which workspace and directory receive the working tree.

var (
	sourceWorkspace = regexp.MustCompile(`(?i)(^|[-_])(sources?|src|code|git|repo(sitory)?)($|[-_])`)
	// scratchWorkspace matches the names of workspaces that can start empty.
	scratchWorkspace  = regexp.MustCompile(`(?i)cache|te?mp|scratch|output|artifact|report|result|m2|gradle|(maven|local)[-_]?repo`)
	settingsWorkspace = regexp.MustCompile(`(?i)` + credentialWorkspace.String() + `|settings|token|key|npmrc`)
)

// upload adds the upload that puts the working tree in c's destination. It keeps the options of a flag that the user passed.
func (p *planner) upload(c clone) error {
	if !slices.ContainsFunc(p.tasks, func(t *sourceTask) bool { return p.runs(t) && t.uses(c.workspace) }) {
		return nil
	}
	if dir, done := p.uploads[c.workspace]; done && dir != c.dir {
		return fmt.Errorf("the repository is cloned into both %s and %s of workspace %q, but an upload goes to one place; %s",
			dir, c.dir, c.workspace, orAsWritten)
	} else if done {
		return nil
	}
	tree, i := p.WorkingTree.Source, slices.Index(p.plan.Uploaded(), c.workspace)
	isCustomClone := c.task != nil && !c.task.isGitClone()
	isDestinationGuessed := c.dir == "." && (isCustomClone || len(p.args.Skip) > 0)
	switch flag := slices.IndexFunc(p.Workspaces, func(flag string) bool { return strings.HasPrefix(flag, c.workspace+"=") }); {
	case i >= 0:
	case flag >= 0:
		return fmt.Errorf("-w %s: this workspace receives your files in place of %s; remove the flag, name a ./DIRECTORY, or %s",
			p.Workspaces[flag], c, orAsWritten)
	case p.WorkingTree.Err != nil:
		return fmt.Errorf("-w %s=%s: %w", c.workspace, tree.Dir, p.WorkingTree.Err)
	case isDestinationGuessed && p.missingDirectory(c.workspace) != "":
		return fmt.Errorf("a task uses %s in workspace %q, which your files lack; "+
			"pass -w %[2]s=%[3]s,into=%[1]s if the clone went there, or else -w %[2]s=%[3]s",
			p.missingDirectory(c.workspace), c.workspace, tree.Dir)
	default:
		tree.Workspace = c.workspace
		i, p.plan.Uploads = len(p.plan.Uploads), append(p.plan.Uploads, tree)
	}
	s := &p.plan.Uploads[i]
	dir, placeholders := p.Definitions.Unmask(c.dir)
	var run runspec.Run = &crds.TaskRun{}
	if p.pipeline != nil {
		run = &crds.PipelineRun{}
		if p.owner.Kind == crds.KindPipeline {
			dir = rewriteText(dir, constants{varPipelineName: p.owner.Name}.replace)
		}
	}
	switch unknown := RunVariables(run).Replace(dir); {
	case dir == "." || strings.Contains(s.Options, ",into="):
	case strings.Contains(unknown, "$(context.") || strings.Contains(unknown, "$(tasks."): // the user cannot know the value either
		p.problems = append(p.problems, fmt.Errorf("%s clones into %s, which is not known before the run; make it clone into a fixed directory, or %s",
			c, dir, orAsWritten))
	case strings.ContainsAny(unknown, "$,*`") || len(placeholders) > 0 || !filepath.IsLocal(dir):
		p.problems = append(p.problems, fmt.Errorf("%s clones into %s, which is not known before the run; pass the value that it needs, or -w %s,into=DIR",
			c, dir, s))
	default:
		s.Into, s.Options = dir, s.Options+",into="+dir
	}
	if tree.Commit != nil && s.Dir == tree.Dir && !strings.Contains(s.Options, ",git=") {
		s.Git, s.Options = true, s.Options+",git=true"
	}
	if s.Git && tree.Commit != nil && s.Root == tree.Root { // the guessed values name that commit and its branch
		s.Commit = tree.Commit
	}
	p.uploads[c.workspace] = c.dir
	return nil
}

// missingDirectory returns the only directory of a workspace that a remaining task names, if the working tree does not have it.
func (p *planner) missingDirectory(workspace string) string {
	for _, t := range p.tasks {
		for name, m := range t.mounts {
			dir, _, _ := strings.Cut(t.onlyPathIn(name, wholeTask), "/")
			isLocal := slices.ContainsFunc(p.WorkingTree.Source.Tree.Entries, func(e uploads.Entry) bool { return e.Name == dir })
			mountsRoot := m.upload == workspace && m.subPath == ""
			isMissing := dir != "" && !isLocal
			if mountsRoot && p.runs(t) && isMissing {
				return dir
			}
		}
	}
	return ""
}

// RunVariables returns the variables that the directory of an upload may contain, with their values for run.
func RunVariables(run runspec.Run) *strings.Replacer {
	prefix := "$(context.pipelineRun."
	if runspec.Kind(run) == crds.KindTaskRun {
		prefix = "$(context.taskRun."
	}
	return strings.NewReplacer(prefix+"name)", run.GetName(), prefix+"namespace)", run.GetNamespace(), prefix+"uid)", string(run.GetUID()))
}

// uploadWithoutClone uploads the working tree to the workspace that obviously holds the source, in a run that does not clone this repository.
func (p *planner) uploadWithoutClone() error {
	if len(p.plan.Uploads) > 0 {
		return nil
	}
	candidates := collect.Filter(p.workspaces, p.mayHoldSource)
	candidates = collect.Prefer(candidates, sourceWorkspace.MatchString)
	switch {
	case len(candidates) == 0:
		return nil
	case len(candidates) == 1 && !sourceWorkspace.MatchString(candidates[0]) && slices.ContainsFunc(p.bindings, func(b crds.WorkspaceBinding) bool {
		return b.Name == candidates[0] && b.PersistentVolumeClaim != nil
	}):
		return fmt.Errorf("cannot tell whether the PVC of workspace %q holds the source or other data; pass -w %[1]s=%s to test your files there, or %s",
			candidates[0], p.root, orAsWritten)
	case len(candidates) == 1:
		return p.upload(clone{workspace: candidates[0], dir: "."})
	default:
		return fmt.Errorf("cannot tell which of the workspaces %s takes your files; name it, as in -w %s=%s", collect.List(candidates), candidates[0], p.root)
	}
}

func (p *planner) mayHoldSource(workspace string) bool {
	isForOtherFiles := settingsWorkspace.MatchString(workspace) || scratchWorkspace.MatchString(workspace)
	isUsed := slices.ContainsFunc(p.tasks, func(t *sourceTask) bool { return t.uses(workspace) })
	if p.binds(workspace) || isForOtherFiles || !isUsed {
		return false
	}
	i := slices.IndexFunc(p.bindings, func(b crds.WorkspaceBinding) bool { return b.Name == workspace })
	if i < 0 || p.bindings[i].PersistentVolumeClaim != nil || p.bindings[i].VolumeClaimTemplate != nil {
		return true
	}
	return p.bindings[i].EmptyDir != nil && sourceWorkspace.MatchString(workspace)
}
