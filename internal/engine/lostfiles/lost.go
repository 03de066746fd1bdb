// Package lostfiles describes the changes to registry workspaces that a task did not push. Registry workspaces
// pass those losses on to later tasks, and reruns repeat the tasks that caused them.
package lostfiles

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"millrace/crds"
)

// Author returns a TaskRun's name for use in messages: "PIPELINE-TASK (TASKRUN)", or "TASKRUN" if it has no pipeline task.
func Author(run *crds.TaskRun) string {
	if task := run.Labels[crds.LabelPipelineTask]; task != "" {
		return task + " (" + run.Name + ")"
	}
	return run.Name
}

// maxCauseBytes limits the length of LostFiles.Cause, which is copied into an annotation of each later task that uses the workspace.
const maxCauseBytes = 400

// Lose describes the files that are lost because a task did not push its changes. It returns one entry for each workspace with writable paths.
func Lose(task, cause string, registry crds.RegistryWorkspaces, writable Paths) (lost []crds.LostFiles) {
	if cause, _, _ = strings.Cut(cause, "\n"); len(cause) > maxCauseBytes {
		cause = strings.ToValidUTF8(cause[:maxCauseBytes], "") + " (and more)"
	}
	for _, w := range registry.Workspaces {
		if paths := slices.Compact(slices.Sorted(slices.Values(writable[w.Name]))); len(paths) > 0 {
			lost = append(lost, crds.LostFiles{Workspace: w.Name, Paths: paths, Task: task, Cause: cause})
		}
	}
	return lost
}

// maxLosses is how many LostFiles entries Compact keeps with their exact paths. Any further entry marks its whole workspace as lost.
const maxLosses = 64

// Compact drops each entry whose paths are already covered by an earlier entry. This keeps the list small enough for
// an annotation, even for a large matrix.
func Compact(all []crds.LostFiles) (kept []crds.LostFiles) {
	for _, lost := range all {
		if slices.ContainsFunc(kept, func(earlier crds.LostFiles) bool { return covers(earlier, lost) }) {
			continue
		}
		if len(kept) >= maxLosses {
			lost.Paths = []string{"/"}
		}
		kept = append(kept, lost)
	}
	return kept
}

func covers(outer, inner crds.LostFiles) bool {
	return outer.Workspace == inner.Workspace && !slices.ContainsFunc(inner.Paths, func(name string) bool {
		return !slices.ContainsFunc(outer.Paths, func(dir string) bool { return contains(dir, name) })
	})
}

func contains(dir, name string) bool { return dir == "/" || strings.HasPrefix(name+"/", dir+"/") }

// Missing returns an error message if a task's mounted paths overlap the lost changes of an earlier task, and
// otherwise "". The message describes only the first such loss, with its cause and remedy.
func Missing(all []crds.LostFiles, mounted Paths) string {
	for _, lost := range all {
		for _, name := range mounted[lost.Workspace] {
			if slices.ContainsFunc(lost.Paths, func(other string) bool { return contains(name, other) || contains(other, name) }) {
				return fmt.Sprintf("the changes of task %q to workspace %q are lost (%s); run that task again, and give it retries to survive such a loss",
					lost.Task, lost.Workspace, cmp.Or(lost.Cause, "it did not push them"))
			}
		}
	}
	return ""
}
