package plan

import (
	"fmt"
	"path"
	"slices"

	"millrace/crds"
	"millrace/internal/cli/git"
	"millrace/internal/cli/runspec"
)

// This file keeps the tasks apart if a flag puts a PVC in the place of an emptyDir. Each pod has its own emptyDir, so tasks that
// shared the PVC could pass or fail because of each other's files.

// roomForBuilds is what a PVC gets for each task that would have built in an emptyDir, which has no size.
const roomForBuilds = 4 << 30

// separateTasks gives each task its own directory in the PVC of an emptyDir. written holds the bindings in the user's file.
func (p *Plan) separateTasks(written []crds.WorkspaceBinding, c git.Checkout) error {
	for _, name := range runspec.Workspaces(p.Run) {
		b := runspec.Binding(p.Run, name)
		wasEmptyDir := slices.ContainsFunc(written, func(w crds.WorkspaceBinding) bool { return w.Name == name && w.EmptyDir != nil })
		if !wasEmptyDir && (b.EmptyDir == nil || !p.Downloads(name)) {
			continue
		}
		users := slices.DeleteFunc(p.sourceTasks(p.Run, map[string]mount{name: {upload: name}}), func(t *sourceTask) bool { return !t.uses(name) })
		oneUserHasSeveralPods := len(users) == 1 && (users[0].repeats || users[0].isPipeline)
		isShared := wasEmptyDir && (len(users) > 1 || oneUserHasSeveralPods)
		hasFiles := slices.Contains(p.Uploaded(), name) || b.PersistentVolumeClaim != nil
		switch {
		case b.EmptyDir != nil && p.Downloads(name):
			template, _ := parseBinding(name, newPVC(int64(len(users))*roomForBuilds))
			b.EmptyDir, b.VolumeClaimTemplate = nil, template.VolumeClaimTemplate
		case isShared && hasFiles && p.checksOut(users, c):
			return fmt.Errorf("each task and each retry checks out into its own emptyDir %q, but they would share one directory; "+
				"remove --clone-task, --allow-clone and -w %[1]s, or select one task without retries with --only", name)
		case !isShared || hasFiles || b.VolumeClaimTemplate == nil:
			continue
		}
		if i := slices.IndexFunc(users, func(t *sourceTask) bool { return t.bypassesSubPath(name) }); i >= 0 {
			return fmt.Errorf("%s binds the emptyDir %q twice or mounts its volume, so a PVC cannot take its place; "+
				"write the files for --out to another workspace, and remove -w %[2]s", users[i], name)
		}
		b.SubPath = path.Join(runspec.TaskDirectories, b.SubPath)
	}
	return nil
}

// checksOut reports whether one of the tasks has the repository's URL, or had a clone that the working tree replaces.
// Otherwise their emptyDir only holds the place of the user's -w.
func (p *Plan) checksOut(tasks []*sourceTask, c git.Checkout) bool {
	s := p.args.substitution
	return s != nil && len(s.steps)+len(s.tasksLeftOut) > 0 || slices.ContainsFunc(tasks, func(t *sourceTask) bool { return t.namesRepository(c) })
}

// bypassesSubPath reports whether one subPath is not enough to give t what an emptyDir would.
func (t *sourceTask) bypassesSubPath(workspace string) bool {
	count := 0
	for name, m := range t.mounts {
		if m.upload != workspace {
			continue
		}
		if count++; count > 1 || mentions(t.spec, "$(workspaces."+name+".volume)") {
			return true
		}
	}
	return false
}
