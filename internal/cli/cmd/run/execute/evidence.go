package execute

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/cli/cmd/run/plan"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/worktree"
	"millrace/internal/engine/variables"
)

// This file finds out from the completed runs which tasks got the user's files.

// evidence is what the runs say about their tasks. A matrix counts as one task.
type evidence struct {
	fetchedBy, mountedBy, others, skipped []string
	replacedBy                            []string        // the catalog's git-clone has put the server's files in an upload
	isMounted                             map[string]bool // by uploaded workspace
}

// gatherEvidence reads runs, which ends with the top-level run.
func gatherEvidence(runs []runspec.Run, uploads []worktree.Source) (found evidence) {
	var tasks []*crds.TaskRun
	family := familyOf(runs)
	for _, run := range runs {
		switch run := run.(type) {
		case *crds.TaskRun:
			tasks = append(tasks, run)
		case *crds.PipelineRun:
			for _, t := range run.Status.SkippedTasks {
				found.skipped = append(found.skipped, family.prefix(run)+t.Name)
			}
		}
	}
	found.isMounted = map[string]bool{}
	slices.SortStableFunc(tasks, func(a, b *crds.TaskRun) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	for _, task := range slices.DeleteFunc(tasks, ranNoStep) {
		group := &found.others
		for _, s := range uploads {
			if mounts(task, runspec.Binding(family.top, s.Workspace)) {
				group, found.isMounted[s.Workspace] = &found.mountedBy, true
				if clonesOver(task, s) {
					found.replacedBy = append(found.replacedBy, family.name(task))
				}
			}
		}
		if task.Status.Annotations[crds.StatusFetched] == "true" {
			group = &found.fetchedBy
		}
		if name := runspec.Selector(family.name(task)).Task(); !slices.Contains(*group, name) {
			*group = append(*group, name)
		}
	}
	return found
}

func ranNoStep(task *crds.TaskRun) bool {
	return !slices.ContainsFunc(task.Status.Steps, func(s crds.StepState) bool { return s.Terminated != nil && s.TerminationReason != "Skipped" })
}

// clonesOver reports whether a task that mounts an upload is the catalog's git-clone, and has cloned from the server into that directory.
// The plan cannot see such a task in a Pipeline that is only in the cluster.
func clonesOver(task *crds.TaskRun, upload worktree.Source) bool {
	output := runspec.Binding(task, "output")
	if task.Labels[crds.LabelTask] != "git-clone" || output == nil || task.Status.Annotations[crds.StatusFetched] == "true" {
		return false
	}
	dir := path.Join(".", output.SubPath, variables.Values(nil, task.Spec.Params)["subdirectory"].StringVal)
	return dir == "." || strings.HasPrefix(upload.Into+"/", dir+"/")
}

// mounts reports whether a task has the volume of one of the top-level run's workspaces.
func mounts(task *crds.TaskRun, upload *crds.WorkspaceBinding) bool {
	if claim := upload.PersistentVolumeClaim; claim != nil {
		return slices.ContainsFunc(task.Spec.Workspaces, func(b crds.WorkspaceBinding) bool {
			return b.PersistentVolumeClaim != nil && b.PersistentVolumeClaim.ClaimName == claim.ClaimName
		})
	}
	registry, _ := crds.RegistryWorkspacesOf(task.Annotations, task.Spec.Workspaces) // the task has run, so its annotations are valid
	return slices.ContainsFunc(registry.Workspaces, func(w crds.RegistryWorkspace) bool { return w.Name == upload.Name })
}

// checkUploads reports each of the plan's uploads that no step has received.
func (found evidence) checkUploads(p *plan.Plan) (v verdict) {
	if len(found.replacedBy) > 0 && !p.AllowClone {
		v.failf("task %q has replaced your files with a clone from the server; remove -w so that it clones your commit, or pass --allow-clone",
			found.replacedBy[0])
	}
	if len(found.fetchedBy) > 0 {
		return v
	}
	for _, s := range p.Directories() {
		if !found.isMounted[s.Workspace] {
			v.failf("no task that ran uses the workspace %q, so the result does not depend on the upload; check -w and the tasks' when expressions",
				s.Workspace)
		}
	}
	if len(p.Directories()) == 0 {
		v.failf("no step fetched your commit %.7s. A step must fetch it with git, from a URL that git remote -v shows and that has no login. "+
			"For another clone, pass --clone-task TASK. If the run expects your files in a workspace, pass -w WORKSPACE=.", p.Uploads[0].Commit.ID)
	}
	return v
}

// lastLine names the tasks that got the user's files, and the skipped ones. It returns "" if no task got them.
func (found evidence) lastLine(subject string) string {
	if len(found.fetchedBy) > 0 { // they may have passed the files on
		found.others = nil
	} else if len(found.mountedBy) == 0 {
		return ""
	}
	var parts []string
	for _, part := range []struct {
		label string
		tasks []string
	}{{"fetched by", found.fetchedBy}, {"seen by", found.mountedBy}, {"not seen by", found.others}, {"skipped:", found.skipped}} {
		if len(part.tasks) > 0 {
			parts = append(parts, part.label+" "+strings.Join(part.tasks, ", "))
		}
	}
	return subject + " were " + strings.Join(parts, "; ")
}

// A family knows the parent of each run.
type family struct {
	top       runspec.Run
	pipelines map[string]*crds.PipelineRun
}

// familyOf reads runs, which ends with the top-level run.
func familyOf(runs []runspec.Run) family {
	f := family{runs[len(runs)-1], map[string]*crds.PipelineRun{}}
	for _, run := range runs {
		if run, ok := run.(*crds.PipelineRun); ok && run.Name != "" {
			f.pipelines[run.Name] = run
		}
	}
	return f
}

// name returns the name that the logs and the summary use for a run.
func (f family) name(run runspec.Run) string {
	labels := run.GetLabels()
	if parent := f.pipelines[labels[crds.LabelPipelineRun]]; parent != nil && parent != run {
		return f.prefix(parent) + runspec.ChildName(parent, run)
	}
	return cmp.Or(labels[crds.LabelPipelineTask], labels[crds.LabelTask], run.GetName())
}

// prefix returns what precedes the names of a pipeline's tasks.
func (f family) prefix(pipeline *crds.PipelineRun) string {
	if pipeline == f.top {
		return ""
	}
	return f.name(pipeline) + "/"
}
